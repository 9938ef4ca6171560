package dev.muster.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.audit.Act;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.Precondition;
import dev.muster.store.replicated.Steps;
import dev.muster.store.replicated.Turns;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RateLimiterTest {
  private static final Act ACT = new Act("test", "cluster/settings", "jane", "", "", Map.of());
  private static final Precondition ANY = new Precondition.None();

  private final LocalStore store = new LocalStore();
  private final ClusterSettings settings = new ClusterSettings(new Steps(store, new Turns()));
  private final RateLimiter limiter = new RateLimiter();

  @AfterEach
  void close() {
    store.close();
  }

  private long set(Rate rate, long perSecond, Precondition precondition) {
    return settings
        .put(new ClusterSettings.Wish(null, Map.of(rate, perSecond)), precondition, ACT)
        .join();
  }

  /** Sends requests until one is rejected, and returns how many were allowed. */
  private long taken(Rate rate, String name) {
    for (long taken = 0; taken < 10_000; taken++) {
      if (limiter.take(store.local(), rate, name) > 0) {
        return taken;
      }
    }
    return 10_000;
  }

  @Test
  void whoAsksForTooMuchLeavesRoomForTheOthers() {
    set(Rate.IDENTITY_WRITES, 10, ANY);

    long burst = 10 * AccessLimits.BURST_SECONDS;
    long begun = System.nanoTime();
    long taken = taken(Rate.IDENTITY_WRITES, "loop");
    long back = 10 * (1 + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun));
    assertTrue(taken >= burst && taken <= burst + back, taken + " allowed, refilled " + back);
    assertEquals(0, limiter.take(store.local(), Rate.IDENTITY_WRITES, "other"));
    assertEquals(0, limiter.take(store.local(), Rate.IDENTITY_READS, "loop"));
  }

  @Test
  void whatIsSetHoldsAtOnce() {
    set(Rate.IDENTITY_READS, 1, ANY);
    assertTrue(taken(Rate.IDENTITY_READS, "ci") < 100);

    set(Rate.IDENTITY_READS, 1_000, ANY);
    assertTrue(taken(Rate.IDENTITY_READS, "ci") >= 10_000);
    assertEquals(1_000, ClusterSettings.perSecond(store.local(), Rate.IDENTITY_READS));
    assertEquals(
        Rate.NAMESPACE_READS.perSecondDefault(),
        ClusterSettings.perSecond(store.local(), Rate.NAMESPACE_READS));
  }

  @Test
  void ofTwoWhoSetSomethingTheSecondHearsOfTheFirst() {
    long seen = set(Rate.IDENTITY_READS, 1, new Precondition.Absent());
    long first = set(Rate.IDENTITY_READS, 2, new Precondition.Modified(seen));

    CompletionException second =
        assertThrows(
            CompletionException.class,
            () -> set(Rate.IDENTITY_READS, 3, new Precondition.Modified(seen)));

    MusterException conflict = (MusterException) second.getCause();
    assertEquals(ErrorCode.REVISION_CONFLICT, conflict.code());
    assertEquals(first, conflict.member("actual"));
    assertEquals(2, ClusterSettings.perSecond(store.local(), Rate.IDENTITY_READS));
  }
}
