package dev.muster.coordination.sync;

import static dev.muster.coordination.sync.SyncWorld.all;
import static dev.muster.coordination.sync.SyncWorld.get;
import static dev.muster.coordination.sync.SyncWorld.lock;
import static dev.muster.coordination.sync.SyncWorld.one;
import static dev.muster.coordination.sync.SyncWorld.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.leader.LeaderTerm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SuccessionsTest {
  private static final SyncKey A = lock("a");
  private static final SyncKey B = lock("b");

  private final SyncWorld world = new SyncWorld();
  private final Claims claims = world.claims;
  private final Successions successions = new Successions(world.store);
  private long clock;

  @AfterEach
  void close() {
    world.close();
  }

  private void lead() {
    world.submit(
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(LeaderTerm.PATH.parent(), Life.persistent()),
                new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, Change.attributes(Map.of())))));
    clock = 0;
    successions.begin(new LeaderTerm(world.store.local().revision()));
  }

  /** Advances the clock and ticks twice, so that the second tick sees the writes of the first. */
  private void tick(long millis) {
    clock += millis;
    successions.tick(clock);
    successions.tick(clock);
  }

  @Test
  void whoWaitsForADeadOneIsNext() {
    lead();
    long one = world.open();
    long two = world.open();
    world.lock(A, one);
    world.lock(A, two);

    world.die(one);
    tick(0);

    assertEquals(List.of(two), world.holders(A));
  }

  @Test
  void aNewLeaderFindsWhatTheLastOneLeft() {
    List<SyncKey> keys = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      SyncKey key = lock("lock-" + i);
      keys.add(key);
      long one = world.open();
      world.lock(key, one);
      world.lock(key, world.open());
      world.die(one);
    }

    lead();
    tick(0);

    keys.forEach(key -> assertEquals(1, world.holders(key).size(), key::toString));
  }

  @Test
  void severalLocksOfADeadOneAreGranted() {
    lead();
    long dead = world.open();
    long next = world.open();
    get(claims.claim(all(A, B), dead, true));
    get(claims.claim(all(A, B), next, true));

    world.die(dead);
    tick(0);

    assertEquals(List.of(next), world.holders(A));
    assertEquals(List.of(next), world.holders(B));
  }

  @Test
  void whatADeadOneHeldIsKeptBackForTheLockDelay() {
    lead();
    get(claims.configure(A, new SyncSettings(null, 5_000)));
    long dead = world.open();
    long waiting = world.open();
    world.lock(A, dead);
    world.lock(A, waiting);

    world.die(dead);
    tick(0);
    tick(4_999);
    assertEquals(List.of(), world.holders(A));
    refused(ErrorCode.NOT_ACQUIRED, claims.claim(one(A, Claim.exclusive()), world.open(), false));
    tick(1);
    assertEquals(List.of(waiting), world.holders(A));
  }

  @Test
  void theLockDelayHoldsWhereNobodyWaits() {
    lead();
    get(claims.configure(A, new SyncSettings(null, 5_000)));
    long dead = world.open();
    world.lock(A, dead);
    world.die(dead);
    tick(0);

    long late = world.open();
    refused(ErrorCode.NOT_ACQUIRED, claims.claim(one(A, Claim.exclusive()), late, false));
    tick(5_000);
    assertEquals(true, get(claims.claim(one(A, Claim.exclusive()), late, false)).isHeld());
  }

  @Test
  void whoReleasesIsNotWaitedFor() {
    lead();
    get(claims.configure(A, new SyncSettings(null, 5_000)));
    long one = world.open();
    long two = world.open();
    world.lock(A, one);
    world.lock(A, two);

    get(claims.release(List.of(A), one, null));
    assertEquals(List.of(two), world.holders(A));
  }

  @Test
  void aNewLeaderCountsTheLockDelayAnew() {
    lead();
    get(claims.configure(A, new SyncSettings(null, 5_000)));
    long dead = world.open();
    long waiting = world.open();
    world.lock(A, dead);
    world.lock(A, waiting);
    world.die(dead);
    tick(0);
    tick(4_000);

    successions.end();
    lead();
    tick(0);
    tick(4_999);
    assertEquals(List.of(), world.holders(A));
    tick(1);
    assertEquals(List.of(waiting), world.holders(A));
  }

  @Test
  void manyThatAreKeptBackAreFreedThoughNoCommandHoldsThemAll() {
    lead();
    get(claims.configure(A, new SyncSettings(null, 5_000)));
    List<Long> readers = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      readers.add(world.open());
      world.read(A, readers.get(i));
    }
    long writer = world.open();
    world.lock(A, writer);
    long behindAnother = world.open();
    world.lock(B, readers.get(0));
    world.lock(B, behindAnother);

    readers.forEach(world::die);
    tick(0);
    for (int i = 0; i < 20; i++) {
      tick(5_000);
    }

    assertEquals(List.of(writer), world.holders(A));
    assertEquals(List.of(behindAnother), world.holders(B));
  }

  @Test
  void whatADataBudgetRefusesIsGrantedOnceThereIsRoom() {
    lead();
    long dead = world.open();
    long next = world.open();
    world.lock(A, dead);
    world.lock(A, next);
    world.fillTheBudget();
    world.die(dead);
    tick(0);
    assertEquals(List.of(), world.holders(A));

    world.emptyTheBudget();
    tick(250);
    assertEquals(List.of(next), world.holders(A));
  }

  @Test
  void aLeaderThatWasReplacedGrantsNothing() {
    lead();
    long dead = world.open();
    world.lock(A, dead);
    world.lock(A, world.open());
    world.submit(
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Put(LeaderTerm.PATH, Bytes.utf8("x"), Change.attributes(Map.of())))));

    world.die(dead);
    tick(0);

    assertEquals(List.of(), world.holders(A));
  }
}
