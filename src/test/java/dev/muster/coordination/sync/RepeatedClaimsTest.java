package dev.muster.coordination.sync;

import static dev.muster.coordination.sync.SyncWorld.get;
import static dev.muster.coordination.sync.SyncWorld.lock;
import static dev.muster.coordination.sync.SyncWorld.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.error.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A request times out or disconnects while the session repeats its claim in another request. */
class RepeatedClaimsTest {
  private static final SyncKey A = lock("a");
  private static final List<SyncKey> ONLY_A = List.of(A);
  private static final long FIRST = 7;
  private static final long SECOND = 8;

  private final SyncWorld world = new SyncWorld();
  private final Claims claims = world.claims;
  private final Claims otherNode = world.claimsOfAnotherNode();
  private final long holder = world.open();
  private final long waiter = world.open();

  @BeforeEach
  void hold() {
    world.lock(A, holder);
  }

  @AfterEach
  void close() {
    world.close();
  }

  private Standing ask(Claims node, long request) {
    return get(node.claim(SyncWorld.one(A, Claim.exclusive().by(request)), waiter, true));
  }

  private void handOver() {
    get(claims.release(ONLY_A, holder, null));
    assertEquals(List.of(waiter), world.holders(A));
  }

  @Test
  void whatWasGrantedToAClientThatHasGoneIsForTheNextOne() {
    long next = world.open();
    ask(claims, FIRST);
    world.lock(A, next);
    handOver();

    assertTrue(get(claims.abandon(ONLY_A, waiter, FIRST)));

    assertEquals(List.of(next), world.holders(A));
  }

  @Test
  void aClientThatHasGoneWaitsNoLonger() {
    ask(claims, FIRST);
    get(claims.abandon(ONLY_A, waiter, FIRST));
    assertEquals(List.of(), world.waiters(A));
  }

  @Test
  void whoAsksAgainKeepsItsPlaceWhenTheFirstRequestEnds() {
    long next = world.open();
    ask(claims, FIRST);
    world.lock(A, next);

    assertEquals(1, ask(otherNode, SECOND).position());

    assertEquals(1, get(claims.withdraw(ONLY_A, waiter, FIRST)).position());
    assertFalse(get(claims.abandon(ONLY_A, waiter, FIRST)));
    assertEquals(List.of(waiter, next), world.waiters(A));
    refused(ErrorCode.NOT_ACQUIRED, otherNode.withdraw(ONLY_A, waiter, SECOND));
    assertEquals(List.of(next), world.waiters(A));
  }

  @Test
  void whoStaysWaitsWhateverBecomesOfARequest() {
    ask(claims, FIRST);
    ask(claims, Claim.NO_REQUEST);

    get(claims.abandon(ONLY_A, waiter, FIRST));
    assertEquals(1, get(claims.withdraw(ONLY_A, waiter, Claim.NO_REQUEST)).position());
  }

  @Test
  void whoOnlyTriesMeanwhileChangesNothing() {
    ask(claims, FIRST);
    var tried = SyncWorld.one(A, Claim.exclusive().by(SECOND));
    assertEquals(1, get(claims.claim(tried, waiter, false)).position());

    get(claims.abandon(ONLY_A, waiter, SECOND));
    assertEquals(List.of(waiter), world.waiters(A));
    refused(ErrorCode.NOT_ACQUIRED, claims.withdraw(ONLY_A, waiter, FIRST));
  }

  @Test
  void whatOneRequestWasToldToHoldAnotherOneDoesNotGiveBack() {
    ask(claims, FIRST);
    handOver();
    long token = world.token(A, waiter);

    assertEquals(token, ask(otherNode, SECOND).tokens().get(A));

    get(claims.abandon(ONLY_A, waiter, FIRST));
    get(claims.abandon(ONLY_A, waiter, SECOND));
    assertEquals(token, world.token(A, waiter));
  }

  @Test
  void norDoesItIfBothWaited() {
    ask(claims, FIRST);
    ask(otherNode, SECOND);
    handOver();
    assertTrue(Claims.isKept(world.store.local(), ONLY_A, waiter, SECOND));
    assertFalse(Claims.isKept(world.store.local(), ONLY_A, waiter, FIRST));

    assertTrue(get(claims.withdraw(ONLY_A, waiter, FIRST)).isHeld());

    get(otherNode.abandon(ONLY_A, waiter, SECOND));
    assertEquals(List.of(waiter), world.holders(A));
  }

  @Test
  void askingAgainNeedsNoRoom() {
    ask(claims, FIRST);
    world.fillTheBudget();
    assertEquals(1, ask(claims, Long.MAX_VALUE).position());
  }
}
