package dev.muster.client;

import dev.muster.client.internal.concurrent.Timer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** A timer that the test advances. Tasks run on the advancing thread. */
final class ManualTimer implements Timer {
  private record ScheduledTask(long atMillis, long delayMillis, Runnable task) {}

  private final List<ScheduledTask> scheduled = new ArrayList<>();
  private long nowMillis = -1_000; // A monotonic clock may be negative.

  @Override
  public synchronized long nowMillis() {
    return nowMillis;
  }

  @Override
  public synchronized Task after(long delayMillis, Runnable task) {
    ScheduledTask added = new ScheduledTask(nowMillis + delayMillis, delayMillis, task);
    scheduled.add(added);
    return () -> {
      synchronized (this) {
        scheduled.remove(added);
      }
    };
  }

  /** Returns the original delays of the scheduled tasks, shortest first. */
  synchronized List<Long> delays() {
    return scheduled.stream().map(ScheduledTask::delayMillis).sorted().toList();
  }

  /** Advances the clock without running tasks, like a paused process. */
  synchronized void jump(long millis) {
    nowMillis += millis;
  }

  /** Advances the clock and runs the tasks that become due, in order. */
  void advance(long millis) {
    advance(millis, task -> true);
  }

  /**
   * Like {@link #advance}, but leaves the tasks that are scheduled meanwhile. Whether a response
   * arrives in time to schedule one is a race.
   */
  void advanceScheduled(long millis) {
    List<ScheduledTask> before;
    synchronized (this) {
      before = List.copyOf(scheduled);
    }
    advance(millis, before::contains);
  }

  private void advance(long millis, Predicate<ScheduledTask> runs) {
    long end;
    synchronized (this) {
      end = nowMillis + millis;
    }
    while (true) {
      ScheduledTask due;
      synchronized (this) {
        due =
            scheduled.stream()
                .filter(w -> w.atMillis <= end && runs.test(w))
                .min(Comparator.comparingLong(ScheduledTask::atMillis))
                .orElse(null);
        if (due == null) {
          nowMillis = end;
          return;
        }
        nowMillis = Math.max(nowMillis, due.atMillis);
        scheduled.remove(due);
      }
      due.task.run();
    }
  }
}
