package dev.muster.subscription;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/** A request of somebody whom there was no room for: that is all that is known of it. */
final class OverflowSeat implements Subscription {
  private final Overflow counted;
  private final LongSupplier clockMillis;
  private final AtomicBoolean left = new AtomicBoolean();

  /**
   * @param counted which it has entered
   */
  OverflowSeat(Overflow counted, LongSupplier clockMillis) {
    this.counted = counted;
    this.clockMillis = clockMillis;
  }

  @Override
  public void told(long revision) {}

  @Override
  public void has(long revision) {}

  @Override
  public void leave() {
    if (left.compareAndSet(false, true)) {
      counted.leaves(clockMillis.getAsLong());
    }
  }
}
