package dev.muster.protocol.rest;

import dev.muster.config.delivery.DeliveryRecorder;
import dev.muster.service.RequestLimits;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.store.replicated.LocalStore;
import jakarta.enterprise.inject.spi.CDI;
import jakarta.inject.Inject;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Tests of requests that wait: whatever becomes of them, each leaves nothing behind. */
public abstract class WaitingRequests {
  @Inject public WaitingCalls watchers;
  @Inject public LocalStore store;

  /** Nor did a test of another class, whose client may not have been missed yet. */
  @BeforeEach
  @AfterEach
  void nothingIsLeft() {
    store.catchUp();
    awaitParked(0);
    Http.await("nobody waits", () -> store.parked() == 0);
  }

  /** Which is written a moment later: not while another class looks whether anything is. */
  @AfterAll
  public static void everyDeliveryIsNoted() {
    DeliveryRecorder notes = CDI.current().select(DeliveryRecorder.class).get();
    Http.await("all deliveries are noted", () -> notes.waiting() == 0);
  }

  public final void awaitParked(int count) {
    Http.await(count + " parked", () -> watchers.count() == count);
  }

  public interface Attempt {
    void make() throws Exception;
  }

  /**
   * Does something while requests wait for a revision that this node has not seen; anew, if this
   * machine stood still for longer than they do.
   */
  public final void whileSomeWaitForARevision(Attempt attempt) throws Exception {
    for (int left = 5; ; left--) {
      long begun = System.nanoTime();
      try {
        attempt.make();
        return;
      } catch (AssertionError failed) {
        long millis = (System.nanoTime() - begun) / 1_000_000;
        if (left == 0 || millis < RequestLimits.MIN_REVISION_WAIT_MILLIS) {
          throw failed;
        }
        nothingIsLeft();
      }
    }
  }
}
