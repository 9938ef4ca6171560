package dev.muster.config.item;

import dev.muster.config.Outcome;
import dev.muster.config.Writes;
import dev.muster.config.history.Releases;
import dev.muster.store.core.Node;
import dev.muster.store.core.Reply;
import dev.muster.store.core.Stat;
import dev.muster.store.replicated.Precondition;
import org.jspecify.annotations.Nullable;

/** Checks the preconditions of configuration writes, and converts their replies to outcomes. */
public final class Preconditions {
  private Preconditions() {}

  /** Returns the rejection for a failed precondition, or null if it holds. */
  public static Outcome.@Nullable Refused unmet(
      Precondition precondition, String what, @Nullable Node present) {
    Precondition.Violation failed = precondition.violation(what, present);
    if (failed == null) {
      return null;
    }
    Outcome.Reason reason =
        failed.alreadyExists() ? Outcome.Reason.ALREADY_EXISTS : Outcome.Reason.REVISION_CONFLICT;
    return new Outcome.Refused(reason, failed.detail(), failed.actual());
  }

  /** Like {@link #unmet}, but returns the rejection as a decision. */
  public static Writes.@Nullable Decision check(
      Precondition precondition, String what, @Nullable Node present) {
    Outcome.Refused unmet = unmet(precondition, what, present);
    return unmet == null ? null : new Writes.Decision.Answer(unmet);
  }

  /** Converts the reply to a put, which must be the transaction's last change. Null means retry. */
  public static @Nullable Outcome written(
      Reply reply, Outcome.Effect effect, @Nullable Stat unchangedStat) {
    return written(reply, effect, unchangedStat, true);
  }

  /** Also reports whether the edit preserved the rest of the text. */
  static @Nullable Outcome written(
      Reply reply, Outcome.Effect effect, @Nullable Stat unchangedStat, boolean inPlace) {
    if (reply instanceof Reply.Refused refused) {
      return Writes.lasting(refused);
    }
    Reply.Done done = (Reply.Done) reply;
    Stat stat =
        done.outcomes().isEmpty()
            ? unchangedStat
            : done.outcomes().get(done.outcomes().size() - 1).stat();
    if (stat == null) {
      throw new IllegalStateException("The write returned no node: " + done);
    }
    return new Outcome.Written(effect, done.revision(), stat, Releases.made(done), inPlace);
  }

  /** Converts the reply to a deletion. Null means retry. */
  public static @Nullable Outcome deleted(Reply reply) {
    return reply instanceof Reply.Refused refused
        ? Writes.lasting(refused)
        : new Outcome.Deleted(((Reply.Done) reply).revision());
  }
}
