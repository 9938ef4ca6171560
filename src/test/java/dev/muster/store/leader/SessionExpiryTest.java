package dev.muster.store.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.service.znode.ZnodeSessions;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.Session;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.UnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SessionExpiryTest {
  private static final long TTL = 2_000;
  private static final long STEP = LeaderTasks.TICK_MILLIS;

  private final LocalStore log = new LocalStore(() -> 1_000, Runnable::run);
  private final LeadingStore store = new LeadingStore(log, "n1");
  private SessionExpiry expiry = new SessionExpiry(store);
  private LeaderTerm leaderTerm = new LeaderTerm(0);
  private long now;

  @AfterEach
  void close() {
    log.close();
  }

  private void begin() {
    Command claim = LeaderTerm.claim(log.local(), "n1", 1);
    leaderTerm = new LeaderTerm(((Reply.Done) log.submitElsewhere(claim)).revision());
    now = 0;
    expiry.begin(leaderTerm);
    expiry.tick(now);
  }

  private void run(long millis) {
    for (long end = now + millis; now < end; ) {
      now += STEP;
      expiry.tick(now);
    }
  }

  private boolean lives(long id) {
    return log.local().sessions().containsKey(id);
  }

  private Session session(long id) {
    return log.local().sessions().get(id);
  }

  @Test
  void aSilentSessionEndsAndOneThatIsHeardOfDoesNot() {
    store.open(1, TTL);
    store.open(2, TTL);
    store.own(1, 0, 2);
    begin();
    for (int i = 0; i < 20; i++) {
      run(STEP);
      expiry.heard(2);
    }
    assertEquals(Set.of(2L), log.local().sessions().keySet());
    assertEquals(null, log.local().tree().find(Path.of("/e0")));
    assertEquals(List.of(leaderTerm.fence()), store.closes().get(0).guards());
  }

  @Test
  void onlyZooKeeperSessionsLastUntilTheNextTick() {
    expiry =
        new SessionExpiry(
            store, Reprieve.NONE, ZnodeSessions.expiryGranularity(Duration.ofSeconds(4)));
    store.open(1, 9_000);
    log.submitElsewhere(
        new Command.OpenSession(2, 9_000, "ZooKeeper client at ::1", session(1).secret()));
    begin();
    run(12_000);
    assertEquals(Set.of(2L), log.local().sessions().keySet());
    run(2 * STEP);
    assertEquals(Set.of(), log.local().sessions().keySet());
  }

  @Test
  void nobodyIsGivenLessThanTheFullTime() {
    store.open(1, TTL);
    begin();
    run(TTL);
    // The heartbeat arrives just before the next tick, when the term's clock is most out of date.
    expiry.heard(1);
    long heardAt = now + LeaderTasks.TICK_COUNTED_MILLIS_MAX;
    while (lives(1)) {
      now += LeaderTasks.TICK_COUNTED_MILLIS_MAX;
      expiry.tick(now);
      assertTrue(now < 10 * TTL, "an unrenewed session expires");
    }
    assertTrue(now - heardAt > TTL, "ended after " + (now - heardAt) + " ms");
  }

  @Test
  void aNewLeaderGivesEverybodyAFullTtl() {
    store.open(1, TTL);
    begin();
    run(TTL - STEP);
    expiry.end();
    begin();
    run(TTL);
    assertTrue(lives(1));
    run(3 * STEP);
    assertTrue(!lives(1));
  }

  @Test
  void anotherTimeToLiveHoldsAtOnce() {
    store.open(1, TTL);
    store.open(2, 10 * TTL);
    begin();
    log.submitElsewhere(new Command.SetTimeToLive(1, 10 * TTL));
    log.submitElsewhere(new Command.SetTimeToLive(2, TTL));
    run(TTL + 3 * STEP);
    assertEquals(Set.of(1L), log.local().sessions().keySet());
    run(9 * TTL);
    assertTrue(!lives(1));
  }

  @Test
  void timeLeftIsKnownToTheLeaderOnly() {
    store.open(1, TTL);
    assertEquals(OptionalLong.empty(), expiry.millisLeft(session(1)));
    begin();
    assertEquals(OptionalLong.of(TTL), expiry.millisLeft(session(1)));
    run(2 * STEP);
    assertEquals(OptionalLong.of(TTL - 2 * STEP), expiry.millisLeft(session(1)));
    expiry.heard(1);
    assertEquals(OptionalLong.of(TTL), expiry.millisLeft(session(1)));
    expiry.end();
    assertEquals(OptionalLong.empty(), expiry.millisLeft(session(1)));
  }

  @Test
  void anUnknownSessionIsNotKept() {
    begin();
    for (long id = 1; id < 10_000; id++) {
      expiry.heard(id);
    }
    assertEquals(0, expiry.known());
    store.open(1, TTL);
    run(STEP);
    assertEquals(1, expiry.known());
    log.submitElsewhere(new Command.CloseSessions(List.of(), List.of(1L)));
    run(STEP);
    assertEquals(0, expiry.known());
  }

  @Test
  void aReplacedLeaderEndsNobody() {
    store.open(1, TTL);
    begin();
    store.slow();
    run(TTL + 3 * STEP);
    assertEquals(1, store.closes().size());
    log.submitElsewhere(LeaderTerm.claim(log.local(), "n2", 2));
    store.arrive();
    assertTrue(lives(1));
  }

  @Test
  void whileCutOffNobodyEndsAndTheTimeIsNotCounted() {
    store.open(1, TTL);
    begin();
    run(TTL / 2);
    log.stall();
    run(10 * TTL);
    assertEquals(0, store.closes().size());
    log.resume();
    // Only the time before the partition counts toward the TTL.
    run(STEP);
    assertTrue(lives(1), "heartbeats sent during the partition may still arrive");
    expiry.heard(1);
    run(TTL);
    assertTrue(lives(1));
    run(TTL);
    assertTrue(!lives(1));
  }

  @Test
  void aQuestionThatNobodyAnsweredIsAskedAgain() {
    store.open(1, TTL);
    begin();
    log.stall();
    run(2 * TTL);
    log.giveUp(UnavailableException.Outcome.UNKNOWN);
    run(2 * TTL);
    assertEquals(1, log.hanging());
    log.giveUp(UnavailableException.Outcome.UNKNOWN);
    log.resume();
    run(2 * TTL);
    assertTrue(!lives(1));
  }

  @Test
  void anAnswerToAnEarlierTenureProvesNothingInThis() {
    store.open(1, TTL);
    begin();
    log.stall();
    run(2 * TTL); // Starts a quorum check at a time beyond the next term's deadlines.
    assertEquals(1, log.hanging());
    expiry.end();
    begin();
    log.resume();
    log.stall();
    run(2 * TTL);
    assertEquals(1, log.hanging(), "the new term makes its own quorum check");
    assertEquals(0, store.closes().size());
    log.resume();
    run(TTL);
    assertTrue(!lives(1));
  }

  @Test
  void commandsAreBoundedByWhatSessionsOwn() {
    int owned = Closings.EPHEMERALS_PER_COMMAND_MAX / 2;
    for (int id = 1; id <= 6; id++) {
      store.open(id, TTL);
      store.own(id, id * 1_000, owned - 1);
    }
    store.open(7, TTL);
    store.own(7, 7_000, 3 * owned);
    begin();
    run(TTL + 3 * STEP);
    assertEquals(
        List.of(2, 2, 2, 1), store.closes().stream().map(close -> close.ids().size()).toList());
    assertEquals(List.of(7L), store.closes().get(3).ids());
  }

  @Test
  void tenThousandAtOnceAreManySmallCommandsAndOtherWritesFlow() {
    for (long id = 1; id <= 10_000; id++) {
      store.open(id, TTL);
    }
    begin();
    store.slow();
    run(TTL + 10 * STEP);
    assertEquals(Closings.UNDER_WAY_MAX, store.closes().size());
    store.put("/meanwhile");
    for (int i = 0; i <= 10_000 / Closings.WAITING_MAX; i++) {
      store.arrive();
      store.slow();
      run(STEP);
    }
    store.arrive();
    assertEquals(Set.of(), log.local().sessions().keySet());
    assertTrue(
        store.closes().stream()
            .allMatch(close -> close.ids().size() <= Closings.SESSIONS_PER_COMMAND_MAX));
    assertEquals(
        10_000,
        store.closes().stream().mapToInt(close -> close.ids().size()).sum(),
        "each session is closed once");
  }

  @Test
  void whatAnEarlierTenureHadUnderWayDoesNotCountInTheNext() {
    for (long id = 1; id <= 3_000; id++) {
      store.open(id, TTL);
    }
    begin();
    store.slow();
    run(TTL + 3 * STEP);
    assertEquals(Closings.UNDER_WAY_MAX, store.closes().size());
    expiry.end();
    begin();
    store.arrive(); // All are rejected, and the replies arrive in the next term.
    assertEquals(3_000, log.local().sessions().size());
    store.slow();
    run(TTL + 3 * STEP);
    assertEquals(2 * Closings.UNDER_WAY_MAX, store.closes().size());
    store.arrive();
    run(4 * STEP);
    assertEquals(0, log.local().sessions().size());
  }

  @Test
  void aCommandThatWasGivenUpIsProposedAgain() {
    store.open(1, TTL);
    begin();
    run(TTL + STEP);
    log.stall();
    run(STEP);
    assertEquals(1, store.closes().size());
    log.giveUp(UnavailableException.Outcome.NOT_DONE);
    log.resume();
    run(STEP);
    assertTrue(!lives(1));
  }
}
