package dev.muster.store.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What became of a command. */
public sealed interface Reply {

  /**
   * Done, all of it.
   *
   * @param revision the state's revision after the command; the command's own unless it changed
   *     nothing
   * @param outcomes one for each change of a transaction, in its order; empty for other commands
   */
  record Done(long revision, List<Outcome> outcomes) implements Reply {
    public Done {
      outcomes = List.copyOf(outcomes);
    }
  }

  /**
   * Refused; nothing has changed.
   *
   * @param index which guard or change of a transaction it was, guards counted first; 0 for other
   *     commands
   * @param detail for people: what was wrong and what would be right
   * @param actual the version or revision that was found instead of the one demanded, or the number
   *     that cannot be added to; -1 where that says nothing
   * @param revision of the state that refused it: whoever knows the refusal knows of all until then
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
   * What one change did.
   *
   * @param path the node's path, with the suffix that a sequential node was given
   * @param stat the node's stat right after the transaction; absent once it is deleted
   * @param sum the number that {@link Change.Add} came to; absent for all other changes
   */
  record Outcome(Path path, @Nullable Stat stat, @Nullable Long sum) {}
}
