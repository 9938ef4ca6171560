package dev.muster.client;

/**
 * Receives a candidate's leadership changes. Callbacks run sequentially on the client's listener
 * executor, and each {@link #elected} is followed by {@link #lost} before the next.
 *
 * <p>Return quickly, because a loss cannot be reported while {@link #elected} runs. Long-running
 * work should check {@link Held#isHeld()}, and writes that must not happen after a loss should
 * carry {@link Held#fence()}.
 */
public interface CandidateListener {
  /**
   * Called when the candidate becomes leader.
   *
   * @param leadership its token is the term, and releasing it resigns
   */
  void elected(Held leadership);

  /** Called when the candidate resigns, is forced to resign or loses its session. */
  void lost();
}
