package dev.muster.coordination.sync;

import static dev.muster.coordination.sync.SyncFixture.assertRejected;
import static dev.muster.coordination.sync.SyncFixture.get;
import static dev.muster.coordination.sync.SyncFixture.lock;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.error.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a request that times out or disconnects while the session repeats its claim in another. */
class RepeatedClaimsTest {
  private static final SyncKey A = lock("a");
  private static final List<SyncKey> ONLY_A = List.of(A);
  private static final long FIRST_REQUEST = 7;
  private static final long SECOND_REQUEST = 8;

  private final SyncFixture fixture = new SyncFixture();
  private final Claims claims = fixture.claims;
  private final Claims otherNode = fixture.claimsOfAnotherNode();
  private final long holder = fixture.openSession();
  private final long waiter = fixture.openSession();

  @BeforeEach
  void hold() {
    fixture.lock(A, holder);
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  private ClaimStatus claim(Claims node, long request) {
    return get(
        node.claim(SyncFixture.single(A, Claim.of(Claim.ALL).withRequest(request)), waiter, true));
  }

  private void handOver() {
    get(claims.release(ONLY_A, holder, null));
    assertEquals(List.of(waiter), fixture.holders(A));
  }

  @Test
  void handsOverLockOfDisconnectedClient() {
    long next = fixture.openSession();
    claim(claims, FIRST_REQUEST);
    fixture.lock(A, next);
    handOver();

    assertTrue(get(claims.abandon(ONLY_A, waiter, FIRST_REQUEST)));

    assertEquals(List.of(next), fixture.holders(A));
  }

  @Test
  void dequeuesDisconnectedClient() {
    claim(claims, FIRST_REQUEST);
    get(claims.abandon(ONLY_A, waiter, FIRST_REQUEST));
    assertEquals(List.of(), fixture.waiters(A));
  }

  @Test
  void retryKeepsPositionWhenFirstRequestEnds() {
    long next = fixture.openSession();
    claim(claims, FIRST_REQUEST);
    fixture.lock(A, next);

    assertEquals(1, claim(otherNode, SECOND_REQUEST).position());

    assertEquals(1, get(claims.withdraw(ONLY_A, waiter, FIRST_REQUEST)).position());
    assertFalse(get(claims.abandon(ONLY_A, waiter, FIRST_REQUEST)));
    assertEquals(List.of(waiter, next), fixture.waiters(A));
    assertRejected(ErrorCode.NOT_ACQUIRED, otherNode.withdraw(ONLY_A, waiter, SECOND_REQUEST));
    assertEquals(List.of(next), fixture.waiters(A));
  }

  @Test
  void claimWithoutRequestIdSurvivesCancellation() {
    claim(claims, FIRST_REQUEST);
    claim(claims, Claim.NO_REQUEST);

    get(claims.abandon(ONLY_A, waiter, FIRST_REQUEST));
    assertEquals(1, get(claims.withdraw(ONLY_A, waiter, Claim.NO_REQUEST)).position());
  }

  @Test
  void tryLockDoesNotTakeOverQueuedClaim() {
    claim(claims, FIRST_REQUEST);
    var tried = SyncFixture.single(A, Claim.of(Claim.ALL).withRequest(SECOND_REQUEST));
    assertEquals(1, get(claims.claim(tried, waiter, false)).position());

    get(claims.abandon(ONLY_A, waiter, SECOND_REQUEST));
    assertEquals(List.of(waiter), fixture.waiters(A));
    assertRejected(ErrorCode.NOT_ACQUIRED, claims.withdraw(ONLY_A, waiter, FIRST_REQUEST));
  }

  @Test
  void keepsLockThatAnotherRequestReportedAsHeld() {
    claim(claims, FIRST_REQUEST);
    handOver();
    long token = fixture.token(A, waiter);

    assertEquals(token, claim(otherNode, SECOND_REQUEST).tokens().get(A));

    get(claims.abandon(ONLY_A, waiter, FIRST_REQUEST));
    get(claims.abandon(ONLY_A, waiter, SECOND_REQUEST));
    assertEquals(token, fixture.token(A, waiter));
  }

  @Test
  void keepsReportedLockIfBothRequestsWaited() {
    claim(claims, FIRST_REQUEST);
    claim(otherNode, SECOND_REQUEST);
    handOver();
    assertTrue(Claims.isHeldFor(fixture.store.local(), ONLY_A, waiter, SECOND_REQUEST));
    assertFalse(Claims.isHeldFor(fixture.store.local(), ONLY_A, waiter, FIRST_REQUEST));

    assertTrue(get(claims.withdraw(ONLY_A, waiter, FIRST_REQUEST)).isHeld());

    get(otherNode.abandon(ONLY_A, waiter, SECOND_REQUEST));
    assertEquals(List.of(waiter), fixture.holders(A));
  }

  @Test
  void retrySucceedsWithExhaustedDataBudget() {
    claim(claims, FIRST_REQUEST);
    fixture.exhaustDataBudget();
    assertEquals(1, claim(claims, Long.MAX_VALUE).position());
  }
}
