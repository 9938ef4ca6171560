package dev.muster.store.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Command;
import dev.muster.store.core.Reply;
import dev.muster.store.core.Session;
import dev.muster.store.replicated.LocalStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a policy that postpones the expiry of overdue sessions. */
class SessionExpiryPolicyTest {
  private static final long TTL = 2_000;
  private static final long GRACE = 3_000;
  private static final long STEP = LeaderTasks.TICK_MILLIS;

  private final LocalStore log = new LocalStore(() -> 1_000, Runnable::run);
  private final SimulatedLeaderStore store = new SimulatedLeaderStore(log, "n1");
  private final GracePolicy policy = new GracePolicy();
  private final SessionExpiry expiry = new SessionExpiry(store, policy);
  private long now;

  /** Extends every session by {@link #GRACE}. */
  private static final class GracePolicy implements SessionExpiryPolicy {
    final List<Long> consulted = new ArrayList<>();
    final List<Long> heartbeats = new ArrayList<>();
    final List<Long> ended = new ArrayList<>();

    @Override
    public long extensionMillis(Session session, long sinceHeartbeatMillis) {
      consulted.add(session.id());
      return Math.max(0, session.ttlMillis() + GRACE - sinceHeartbeatMillis);
    }

    @Override
    public void onHeartbeat(long session) {
      heartbeats.add(session);
    }

    @Override
    public void onSessionEnded(long session) {
      ended.add(session);
    }
  }

  @AfterEach
  void close() {
    log.close();
  }

  private void begin() {
    Command claim = LeaderTerm.claim(log.local(), "n1", 1, List.of());
    now = 0;
    expiry.begin(new LeaderTerm(((Reply.Done) log.submitFromOtherNode(claim)).revision()));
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

  @Test
  void expiresSessionAfterGracePeriod() {
    store.openSession(1, TTL);
    begin();
    run(TTL);
    assertEquals(List.of(), policy.consulted);
    run(GRACE);
    assertTrue(isOpen(1));
    assertEquals(List.of(1L), policy.consulted, "the policy is not consulted during an extension");
    run(3 * STEP);
    assertFalse(isOpen(1));
    assertEquals(List.of(1L), policy.ended);
    assertEquals(0, expiry.trackedCount());
  }

  @Test
  void reportsFirstHeartbeatAndFirstAfterExtension() {
    store.openSession(1, TTL);
    begin();
    expiry.recordHeartbeat(1);
    expiry.recordHeartbeat(1);
    assertEquals(List.of(1L), policy.heartbeats);
    run(TTL + 4 * STEP);
    assertEquals(List.of(1L), policy.consulted);
    expiry.recordHeartbeat(1);
    expiry.recordHeartbeat(1);
    assertEquals(List.of(1L, 1L), policy.heartbeats);
  }

  @Test
  void heartbeatCancelsExtensionAndRestartsTtl() {
    store.openSession(1, TTL);
    begin();
    run(TTL + 4 * STEP);
    expiry.recordHeartbeat(1);
    run(TTL + 5 * STEP);
    assertEquals(List.of(1L, 1L), policy.consulted);
    assertTrue(isOpen(1));
    run(GRACE);
    assertFalse(isOpen(1));
  }

  @Test
  void timeWithoutQuorumDoesNotCount() {
    store.openSession(1, TTL);
    begin();
    run(TTL + 2 * STEP);
    log.stall();
    run(10 * GRACE);
    log.resume();
    run(STEP);
    assertTrue(isOpen(1));
    run(2 * GRACE);
    assertFalse(isOpen(1));
  }

  @Test
  void heartbeatStartsTracking() {
    begin();
    store.openSession(1, TTL);
    expiry.recordHeartbeat(1);
    assertEquals(1, expiry.trackedCount());
    expiry.end();
    expiry.recordHeartbeat(1);
    assertEquals(0, expiry.trackedCount(), "a follower tracks no sessions");
  }

  @Test
  void scansManySessionsOverSeveralTicks() {
    int many = 2 * SessionExpiry.SCANNED_PER_TICK_MAX + 10;
    for (long id = 1; id <= many; id++) {
      store.openSession(id, 10 * TTL);
    }
    begin();
    assertEquals(SessionExpiry.SCANNED_PER_TICK_MAX, expiry.trackedCount());
    run(2 * STEP);
    assertEquals(many, expiry.trackedCount());
    for (long id = 1; id <= many; id += 100) {
      log.submitFromOtherNode(new Command.CloseSessions(List.of(), List.of(id)));
    }
    run(3 * STEP);
    assertEquals(log.local().sessions().size(), expiry.trackedCount());
  }
}
