package dev.muster.service.problem;

import java.time.Duration;

/**
 * Where in a timeline the cause of a failure can be.
 *
 * @param suspect the revision that the problem blames, or 0
 * @param fromMillis an earlier entry was followed by good service, and so explains nothing
 * @param untilMillis the failure had begun by then, so a later entry can only be a reaction
 */
record Clues(long suspect, long fromMillis, long untilMillis) {
  /** How long before a failure an entry is worth naming. Restarts can delay a change's effect. */
  static final long LEAD_MILLIS = Duration.ofMinutes(10).toMillis();

  /** How long before a suspected change another entry can still be the cause. */
  private static final long RIVAL_MILLIS = Duration.ofMinutes(2).toMillis();

  /** Returns the clues of a failure that began between two times. */
  static Clues ofFailure(long earliestMillis, long latestMillis) {
    return new Clues(0, earliestMillis - LEAD_MILLIS, latestMillis);
  }

  /** Returns the clues of a failure that began after the processes took up a change. */
  static Clues suspecting(long revision, long uptakeMillis, long noticedMillis) {
    return new Clues(revision, uptakeMillis - RIVAL_MILLIS, noticedMillis);
  }

  /** Returns the clues of a failure that nothing but one revision can have caused. */
  static Clues proving(long revision, long millis) {
    return new Clues(revision, millis, millis);
  }

  boolean isProof() {
    return fromMillis == untilMillis;
  }

  boolean includes(long millis) {
    return fromMillis <= millis && millis <= untilMillis;
  }
}
