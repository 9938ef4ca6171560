package dev.muster.store.raft.spi;

/**
 * Ends the process immediately, because continuing could lose writes or serve wrong data. The
 * production implementation never returns.
 */
@FunctionalInterface
public interface Halt {

  /** Logs the message and exits with the reason's code. */
  void halt(Reason reason, String message, Throwable cause);

  /** The exit codes are documented in {@code docs/operations/cluster.md}. */
  enum Reason {
    /** An unexpected exception on the Raft thread. */
    BUG(70),
    /** A write, fsync or read of the log failed, or the disk is full. */
    DISK(71),
    /** The log, a snapshot or an entry is damaged or was written by a newer version. */
    UNREADABLE(72),
    /** This node's state differs from the other nodes'. */
    DIVERGED(73),
    /** The Raft thread makes no progress. */
    STUCK(74),
    /** The nodes' states differ, and no majority agrees. */
    DISPUTED(75),
    /** The data belongs to another cluster. The code is that of any configuration error. */
    WRONG_CLUSTER(78);

    private final int exitCode;

    Reason(int exitCode) {
      this.exitCode = exitCode;
    }

    public int exitCode() {
      return exitCode;
    }
  }
}
