package dev.muster.store.leader;

/**
 * Background work that runs only on the leader. One thread calls all methods; they must not block.
 * Most work is simpler as a {@link Job}.
 */
public interface LeaderTask {

  /** Starts a term on this node. The task must discard its state from earlier terms. */
  void begin(LeaderTerm leaderTerm);

  /**
   * Proposes the commands that are due.
   *
   * @param termMillis the time since the term began, excluding pauses of the process such as a stop
   *     signal, a garbage collection or a suspended machine
   */
  void tick(long termMillis);

  /** Ends the term, because this node no longer runs the leader tasks. */
  void end();
}
