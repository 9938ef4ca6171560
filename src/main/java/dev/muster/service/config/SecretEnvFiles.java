package dev.muster.service.config;

import dev.muster.access.permission.Verb;
import dev.muster.config.application.RevealedEnvFiles;
import dev.muster.config.application.process.EnvFileReaders;
import dev.muster.config.change.Plan;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.secret.SecretException;
import dev.muster.config.secret.Secrets;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import jakarta.inject.Singleton;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decrypts the env files of a change for one request. */
@Singleton
public class SecretEnvFiles {
  private final Secrets secrets;

  SecretEnvFiles(Secrets secrets) {
    this.secrets = secrets;
  }

  /** Returns the edited secret env files that the caller may reveal. Call it on a worker. */
  public RevealedEnvFiles reveal(Call call, Plan plan) {
    State before = plan.state();
    String namespace = plan.namespace();
    Map<String, ParsedItem> oldFiles = new HashMap<>();
    Map<String, ParsedItem> newFiles = new HashMap<>();
    for (Preview.Edit edit : plan.impact().edits()) {
      String item = edit.item();
      if (EnvFileReaders.isEnvFile(before, namespace, item)
          && edit.isSecret(before, namespace)
          && call.isAllowed(Verb.REVEAL, Addresses.item(namespace, item))) {
        Node node = Configs.find(before, namespace, item);
        try {
          oldFiles.put(
              item, parse(before, namespace, item, node == null ? null : Content.of(node)));
          newFiles.put(item, parse(before, namespace, item, edit.content()));
        } catch (SecretException unreadable) {
          oldFiles.remove(item); // It counts as empty, as it does for other callers.
        }
      }
    }
    return new RevealedEnvFiles(oldFiles, newFiles);
  }

  /** A file that does not exist has no keys. */
  private ParsedItem parse(State state, String namespace, String item, @Nullable Content content) {
    if (content == null) {
      return ParsedItem.EMPTY;
    }
    return ParsedItem.ofEnvFile(
        content.isEncrypted()
            ? content.withData(secrets.decrypt(state, namespace, item, content.data()), false)
            : content);
  }
}
