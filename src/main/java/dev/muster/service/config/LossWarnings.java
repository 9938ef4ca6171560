package dev.muster.service.config;

import dev.muster.access.permission.Verb;
import dev.muster.config.application.CandidateApplications;
import dev.muster.config.change.Plan;
import dev.muster.config.check.LostKeys;
import dev.muster.config.check.LostKeys.Loss;
import dev.muster.config.check.LostKeys.Move;
import dev.muster.config.check.ShownValues;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.history.Renaming;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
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
  static List<String> of(Call call, Plan plan, ShownValues values) {
    String namespace = plan.namespace();
    Renaming renaming = plan.changeSet().origin().renaming();
    LostKeys lost =
        LostKeys.of(plan.impact(), values, item -> renaming != null && renaming.moves(item));
    var visible = new VisibleApplications(call, plan.state(), namespace);
    List<String> warnings = new ArrayList<>();
    for (Loss loss : lost.found()) {
      if (warnings.size() < EffectiveLimits.WARNINGS_MAX
          && (loss.application().isEmpty() || visible.includes(loss.application()))
          && loss.items().stream()
              .allMatch(item -> call.isAllowed(Verb.READ, Addresses.item(namespace, item)))) {
        warnings.add(subject(loss) + " " + effect(loss, values) + "." + cause(loss.move()));
      }
    }
    if (warnings.size() < lost.found().size()) {
      warnings.add(
          PREFIX
              + " lose keys that are not named here. A limit or a missing permission hides them.");
    }
    if (!lost.isComplete()) {
      warnings.add(CandidateApplications.INCOMPLETE);
    }
    return warnings;
  }

  private static String subject(Loss loss) {
    return PREFIX
        + (loss.application().isEmpty() ? "" : " of '" + loss.application() + "'")
        + (loss.profiles().isEmpty() ? "" : " with profile " + String.join(",", loss.profiles()));
  }

  private static String effect(Loss loss, ShownValues values) {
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
    boolean readsSecret = !values.hiddenAmong(loss.items()).isEmpty();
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
