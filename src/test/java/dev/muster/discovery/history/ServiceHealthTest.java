package dev.muster.discovery.history;

import static dev.muster.discovery.history.HistoryLimits.DEGRADED_AFTER_MILLIS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.instance.Health;
import dev.muster.discovery.registration.DeclaredStatus;
import dev.muster.discovery.registration.HostMaintenance;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.discovery.registration.Requester;
import dev.muster.service.discovery.ServiceSummary;
import dev.muster.service.problem.ProblemScans;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An outage ends only when an instance serves or an operator dismisses it. */
class ServiceHealthTest extends HistoryFixture {
  private static final List<String> ENDED = List.of("SERVICE_ENDED cart");

  private final HostMaintenance hosts = new HostMaintenance(store, statusWriter, Runnable::run);

  @ParameterizedTest
  @ValueSource(longs = {0, 17_000, REMOVAL_MILLIS})
  void aReplacementThatNeverPassesEndsNoOutage(long delayMillis) {
    start(1, 1);
    crash(1, 1);
    advance(delayMillis);
    start(key(2), starting(2));
    advance(2_000);
    deregister(2);
    advance(REMOVAL_MILLIS);
    assertEquals(ENDED, problems());
    assertEquals("down 0/1", listed());

    start(key(3), starting(3));
    advance(2_000);
    assertEquals("down 0/1", listed());
    report(3, 3, Health.PASSING, "");
    deregister(3);
    advance(2_000);
    assertEquals(List.of(), problems(), "an instance has served, if only between two batches");
  }

  @Test
  void aSuccessorThatTakesOverAndNeverPassesLeavesAnOutage() {
    start(1, 1);
    crash(1, 1);
    registry.register(key(1), starting(7), Requester.at("10.0.0.8")).join();
    advance(2_000);
    deregister(1);
    advance(2_000);
    assertEquals(ENDED, problems());
  }

  @Test
  void aLastingFailureOutlivesTheInstance() {
    start(1, 1);
    report(1, 1, Health.CRITICAL, "no database");
    advance(DEGRADED_AFTER_MILLIS + 3_000);
    drains.begin(key(1), ANN).join();
    deregister(1);
    advance(2_000);
    assertEquals(ENDED, problems());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHostThatIsSwitchedOffInItsMaintenanceLeavesAnOutage(boolean shutsDown) {
    start(1, 1);
    hosts.begin("10.0.0.2", "new disk");
    if (shutsDown) {
      drains.begin(key(1), ANN).join();
      deregister(1);
    }
    crash(1, 1);
    advance(REMOVAL_MILLIS);
    hosts.end("10.0.0.2");
    advance(2_000);
    assertEquals(ENDED, problems());

    Outages.dismiss(store, CART, "ann").join();
    advance(2 * DEGRADED_AFTER_MILLIS);
    assertEquals(List.of(), problems());
    assertEquals("empty 0/0", listed());
  }

  @Test
  void aMaintenanceThatEndsBeforeItsDrainedInstanceIsRemovedLeavesAnOutage() {
    start(1, 1);
    hosts.begin("10.0.0.2", "new disk");
    drains.begin(key(1), ANN).join();
    crash(1, 1);
    advance(5_000);
    hosts.end("10.0.0.2");
    advance(REMOVAL_MILLIS);
    assertEquals(ENDED, problems());
  }

  @Test
  void aMaintenanceThatItsInstanceSurvivesLeavesNothing() {
    start(1, 1);
    hosts.begin("10.0.0.2", "new disk");
    advance(60_000);
    assertEquals(List.of(), new ProblemScans(store).next());
    hosts.end("10.0.0.2");
    deregister(1);
    advance(2_000);
    assertEquals(List.of(), problems());
  }

  @Test
  void aHostMayBeSwitchedOffWhileAnotherOneServes() {
    start(1, 2);
    hosts.begin("10.0.0.2", "new disk");
    crash(1, 1);
    advance(REMOVAL_MILLIS);
    hosts.end("10.0.0.2");
    assertEquals("up 1/1", listed());
    deregister(2);
    advance(2_000);
    assertEquals(List.of(), problems());
  }

  @Test
  void aScaleDownToNothingAfterACrashIsNoOutage() {
    start(1, 2);
    crash(1, 1);
    advance(REMOVAL_MILLIS);
    drains.begin(key(2), ANN).join();
    crash(2, 2);
    advance(REMOVAL_MILLIS + DEGRADED_AFTER_MILLIS);
    assertEquals(List.of(), problems());
  }

  @Test
  void anExpiryThatOnlyTheLastLeaderKnewOfIsAnOutage() {
    start(key(1), registration(1).with(new Presence.Lease(10_000, 0L)));
    advance(2_000);
    crash(1, 1);
    for (int i = 0; i < 100 && store.local().tree().find(key(1).path()) != null; i++) {
      advanceWithoutHistory(250);
    }
    electLeader();
    advance(2_000);
    assertEquals(ENDED, problems());
    assertEquals(
        "cart-1 Removed: its session expired or was closed while the leader changed", last());
  }

  @Test
  void crashedInstancesCountUntilOthersRegisterOrAnHourHasPassed() {
    start(1, 3);
    crash(1, 1);
    advance(REMOVAL_MILLIS);
    assertEquals("impaired 2/3", listed());
    crash(2, 2);
    advance(REMOVAL_MILLIS + DEGRADED_AFTER_MILLIS);
    assertEquals("degraded 1/3", listed());

    start(key(4), starting(4));
    assertEquals("degraded 1/3", listed());
    report(4, 4, Health.PASSING, "");
    advance(2_000);
    assertEquals("impaired 2/3", listed());

    long listRevision = store.local().tree().subtreeRevision(CART.parent());
    advance(HistoryLimits.MISSING_MILLIS + 60_000);
    assertEquals("up 2/2", listed());
    assertTrue(store.local().tree().subtreeRevision(CART.parent()) > listRevision);
  }

  @Test
  void aThirdOfTheInstancesFailingNeedsAttentionAtOnceAndRaisesNoAlert() {
    start(1, 12);
    report(1, 3, Health.CRITICAL, "");
    assertEquals(List.of("INSTANCES_UNHEALTHY cart"), problems());
    report(4, 6, Health.CRITICAL, "");
    assertEquals("impaired 6/12", listed());
    advance(2 * DEGRADED_AFTER_MILLIS);
    report(7, 9, Health.CRITICAL, "");
    advance(DEGRADED_AFTER_MILLIS - 1_000);
    assertEquals(List.of("SERVICE_IMPAIRED cart"), problems());
    assertEquals(List.of(), new ProblemScans(store).next());
  }

  @Test
  void instancesThatAreStartingOrDrainedImpairNothing() {
    start(1, 3);
    drains.begin(key(1), ANN).join();
    drains.begin(key(2), ANN).join();
    start(key(4), starting(4));
    advance(2_000);
    assertEquals("up 1/4", listed());
  }

  private static Registration starting(int number) {
    return registration(number).with(new DeclaredStatus(Health.CRITICAL, "starting", false));
  }

  /** Returns the service's status and its bar. */
  private String listed() {
    var summary = ServiceSummary.of(store.local(), CART);
    long total = summary.instances() + Objects.requireNonNullElse(summary.missing(), 0L);
    return summary.status().text() + " " + summary.serving() + "/" + total;
  }
}
