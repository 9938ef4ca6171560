package dev.muster.service.config;

import dev.muster.access.permission.Verb;
import dev.muster.config.application.ChangeAnalysis;
import dev.muster.config.application.process.LostKeys;
import dev.muster.config.application.process.LostKeys.Loss;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;

/** Describes the {@link LostKeys} of a change, as far as the caller may read them. */
public final class LossWarnings {
  /** Starts each of these warnings, so that the CLI can tell them from others. */
  public static final String PREFIX = "Running processes";

  private static final int KEYS_MAX = 10;

  private LossWarnings() {}

  /**
   * Returns the warnings about edits that {@code before} does not have yet. Call it on a worker.
   */
  static List<String> of(Call call, State before, String namespace, List<Preview.Edit> edits) {
    LostKeys lost = LostKeys.of(before, namespace, edits);
    var visible = new VisibleApplications(call, before, namespace);
    List<String> warnings = new ArrayList<>();
    for (Loss loss : lost.found()) {
      if (warnings.size() < EffectiveLimits.WARNINGS_MAX
          && (loss.application().isEmpty() || visible.includes(loss.application()))
          && loss.items().stream()
              .allMatch(item -> call.isAllowed(Verb.READ, Addresses.item(namespace, item)))) {
        warnings.add(subject(loss) + " lose " + object(before, namespace, loss) + ".");
      }
    }
    if (warnings.size() < lost.found().size()) {
      warnings.add(
          PREFIX
              + " lose keys that are not named here. A limit or a missing permission hides them.");
    }
    if (!lost.isComplete()) {
      warnings.add(ChangeAnalysis.INCOMPLETE);
    }
    return warnings;
  }

  private static String subject(Loss loss) {
    return PREFIX
        + (loss.application().isEmpty() ? "" : " of '" + loss.application() + "'")
        + (loss.profiles().isEmpty() ? "" : " with profile " + String.join(",", loss.profiles()));
  }

  private static String object(State state, String namespace, Loss loss) {
    List<String> keys = loss.keys();
    if (keys.isEmpty()) {
      return "all of " + String.join(", ", loss.items());
    }
    // An analysis treats secrets as empty.
    boolean readsSecret =
        loss.items().stream()
            .map(item -> Configs.find(state, namespace, item))
            .anyMatch(node -> node != null && Content.of(node).isEncrypted());
    return (keys.size() == 1 ? "the key " : "the keys ")
        + String.join(", ", keys.stream().limit(KEYS_MAX).toList())
        + (keys.size() > KEYS_MAX ? " and " + (keys.size() - KEYS_MAX) + " more" : "")
        + (readsSecret ? ", unless a secret supplies a value" : "");
  }
}
