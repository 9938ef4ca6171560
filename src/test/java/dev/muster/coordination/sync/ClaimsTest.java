package dev.muster.coordination.sync;

import static dev.muster.coordination.sync.SyncFixture.assertRejected;
import static dev.muster.coordination.sync.SyncFixture.get;
import static dev.muster.coordination.sync.SyncFixture.lock;
import static dev.muster.coordination.sync.SyncFixture.single;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClaimsTest {
  private static final SyncKey A = lock("a");
  private static final SyncKey B = lock("b");

  private final SyncFixture fixture = new SyncFixture();
  private final Claims claims = fixture.claims;

  @AfterEach
  void close() {
    fixture.close();
  }

  // ---- Exclusive locks

  @Test
  void grantsFreeLock() {
    long one = fixture.openSession();
    ClaimStatus held = fixture.lock(A, one);

    assertTrue(held.isHeld());
    assertEquals(held.revision(), held.tokens().get(A));
    assertEquals(List.of(one), fixture.holders(A));
  }

  @Test
  void grantsInArrivalOrderWithIncreasingTokens() {
    List<Long> sessions = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      long session = fixture.openSession();
      ClaimStatus status = fixture.lock(A, session);
      assertEquals(i, status.position());
      sessions.add(session);
    }
    long last = 0;
    for (int i = 0; i < 5; i++) {
      assertEquals(List.of(sessions.get(i)), fixture.holders(A));
      long token = fixture.token(A, sessions.get(i));
      assertTrue(token > last, "tokens increase");
      last = token;
      get(claims.release(List.of(A), sessions.get(i), token));
    }
    assertEquals(List.of(), fixture.holders(A));
  }

  @Test
  void handsOverInRevisionOfRelease() {
    long one = fixture.openSession();
    long two = fixture.openSession();
    fixture.lock(A, one);
    fixture.lock(A, two);

    long revision = get(claims.release(List.of(A), one, null)).revision();

    assertEquals(revision, fixture.token(A, two));
  }

  @Test
  void claimIsIdempotent() {
    long one = fixture.openSession();
    long two = fixture.openSession();
    fixture.lock(A, one);
    fixture.lock(A, two);
    long before = fixture.store.local().revision();

    assertEquals(fixture.token(A, one), fixture.lock(A, one).tokens().get(A));
    assertEquals(1, fixture.lock(A, two).position());
    assertEquals(before, fixture.store.local().revision());
  }

  @Test
  void failedTryLockWritesNothing() {
    long one = fixture.openSession();
    long two = fixture.openSession();
    fixture.lock(A, one);
    long before = fixture.store.local().revision();

    MusterException error =
        assertRejected(
            ErrorCode.NOT_ACQUIRED, claims.claim(single(A, Claim.of(Claim.ALL)), two, false));

    assertTrue(error.members().get("holders").toString().contains("session " + one));
    assertEquals(before, fixture.store.local().revision());
    assertEquals(List.of(), fixture.waiters(A));
  }

  @Test
  void tryLockDoesNotOvertakeWaiters() {
    long dead = fixture.openSession();
    long waiting = fixture.openSession();
    long trying = fixture.openSession();
    fixture.lock(A, dead);
    fixture.lock(A, waiting);
    fixture.expire(dead); // The lock has no holder, but it still has a waiter.

    assertRejected(
        ErrorCode.NOT_ACQUIRED, claims.claim(single(A, Claim.of(Claim.ALL)), trying, false));
  }

  @Test
  void removesExpiredHoldersAndWaiters() {
    long one = fixture.openSession();
    long two = fixture.openSession();
    long three = fixture.openSession();
    fixture.lock(A, one);
    fixture.lock(A, two);
    fixture.lock(A, three);

    fixture.expire(two);
    assertEquals(List.of(three), fixture.waiters(A));
    get(claims.release(List.of(A), one, null));
    assertEquals(List.of(three), fixture.holders(A));
    fixture.expire(three);
    assertEquals(List.of(), fixture.holders(A));
  }

  @Test
  void rejectsReleaseWithoutClaimOrWithStaleToken() {
    long one = fixture.openSession();
    long two = fixture.openSession();
    fixture.lock(A, one);

    assertRejected(ErrorCode.NOT_HELD, claims.release(List.of(A), two, null));
    assertRejected(ErrorCode.NOT_HELD, claims.release(List.of(B), two, null));
    assertRejected(
        ErrorCode.STALE_TOKEN, claims.release(List.of(A), one, fixture.token(A, one) - 1));
    assertEquals(List.of(one), fixture.holders(A));
  }

  @Test
  void waiterCanLeaveQueue() {
    long one = fixture.openSession();
    long two = fixture.openSession();
    fixture.lock(A, one);
    fixture.lock(A, two);

    get(claims.release(List.of(A), two, null));

    assertEquals(List.of(), fixture.waiters(A));
    assertRejected(ErrorCode.NOT_ACQUIRED, claims.withdraw(List.of(A), two, SyncFixture.REQUEST));
  }

  @Test
  void withdrawalAfterGrantKeepsLock() {
    long one = fixture.openSession();
    long two = fixture.openSession();
    fixture.lock(A, one);
    fixture.lock(A, two);
    get(claims.release(List.of(A), one, null));

    assertTrue(get(claims.withdraw(List.of(A), two, SyncFixture.REQUEST)).isHeld());
  }

  @Test
  void withdrawalReportsHolder() {
    long one = fixture.openSession();
    long two = fixture.openSession();
    fixture.lock(A, one);
    fixture.lock(A, two);

    MusterException error =
        assertRejected(
            ErrorCode.NOT_ACQUIRED, claims.withdraw(List.of(A), two, SyncFixture.REQUEST));
    assertEquals("The lock 'a' is held by 'session " + one + "'.", error.getMessage());
    assertEquals(0, error.members().get("waiters"), "the withdrawn waiter is not counted");
    assertEquals(List.of(), fixture.waiters(A));
  }

  @Test
  void rejectsEndedSession() {
    long one = fixture.openSession();
    fixture.expire(one);

    assertThrows(MusterException.class, () -> fixture.lock(A, one));
    assertThrows(MusterException.class, () -> get(claims.release(List.of(A), one, null)));
  }

  @Test
  void rejectsUnknownNamespace() {
    long one = fixture.openSession();
    SyncKey nowhere = new SyncKey("nowhere", SyncKind.LOCK, "a");

    assertRejected(
        ErrorCode.UNKNOWN_NAMESPACE, claims.claim(single(nowhere, Claim.of(Claim.ALL)), one, true));
    assertNull(fixture.store.local().tree().find(Path.of("/muster/coordination/nowhere")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a/b", "a b", "-a", "\u0007", "a,b", "a=b"})
  void namesAreChecked(String name) {
    MusterException error = assertThrows(MusterException.class, () -> lock(name));
    assertEquals(ErrorCode.INVALID_NAME, error.code());
  }

  // ---- Read and write locks

  @Test
  void readersShareAndWriterExcludes() {
    long one = fixture.openSession();
    long two = fixture.openSession();
    long writer = fixture.openSession();
    assertTrue(fixture.readLock(A, one).isHeld());
    assertTrue(fixture.readLock(A, two).isHeld());
    assertTrue(fixture.token(A, two) > fixture.token(A, one), "each reader has its own token");

    assertEquals(1, fixture.lock(A, writer).position());
    get(claims.release(List.of(A), one, null));
    assertEquals(List.of(two), fixture.holders(A));
    get(claims.release(List.of(A), two, null));
    assertEquals(List.of(writer), fixture.holders(A));
  }

  @Test
  void readersDoNotStarveWriter() {
    long reader = fixture.openSession();
    long writer = fixture.openSession();
    long late = fixture.openSession();
    fixture.readLock(A, reader);
    fixture.lock(A, writer);

    assertFalse(fixture.readLock(A, late).isHeld());
    get(claims.release(List.of(A), reader, null));
    assertEquals(List.of(writer), fixture.holders(A));
    get(claims.release(List.of(A), writer, null));
    assertEquals(List.of(late), fixture.holders(A));
  }

  @Test
  void grantsQueuedReadersDistinctTokens() {
    long writer = fixture.openSession();
    fixture.lock(A, writer);
    List<Long> readers = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      readers.add(fixture.openSession());
      fixture.readLock(A, readers.get(i));
    }

    get(claims.release(List.of(A), writer, null));

    assertEquals(readers, fixture.holders(A));
    assertEquals(
        20, readers.stream().mapToLong(reader -> fixture.token(A, reader)).distinct().count());
  }

  @Test
  void writeLockCoversReadButReadLockCannotUpgrade() {
    long one = fixture.openSession();
    fixture.lock(A, one);
    assertEquals(fixture.token(A, one), fixture.readLock(A, one).tokens().get(A));
    get(claims.release(List.of(A), one, null));

    fixture.readLock(A, one);
    assertRejected(
        ErrorCode.CLAIM_DIFFERS, claims.claim(single(A, Claim.of(Claim.ALL)), one, true));
  }

  // ---- Several nodes

  @Test
  void grantsOnlyOneOfTwoConcurrentClaims() {
    long one = fixture.openSession();
    long two = fixture.openSession();
    Claims other = fixture.claimsOfAnotherNode();

    fixture.store.holdBack();
    CompletableFuture<ClaimStatus> first = claims.claim(single(A, Claim.of(Claim.ALL)), one, true);
    CompletableFuture<ClaimStatus> second = other.claim(single(A, Claim.of(Claim.ALL)), two, true);
    fixture.store.catchUp();

    assertTrue(get(first).isHeld());
    assertEquals(1, get(second).position());
    assertEquals(List.of(one), fixture.holders(A));
  }

  @Test
  void grantsClaimThatRacesWithRelease() {
    long one = fixture.openSession();
    long two = fixture.openSession();
    Claims other = fixture.claimsOfAnotherNode();
    fixture.lock(A, one);

    fixture.store.holdBack();
    CompletableFuture<ReleasedKeys> released = claims.release(List.of(A), one, null);
    CompletableFuture<ClaimStatus> arrived = other.claim(single(A, Claim.of(Claim.ALL)), two, true);
    fixture.store.catchUp();

    get(released);
    get(arrived);
    assertEquals(List.of(two), fixture.holders(A));
  }

  @Test
  void laggingNodeDoesNotRejectFreeLock() {
    long one = fixture.openSession();
    fixture.lock(A, one);
    long two = fixture.openSession();

    fixture.store.holdBack();
    CompletableFuture<ReleasedKeys> released = claims.release(List.of(A), one, null);
    CompletableFuture<ClaimStatus> tried =
        fixture.claimsOfAnotherNode().claim(single(A, Claim.of(Claim.ALL)), two, false);
    assertFalse(tried.isDone(), "the lagging node waits for a linearizable read");
    fixture.store.catchUp();

    get(released);
    assertTrue(get(tried).isHeld());
  }

  // ---- Settings, elections and forced releases

  @Test
  void deletesOnlyUnusedLock() {
    long one = fixture.openSession();
    get(claims.configure(A, new SyncSettings(null, 1_000)));
    fixture.lock(A, one);
    assertRejected(ErrorCode.IN_USE, claims.delete(A));
    get(claims.release(List.of(A), one, null));

    get(claims.delete(A));
    assertNull(fixture.snapshot(A).node());
    get(claims.delete(A));
  }

  @Test
  void configureIsIdempotent() {
    get(claims.configure(A, new SyncSettings(null, 1_000)));
    long before = fixture.store.local().revision();
    get(claims.configure(A, new SyncSettings(null, 1_000)));
    assertEquals(before, fixture.store.local().revision());
  }

  @Test
  void onlyCurrentLeaderProclaims() {
    SyncKey election = new SyncKey(SyncFixture.NAMESPACE, SyncKind.ELECTION, "scheduler");
    long one = fixture.openSession();
    long two = fixture.openSession();
    fixture.claim(election, one, new Claim(1, "", Bytes.utf8("\"one\"")));
    fixture.claim(election, two, new Claim(1, "", Bytes.utf8("\"two\"")));
    long term = fixture.token(election, one);

    get(claims.proclaim(election, one, term, new Claim(1, "", Bytes.utf8("\"new\""))));
    assertEquals("\"new\"", fixture.snapshot(election).holder(one).data().utf8());
    assertEquals(term, fixture.token(election, one), "the term is unchanged");
    MusterException error =
        assertRejected(
            ErrorCode.NOT_HELD,
            claims.proclaim(election, two, null, new Claim(1, "", Bytes.utf8("\"usurper\""))));
    assertTrue(
        error
            .getMessage()
            .endsWith("is waiting for election 'scheduler' and does not hold it yet."));
    assertRejected(
        ErrorCode.STALE_TOKEN,
        claims.proclaim(election, one, term - 1, new Claim(1, "", Bytes.utf8("\"old\""))));

    get(claims.release(List.of(election), one, null));
    assertEquals("\"two\"", fixture.snapshot(election).holder(two).data().utf8());
    assertTrue(fixture.token(election, two) > term);
  }

  @Test
  void auditsForcedReleaseInSameRevision() {
    long one = fixture.openSession();
    long two = fixture.openSession();
    fixture.lock(A, one);
    fixture.lock(A, two);
    Path record = Path.of("/forced");

    long revision =
        get(claims.release(
                List.of(A),
                one,
                null,
                state -> List.of(Change.Create.persistent(record, Bytes.EMPTY))))
            .revision();

    assertEquals(List.of(two), fixture.holders(A));
    assertEquals(revision, fixture.store.local().tree().find(record).stat().createdRevision());
  }
}
