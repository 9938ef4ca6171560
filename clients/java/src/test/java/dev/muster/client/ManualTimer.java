package dev.muster.client;

import dev.muster.client.internal.concurrent.Timer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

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
    long end;
    synchronized (this) {
      end = nowMillis + millis;
    }
    while (true) {
      ScheduledTask due;
      synchronized (this) {
        due =
            scheduled.stream()
                .filter(w -> w.atMillis <= end)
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
