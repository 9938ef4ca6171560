package dev.muster.store.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a command. */
public sealed interface Reply {

  /**
   * The whole command was applied.
   *
   * @param revision the store revision after the command, which is new unless nothing changed
   * @param outcomes one result per change of a transaction, in order; empty for other commands
   */
  record Done(long revision, List<Outcome> outcomes) implements Reply {
    public Done {
      outcomes = List.copyOf(outcomes);
    }
  }

  /**
   * The command was rejected and changed nothing.
   *
   * @param index the position of the failed guard or change, counting guards first; otherwise 0
   * @param detail a human-readable explanation
   * @param actual the version, revision, size or number that was found, or -1 if none applies
   * @param revision the revision of the state that rejected the command
   */
  record Refused(Refusal why, int index, String detail, long actual, long revision)
      implements Reply {
    static Refused of(Refusal why, String detail) {
      return new Refused(why, 0, detail, -1, 0);
    }

    static Refused of(Refusal why, String detail, long actual) {
      return new Refused(why, 0, detail, actual, 0);
    }

    Refused at(int newIndex) {
      return new Refused(why, newIndex, detail, actual, revision);
    }

    Refused by(long newRevision) {
      return new Refused(why, index, detail, actual, newRevision);
    }
  }

  /**
   * The result of one change.
   *
   * @param path the node's path, including any sequential suffix
   * @param stat the node's stat after the transaction, or null if the node was deleted
   * @param sum the new value after a {@link Change.Add}, or null for other changes
   */
  record Outcome(Path path, @Nullable Stat stat, @Nullable Long sum) {}
}
