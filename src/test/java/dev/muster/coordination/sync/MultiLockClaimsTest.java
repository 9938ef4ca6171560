package dev.muster.coordination.sync;

import static dev.muster.coordination.sync.SyncFixture.assertRejected;
import static dev.muster.coordination.sync.SyncFixture.exclusive;
import static dev.muster.coordination.sync.SyncFixture.get;
import static dev.muster.coordination.sync.SyncFixture.lock;
import static dev.muster.coordination.sync.SyncFixture.single;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Claims that acquire several locks atomically. */
class MultiLockClaimsTest {
  private static final SyncKey A = lock("a");
  private static final SyncKey B = lock("b");
  private static final SyncKey C = lock("c");

  private final SyncFixture fixture = new SyncFixture();
  private final Claims claims = fixture.claims;

  @AfterEach
  void close() {
    fixture.close();
  }

  @Test
  void acquiresAllLocksOrNone() {
    long one = fixture.openSession();
    long two = fixture.openSession();
    fixture.lock(B, one);

    assertRejected(ErrorCode.NOT_ACQUIRED, claims.claim(exclusive(A, B, C), two, false));
    assertEquals(List.of(), fixture.holders(A));
    ClaimStatus waiting = get(claims.claim(exclusive(A, B, C), two, true));
    assertFalse(waiting.isHeld());
    assertEquals(List.of(), fixture.holders(A), "a waiter holds none of its locks");

    get(claims.release(List.of(B), one, null));
    ClaimStatus held = Claims.status(fixture.store.local(), List.of(A, B, C), two);
    assertEquals(3, held.tokens().size());
    get(claims.release(List.of(A, B, C), two, null));
    assertEquals(List.of(), fixture.holders(A));
  }

  @Test
  void releasesOnlyLocksWithMatchingToken() {
    long one = fixture.openSession();
    long token = get(claims.claim(exclusive(A, B, C), one, true)).tokens().get(A);
    get(claims.release(List.of(B), one, null));
    fixture.lock(B, one); // Reacquired with a new token.

    assertEquals(List.of(A, C), get(claims.release(List.of(A, B, C), one, token)).keys());

    assertEquals(List.of(one), fixture.holders(B));
    assertRejected(ErrorCode.STALE_TOKEN, claims.release(List.of(A, B, C), one, token));
  }

  @Test
  void explainsConflictingClaim() {
    long holder = fixture.openSession();
    long one = fixture.openSession();
    fixture.lock(A, holder);
    get(claims.claim(exclusive(A, B), one, true));

    assertEquals(
        "The session is waiting for lock 'a' in write mode, lock 'b' in write mode, but now"
            + " requests lock 'a' in read mode. Release the existing claim first.",
        assertRejected(
                ErrorCode.CLAIM_DIFFERS,
                claims.claim(SyncFixture.single(A, Claim.of(Claim.SHARED)), one, true))
            .getMessage());
    assertEquals(
        "The session holds lock 'a', has no claim on lock 'b'. Release the locks, then acquire"
            + " them together.",
        assertRejected(ErrorCode.CLAIM_DIFFERS, claims.claim(exclusive(A, B), holder, true))
            .getMessage());
  }

  @Test
  void overlappingClaimsDoNotDeadlock() {
    long holder = fixture.openSession();
    long one = fixture.openSession();
    long two = fixture.openSession();
    get(claims.claim(exclusive(A, B, C), holder, true));
    get(claims.claim(exclusive(A, B), one, true));
    get(claims.claim(exclusive(B, C), two, true));

    get(claims.release(List.of(A, B, C), holder, null));
    assertEquals(List.of(one), fixture.holders(A));
    assertEquals(List.of(one), fixture.holders(B));
    assertEquals(List.of(), fixture.holders(C), "C is granted only together with B");
    get(claims.release(List.of(A, B), one, null));
    assertEquals(List.of(two), fixture.holders(B));
    assertEquals(List.of(two), fixture.holders(C));
  }

