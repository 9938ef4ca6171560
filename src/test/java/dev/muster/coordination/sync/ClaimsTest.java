package dev.muster.coordination.sync;

import static dev.muster.coordination.sync.SyncWorld.get;
import static dev.muster.coordination.sync.SyncWorld.lock;
import static dev.muster.coordination.sync.SyncWorld.one;
import static dev.muster.coordination.sync.SyncWorld.refused;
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

  private final SyncWorld world = new SyncWorld();
  private final Claims claims = world.claims;

  @AfterEach
  void close() {
    world.close();
  }

  // ---- Exclusive locks

  @Test
  void whoComesFirstHoldsIt() {
    long one = world.open();
    Standing held = world.lock(A, one);

    assertTrue(held.isHeld());
    assertEquals(held.revision(), held.tokens().get(A));
    assertEquals(List.of(one), world.holders(A));
  }

  @Test
  void itIsGrantedInTheOrderOfArrivalAndTokensGrow() {
    List<Long> sessions = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      long session = world.open();
      Standing standing = world.lock(A, session);
      assertEquals(i, standing.position());
      sessions.add(session);
    }
    long last = 0;
    for (int i = 0; i < 5; i++) {
      assertEquals(List.of(sessions.get(i)), world.holders(A));
      long token = world.token(A, sessions.get(i));
      assertTrue(token > last, "tokens increase");
      last = token;
      get(claims.release(List.of(A), sessions.get(i), token));
    }
    assertEquals(List.of(), world.holders(A));
  }

  @Test
  void whoReleasesHandsOverInTheSameRevision() {
    long one = world.open();
    long two = world.open();
    world.lock(A, one);
    world.lock(A, two);

    long revision = get(claims.release(List.of(A), one, null)).revision();

    assertEquals(revision, world.token(A, two));
  }

  @Test
  void askingAgainChangesNothing() {
    long one = world.open();
    long two = world.open();
    world.lock(A, one);
    world.lock(A, two);
    long before = world.store.local().revision();

    assertEquals(world.token(A, one), world.lock(A, one).tokens().get(A));
    assertEquals(1, world.lock(A, two).position());
    assertEquals(before, world.store.local().revision());
  }

  @Test
  void whoOnlyTriesLeavesNothing() {
    long one = world.open();
    long two = world.open();
    world.lock(A, one);
    long before = world.store.local().revision();

    MusterException refusal =
        refused(ErrorCode.NOT_ACQUIRED, claims.claim(one(A, Claim.exclusive()), two, false));

    assertTrue(refusal.members().get("holders").toString().contains("session " + one));
    assertEquals(before, world.store.local().revision());
    assertEquals(List.of(), world.waiters(A));
  }

  @Test
  void aTryDoesNotOvertakeThoseWhoWait() {
    long dead = world.open();
    long waiting = world.open();
    long trying = world.open();
    world.lock(A, dead);
    world.lock(A, waiting);
    world.die(dead); // The lock has no holder, but it still has a waiter.

    refused(ErrorCode.NOT_ACQUIRED, claims.claim(one(A, Claim.exclusive()), trying, false));
  }

  @Test
  void aDeadHolderIsNoHolderAndADeadWaiterIsPassedOver() {
    long one = world.open();
    long two = world.open();
    long three = world.open();
    world.lock(A, one);
    world.lock(A, two);
    world.lock(A, three);

    world.die(two);
    assertEquals(List.of(three), world.waiters(A));
    get(claims.release(List.of(A), one, null));
    assertEquals(List.of(three), world.holders(A));
    world.die(three);
    assertEquals(List.of(), world.holders(A));
  }

  @Test
  void whatOneDoesNotHoldIsNotReleased() {
    long one = world.open();
    long two = world.open();
    world.lock(A, one);

    refused(ErrorCode.NOT_HELD, claims.release(List.of(A), two, null));
    refused(ErrorCode.NOT_HELD, claims.release(List.of(B), two, null));
    refused(ErrorCode.STALE_TOKEN, claims.release(List.of(A), one, world.token(A, one) - 1));
    assertEquals(List.of(one), world.holders(A));
  }

  @Test
  void whoWaitsCanLeave() {
    long one = world.open();
    long two = world.open();
    world.lock(A, one);
    world.lock(A, two);

    get(claims.release(List.of(A), two, null));

    assertEquals(List.of(), world.waiters(A));
    refused(ErrorCode.NOT_ACQUIRED, claims.withdraw(List.of(A), two, SyncWorld.REQUEST));
  }

  @Test
  void whoWithdrawsTooLateHoldsIt() {
    long one = world.open();
    long two = world.open();
    world.lock(A, one);
    world.lock(A, two);
    get(claims.release(List.of(A), one, null));

    assertTrue(get(claims.withdraw(List.of(A), two, SyncWorld.REQUEST)).isHeld());
  }

  @Test
  void whoWithdrawsIsToldWhoHoldsIt() {
    long one = world.open();
    long two = world.open();
    world.lock(A, one);
    world.lock(A, two);

    MusterException refusal =
        refused(ErrorCode.NOT_ACQUIRED, claims.withdraw(List.of(A), two, SyncWorld.REQUEST));
    assertEquals("The lock 'a' is held by 'session " + one + "'.", refusal.getMessage());
    assertEquals(0, refusal.members().get("waiters"), "the withdrawn waiter is not counted");
    assertEquals(List.of(), world.waiters(A));
  }

  @Test
  void anEndedSessionIsToldSo() {
    long one = world.open();
    world.die(one);

    assertThrows(MusterException.class, () -> world.lock(A, one));
    assertThrows(MusterException.class, () -> get(claims.release(List.of(A), one, null)));
  }

  @Test
  void aNamespaceThatDoesNotExistHasNoLocks() {
    long one = world.open();
    SyncKey nowhere = new SyncKey("nowhere", Kind.LOCK, "a");

    refused(ErrorCode.UNKNOWN_NAMESPACE, claims.claim(one(nowhere, Claim.exclusive()), one, true));
    assertNull(world.store.local().tree().find(Path.of("/muster/coordination/nowhere")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a/b", "a b", "-a", "\u0007", "a,b", "a=b"})
  void namesAreChecked(String name) {
    MusterException refused = assertThrows(MusterException.class, () -> lock(name));
    assertEquals(ErrorCode.INVALID_NAME, refused.code());
  }

  // ---- Read and write locks

  @Test
  void readersShareAndAWriterIsAlone() {
    long one = world.open();
    long two = world.open();
    long writer = world.open();
    assertTrue(world.read(A, one).isHeld());
    assertTrue(world.read(A, two).isHeld());
    assertTrue(world.token(A, two) > world.token(A, one), "each reader has its own token");

    assertEquals(1, world.lock(A, writer).position());
    get(claims.release(List.of(A), one, null));
    assertEquals(List.of(two), world.holders(A));
    get(claims.release(List.of(A), two, null));
    assertEquals(List.of(writer), world.holders(A));
  }

  @Test
  void aWriterThatWaitsIsNotStarvedByReaders() {
    long reader = world.open();
    long writer = world.open();
    long late = world.open();
    world.read(A, reader);
    world.lock(A, writer);

    assertFalse(world.read(A, late).isHeld());
    get(claims.release(List.of(A), reader, null));
    assertEquals(List.of(writer), world.holders(A));
    get(claims.release(List.of(A), writer, null));
    assertEquals(List.of(late), world.holders(A));
  }

  @Test
  void allReadersBehindAWriterGetItEachWithATokenOfItsOwn() {
    long writer = world.open();
    world.lock(A, writer);
    List<Long> readers = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      readers.add(world.open());
      world.read(A, readers.get(i));
    }

    get(claims.release(List.of(A), writer, null));

    assertEquals(readers, world.holders(A));
    assertEquals(
        20, readers.stream().mapToLong(reader -> world.token(A, reader)).distinct().count());
  }

  @Test
  void aWriterMayReadButAReaderCannotBecomeAWriter() {
    long one = world.open();
    world.lock(A, one);
    assertEquals(world.token(A, one), world.read(A, one).tokens().get(A));
    get(claims.release(List.of(A), one, null));

    world.read(A, one);
    refused(ErrorCode.CLAIM_DIFFERS, claims.claim(one(A, Claim.exclusive()), one, true));
  }

  // ---- Several nodes

  @Test
  void twoNodesThatSeeItFreeDoNotBothGetIt() {
    long one = world.open();
    long two = world.open();
    Claims other = world.claimsOfAnotherNode();

    world.store.holdBack();
    CompletableFuture<Standing> first = claims.claim(one(A, Claim.exclusive()), one, true);
    CompletableFuture<Standing> second = other.claim(one(A, Claim.exclusive()), two, true);
    world.store.catchUp();

    assertTrue(get(first).isHeld());
    assertEquals(1, get(second).position());
    assertEquals(List.of(one), world.holders(A));
  }

  @Test
  void aReleaseAndANewcomerThatCrossLeaveNobodyWaitingForAFreeLock() {
    long one = world.open();
    long two = world.open();
    Claims other = world.claimsOfAnotherNode();
    world.lock(A, one);

    world.store.holdBack();
    CompletableFuture<Released> released = claims.release(List.of(A), one, null);
    CompletableFuture<Standing> came = other.claim(one(A, Claim.exclusive()), two, true);
    world.store.catchUp();

    get(released);
    get(came);
    assertEquals(List.of(two), world.holders(A));
  }

  @Test
  void aNodeThatIsBehindRefusesNothingThatIsThere() {
    long one = world.open();
    world.lock(A, one);
    long two = world.open();

    world.store.holdBack();
    CompletableFuture<Released> released = claims.release(List.of(A), one, null);
    CompletableFuture<Standing> tried =
        world.claimsOfAnotherNode().claim(one(A, Claim.exclusive()), two, false);
    assertFalse(tried.isDone(), "the lagging node waits for a linearizable read");
    world.store.catchUp();

    get(released);
    assertTrue(get(tried).isHeld());
  }

  // ---- Settings, elections and forced releases

  @Test
  void whatNobodyUsesIsDeletedAndWhatSomebodyUsesIsNot() {
    long one = world.open();
    get(claims.configure(A, new SyncSettings(null, 1_000)));
    world.lock(A, one);
    refused(ErrorCode.IN_USE, claims.delete(A));
    get(claims.release(List.of(A), one, null));

    get(claims.delete(A));
    assertNull(world.see(A).node());
    get(claims.delete(A));
  }

  @Test
  void theSameSettingsAgainChangeNothing() {
    get(claims.configure(A, new SyncSettings(null, 1_000)));
    long before = world.store.local().revision();
    get(claims.configure(A, new SyncSettings(null, 1_000)));
    assertEquals(before, world.store.local().revision());
  }

  @Test
  void theLeaderProclaims() {
    SyncKey election = new SyncKey(SyncWorld.NAMESPACE, Kind.ELECTION, "scheduler");
    long one = world.open();
    long two = world.open();
    world.claim(election, one, new Claim(1, "", Bytes.utf8("\"one\"")));
    world.claim(election, two, new Claim(1, "", Bytes.utf8("\"two\"")));
    long term = world.token(election, one);

    get(claims.proclaim(election, one, term, new Claim(1, "", Bytes.utf8("\"new\""))));
    assertEquals("\"new\"", world.see(election).holder(one).data().utf8());
    assertEquals(term, world.token(election, one), "the term is unchanged");
    MusterException refusal =
        refused(
            ErrorCode.NOT_HELD,
            claims.proclaim(election, two, null, new Claim(1, "", Bytes.utf8("\"usurper\""))));
    assertTrue(
        refusal
            .getMessage()
            .endsWith("is waiting for election 'scheduler' and does not hold it yet."));
    refused(
        ErrorCode.STALE_TOKEN,
        claims.proclaim(election, one, term - 1, new Claim(1, "", Bytes.utf8("\"old\""))));

    get(claims.release(List.of(election), one, null));
    assertEquals("\"two\"", world.see(election).holder(two).data().utf8());
    assertTrue(world.token(election, two) > term);
  }

  @Test
  void whatAnOperatorForcesIsRecordedInTheSameRevision() {
    long one = world.open();
    long two = world.open();
    world.lock(A, one);
    world.lock(A, two);
    Path record = Path.of("/forced");

    long revision =
        get(claims.release(
                List.of(A),
                one,
                null,
                state -> List.of(Change.Create.persistent(record, Bytes.EMPTY))))
            .revision();

    assertEquals(List.of(two), world.holders(A));
    assertEquals(revision, world.store.local().tree().find(record).stat().createdRevision());
  }
}
