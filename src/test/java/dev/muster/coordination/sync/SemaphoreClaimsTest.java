package dev.muster.coordination.sync;

import static dev.muster.coordination.sync.SyncFixture.assertRejected;
import static dev.muster.coordination.sync.SyncFixture.get;
import static dev.muster.coordination.sync.SyncFixture.lock;
import static dev.muster.coordination.sync.SyncFixture.semaphore;
import static dev.muster.coordination.sync.SyncFixture.single;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.LimitExceededException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SemaphoreClaimsTest {
  private static final SyncKey A = lock("a");

  private final SyncFixture fixture = new SyncFixture();
  private final Claims claims = fixture.claims;

  @AfterEach
  void close() {
    fixture.close();
  }

  @Test
  void grantsUpToConfiguredPermits() {
    SyncKey pool = semaphore("pool");
    long one = fixture.openSession();
    long two = fixture.openSession();
    long three = fixture.openSession();
    assertRejected(ErrorCode.UNKNOWN_SEMAPHORE, claims.claim(single(pool, Claim.of(1)), one, true));
    get(claims.configure(pool, new SyncSettings(3, 0)));

    assertTrue(fixture.claim(pool, one, Claim.of(2)).isHeld());
    assertFalse(fixture.claim(pool, two, Claim.of(2)).isHeld());
    assertFalse(
        fixture.claim(pool, three, Claim.of(1)).isHeld(), "a smaller claim does not overtake");
    assertEquals(1, fixture.snapshot(pool).freePermits());
    assertRejected(ErrorCode.INVALID_PERMITS, claims.claim(single(pool, Claim.of(4)), three, true));

    get(claims.release(List.of(pool), one, null));
    assertEquals(List.of(two, three), fixture.holders(pool));
    assertEquals(0, fixture.snapshot(pool).freePermits());
  }

  @Test
  void growingGrantsImmediatelyAndShrinkingKeepsHolders() {
    SyncKey pool = semaphore("pool");
    List<Long> sessions = new ArrayList<>();
    get(claims.configure(pool, new SyncSettings(1, 0)));
    for (int i = 0; i < 4; i++) {
      sessions.add(fixture.openSession());
      fixture.claim(pool, sessions.get(i), Claim.of(1));
    }

    get(claims.configure(pool, new SyncSettings(3, 0)));
    assertEquals(sessions.subList(0, 3), fixture.holders(pool));
    get(claims.configure(pool, new SyncSettings(1, 0)));
    assertEquals(-2, fixture.snapshot(pool).freePermits());
    get(claims.release(List.of(pool), sessions.get(0), null));
    get(claims.release(List.of(pool), sessions.get(1), null));
    assertEquals(sessions.subList(2, 3), fixture.holders(pool));
    get(claims.release(List.of(pool), sessions.get(2), null));
    assertEquals(sessions.subList(3, 4), fixture.holders(pool));
  }

  @Test
  void shrinkingDequeuesOversizedClaims() {
    SyncKey pool = semaphore("pool");
    long one = fixture.openSession();
    long large = fixture.openSession();
    long small = fixture.openSession();
    get(claims.configure(pool, new SyncSettings(5, 0)));
    fixture.claim(pool, one, Claim.of(1));
    fixture.claim(pool, large, Claim.of(5));
    fixture.claim(pool, small, Claim.of(2));

    get(claims.configure(pool, new SyncSettings(3, 0)));

    assertEquals(List.of(one, small), fixture.holders(pool));
    assertEquals(List.of(), fixture.waiters(pool));
    assertRejected(ErrorCode.INVALID_PERMITS, claims.claim(single(pool, Claim.of(5)), large, true));
  }

  @Test
  void holderCanRepeatClaimAfterShrinking() {
    SyncKey pool = semaphore("pool");
    long one = fixture.openSession();
    get(claims.configure(pool, new SyncSettings(5, 0)));
    ClaimStatus held = fixture.claim(pool, one, Claim.of(4));

    get(claims.configure(pool, new SyncSettings(3, 0)));

    assertEquals(held.tokens(), fixture.claim(pool, one, Claim.of(4)).tokens());
  }

  @Test
  void releasesWithExhaustedDataBudget() {
    SyncKey other = lock("b");

    long one = fixture.openSession();
    long two = fixture.openSession();
    long three = fixture.openSession();
    fixture.lock(A, one);
    var both = SyncFixture.exclusive(A, other);
    both.replaceAll((key, claim) -> claim.withRequest(SyncFixture.REQUEST));
    get(claims.claim(both, two, true));
    fixture.readLock(A, three);
    // With a marker for each lock delay, the next grant needs more than the release frees.
    get(claims.configure(A, new SyncSettings(null, 5_000)));
    get(claims.configure(other, new SyncSettings(null, 5_000)));
    fixture.exhaustDataBudget();

    get(claims.release(List.of(A), one, null));
    assertEquals(List.of(), fixture.holders(A));
    assertEquals(List.of(two, three), fixture.waiters(A));
    assertRejected(
        ErrorCode.NOT_ACQUIRED, claims.withdraw(List.of(A, other), two, SyncFixture.REQUEST));
    assertEquals(List.of(three), fixture.holders(A));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, -1, Integer.MIN_VALUE})
  void rejectsFewerThanOnePermit(int permits) {
    MusterException error = assertThrows(MusterException.class, () -> Claim.of(permits));
    assertEquals(ErrorCode.INVALID_PERMITS, error.code());
    assertThrows(MusterException.class, () -> new SyncSettings(permits, 0));
  }

  @Test
  void validatesNoteAndLockDelay() {
    assertThrows(LimitExceededException.class, () -> new Claim(1, "x".repeat(257), Bytes.EMPTY));
    assertThrows(MusterException.class, () -> new Claim(1, "a\u0000b", Bytes.EMPTY));
    assertThrows(LimitExceededException.class, () -> new SyncSettings(null, 600_001));
  }
}
