package dev.muster.client.internal.transport;

import dev.muster.client.internal.concurrent.Timer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * A backoff that requests share while they reach no server. All retries wait for the same moment,
 * so the number of connection attempts does not depend on the number of watches. Thread-safe.
 */
final class RetryGate {
  private final Timer timer;
  private final Backoff backoff;
  private final Map<Retry, Timer.Task> waiting = new LinkedHashMap<>();
  private long opensMillis;

  RetryGate(Timer timer, RandomGenerator random) {
    this.timer = timer;
    this.backoff = new Backoff(random, Backoff.MAX_MILLIS);
    this.opensMillis = timer.nowMillis();
  }

  /** Runs the task when the current delay ends, or after {@code maxMillis} if that is sooner. */
  synchronized Timer.Task await(long maxMillis, Runnable task) {
    long now = timer.nowMillis();
    if (opensMillis <= now) {
      opensMillis = now + backoff.nextMillis(0);
    }
    Retry retry = new Retry(task);
    waiting.put(retry, timer.after(Math.min(opensMillis - now, maxMillis), retry));
    return () -> remove(retry);
  }

  /** Ends the backoff, because a server is reachable. */
  synchronized void open() {
    backoff.reset();
    opensMillis = timer.nowMillis();
    waiting.replaceAll((retry, scheduled) -> {
      scheduled.cancel();
      return timer.after(0, retry);
    });
  }

  private synchronized boolean remove(Retry retry) {
    Timer.Task scheduled = waiting.remove(retry);
    if (scheduled != null) {
      scheduled.cancel();
    }
    return scheduled != null;
  }

  /** Runs its task at most once, although it may be scheduled again. */
  private final class Retry implements Runnable {
    private final Runnable task;

    Retry(Runnable task) {
      this.task = task;
    }

    @Override
    public void run() {
      if (remove(this)) {
        task.run();
      }
    }
  }
}
