package dev.muster.discovery.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.InterleavedStore;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.protection.LeaseFixture;
import org.junit.jupiter.api.Test;

/** Self-reported health, including reports to a lagging node. */
class HealthReportsTest extends LeaseFixture {
  private final InterleavedStore lagging = new InterleavedStore(store);
  private final HealthReports laggingNode =
      new HealthReports(
          lagging, new InstanceStatusWriter(lagging, () -> wallClockMillis), () -> wallClockMillis);
  private final HealthReports currentNode =
      new HealthReports(store, statusWriter, () -> wallClockMillis);
  private final InstanceKey key = new InstanceKey("default", SERVICE, "i1");

  @Test
  void laggingNodeDoesNotDropReport() {
    register(1, 1, "");
    lagging.lag();
    assertTrue(report(currentNode, "warn", "slow").changed());
    assertEquals(Health.WARNING, health(1));
    assertTrue(report(laggingNode, "pass", "").changed());
    assertEquals(Health.PASSING, health(1));
    assertFalse(report(laggingNode, "pass", "").changed());
  }

  private HealthReports.ReportResult report(HealthReports node, String status, String output) {
    return node.record(key, HealthReports.HealthReport.of(status, output)).join();
  }

  @Test
  void delaysRecoveryOfFlappingInstance() {
    register(1, 2, "");
    for (int i = 0; i < 3; i++) {
      assertEquals(new HealthReports.ReportResult(true, 0), report(currentNode, "fail", "full"));
      wallClockMillis += 1_000;
      if (i < 2) {
        assertEquals(new HealthReports.ReportResult(true, 0), report(currentNode, "pass", ""));
        wallClockMillis += 1_000;
      }
    }
    assertEquals(
        new HealthReports.ReportResult(true, 0),
        report(currentNode, "pass", ""),
        "the sixth change");
    assertEquals(
        new HealthReports.ReportResult(true, 0),
        report(currentNode, "fail", "full"),
        "not delayed");
    wallClockMillis += 1_000;
    assertEquals(new HealthReports.ReportResult(false, 59_000), report(currentNode, "pass", ""));
    assertEquals(new HealthReports.ReportResult(false, 59_000), report(currentNode, "warn", ""));
    assertEquals(Health.CRITICAL, health(1));
    wallClockMillis += 58_999;
    assertEquals(new HealthReports.ReportResult(false, 1), report(currentNode, "pass", ""));
    wallClockMillis += 1;
    assertEquals(new HealthReports.ReportResult(true, 0), report(currentNode, "pass", ""));
    assertEquals(Health.PASSING, health(1));
  }

  @Test
  void reportedHealthSurvivesLeaseExpiry() {
    register(1, 1, "60");
    electLeader();
    advance(10_000);
    report(currentNode, "warn", "queue is 80 % full");
    stopHeartbeats(1, 1);
    advance(TTL + 3_000);
    assertEquals(Health.CRITICAL, health(1));
    heartbeatingSessions.add(1L);
    advance(10_000);
    assertEquals(Health.WARNING, health(1));
    report(currentNode, "pass", "");
    assertEquals(Health.PASSING, health(1));
  }

  @Test
  void clockSetBackDoesNotExtendHold() {
    register(1, 2, "");
    for (int i = 0; i < 7; i++) {
      report(currentNode, i % 2 == 0 ? "fail" : "pass", "");
      wallClockMillis += 1_000;
    }
    wallClockMillis -= 30_000;
    assertEquals(60_000, report(currentNode, "pass", "").heldBackMillis(), "not 90 s");
    wallClockMillis -= 3_600_000;
    assertEquals(0, report(currentNode, "pass", "").heldBackMillis());
    assertEquals(Health.PASSING, health(1));
  }

  @Test
  void laggingNodeAcceptsReportOfNewInstance() {
    lagging.lag();
    register(1, 1, "");
    assertTrue(report(laggingNode, "fail", "full").changed());
    assertEquals(Health.CRITICAL, health(1));
  }

  @Test
  void dampingNeverEmptiesAService() {
    register(1, 2, "");
    register(PATH.child("standby"), 3, "lease", "own", ",\"weight\":0");
    for (int i = 0; i < 8; i++) {
      report(currentNode, i % 2 == 0 ? "fail" : "pass", "");
    }
    assertEquals(Health.CRITICAL, health(1));

    currentNode
        .record(
            new InstanceKey("default", SERVICE, "i2"), HealthReports.HealthReport.of("fail", ""))
        .join();
    assertEquals(new HealthReports.ReportResult(true, 0), report(currentNode, "pass", ""));
    assertEquals(Health.PASSING, health(1));
  }
}
