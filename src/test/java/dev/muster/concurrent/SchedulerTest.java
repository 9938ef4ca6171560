package dev.muster.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SchedulerTest {
  private static final Duration DELAY = Duration.ofMillis(1);

  private final Scheduler scheduler = new Scheduler("jobs");
  private final CountDownLatch runs = new CountDownLatch(3);

  @AfterEach
  void stop() {
    scheduler.shutdownNow();
  }

  @Test
  void runsOnANamedDaemonThread() throws Exception {
    Thread thread = scheduler.submit(Thread::currentThread).get();
    assertEquals("jobs", thread.getName());
    assertTrue(thread.isDaemon());
  }

  @Test
  void rerunsFailedJob() throws Exception {
    scheduler.repeat(DELAY, this::failTwice);
    assertTrue(runs.await(30, TimeUnit.SECONDS));
  }

  @Test
  void rerunsFailedJobAtFixedRate() throws Exception {
    scheduler.repeatAtFixedRate(DELAY, this::failTwice);
    assertTrue(runs.await(30, TimeUnit.SECONDS));
  }

  private void failTwice() {
    runs.countDown();
    if (runs.getCount() == 2) {
      throw new IllegalStateException("on purpose");
    } else if (runs.getCount() == 1) {
      throw new StackOverflowError("on purpose");
    }
  }
}
