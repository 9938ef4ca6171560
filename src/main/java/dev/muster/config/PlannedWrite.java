package dev.muster.config;

import dev.muster.config.history.Releases;
import dev.muster.config.review.ChangeRule.Backing;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Reply;
import dev.muster.store.core.Stat;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that was planned against one state, and the conversion of its reply.
 *
 * @param toResult converts the reply to a committed transaction; null makes the write start over
 * @param backing the approval that the write has, for the namespace's change rule
 */
public record PlannedWrite(
    List<Guard> guards,
    List<Change> changes,
    Function<Reply.Done, @Nullable Outcome> toResult,
    Backing backing) {

  public PlannedWrite(
      List<Guard> guards, List<Change> changes, Function<Reply.Done, @Nullable Outcome> toResult) {
    this(guards, changes, toResult, Backing.NONE);
  }

  /** Plans a write whose last change is to the target node. */
  public static PlannedWrite put(List<Guard> guards, List<Change> changes, Outcome.Effect effect) {
    return new PlannedWrite(guards, changes, done -> written(done, effect, true));
  }

  /** Plans a transaction that only confirms that the target already has the requested value. */
  public static PlannedWrite unchanged(List<Guard> guards, Node target) {
    return new PlannedWrite(
        guards,
        List.of(),
        done ->
            new Outcome.Written(Outcome.Effect.UNCHANGED, done.revision(), target.stat(), 0, true));
  }

  public static PlannedWrite deletion(List<Guard> guards, List<Change> changes) {
    return new PlannedWrite(guards, changes, done -> new Outcome.Deleted(done.revision()));
  }

  public PlannedWrite withBacking(Backing other) {
    return new PlannedWrite(guards, changes, toResult, other);
  }

  /** Converts the reply to a transaction whose last change is to the target node. */
  public static Outcome.Written written(Reply.Done done, Outcome.Effect effect, boolean inPlace) {
    Stat stat = done.outcomes().get(done.outcomes().size() - 1).stat();
    if (stat == null) {
      throw new IllegalStateException("The write returned no node: " + done);
    }
    return new Outcome.Written(effect, done.revision(), stat, Releases.made(done), inPlace);
  }
}
