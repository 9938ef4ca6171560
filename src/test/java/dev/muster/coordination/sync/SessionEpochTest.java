package dev.muster.coordination.sync;

import static dev.muster.coordination.sync.SyncFixture.assertRejected;
import static dev.muster.coordination.sync.SyncFixture.exclusive;
import static dev.muster.coordination.sync.SyncFixture.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.coordination.SessionEpoch;
import dev.muster.error.ErrorCode;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteQueues;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SessionEpochTest {
  private static final SyncKey LOCK = SyncFixture.lock("orders");

  private final SyncFixture fixture = new SyncFixture();
  private final long session = fixture.openSession();

  @AfterEach
  void close() {
    fixture.close();
  }

  private CompletableFuture<Boolean> advanceTo(long epoch) {
    return new SessionEpoch(session, epoch)
        .advance(new OptimisticWriter(fixture.store, new WriteQueues()));
  }

  private Claims claimsIn(long epoch) {
    return fixture.claims.in(new SessionEpoch(session, epoch));
  }

  @Test
  void writesThatWereDecidedBeforeANewEpochDoNotCommitAfterIt() {
    fixture.store.stall();
    var newer = advanceTo(2);
    var older = advanceTo(1);
    var claim = claimsIn(0).claim(exclusive(LOCK), session, false);
    assertEquals(3, fixture.store.stalledCount());
    fixture.store.resume();

    assertTrue(get(newer));
    assertFalse(get(older));
    assertRejected(ErrorCode.CONTENTION, claim);
    assertEquals(List.of(), fixture.holders(LOCK));
  }

  @Test
  void refusesOnlyOlderEpochs() {
    get(advanceTo(1));
    get(advanceTo(5));
    assertTrue(get(claimsIn(5).claim(exclusive(LOCK), session, false)).isHeld());
    assertRejected(ErrorCode.CONTENTION, claimsIn(1).release(List.of(LOCK), session, null));
    get(claimsIn(SessionEpoch.NONE).release(List.of(LOCK), session, null));
    assertEquals(List.of(), fixture.holders(LOCK));
  }

  @Test
  void aFullClusterStillLetsTheSessionRelease() {
    fixture.lock(LOCK, session);
    fixture.exhaustDataBudget();
    assertFalse(get(advanceTo(1)));
    get(claimsIn(1).release(List.of(LOCK), session, null));
    assertEquals(List.of(), fixture.holders(LOCK));
  }
}
