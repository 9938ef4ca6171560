package dev.muster.service.config.history;

import dev.muster.config.history.Releases.Release;
import dev.muster.config.reason.Reason;
import dev.muster.config.rollout.Bake;
import dev.muster.store.core.State;
import java.time.Instant;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The bake time of a published change, as the API shows it. */
public record BakeStatus(String state, String ends, @Nullable String why) {
  /** Returns null if the release's change has no bake time. */
  static @Nullable BakeStatus of(
      State state, String namespace, Release release, Function<Reason, String> redaction) {
    Bake bake = Bake.find(state, namespace, release);
    if (bake == null) {
      return null;
    }
    boolean isBaking = bake.outcome() == Bake.Outcome.BAKING;
    String why = redaction.apply(isBaking ? bake.roster().account() : bake.why());
    boolean isReplaced = (isBaking || bake.node() == null) && bake.standing(state).isEmpty();
    return new BakeStatus(
        (isReplaced ? Bake.Outcome.ENDED : bake.outcome()).text(),
        Instant.ofEpochMilli(bake.publishedMillis() + bake.plan().checks().bakeMillis()).toString(),
        why.isEmpty() || (isReplaced && !isBaking) ? null : why);
  }
}
