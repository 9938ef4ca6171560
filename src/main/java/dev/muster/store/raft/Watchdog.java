package dev.muster.store.raft;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Halts the process if the Raft thread hangs, for example on a stalled disk or a deadlock. */
final class Watchdog {
  static final Duration STUCK_AFTER = Duration.ofSeconds(30);

  private final LongSupplier rounds;
  private final Halt halt;
  private long seen = -1;
  private int looksWithoutProgress;

  Watchdog(LongSupplier rounds, Halt halt) {
    this.rounds = rounds;
    this.halt = halt;
  }

  /**
   * Checks for progress. Call once a second: it counts calls instead of reading a clock, so that a
   * suspended and resumed process does not appear stuck.
   */
  void look() {
    long now = rounds.getAsLong();
    if (now != seen) {
      seen = now;
      looksWithoutProgress = 0;
    } else if (++looksWithoutProgress >= STUCK_AFTER.toSeconds()) {
      halt.halt(
          Halt.Reason.STUCK,
          "The Raft thread has made no progress for "
              + STUCK_AFTER.toSeconds()
              + " s. Check that the disk is responding.",
          new IllegalStateException("Stuck after iteration " + now));
    }
  }
}
