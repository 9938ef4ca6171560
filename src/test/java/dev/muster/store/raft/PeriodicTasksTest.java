package dev.muster.store.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PeriodicTasksTest {
  private static final Duration DELAY = Duration.ofMillis(1);

  @Test
  void blockedTaskDelaysNoOtherAndIsInterruptedOnClose() throws Exception {
    CountDownLatch blocked = new CountDownLatch(1);
    CountDownLatch interrupted = new CountDownLatch(1);
    CountDownLatch runs = new CountDownLatch(10);
    try (PeriodicTasks tasks = new PeriodicTasks()) {
      tasks.schedule(
          DELAY,
          "blocks",
          () -> {
            blocked.countDown();
            try {
              new CountDownLatch(1).await();
            } catch (InterruptedException e) {
              interrupted.countDown();
            }
          });
      assertTrue(blocked.await(30, TimeUnit.SECONDS));
      tasks.schedule(DELAY, "runs", runs::countDown);
      assertTrue(runs.await(30, TimeUnit.SECONDS));
    }
    assertTrue(interrupted.await(30, TimeUnit.SECONDS));
  }

  @Test
  void rerunsFailedTask() throws Exception {
    CountDownLatch runs = new CountDownLatch(3);
    try (PeriodicTasks tasks = new PeriodicTasks()) {
      tasks.schedule(
          DELAY,
          "fails",
          () -> {
            runs.countDown();
            throw new IllegalStateException("on purpose");
          });
      assertTrue(runs.await(30, TimeUnit.SECONDS));
    }
  }
}
