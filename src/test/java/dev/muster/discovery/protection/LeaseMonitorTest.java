package dev.muster.discovery.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Lease expiry, grace periods and the mass-failure protection of services. */
class LeaseMonitorTest extends LeaseFixture {
  // Single failures

  @Test
  void expiredInstanceTurnsCriticalAndIsRemovedAfterGrace() {
    register(1, 10, "30");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 1);
    advance(TTL + 1_500);
    assertEquals(Health.CRITICAL, health(1));
    InstanceStatus.HealthChange change = InstanceStatus.of(node(1)).history().get(0);
    assertEquals("lease", change.component());
    assertEquals("no heartbeat for 15 s", change.reason());
    advance(25_000);
    assertNotNull(node(1));
    long revision = node(1).stat().modifiedRevision();
    advance(1_000);
    assertEquals(revision, node(1).stat().modifiedRevision(), "the expiry is written once");
    advance(6_000);
    assertNull(node(1));
    assertEquals(9, servingCount());
    assertNull(protectionNode());
  }

  @Test
  void heartbeatDuringGraceRestoresInstance() {
    register(1, 10, "");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 1);
    advance(TTL + 1_500);
    assertEquals(Health.CRITICAL, health(1));
    heartbeatingSessions.add(1L);
    advance(6_000);
    assertEquals(Health.PASSING, health(1));
    advance(5 * TTL);
    assertEquals(Health.PASSING, health(1));
  }

  @Test
  void zeroGraceRemovesImmediatelyAndDefaultGraceIsTtl() {
    register(1, 1, "0");
    register(2, 10, "");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 2);
    advance(TTL + 2_000);
    assertNull(node(1));
    assertEquals(Health.CRITICAL, health(2));
    advance(TTL);
    assertNull(node(2));
  }

  @Test
  void sessionBoundInstanceHasNoGrace() {
    register(1, "x", "y", "");
    register(2, 10, "");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 1);
    advance(TTL + 2_000);
    assertNull(node(1));
  }

  @Test
  void newLeaderRestoresInstanceMarkedByPreviousLeader() {
    register(1, 10, "600");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 1);
    advance(TTL + 1_500);
    assertEquals(Health.CRITICAL, health(1));
    electLeader();
    heartbeatingSessions.add(1L);
    advance(6_000);
    assertEquals(Health.PASSING, health(1));
  }

  @Test
  void heartbeatsDoNotClearReportedFailure() {
    register(1, 10, "");
    electLeader();
    InstanceKey key = new InstanceKey("default", SERVICE, "i1");
    long created = node(1).stat().createdRevision();
    statusWriter
        .report(
            new InstanceStatusWriter.HealthResult(
                key, created, InstanceStatus.HEARTBEAT, Health.CRITICAL, "full"))
        .join();
    advance(3 * TTL);
    assertEquals(Health.CRITICAL, health(1));
  }

  @Test
  void delaysRecoveryOfFlappingInstance() {
    register(1, 10, "600");
    electLeader();
    for (int i = 0; i < 3; i++) {
      heartbeatingSessions.add(1L);
      advance(10_000);
      assertEquals(Health.PASSING, health(1), "round " + i);
      stopHeartbeats(1, 1);
      advance(TTL + 10_000);
      assertEquals(Health.CRITICAL, health(1), "round " + i);
    }
    heartbeatingSessions.add(1L);
    advance(10_000);
    assertEquals(Health.PASSING, health(1), "five changes are not too many");
    stopHeartbeats(1, 1);
    advance(TTL + 10_000);
    heartbeatingSessions.add(1L);
    advance(40_000);
    assertEquals(Health.CRITICAL, health(1));
    advance(30_000);
    assertEquals(Health.PASSING, health(1), "passing for a minute");
  }

  @Test
  void doesNotDelayRecoveryOfTheOnlyInstance() {
    register(1, 1, "600");
    electLeader();
    for (int i = 0; i < 5; i++) {
      stopHeartbeats(1, 1);
      advance(TTL + 10_000);
      assertEquals(Health.CRITICAL, health(1));
      heartbeatingSessions.add(1L);
      advance(10_000);
      assertEquals(Health.PASSING, health(1), "round " + i);
    }
  }

  // Mass failures

  @Test
  void protectsServiceWhenMostInstancesExpire() {
    register(1, 100, "");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 60);
    advance(TTL + 3_000);
    assertEquals(60, protectedCount());
    assertEquals(100, servingCount());
    Node protectionNode = protectionNode();
    assertNotNull(protectionNode);
    Protection protection = Protection.of(store.local().tree().find(PATH));
    assertEquals(60, protection.lost());
    assertEquals(100, protection.of());
    assertEquals(1, monitor.protectedServices());
    advance(10 * TTL);
    assertEquals(100, servingCount(), "no instance is removed during the protection");
  }

  @Test
  void copiesOfABridgeDoNotHideAMassFailure() {
    register(1, 4, "");
    for (long id = 5; id <= 20; id++) {
      register(id, "bridge", "legacy", "");
    }
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 4);
    advance(TTL + 3_000);
    assertEquals(4, protectedCount());
  }

  @Test
  void marksInstancesInSameRevisionAsProtection() {
    register(1, 10, "");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 10);
    advance(TTL + 3_000);
    assertEquals(protectionNode().stat().createdRevision(), node(1).stat().modifiedRevision());
  }

  @Test
  void protectsRecentlyExpiredInstancesToo() {
    register(1, 10, "60");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 4);
    advance(5_000);
    stopHeartbeats(5, 8);
    advance(TTL - 5_000 + 2_000);
    assertEquals(4, instances().filter(n -> InstanceStatus.health(n) == Health.CRITICAL).count());
    assertEquals(6, servingCount());
    advance(5_000);
    assertEquals(8, protectedCount());
    assertEquals(10, servingCount());
  }

  @Test
  void graceStartsWhenEnoughInstancesRecover() {
    register(1, 10, "20");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 8);
    advance(20 * TTL);
    assertEquals(8, protectedCount());
    for (long id = 1; id <= 6; id++) {
      heartbeatingSessions.add(id);
    }
    advance(8_000);
    assertEquals(10, servingCount(), "the protection waits one more TTL");
    advance(TTL);
    assertNull(protectionNode());
    assertEquals(0, protectedCount());
    assertEquals(8, servingCount());
    assertNotNull(node(7));
    advance(10_000);
    assertNotNull(node(7));
    advance(15_000);
    assertNull(node(7));
    assertEquals(8, servingCount());
  }

  @Test
  void instanceRecoveringWithinTtlStaysInTraffic() {
    register(1, 10, "0");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 8);
    advance(5 * TTL);
    for (long id = 1; id <= 8; id++) {
      heartbeatingSessions.add(id);
      advance(1_750);
      assertEquals(10, servingCount(), "after " + id);
    }
    advance(2 * TTL);
    assertEquals(10, servingCount());
    assertEquals(0, protectedCount());
    assertNull(protectionNode());
  }

  @Test
  void endedProtectionDoesNotRestartForSameFailures() {
    register(1, 10, "20");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 8);
    advance(3 * TTL);
    commit(new Command.Transact(List.of(), List.of(new Change.Delete(Protection.pathOf(PATH)))));
    advance(3_000);
    assertEquals(2, servingCount());
    advance(30_000);
    assertNull(protectionNode());
    assertEquals(2, instances().count());
  }

  @Test
  void endedProtectionDoesNotRestartUnderNewLeader() {
    register(1, 10, "20");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 8);
    advance(3 * TTL);
    electLeader();
    advance(2_000);
    commit(new Command.Transact(List.of(), List.of(new Change.Delete(Protection.pathOf(PATH)))));
    advance(TTL + 3_000);
    assertNull(protectionNode());
    assertEquals(2, servingCount());
    advance(30_000);
    assertEquals(2, instances().count());
  }

  @Test
  void countsHeartbeatDuringLeaderStartup() {
    register(1, 10, "600");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 1);
    advance(TTL + 3_000);
    assertEquals(Health.CRITICAL, health(1));
    heartbeatingSessions.add(1L);
    electLeader(() -> expiry.recordHeartbeat(1));
    tick();
    assertEquals(Health.PASSING, health(1));
  }

  @Test
  void protectionEndsAfterMaximumDuration() {
    register(1, 10, "20");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 8);
    advance(3 * TTL);
    wallClockMillis += 2 * DiscoveryLimits.PROTECTION_MILLIS_DEFAULT; // The wall clock jumps.
    advance(40_000);
    assertEquals(10, instances().count());
    advance(DiscoveryLimits.PROTECTION_MILLIS_DEFAULT);
    assertEquals(2, instances().count());
    assertNull(protectionNode());
  }

  @Test
  void newLeaderResumesProtection() {
    register(1, 10, "");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 8);
    advance(2 * TTL);
    assertEquals(8, protectedCount());
    electLeader();
    advance(10 * TTL);
    assertEquals(8, protectedCount());
    assertEquals(10, servingCount());
    for (long id = 1; id <= 8; id++) {
      heartbeatingSessions.add(id);
    }
    advance(10_000);
    assertEquals(0, protectedCount());
    assertNull(protectionNode());
    assertEquals(10, servingCount());
  }

  @Test
  void newLeaderEndsUnneededProtection() {
    register(1, 10, "");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 8);
    advance(2 * TTL);
    assertNotNull(protectionNode());
    electLeader();
    for (long id = 1; id <= 8; id++) {
      heartbeatingSessions.add(id);
    }
    advance(10_000);
    assertNull(protectionNode());
    assertEquals(0, protectedCount());
    assertEquals(10, servingCount());
  }

  @Test
  void protectsSessionBoundInstances() {
    for (long id = 1; id <= 10; id++) {
      register(id, "x", "y", "");
    }
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 8);
    advance(4 * TTL);
    assertEquals(8, protectedCount());
    assertEquals(10, servingCount());
  }

  @Test
  void removedSessionBoundInstancesCountAsFailures() {
    for (long id = 1; id <= 20; id++) {
      register(id, "x", "y", "");
    }
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 9);
    advance(5_000);
    stopHeartbeats(10, 12);
    advance(TTL + 3_000);
    assertNotNull(protectionNode(), "12 of 20 exceed the threshold");
    assertEquals(3, protectedCount());
    assertEquals(11, servingCount());
  }

  @Test
  void reregisteredInstanceDoesNotCountAsFailure() {
    register(1, 10, "");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 5);
    advance(5_000);
    stopHeartbeats(6, 8);
    advance(TTL - 5_000 + 2_000);
    for (long id = 1; id <= 5; id++) {
      assertEquals(Health.CRITICAL, health(id));
      restart(id);
    }
    advance(5_000);
    assertEquals(7, servingCount());
    assertNull(protectionNode());
  }

  @Test
  void appliesMinimumSizeAndConfiguredThreshold() {
    register(1, 2, "0");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 2);
    advance(TTL + 3_000);
    assertEquals(0, instances().count());
    putSettings(PATH, "{\"protectionThreshold\":1}");
    register(11, 20, "0");
    advance(10_000);
    stopHeartbeats(11, 20);
    advance(TTL + 3_000);
    assertEquals(0, instances().count());
    putSettings(PATH, "{\"protectionThreshold\":0.2}");
    register(21, 30, "0");
    advance(10_000);
    stopHeartbeats(21, 23);
    advance(TTL + 3_000);
    assertEquals(3, protectedCount());
  }

  @Test
  void doesNotProtectDrainedInstance() {
    register(1, 10, "");
    electLeader();
    commit(
        new Command.Transact(
            List.of(),
            List.of(
                new Change.SetAttributes(
                    PATH.child("i1"), node(1).attributes().plus("draining", "1")))));
    advance(10_000);
    stopHeartbeats(1, 9);
    advance(3 * TTL);
    assertNull(node(1));
    assertEquals(8, protectedCount());
  }

  @Test
  void protectionRoundTripsThroughJson() {
    Protection protection = new Protection(1, 2, 3, 0.5, 4);
    assertEquals(
        "{\"sinceMillis\":1,\"lost\":2,\"of\":3,\"threshold\":0.5,\"untilMillis\":4}",
        new String(protection.encode().array(), StandardCharsets.UTF_8));
    assertEquals(protection, Protection.decode(protection.encode()));
  }

  @Test
  void policyTriggersOnlyAboveThreshold() {
    assertFalse(new FailureDomain.ProtectionPolicy(3, 1, 1, 0.5, 1).isMassFailure(2, 1, 2));
    assertTrue(new FailureDomain.ProtectionPolicy(3, 1, 1, 0.5, 1).isMassFailure(2, 1, 3));
    assertFalse(new FailureDomain.ProtectionPolicy(3, 1, 1, 0.5, 1).isMassFailure(5, 1, 10));
    assertFalse(new FailureDomain.ProtectionPolicy(3, 1, 1, 1, 1).isMassFailure(10, 1, 10));
    assertFalse(new FailureDomain.ProtectionPolicy(5, 1, 2, 0.8, 1).isMassFailure(9, 1, 10));
    assertFalse(new FailureDomain.ProtectionPolicy(5, 1, 2, 0.8, 1).isMassFailure(8, 2, 10));
    assertTrue(new FailureDomain.ProtectionPolicy(5, 1, 2, 0.8, 1).isMassFailure(9, 2, 10));
  }
}
