package dev.muster.client;

import java.util.random.RandomGenerator;

/** A generator that always returns the same fraction of the requested range. */
record FixedRandom(double fraction) implements RandomGenerator {
  @Override
  public long nextLong() {
    return 0;
  }

  @Override
  public int nextInt(int bound) {
    return (int) (bound * fraction);
  }

  @Override
  public long nextLong(long bound) {
    return (long) (bound * fraction);
  }

  @Override
  public double nextDouble() {
    return fraction;
  }
}
