package dev.muster.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Takes items from a queue for a session. */
record DefaultQueueConsumer(DefaultSession session, Claim claim) implements QueueConsumer {
  static DefaultQueueConsumer of(DefaultSession session, String queue) {
    return new DefaultQueueConsumer(
        session, Claim.of(session.namespace(), Claim.Primitive.QUEUE, List.of(queue), ""));
  }

  @Override
  public Optional<QueueItem> tryTake() {
    return acquire(null);
  }

  @Override
  public Optional<QueueItem> take(Duration max) {
    return acquire(max);
  }

  private Optional<QueueItem> acquire(@Nullable Duration max) {
    return session.acquire(claim, max).map(this::toItem);
  }

  private QueueItem toItem(Held held) {
    try {
      return new QueueItem(session, held, held.grantBody());
    } catch (MusterException e) {
      var unused = held.releaseAsync();
      throw e;
    }
  }
}
