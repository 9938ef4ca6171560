package dev.muster.store.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.compat.zookeeper.ZnodeSessions;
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
  private final SimulatedLeaderStore store = new SimulatedLeaderStore(log, "n1");
  private SessionExpiry expiry = new SessionExpiry(store);
  private LeaderTerm leaderTerm = new LeaderTerm(0);
  private long now;

  @AfterEach
  void close() {
    log.close();
  }

  private void begin() {
    Command claim = LeaderTerm.claim(log.local(), "n1", 1, List.of());
    leaderTerm = new LeaderTerm(((Reply.Done) log.submitFromOtherNode(claim)).revision());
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

  private boolean isOpen(long id) {
    return log.local().sessions().containsKey(id);
  }

  private Session session(long id) {
    return log.local().sessions().get(id);
  }

  @Test
  void expiresOnlyUnrenewedSessions() {
    store.openSession(1, TTL);
    store.openSession(2, TTL);
    store.createEphemerals(1, 0, 2);
    begin();
    for (int i = 0; i < 20; i++) {
      run(STEP);
      expiry.recordHeartbeat(2);
    }
    assertEquals(Set.of(2L), log.local().sessions().keySet());
    assertEquals(null, log.local().tree().find(Path.of("/e0")));
    assertEquals(List.of(leaderTerm.fence()), store.closeCommands().get(0).guards());
  }

  @Test
  void roundsUpOnlyZooKeeperSessionDeadlines() {
    expiry =
        new SessionExpiry(
            store,
            SessionExpiryPolicy.NONE,
            ZnodeSessions.expiryGranularity(Duration.ofSeconds(4)));
    store.openSession(1, 9_000);
    log.submitFromOtherNode(
        new Command.OpenSession(2, 9_000, "ZooKeeper client at ::1", session(1).secret()));
    begin();
    run(12_000);
    assertEquals(Set.of(2L), log.local().sessions().keySet());
    run(2 * STEP);
    assertEquals(Set.of(), log.local().sessions().keySet());
  }

  @Test
  void neverExpiresBeforeFullTtl() {
    store.openSession(1, TTL);
    begin();
    run(TTL);
    // The heartbeat arrives just before the next tick, when the term's clock is most out of date.
    expiry.recordHeartbeat(1);
    long renewedAt = now + LeaderTasks.TICK_ADVANCE_MILLIS_MAX;
    while (isOpen(1)) {
      now += LeaderTasks.TICK_ADVANCE_MILLIS_MAX;
      expiry.tick(now);
      assertTrue(now < 10 * TTL, "an unrenewed session expires");
    }
    assertTrue(now - renewedAt > TTL, "ended after " + (now - renewedAt) + " ms");
  }

  @Test
  void aLastingOverloadDelaysAnExpiryButDoesNotPreventIt() {
    store.openSession(1, TTL);
    begin();
    while (isOpen(1) && now < 2 * SilenceClock.BUDGET_MILLIS) {
      expiry.recordOverload(now);
      run(STEP);
    }
    assertEquals(SilenceClock.BUDGET_MILLIS + TTL + 2 * STEP, now);
  }

  @Test
  void aStartingLeaderGrantsFullTtlOnceItListens() {
    store.openSession(1, TTL);
    expiry.setListening(false);
    begin();
    run(3 * TTL);
    expiry.setListening(true);
    run(TTL);
    assertTrue(isOpen(1));
    run(2 * STEP);
    assertEquals(Set.of(), log.local().sessions().keySet());
  }

  @Test
  void newLeaderGrantsFullTtl() {
    store.openSession(1, TTL);
    begin();
    run(TTL - STEP);
    expiry.end();
    begin();
    run(TTL);
    assertTrue(isOpen(1));
    run(3 * STEP);
    assertTrue(!isOpen(1));
  }

  @Test
  void ttlChangeAppliesImmediately() {
    store.openSession(1, TTL);
    store.openSession(2, 10 * TTL);
    begin();
    log.submitFromOtherNode(new Command.SetTimeToLive(1, 10 * TTL));
    log.submitFromOtherNode(new Command.SetTimeToLive(2, TTL));
    run(TTL + 3 * STEP);
    assertEquals(Set.of(1L), log.local().sessions().keySet());
    run(9 * TTL);
    assertTrue(!isOpen(1));
  }

  @Test
  void timeLeftIsKnownToTheLeaderOnly() {
    store.openSession(1, TTL);
    assertEquals(OptionalLong.empty(), expiry.millisLeft(session(1)));
    begin();
    assertEquals(OptionalLong.of(TTL), expiry.millisLeft(session(1)));
    run(2 * STEP);
    assertEquals(OptionalLong.of(TTL - 2 * STEP), expiry.millisLeft(session(1)));
    expiry.recordHeartbeat(1);
    assertEquals(OptionalLong.of(TTL), expiry.millisLeft(session(1)));
    expiry.end();
    assertEquals(OptionalLong.empty(), expiry.millisLeft(session(1)));
  }

  @Test
  void doesNotTrackUnknownSessions() {
    begin();
    for (long id = 1; id < 10_000; id++) {
      expiry.recordHeartbeat(id);
    }
    assertEquals(0, expiry.trackedCount());
    store.openSession(1, TTL);
    run(STEP);
    assertEquals(1, expiry.trackedCount());
    log.submitFromOtherNode(new Command.CloseSessions(List.of(), List.of(1L)));
    run(STEP);
    assertEquals(0, expiry.trackedCount());
  }

  @Test
  void deposedLeaderExpiresNoSession() {
    store.openSession(1, TTL);
    begin();
    store.delayCommands();
    run(TTL + 3 * STEP);
    assertEquals(1, store.closeCommands().size());
    log.submitFromOtherNode(LeaderTerm.claim(log.local(), "n2", 2, List.of()));
    store.deliverDelayed();
    assertTrue(isOpen(1));
  }

  @Test
  void partitionSuspendsExpiry() {
    store.openSession(1, TTL);
    begin();
    run(TTL / 2);
    log.stall();
    run(10 * TTL);
    assertEquals(0, store.closeCommands().size());
    log.resume();
    // Only the time before the partition counts toward the TTL.
    run(STEP);
    assertTrue(isOpen(1), "heartbeats sent during the partition may still arrive");
    expiry.recordHeartbeat(1);
    run(TTL);
    assertTrue(isOpen(1));
    run(TTL);
    assertTrue(!isOpen(1));
  }

  @Test
  void retriesFailedQuorumCheck() {
    store.openSession(1, TTL);
    begin();
    log.stall();
    run(2 * TTL);
    log.failStalled(UnavailableException.Outcome.UNKNOWN);
    run(2 * TTL);
    assertEquals(1, log.stalledCount());
    log.failStalled(UnavailableException.Outcome.UNKNOWN);
    log.resume();
    run(2 * TTL);
    assertTrue(!isOpen(1));
  }

  @Test
  void ignoresQuorumCheckFromEarlierTerm() {
    store.openSession(1, TTL);
    begin();
    log.stall();
    run(2 * TTL); // Starts a quorum check at a time beyond the next term's deadlines.
    assertEquals(1, log.stalledCount());
    expiry.end();
    begin();
    log.resume();
    log.stall();
    run(2 * TTL);
    assertEquals(1, log.stalledCount(), "the new term makes its own quorum check");
    assertEquals(0, store.closeCommands().size());
    log.resume();
    run(TTL);
    assertTrue(!isOpen(1));
  }

  @Test
  void limitsEphemeralsPerCommand() {
    int owned = SessionCloseQueue.EPHEMERALS_PER_COMMAND_MAX / 2;
    for (int id = 1; id <= 6; id++) {
      store.openSession(id, TTL);
      store.createEphemerals(id, id * 1_000, owned - 1);
    }
    store.openSession(7, TTL);
    store.createEphemerals(7, 7_000, 3 * owned);
    begin();
    run(TTL + 3 * STEP);
    assertEquals(
        List.of(2, 2, 2, 1),
        store.closeCommands().stream().map(close -> close.ids().size()).toList());
    assertEquals(List.of(7L), store.closeCommands().get(3).ids());
  }

  @Test
  void splitsMassExpiryIntoSmallCommands() {
    for (long id = 1; id <= 10_000; id++) {
      store.openSession(id, TTL);
    }
    begin();
    store.delayCommands();
    run(TTL + 10 * STEP);
    assertEquals(SessionCloseQueue.IN_FLIGHT_MAX, store.closeCommands().size());
    store.put("/meanwhile");
    for (int i = 0; i <= 10_000 / SessionCloseQueue.QUEUED_WEIGHT_MAX; i++) {
      store.deliverDelayed();
      store.delayCommands();
      run(STEP);
    }
    store.deliverDelayed();
    assertEquals(Set.of(), log.local().sessions().keySet());
    assertTrue(
        store.closeCommands().stream()
            .allMatch(close -> close.ids().size() <= SessionCloseQueue.SESSIONS_PER_COMMAND_MAX));
    assertEquals(
        10_000,
        store.closeCommands().stream().mapToInt(close -> close.ids().size()).sum(),
        "each session is closed once");
  }

  @Test
  void earlierTermsCommandsDoNotCountAsInFlight() {
    for (long id = 1; id <= 3_000; id++) {
      store.openSession(id, TTL);
    }
    begin();
    store.delayCommands();
    run(TTL + 3 * STEP);
    assertEquals(SessionCloseQueue.IN_FLIGHT_MAX, store.closeCommands().size());
    expiry.end();
    begin();
    store.deliverDelayed(); // All are rejected, and the replies arrive in the next term.
    assertEquals(3_000, log.local().sessions().size());
    store.delayCommands();
    run(TTL + 3 * STEP);
    assertEquals(2 * SessionCloseQueue.IN_FLIGHT_MAX, store.closeCommands().size());
    store.deliverDelayed();
    run(4 * STEP);
    assertEquals(0, log.local().sessions().size());
  }

  @Test
  void retriesCloseAfterTimeout() {
    store.openSession(1, TTL);
    begin();
    run(TTL + STEP);
    log.stall();
    run(STEP);
    assertEquals(1, store.closeCommands().size());
    log.failStalled(UnavailableException.Outcome.NOT_DONE);
    log.resume();
    run(STEP);
    assertTrue(!isOpen(1));
  }
}
