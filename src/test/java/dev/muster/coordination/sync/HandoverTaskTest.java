package dev.muster.coordination.sync;

import static dev.muster.coordination.sync.SyncFixture.assertRejected;
import static dev.muster.coordination.sync.SyncFixture.exclusive;
import static dev.muster.coordination.sync.SyncFixture.get;
import static dev.muster.coordination.sync.SyncFixture.lock;
import static dev.muster.coordination.sync.SyncFixture.single;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HandoverTaskTest {
  private static final SyncKey A = lock("a");
  private static final SyncKey B = lock("b");

  private final SyncFixture fixture = new SyncFixture();
  private final Claims claims = fixture.claims;
  private final JobRunner task = new JobRunner(fixture.store, Runnable::run, HandoverTask::new);
  private long clock;

  @AfterEach
  void close() {
    fixture.close();
  }

  private void becomeLeader() {
    fixture.submit(
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(LeaderTerm.PATH.parent(), NodeLifetime.persistent()),
                new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, Change.attributes(Map.of())))));
    clock = 0;
    task.begin(new LeaderTerm(fixture.store.local().revision()));
  }

  /** Advances the clock and ticks twice, so that the second tick sees the writes of the first. */
  private void tick(long millis) {
    clock += millis;
    task.tick(clock);
    task.tick(clock);
  }

  @Test
  void grantsLockOfExpiredHolder() {
    becomeLeader();
    long one = fixture.openSession();
    long two = fixture.openSession();
    fixture.lock(A, one);
    fixture.lock(A, two);

    fixture.expire(one);
    tick(0);

    assertEquals(List.of(two), fixture.holders(A));
  }

  @Test
  void newLeaderCompletesPendingHandovers() {
    List<SyncKey> keys = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      SyncKey key = lock("lock-" + i);
      keys.add(key);
      long one = fixture.openSession();
      fixture.lock(key, one);
      fixture.lock(key, fixture.openSession());
      fixture.expire(one);
    }

    becomeLeader();
    tick(0);

    keys.forEach(key -> assertEquals(1, fixture.holders(key).size(), key::toString));
  }

  @Test
  void grantsAllLocksOfExpiredHolder() {
    becomeLeader();
    long expired = fixture.openSession();
    long next = fixture.openSession();
    get(claims.claim(exclusive(A, B), expired, true));
    get(claims.claim(exclusive(A, B), next, true));

    fixture.expire(expired);
    tick(0);

    assertEquals(List.of(next), fixture.holders(A));
    assertEquals(List.of(next), fixture.holders(B));
  }

  @Test
  void waitsForLockDelay() {
    becomeLeader();
    get(claims.configure(A, new SyncSettings(null, 5_000)));
    long expired = fixture.openSession();
    long waiting = fixture.openSession();
    fixture.lock(A, expired);
    fixture.lock(A, waiting);

    fixture.expire(expired);
    tick(0);
    tick(4_999);
    assertEquals(List.of(), fixture.holders(A));
    assertRejected(
        ErrorCode.NOT_ACQUIRED,
        claims.claim(single(A, Claim.of(Claim.ALL)), fixture.openSession(), false));
    tick(1);
    assertEquals(List.of(waiting), fixture.holders(A));
  }

  @Test
  void appliesLockDelayWithoutWaiters() {
    becomeLeader();
    get(claims.configure(A, new SyncSettings(null, 5_000)));
    long expired = fixture.openSession();
    fixture.lock(A, expired);
    fixture.expire(expired);
    tick(0);

    long late = fixture.openSession();
    assertRejected(
        ErrorCode.NOT_ACQUIRED, claims.claim(single(A, Claim.of(Claim.ALL)), late, false));
    tick(5_000);
    assertEquals(true, get(claims.claim(single(A, Claim.of(Claim.ALL)), late, false)).isHeld());
  }

  @Test
  void skipsLockDelayAfterRelease() {
    becomeLeader();
    get(claims.configure(A, new SyncSettings(null, 5_000)));
    long one = fixture.openSession();
    long two = fixture.openSession();
    fixture.lock(A, one);
    fixture.lock(A, two);

    get(claims.release(List.of(A), one, null));
    assertEquals(List.of(two), fixture.holders(A));
  }

  @Test
  void newLeaderRestartsLockDelay() {
    becomeLeader();
    get(claims.configure(A, new SyncSettings(null, 5_000)));
    long expired = fixture.openSession();
    long waiting = fixture.openSession();
    fixture.lock(A, expired);
    fixture.lock(A, waiting);
    fixture.expire(expired);
    tick(0);
    tick(4_000);

    task.end();
    becomeLeader();
    tick(0);
    tick(4_999);
    assertEquals(List.of(), fixture.holders(A));
    tick(1);
    assertEquals(List.of(waiting), fixture.holders(A));
  }

  @Test
  void endsMoreLockDelaysThanFitInOneCommand() {
    becomeLeader();
    get(claims.configure(A, new SyncSettings(null, 5_000)));
    List<Long> readers = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      readers.add(fixture.openSession());
      fixture.readLock(A, readers.get(i));
    }
    long writer = fixture.openSession();
    fixture.lock(A, writer);
    long otherLockWaiter = fixture.openSession();
    fixture.lock(B, readers.get(0));
    fixture.lock(B, otherLockWaiter);

    readers.forEach(fixture::expire);
    tick(0);
    for (int i = 0; i < 20; i++) {
      tick(5_000);
    }

    assertEquals(List.of(writer), fixture.holders(A));
    assertEquals(List.of(otherLockWaiter), fixture.holders(B));
  }

  @Test
  void grantsOnceDataBudgetAllows() {
    becomeLeader();
    long expired = fixture.openSession();
    long next = fixture.openSession();
    fixture.lock(A, expired);
    fixture.lock(A, next);
    get(claims.configure(A, new SyncSettings(null, 5_000))); // The next grant needs a marker.
    fixture.exhaustDataBudget();
    fixture.expire(expired);
    tick(0);
    assertEquals(List.of(), fixture.holders(A));

    fixture.freeDataBudget();
    tick(250);
    assertEquals(List.of(next), fixture.holders(A));
  }

  @Test
  void deposedLeaderGrantsNothing() {
    becomeLeader();
    long expired = fixture.openSession();
    fixture.lock(A, expired);
    fixture.lock(A, fixture.openSession());
    fixture.submit(
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Put(LeaderTerm.PATH, Bytes.utf8("x"), Change.attributes(Map.of())))));

    fixture.expire(expired);
    tick(0);

    assertEquals(List.of(), fixture.holders(A));
  }
}
