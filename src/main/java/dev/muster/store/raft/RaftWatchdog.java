package dev.muster.store.raft;

import dev.muster.store.raft.spi.Halt;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Halts the process if the Raft thread hangs, for example on a stalled disk or a deadlock. */
final class RaftWatchdog {
  static final Duration STUCK_AFTER = Duration.ofSeconds(30);

  private final LongSupplier progress;
  private final Halt halt;
  private long lastProgress = -1;
  private int checksWithoutProgress;

  RaftWatchdog(LongSupplier progress, Halt halt) {
    this.progress = progress;
    this.halt = halt;
  }

  /**
   * Checks for progress. Call once a second: it counts calls instead of reading a clock, so that a
   * suspended and resumed process does not appear stuck.
   */
  void check() {
    long current = progress.getAsLong();
    if (current != lastProgress) {
      lastProgress = current;
      checksWithoutProgress = 0;
    } else if (++checksWithoutProgress >= STUCK_AFTER.toSeconds()) {
      halt.halt(
          Halt.Reason.STUCK,
          "The Raft thread has made no progress for "
              + STUCK_AFTER.toSeconds()
              + " s. Check that the disk is responding.",
          new IllegalStateException("Stuck after iteration " + current));
    }
  }
}
