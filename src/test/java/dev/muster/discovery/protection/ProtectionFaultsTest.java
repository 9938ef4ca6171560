package dev.muster.discovery.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.catalog.Nodes;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.leader.SessionExpiry;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.replicated.WhenFull;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * Mass-failure protection with lost writes, operator actions, leader changes and overlapping
 * failures.
 */
class ProtectionFaultsTest extends LeaseFixture {
  private static final Path EAST_ONLY = InstanceKey.servicePath("default", "alone");
  private static final Path OTHER_EAST_ONLY = InstanceKey.servicePath("default", "also");
  private static final Path SPREAD = InstanceKey.servicePath("default", "spread");
  private static final Path EAST = Zones.PROTECTED.child("east");

  /** Transactions with a matching change fail with an unknown outcome. */
  private Predicate<Change> dropped = change -> false;

  private void electLeaderWithLossyStore() {
    electLeader();
    ForwardingStore lossy =
        new ForwardingStore(store) {
          @Override
          public CompletableFuture<Reply> submit(Command command, WhenFull whenFull) {
            return command instanceof Command.Transact transact
                    && transact.changes().stream().anyMatch(dropped)
                ? CompletableFuture.failedFuture(
                    new UnavailableException(UnavailableException.Outcome.UNKNOWN, "no quorum"))
                : super.submit(command, whenFull);
          }
        };
    LeaderTerm leaderTerm =
        new LeaderTerm(store.local().tree().find(LeaderTerm.PATH).stat().modifiedRevision());
    monitor =
        new LeaseMonitor(
            lossy, new InstanceStatusWriter(lossy, () -> wallClockMillis), () -> wallClockMillis);
    expiry = new SessionExpiry(lossy, monitor);
    termMillis = 0;
    monitor.begin(leaderTerm);
    expiry.begin(leaderTerm);
    tick();
  }

  private void register(Path service, long from, long to, String zone) {
    for (long id = from; id <= to; id++) {
      String fields = ",\"zone\":\"" + zone + "\",\"graceSeconds\":20";
      register(service.child("i" + id), id, "lease", "own", fields);
    }
  }

  private Node find(Path path) {
    return store.local().tree().find(path);
  }

  private long servingCount(Path service) {
    return InstanceKey.instances(find(service)).values().stream()
        .filter(node -> Nodes.getsTraffic(node))
        .count();
  }

  /** Two services run only in the east zone, and a third has a few instances there. */
  private void registerThreeServices() {
    register(EAST_ONLY, 1, 18, "east");
    register(OTHER_EAST_ONLY, 21, 38, "east");
    register(SPREAD, 41, 44, "east");
    register(SPREAD, 141, 160, "west");
  }

  @Test
  void protectsZoneWhoseServicesAreAlreadyProtected() {
    registerThreeServices();
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 38);
    advance(5_000);
    stopHeartbeats(41, 44);
    advance(TTL + 66_000);
    assertNotNull(find(EAST));
    assertEquals(24, servingCount(SPREAD), "the third service is protected too");
  }

  @Test
  void newLeaderCountsProtectedInstancesAsZoneFailures() {
    registerThreeServices();
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 18);
    advance(TTL + 3_000);
    assertNull(find(EAST), "one failed service does not protect the zone");
    stopHeartbeats(21, 44);
    electLeader();
    advance(TTL + 66_000);
    assertNotNull(find(EAST));
    assertEquals(24, servingCount(SPREAD));
  }

  @Test
  void retriesLostDeletionOfProtection() {
    register(1, 10, "20");
    electLeaderWithLossyStore();
    advance(10_000);
    stopHeartbeats(1, 8);
    advance(TTL + 6_000);
    assertNotNull(protectionNode());
    dropped = Change.Delete.class::isInstance;
    for (long id = 1; id <= 8; id++) {
      heartbeatingSessions.add(id);
    }
    advance(2 * TTL + 5_000);
    assertNotNull(protectionNode(), "the deletion was lost");
    dropped = change -> false;
    advance(2_000);
    assertNull(protectionNode());
  }

  @Test
  void retriesLostWriteOfProtection() {
    register(1, 10, "20");
    electLeaderWithLossyStore();
    advance(10_000);
    dropped = change -> change.path().equals(Protection.pathOf(PATH));
    stopHeartbeats(1, 8);
    advance(TTL + 6_000);
    assertNull(protectionNode());
    assertEquals(10, servingCount(PATH), "the protection applies before it is stored");
    dropped = change -> false;
    advance(2_000);
    assertNotNull(protectionNode());
    assertEquals(8, protectedCount());
  }

  @Test
  void operatorCanEndProtectionWhileStatusWritesArePending() {
    register(1, 8_000, "20");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 8_000);
    long end = termMillis + TTL + 6_000;
    while (protectionNode() == null && termMillis < end) {
      advance(STEP);
    }
    assertTrue(protectedCount() < 8_000, "some marks are still pending");
    new ProtectionControl(store).endForService("default", SERVICE, null).join();
    advance(30_000);
    assertNull(protectionNode());
    assertEquals(0, instances().count(), "all grace periods have ended");
  }

  @Test
  void protectionEndsOnTimeWhenStatusWritesFail() {
    register(1, 10, "20");
    electLeaderWithLossyStore();
    advance(10_000);
    stopHeartbeats(1, 8);
    advance(TTL + 6_000);
    dropped = Change.SetAttributes.class::isInstance;
    stopHeartbeats(9, 9);
    advance(DiscoveryLimits.PROTECTION_MILLIS_DEFAULT + 60_000);
    assertNull(protectionNode());
    assertEquals(1, instances().count());
  }

  @Test
  void sharedSessionDoesNotProtectOtherService() {
    register(1, 3, "20");
    for (long session = 51; session <= 58; session++) {
      commit(new Command.OpenSession(session, TTL, "host", Bytes.EMPTY));
      heartbeatingSessions.add(session);
      bind(PATH.child("b" + session), session);
    }
    bind(OTHER_EAST_ONLY.child("x"), 51);
    register(OTHER_EAST_ONLY, 201, 220, "");
    electLeader();
    advance(10_000);
    stopHeartbeats(51, 58);
    advance(TTL + 5_000);
    assertNotNull(protectionNode());
    assertFalse(InstanceStatus.isProtected(find(OTHER_EAST_ONLY.child("x"))));
    assertEquals(Health.CRITICAL, InstanceStatus.health(find(OTHER_EAST_ONLY.child("x"))));
  }

  private void bind(Path instance, long session) {
    commit(
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(instance.parent(), NodeLifetime.container()),
                new Change.Create(
                    instance,
                    Bytes.utf8("{\"address\":\"10.0.0.1\",\"port\":1}"),
                    Change.attributes(Map.of()),
                    new NodeLifetime.Ephemeral(session),
                    false))));
  }

  @Test
  void recoveryDoesNotWaitBehindMassExpiry() {
    putSettings(PATH, "{\"protectionThreshold\":1.0}");
    register(1, 1, "60");
    register(1_001, 9_000, "60");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 1);
    advance(TTL + 3_000);
    assertEquals(Health.CRITICAL, health(1));
    stopHeartbeats(1_001, 9_000);
    long end = termMillis + 2 * TTL;
    while (servingCount() == 8_000 && termMillis < end) {
      advance(STEP);
    }
    heartbeatingSessions.add(1L);
    expiry.recordHeartbeat(1);
    advance(STEP);
    assertEquals(Health.PASSING, health(1));
    assertTrue(servingCount() > 1, "other expiries are still pending");
  }
}
