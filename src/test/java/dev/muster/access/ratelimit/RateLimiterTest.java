package dev.muster.access.ratelimit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.access.AccessLimits;
import dev.muster.audit.AuditedOperation;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.replicated.write.WriteQueues;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RateLimiterTest {
  private static final AuditedOperation EVENT =
      new AuditedOperation("test", "cluster/settings", "jane", "", "", Map.of());
  private static final Precondition ANY = new Precondition.None();

  private final LocalStore store = new LocalStore();
  private final ClusterSettings settings =
      new ClusterSettings(new OptimisticWriter(store, new WriteQueues()));
  private final RateLimiter limiter = new RateLimiter();

  @AfterEach
  void close() {
    store.close();
  }

  private long set(RequestRate rate, long perSecond, Precondition precondition) {
    return settings
        .put(new ClusterSettings.Update(null, Map.of(rate, perSecond)), precondition, EVENT)
        .join();
  }

  /** Sends requests until one is rejected, and returns how many were allowed. */
  private long exhaust(RequestRate rate, String name) {
    for (long allowed = 0; allowed < 10_000; allowed++) {
      if (limiter.tryAcquire(store.local(), rate, name) > 0) {
        return allowed;
      }
    }
    return 10_000;
  }

  @Test
  void settingTheWallClockBackCannotStopTheRefill() {
    assertFalse(RateLimiter.newBucket(1).getTimeMeter().isWallClockBased());
  }

  @Test
  void limitsEachIdentityAndRateSeparately() {
    set(RequestRate.IDENTITY_WRITES, 10, ANY);

    long burst = 10 * AccessLimits.BURST_SECONDS;
    long startNanos = System.nanoTime();
    long allowed = exhaust(RequestRate.IDENTITY_WRITES, "loop");
    long refilled = 10 * (1 + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos));
    assertTrue(
        allowed >= burst && allowed <= burst + refilled,
        allowed + " allowed, refilled " + refilled);
    assertEquals(0, limiter.tryAcquire(store.local(), RequestRate.IDENTITY_WRITES, "other"));
    assertEquals(0, limiter.tryAcquire(store.local(), RequestRate.IDENTITY_READS, "loop"));
  }

  @Test
  void appliesNewLimitsImmediately() {
    set(RequestRate.IDENTITY_READS, 1, ANY);
    assertTrue(exhaust(RequestRate.IDENTITY_READS, "ci") < 100);

    set(RequestRate.IDENTITY_READS, 1_000, ANY);
    assertTrue(exhaust(RequestRate.IDENTITY_READS, "ci") >= 10_000);
    assertEquals(1_000, ClusterSettings.perSecond(store.local(), RequestRate.IDENTITY_READS));
    assertEquals(
        RequestRate.NAMESPACE_READS.perSecondDefault(),
        ClusterSettings.perSecond(store.local(), RequestRate.NAMESPACE_READS));
  }

  @Test
  void rejectsUpdateBasedOnStaleRevision() {
    long seen = set(RequestRate.IDENTITY_READS, 1, new Precondition.Absent());
    long first = set(RequestRate.IDENTITY_READS, 2, new Precondition.Modified(seen));

    CompletionException second =
        assertThrows(
            CompletionException.class,
            () -> set(RequestRate.IDENTITY_READS, 3, new Precondition.Modified(seen)));

    MusterException conflict = (MusterException) second.getCause();
    assertEquals(ErrorCode.REVISION_CONFLICT, conflict.code());
    assertEquals(first, conflict.member("actual"));
    assertEquals(2, ClusterSettings.perSecond(store.local(), RequestRate.IDENTITY_READS));
  }
}
