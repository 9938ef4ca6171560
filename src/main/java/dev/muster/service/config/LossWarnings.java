package dev.muster.service.config;

import dev.muster.access.permission.Verb;
import dev.muster.config.application.ChangeAnalysis;
import dev.muster.config.application.RevealedEnvFiles;
import dev.muster.config.change.Plan;
import dev.muster.config.check.LostKeys;
import dev.muster.config.check.LostKeys.Loss;
import dev.muster.config.check.LostKeys.Move;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Describes the {@link LostKeys} of a change, as far as the caller may read them. */
public final class LossWarnings {
  /** Starts each of these warnings, so that the CLI can tell them from others. */
  public static final String PREFIX = "Running processes";

  private static final int KEYS_MAX = 10;

  private LossWarnings() {}

  /** Returns the warnings about a plan. Call it on a worker. */
  static List<String> of(Call call, Plan plan, RevealedEnvFiles revealed) {
    State before = plan.state();
    String namespace = plan.namespace();
    LostKeys lost = LostKeys.of(plan.impact(), revealed);
    var visible = new VisibleApplications(call, before, namespace);
    List<String> warnings = new ArrayList<>();
    for (Loss loss : lost.found()) {
      if (warnings.size() < EffectiveLimits.WARNINGS_MAX
          && (loss.application().isEmpty() || visible.includes(loss.application()))
          && loss.items().stream()
              .allMatch(item -> call.isAllowed(Verb.READ, Addresses.item(namespace, item)))) {
        warnings.add(
            subject(loss)
                + " "
                + effect(before, namespace, loss, revealed)
                + "."
                + cause(loss.move()));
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

  private static String effect(
      State state, String namespace, Loss loss, RevealedEnvFiles revealed) {
    List<String> effects = new ArrayList<>();
    if (!loss.keys().isEmpty()) {
      effects.add("lose " + named(loss.keys()));
    }
    if (!loss.emptied().isEmpty()) {
      effects.add("get an empty value for " + named(loss.emptied()));
    }
    if (effects.isEmpty()) {
      return "lose all of " + String.join(", ", loss.items());
    }
    // An analysis treats the other secrets as empty.
    boolean readsSecret =
        loss.items().stream()
            .filter(item -> !revealed.contains(item))
            .map(item -> Configs.find(state, namespace, item))
            .anyMatch(node -> node != null && Content.of(node).isEncrypted());
    return String.join(", and ", effects)
        + (readsSecret ? ", unless a secret supplies a value" : "");
  }

  private static String cause(@Nullable Move move) {
    return move == null
        ? ""
        : " In %s, %s now requires %s.".formatted(move.item(), move.key(), move.condition());
  }

  private static String named(List<String> keys) {
    return (keys.size() == 1 ? "the key " : "the keys ")
        + String.join(", ", keys.stream().limit(KEYS_MAX).toList())
        + (keys.size() > KEYS_MAX ? " and " + (keys.size() - KEYS_MAX) + " more" : "");
  }
}
