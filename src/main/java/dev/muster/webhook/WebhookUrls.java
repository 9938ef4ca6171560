package dev.muster.webhook;

import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.PendingEncryption;
import dev.muster.config.secret.SecretException;
import dev.muster.outbound.HttpUrl;
import dev.muster.outbox.Webhook;
import dev.muster.outbox.Webhook.Format;
import dev.muster.outbox.Webhook.Settings;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts the URLs of webhooks, whose path or query may contain a token. A Slack URL always does,
 * so it needs a master key. Any other is stored in plain text until the cluster has one. All
 * methods but {@link #find} may block on the key command.
 */
@Singleton
public class WebhookUrls implements PendingEncryption {
  private final Credentials credentials;

  WebhookUrls(Credentials credentials) {
    this.credentials = credentials;
  }

  /** Returns the settings with a URL. They keep their ciphertext if it is that of the same URL. */
  Settings withUrl(
      State state,
      String namespace,
      String name,
      Settings settings,
      HttpUrl url,
      List<Guard> guards,
      List<Change> changes) {
    String text = url.uri().toString();
    if (settings.format() != Format.SLACK
        && !(url.hasPathOrQuery() && credentials.encryptsByDefault(state, namespace))) {
      return settings.withUrl(text, "");
    }
    String owner = Webhook.credentialOwner(name, "url");
    return credentials.matches(state, namespace, owner, settings.encryptedUrl(), text)
        ? settings
        : settings.withUrl(
            url.origin(), credentials.encrypt(state, namespace, owner, text, guards, changes));
  }

  /** Returns the whole URL, or fails with a {@link SecretException}. */
  String decrypt(State state, Webhook webhook) {
    Settings settings = webhook.settings();
    String owner = Webhook.credentialOwner(webhook.name(), "url");
    return settings.encryptedUrl().isEmpty()
        ? settings.url()
        : credentials.decrypt(state, webhook.namespace(), owner, settings.encryptedUrl());
  }

  /** Returns the URL for an administrator, or null if it is Slack's or cannot be decrypted here. */
  public @Nullable String visible(State state, Webhook webhook) {
    try {
      return webhook.settings().format() == Format.SLACK ? null : decrypt(state, webhook);
    } catch (SecretException unavailable) {
      return null;
    }
  }

  @Override
  public Stream<Rewrite> find(State state, long cleanRevision) {
    return state.tree().children(NamespaceNodes.WEBHOOKS).entrySet().stream()
        .filter(namespace -> namespace.getValue().stat().subtreeRevision() > cleanRevision)
        .flatMap(namespace -> Webhook.list(state, namespace.getKey()).stream())
        .filter(webhook -> shownUrl(webhook).hasPathOrQuery())
        .map(webhook -> rewrite(state, webhook));
  }

  private Rewrite rewrite(State state, Webhook webhook) {
    return (guards, changes) -> {
      Path path = Webhook.path(webhook.namespace(), webhook.name());
      guards.add(new Guard.Modified(path, webhook.revision()));
      Settings encrypted =
          withUrl(
              state,
              webhook.namespace(),
              webhook.name(),
              webhook.settings(),
              shownUrl(webhook),
              guards,
              changes);
      changes.add(new Change.SetAttributes(path, webhook.rewrittenAs(encrypted)));
    };
  }

  private static HttpUrl shownUrl(Webhook webhook) {
    return HttpUrl.parse(webhook.settings().url(), "secret");
  }
}