  @Test
  void leavingOneQueueLeavesAll() {
    long holder = fixture.openSession();
    long multiLock = fixture.openSession();
    long behind = fixture.openSession();
    fixture.lock(B, holder);
    get(claims.claim(exclusive(A, B), multiLock, true));
    fixture.lock(A, behind);
    assertEquals(List.of(multiLock, behind), fixture.waiters(A));

    get(claims.release(List.of(B), multiLock, null));

    assertEquals(List.of(), fixture.waiters(B));
    assertEquals(List.of(behind), fixture.holders(A), "the next waiter is granted the lock");
  }

  @Test
  void rejectsClaimThatIncludesHeldLock() {
    long one = fixture.openSession();
    fixture.lock(A, one);

    assertRejected(ErrorCode.CLAIM_DIFFERS, claims.claim(exclusive(A, B), one, true));
  }

  @Test
  void reportsOnlyHeldLocksAsReleased() {
    long one = fixture.openSession();
    fixture.lock(A, one);

    assertEquals(List.of(A), get(claims.release(List.of(A, B), one, null)).keys());
  }

  @Test
  void explainsWhyUnheldLockIsUnavailable() {
    long one = fixture.openSession();
    long multiLock = fixture.openSession();
    fixture.lock(A, one);
    get(claims.claim(exclusive(A, B), multiLock, true));

    MusterException error =
        assertRejected(
            ErrorCode.NOT_ACQUIRED,
            claims.claim(single(B, Claim.of(Claim.ALL)), fixture.openSession(), false));

    assertEquals("The lock 'b' has no holder, with 1 waiter.", error.getMessage());
  }

  @Test
  void holderOvertakesWaiterThatItBlocks() {
    long holder = fixture.openSession();
    long multiLock = fixture.openSession();
    fixture.lock(A, holder);
    get(claims.claim(exclusive(A, B), multiLock, true));

    assertTrue(
        get(claims.claim(exclusive(B), holder, false)).isHeld(),
        "the only waiter is blocked by this session");
    assertEquals(List.of(multiLock), fixture.waiters(B));

    get(claims.release(List.of(A), holder, null));
    get(claims.release(List.of(B), holder, null));
    assertEquals(List.of(multiLock), fixture.holders(A));
    assertEquals(List.of(multiLock), fixture.holders(B));
  }

  @Test
  void holderOvertakesWaiterThatItBlocksTransitively() {
    long holder = fixture.openSession();
    long intermediate = fixture.openSession();
    long multiLock = fixture.openSession();
    fixture.lock(A, holder);
    fixture.lock(C, intermediate);
    get(claims.claim(exclusive(B, C), multiLock, true));
    fixture.lock(B, fixture.openSession());
    fixture.lock(A, intermediate);

    assertTrue(get(claims.claim(exclusive(B), holder, false)).isHeld());
  }

  @Test
  void resolvesCycleClosedByAnotherSession() {
    long holder = fixture.openSession();
    long intermediate = fixture.openSession();
    long multiLock = fixture.openSession();
    fixture.lock(A, holder);
    fixture.lock(C, intermediate);
    get(claims.claim(exclusive(B, C), multiLock, true));
    assertFalse(fixture.lock(B, holder).isHeld(), "the first waiter is blocked by another session");

    fixture.lock(A, intermediate);

    assertEquals(List.of(holder), fixture.holders(B));
  }

  @Test
  void doesNotOvertakeUnrelatedWaiter() {
    long unrelated = fixture.openSession();
    long holder = fixture.openSession();
    long multiLock = fixture.openSession();
    fixture.lock(A, unrelated);
    fixture.lock(C, holder);
    get(claims.claim(exclusive(A, B), multiLock, true));

    assertRejected(ErrorCode.NOT_ACQUIRED, claims.claim(exclusive(B), holder, false));
    assertFalse(fixture.lock(B, holder).isHeld());
    get(claims.release(List.of(A), unrelated, null));
    assertEquals(List.of(multiLock), fixture.holders(B));
  }

  @Test
  void reportsBlockerAtAnotherLock() {
    long holder = fixture.openSession();
    long multiLock = fixture.openSession();
    fixture.lock(A, holder);
    get(claims.claim(exclusive(A, B), multiLock, true));

    Contender waiter = fixture.snapshot(B).waiter(multiLock);

    assertEquals(List.of(holder), fixture.snapshot(B).blockersOf(fixture.store.local(), waiter));
  }
}
