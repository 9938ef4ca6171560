package dev.muster.protocol.rest;

import dev.muster.cluster.Await;
import dev.muster.config.delivery.DeliveryRecorder;
import dev.muster.service.RequestLimits;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.store.replicated.LocalStore;
import jakarta.enterprise.inject.spi.CDI;
import jakarta.inject.Inject;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * Base class for tests of long polls and streams. Checks that each request releases its resources.
 */
public abstract class LongPollTestBase {
  @Inject public WaitingCalls watchers;
  @Inject public LocalStore store;

  /** Also runs first, because the server may not have noticed an earlier test's disconnect yet. */
  @BeforeEach
  @AfterEach
  void awaitNoWaiters() {
    store.catchUp();
    awaitWaitingCalls(0);
    Await.until("no watcher is parked", () -> store.waitingWatches() == 0);
  }

  /** Deliveries are written asynchronously, and would disturb a later test that counts writes. */
  @AfterAll
  public static void awaitDeliveriesRecorded() {
    DeliveryRecorder recorder = CDI.current().select(DeliveryRecorder.class).get();
    Await.until("all deliveries are recorded", () -> recorder.pendingCount() == 0);
  }

  public final void awaitWaitingCalls(int count) {
    Await.until(count + " parked", () -> watchers.count() == count);
  }

  public interface RetriableScenario {
    void run() throws Exception;
  }

  /**
   * Runs a scenario whose requests wait for a future revision. Retries it if the machine paused for
   * longer than those requests wait.
   */
  public final void retryIfPaused(RetriableScenario scenario) throws Exception {
    for (int retriesLeft = 5; ; retriesLeft--) {
      long startNanos = System.nanoTime();
      try {
        scenario.run();
        return;
      } catch (AssertionError | ConditionTimeoutException failure) {
        long millis = (System.nanoTime() - startNanos) / 1_000_000;
        if (retriesLeft == 0 || millis < RequestLimits.MIN_REVISION_WAIT_MILLIS) {
          throw failure;
        }
        awaitNoWaiters();
      }
    }
  }
}
