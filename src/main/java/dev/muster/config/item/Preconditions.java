package dev.muster.config.item;

import dev.muster.config.Outcome;
import dev.muster.config.Writes;
import dev.muster.config.history.Releases;
import dev.muster.core.Node;
import dev.muster.core.Reply;
import dev.muster.core.Stat;
import dev.muster.ledger.Precondition;
import org.jspecify.annotations.Nullable;

/** What the writes of this package have in common. */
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

  /** A refusal if what is there is not what the writer demands; absent if it is. */
  public static Writes.@Nullable Decision check(
      Precondition precondition, String what, @Nullable Node present) {
    Outcome.Refused unmet = unmet(precondition, what, present);
    return unmet == null ? null : new Writes.Decision.Answer(unmet);
  }

  /** What a reply to a put means; the last change of the transaction is the put itself. */
  public static @Nullable Outcome written(
      Reply reply, Outcome.Effect effect, @Nullable Stat unchangedStat) {
    return written(reply, effect, unchangedStat, true);
  }

  /** As the method above, of a change that kept what it did not name in place, or did not. */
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

  /** What a reply to a deletion means. */
  public static @Nullable Outcome deleted(Reply reply) {
    return reply instanceof Reply.Refused refused
        ? Writes.lasting(refused)
        : new Outcome.Deleted(((Reply.Done) reply).revision());
  }
}
