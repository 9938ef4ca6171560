package dev.muster.service.watch;

import dev.muster.subscription.Subscription;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The subscription of a query that knows its targets only after it has run. Thread-safe. */
public final class LateSubscription implements Subscription {
  private @Nullable Subscription opened;

  /** Opens the subscription, unless it is open or the request has ended. */
  public synchronized void open(Supplier<Subscription> subscribe) {
    if (opened == null) {
      opened = subscribe.get();
    }
  }

  @Override
  public synchronized void markSent(long revision) {
    if (opened != null) {
      opened.markSent(revision);
    }
  }

  @Override
  public synchronized void close() {
    if (opened != null) {
      opened.close();
    }
    opened = Subscription.NONE;
  }
}
