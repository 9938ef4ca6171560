package dev.muster.coordination.sync;

import static dev.muster.coordination.sync.SyncWorld.all;
import static dev.muster.coordination.sync.SyncWorld.get;
import static dev.muster.coordination.sync.SyncWorld.lock;
import static dev.muster.coordination.sync.SyncWorld.one;
import static dev.muster.coordination.sync.SyncWorld.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Claims that acquire several locks atomically. */
class SeveralClaimsTest {
  private static final SyncKey A = lock("a");
  private static final SyncKey B = lock("b");
  private static final SyncKey C = lock("c");

  private final SyncWorld world = new SyncWorld();
  private final Claims claims = world.claims;

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void severalAreAcquiredAllOrNone() {
    long one = world.open();
    long two = world.open();
    world.lock(B, one);

    refused(ErrorCode.NOT_ACQUIRED, claims.claim(all(A, B, C), two, false));
    assertEquals(List.of(), world.holders(A));
    Standing waiting = get(claims.claim(all(A, B, C), two, true));
    assertFalse(waiting.isHeld());
    assertEquals(List.of(), world.holders(A), "a waiter holds none of its locks");

    get(claims.release(List.of(B), one, null));
    Standing held = Claims.standing(world.store.local(), List.of(A, B, C), two);
    assertEquals(3, held.tokens().size());
    get(claims.release(List.of(A, B, C), two, null));
    assertEquals(List.of(), world.holders(A));
  }

  @Test
  void whatIsGoneOfSeveralDoesNotKeepTheOthers() {
    long one = world.open();
    long token = get(claims.claim(all(A, B, C), one, true)).tokens().get(A);
    get(claims.release(List.of(B), one, null));
    world.lock(B, one); // Reacquired with a new token.

    assertEquals(List.of(A, C), get(claims.release(List.of(A, B, C), one, token)).keys());

    assertEquals(List.of(one), world.holders(B));
    refused(ErrorCode.STALE_TOKEN, claims.release(List.of(A, B, C), one, token));
  }

  @Test
  void whoAsksForOthersThanBeforeIsToldWhatDiffers() {
    long holder = world.open();
    long one = world.open();
    world.lock(A, holder);
    get(claims.claim(all(A, B), one, true));

    assertEquals(
        "The session is waiting for lock 'a' in write mode, lock 'b' in write mode, but now"
            + " requests lock 'a' in read mode. Release the existing claim first.",
        refused(ErrorCode.CLAIM_DIFFERS, claims.claim(SyncWorld.one(A, Claim.shared()), one, true))
            .getMessage());
    assertEquals(
        "The session holds lock 'a', has no claim on lock 'b'. Release the locks, then acquire"
            + " them together.",
        refused(ErrorCode.CLAIM_DIFFERS, claims.claim(all(A, B), holder, true)).getMessage());
  }

  @Test
  void thoseWhoWantSeveralCannotBlockEachOther() {
    long holder = world.open();
    long one = world.open();
    long two = world.open();
    get(claims.claim(all(A, B, C), holder, true));
    get(claims.claim(all(A, B), one, true));
    get(claims.claim(all(B, C), two, true));

    get(claims.release(List.of(A, B, C), holder, null));
    assertEquals(List.of(one), world.holders(A));
    assertEquals(List.of(one), world.holders(B));
    assertEquals(List.of(), world.holders(C), "C is granted only together with B");
    get(claims.release(List.of(A, B), one, null));
    assertEquals(List.of(two), world.holders(B));
    assertEquals(List.of(two), world.holders(C));
  }

  @Test
  void whoLeavesOneQueueOfSeveralLeavesAll() {
    long holder = world.open();
    long several = world.open();
    long behind = world.open();
    world.lock(B, holder);
    get(claims.claim(all(A, B), several, true));
    world.lock(A, behind);
    assertEquals(List.of(several, behind), world.waiters(A));

    get(claims.release(List.of(B), several, null));

    assertEquals(List.of(), world.waiters(B));
    assertEquals(List.of(behind), world.holders(A), "the next waiter is granted the lock");
  }

  @Test
  void whoHoldsSomeCannotWaitForMore() {
    long one = world.open();
    world.lock(A, one);

    refused(ErrorCode.CLAIM_DIFFERS, claims.claim(all(A, B), one, true));
  }

  @Test
  void onlyWhatWasHeldIsToldToBeReleased() {
    long one = world.open();
    world.lock(A, one);

    assertEquals(List.of(A), get(claims.release(List.of(A, B), one, null)).keys());
  }

  @Test
  void whoTriesIsToldWhyALockThatNobodyHoldsIsNotFree() {
    long one = world.open();
    long several = world.open();
    world.lock(A, one);
    get(claims.claim(all(A, B), several, true));

    MusterException refusal =
        refused(
            ErrorCode.NOT_ACQUIRED, claims.claim(one(B, Claim.exclusive()), world.open(), false));

    assertEquals("The lock 'b' has no holder, with 1 waiter.", refusal.getMessage());
  }

  @Test
  void whoeverWaitsForASessionDoesNotStandInItsWay() {
    long holder = world.open();
    long several = world.open();
    world.lock(A, holder);
    get(claims.claim(all(A, B), several, true));

    assertTrue(
        get(claims.claim(all(B), holder, false)).isHeld(),
        "the only waiter is blocked by this session");
    assertEquals(List.of(several), world.waiters(B));

    get(claims.release(List.of(A), holder, null));
    get(claims.release(List.of(B), holder, null));
    assertEquals(List.of(several), world.holders(A));
    assertEquals(List.of(several), world.holders(B));
  }

  @Test
  void norDoesWhoeverWaitsForItByWayOfOthers() {
    long holder = world.open();
    long between = world.open();
    long several = world.open();
    world.lock(A, holder);
    world.lock(C, between);
    get(claims.claim(all(B, C), several, true));
    world.lock(B, world.open());
    world.lock(A, between);

    assertTrue(get(claims.claim(all(B), holder, false)).isHeld());
  }

  @Test
  void aCircleThatOthersCloseIsOpenedToo() {
    long holder = world.open();
    long between = world.open();
    long several = world.open();
    world.lock(A, holder);
    world.lock(C, between);
    get(claims.claim(all(B, C), several, true));
    assertFalse(world.lock(B, holder).isHeld(), "the first waiter is blocked by another session");

    world.lock(A, between);

    assertEquals(List.of(holder), world.holders(B));
  }

  @Test
  void strangersAreNotOvertaken() {
    long stranger = world.open();
    long holder = world.open();
    long several = world.open();
    world.lock(A, stranger);
    world.lock(C, holder);
    get(claims.claim(all(A, B), several, true));

    refused(ErrorCode.NOT_ACQUIRED, claims.claim(all(B), holder, false));
    assertFalse(world.lock(B, holder).isHeld());
    get(claims.release(List.of(A), stranger, null));
    assertEquals(List.of(several), world.holders(B));
  }

  @Test
  void whoIsInTheWayElsewhereIsTold() {
    long holder = world.open();
    long several = world.open();
    world.lock(A, holder);
    get(claims.claim(all(A, B), several, true));

    Contender waiter = world.see(B).waiter(several);

    assertEquals(List.of(holder), world.see(B).inTheWayOf(world.store.local(), waiter));
  }
}
