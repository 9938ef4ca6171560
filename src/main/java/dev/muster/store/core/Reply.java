package dev.muster.store.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a command. */
public sealed interface Reply {

  /**
   * The whole command was applied.
   *
   * @param revision the store revision after the command, which is new unless nothing changed
   * @param results one result per change of a transaction, in order; empty for other commands
   */
  record Done(long revision, List<ChangeResult> results) implements Reply {
    public Done {
      results = List.copyOf(results);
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
  record Rejected(RejectionReason reason, int index, String detail, long actual, long revision)
      implements Reply {
    static Rejected of(RejectionReason reason, String detail) {
      return new Rejected(reason, 0, detail, -1, 0);
    }

    static Rejected of(RejectionReason reason, String detail, long actual) {
      return new Rejected(reason, 0, detail, actual, 0);
    }

    public Rejected withIndex(int newIndex) {
      return new Rejected(reason, newIndex, detail, actual, revision);
    }

    Rejected withRevision(long newRevision) {
      return new Rejected(reason, index, detail, actual, newRevision);
    }
  }

  /**
   * The result of one change.
   *
   * @param path the node's path, including any sequential suffix
   * @param stat the node's stat after the transaction, or null if the node was deleted
   * @param sum the new value after a {@link Change.Add}, or null for other changes
   */
  record ChangeResult(Path path, @Nullable Stat stat, @Nullable Long sum) {}
}
