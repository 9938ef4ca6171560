package dev.muster.concurrent;

/** Computes a pause that doubles with each consecutive failure. */
public final class ExponentialBackoff {
  private ExponentialBackoff() {}

  /** Returns 0 after no failure, {@code firstMillis} after one, and at most {@code millisMax}. */
  public static long pauseMillis(int failures, long firstMillis, long millisMax) {
    return failures <= 0
        ? 0
        : Math.min(millisMax, (long) Math.scalb((double) firstMillis, failures - 1));
  }
}
