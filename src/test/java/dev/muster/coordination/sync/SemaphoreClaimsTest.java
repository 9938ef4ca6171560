package dev.muster.coordination.sync;

import static dev.muster.coordination.sync.SyncWorld.get;
import static dev.muster.coordination.sync.SyncWorld.lock;
import static dev.muster.coordination.sync.SyncWorld.one;
import static dev.muster.coordination.sync.SyncWorld.refused;
import static dev.muster.coordination.sync.SyncWorld.semaphore;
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

  private final SyncWorld world = new SyncWorld();
  private final Claims claims = world.claims;

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void aSemaphoreHasAsManyPermitsAsWasSaid() {
    SyncKey pool = semaphore("pool");
    long one = world.open();
    long two = world.open();
    long three = world.open();
    refused(ErrorCode.UNKNOWN_SEMAPHORE, claims.claim(one(pool, Claim.of(1)), one, true));
    get(claims.configure(pool, new SyncSettings(3, 0)));

    assertTrue(world.claim(pool, one, Claim.of(2)).isHeld());
    assertFalse(world.claim(pool, two, Claim.of(2)).isHeld());
    assertFalse(
        world.claim(pool, three, Claim.of(1)).isHeld(), "a smaller claim does not overtake");
    assertEquals(1, world.see(pool).free());
    refused(ErrorCode.INVALID_PERMITS, claims.claim(one(pool, Claim.of(4)), three, true));

    get(claims.release(List.of(pool), one, null));
    assertEquals(List.of(two, three), world.holders(pool));
    assertEquals(0, world.see(pool).free());
  }

  @Test
  void aSemaphoreThatGrowsGrantsAtOnceAndOneThatShrinksWaits() {
    SyncKey pool = semaphore("pool");
    List<Long> sessions = new ArrayList<>();
    get(claims.configure(pool, new SyncSettings(1, 0)));
    for (int i = 0; i < 4; i++) {
      sessions.add(world.open());
      world.claim(pool, sessions.get(i), Claim.of(1));
    }

    get(claims.configure(pool, new SyncSettings(3, 0)));
    assertEquals(sessions.subList(0, 3), world.holders(pool));
    get(claims.configure(pool, new SyncSettings(1, 0)));
    assertEquals(-2, world.see(pool).free());
    get(claims.release(List.of(pool), sessions.get(0), null));
    get(claims.release(List.of(pool), sessions.get(1), null));
    assertEquals(sessions.subList(2, 3), world.holders(pool));
    get(claims.release(List.of(pool), sessions.get(2), null));
    assertEquals(sessions.subList(3, 4), world.holders(pool));
  }

  @Test
  void whoWantsMoreThanASmallerSemaphoreHasWaitsNoLonger() {
    SyncKey pool = semaphore("pool");
    long one = world.open();
    long large = world.open();
    long small = world.open();
    get(claims.configure(pool, new SyncSettings(5, 0)));
    world.claim(pool, one, Claim.of(1));
    world.claim(pool, large, Claim.of(5));
    world.claim(pool, small, Claim.of(2));

    get(claims.configure(pool, new SyncSettings(3, 0)));

    assertEquals(List.of(one, small), world.holders(pool));
    assertEquals(List.of(), world.waiters(pool));
    refused(ErrorCode.INVALID_PERMITS, claims.claim(one(pool, Claim.of(5)), large, true));
  }

  @Test
  void whoHoldsMoreThanASmallerSemaphoreHasIsToldSo() {
    SyncKey pool = semaphore("pool");
    long one = world.open();
    get(claims.configure(pool, new SyncSettings(5, 0)));
    Standing held = world.claim(pool, one, Claim.of(4));

    get(claims.configure(pool, new SyncSettings(3, 0)));

    assertEquals(held.tokens(), world.claim(pool, one, Claim.of(4)).tokens());
  }

  @Test
  void aFullBudgetDoesNotKeepAnybodyFromReleasing() {
    long one = world.open();
    long two = world.open();
    long three = world.open();
    world.lock(A, one);
    world.lock(A, two);
    world.read(A, three);
    world.fillTheBudget();

    get(claims.release(List.of(A), one, null));
    assertEquals(List.of(), world.holders(A));
    refused(ErrorCode.NOT_ACQUIRED, claims.withdraw(List.of(A), two, SyncWorld.REQUEST));
    assertEquals(List.of(three), world.waiters(A));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, -1, Integer.MIN_VALUE})
  void noPermitsAreNoClaim(int permits) {
    MusterException refused = assertThrows(MusterException.class, () -> Claim.of(permits));
    assertEquals(ErrorCode.INVALID_PERMITS, refused.code());
    assertThrows(MusterException.class, () -> new SyncSettings(permits, 0));
  }

  @Test
  void textsAreBounded() {
    assertThrows(LimitExceededException.class, () -> new Claim(1, "x".repeat(257), Bytes.EMPTY));
    assertThrows(MusterException.class, () -> new Claim(1, "a\u0000b", Bytes.EMPTY));
    assertThrows(LimitExceededException.class, () -> new SyncSettings(null, 600_001));
  }
}
