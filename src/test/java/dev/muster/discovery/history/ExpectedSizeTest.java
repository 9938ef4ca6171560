package dev.muster.discovery.history;

import static dev.muster.discovery.history.HistoryLimits.DEGRADED_AFTER_MILLIS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.ServiceSettingsStore;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.registration.DeclaredStatus;
import dev.muster.service.problem.ProblemScans;
import dev.muster.store.core.Change;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests both errors: an alert during ordinary work, and none while a service lacks instances. */
class ExpectedSizeTest extends HistoryFixture {
  private static final String DEGRADED = "SERVICE_DEGRADED cart";

  @Test
  void mostInstancesFailingIsDegradedAfterTwentySecondsAndEndsWithAnEventOfItsOwn() {
    start(1, 12);
    report(2, 12, Health.CRITICAL, "no database");
    advance(DEGRADED_AFTER_MILLIS - 1_000);
    assertEquals(List.of(), events());
    advance(4_000);
    assertTrue(problems().contains(DEGRADED));
    assertEquals("The service is degraded (1 of 12 serving)", last());

    electLeader();
    report(2, 5, Health.PASSING, "");
    advance(60_000);
    assertEquals(List.of("service.degraded"), events());
    report(6, 6, Health.PASSING, "");
    advance(2_000);
    assertFalse(problems().contains(DEGRADED));
    assertEquals(List.of("service.degraded", "service.restored"), events());
  }

  @Test
  void aShortDipOrASmallServiceIsNotDegraded() {
    start(1, 2);
    report(1, 2, Health.CRITICAL, "");
    advance(60_000);
    report(1, 2, Health.PASSING, "");
    start(3, 4);
    for (int i = 0; i < 3; i++) {
      report(1, 3, Health.CRITICAL, "");
      advance(15_000);
      report(1, 3, Health.PASSING, "");
      advance(2_000);
    }
    assertEquals(List.of(), events());
  }

  @Test
  void aNewLeaderFindsADegradationThatBeganBeforeItsTerm() {
    start(1, 3);
    report(1, 2, Health.CRITICAL, "");
    advance(10_000);
    electLeader();
    advance(DEGRADED_AFTER_MILLIS + 3_000);
    assertTrue(problems().contains(DEGRADED));
  }

  @Test
  void crashedInstancesStayExpectedForAnHourUnlessTheyAreReplaced() {
    start(1, 6);
    crash(1, 5);
    advance(REMOVAL_MILLIS + DEGRADED_AFTER_MILLIS);
    assertEquals(6, expected());
    assertTrue(problems().contains(DEGRADED));

    start(7, 7);
    assertEquals(6, expected());
    deregister(7);
    advance(2_000);
    assertEquals(5, expected(), "the replacement is used up");
    advance(HistoryLimits.MISSING_MILLIS + 60_000);
    assertEquals(1, expected());
    assertEquals(List.of("service.degraded", "service.restored"), events());
  }

  @Test
  void instancesThatAreReplacedBeforeTheirLeasesExpireDoNotAddUp() {
    start(1, 3);
    for (int first = 1; first < 30; first += 3) {
      crash(first, first + 2);
      advance(3_000);
      start(first + 3, first + 5);
      advance(20_000);
    }
    advance(REMOVAL_MILLIS);
    assertEquals(3, expected());
    assertEquals(List.of(), events());
  }

  @Test
  void aRollingDeploymentASlowScaleUpAndAScaleDownRaiseNothing() {
    start(1, 4);
    for (int i = 1; i <= 4; i++) {
      startSlowly(10 + i, 10 + i);
      drains.begin(key(i), ANN).join();
      advance(30_000);
      deregister(i);
    }
    startSlowly(20, 40);
    assertEquals(25, expected());
    for (int i = 20; i <= 40; i++) {
      drains.begin(key(i), ANN).join();
      crash(i, i); // It is killed before it can deregister.
    }
    report(11, 13, Health.CRITICAL, "shutting down");
    advance(5_000);
    List.of(11, 12, 13).forEach(this::deregister);
    advance(120_000);

    assertEquals(1, expected());
    assertEquals(List.of(), events());
    assertEquals(List.of(), problems());
  }

  /** Registers instances that take a minute to become healthy. */
  private void startSlowly(int from, int to) {
    for (int i = from; i <= to; i++) {
      start(key(i), registration(i).with(new DeclaredStatus(Health.CRITICAL, "starting", false)));
    }
    advance(60_000);
    report(from, to, Health.PASSING, "");
    advance(2_000);
  }

  @Test
  void aPodCountsWhileItIsUnreadyOnlyIfItHasBeenReady() {
    start(1, 4);
    advance(60_000);
    start(5, 5);
    for (int i : List.of(1, 2, 3, 5)) {
      var attributes = store.local().tree().find(key(i).path()).attributes();
      world.commit(
          List.of(
              new Change.SetAttributes(
                  key(i).path(),
                  InstanceStatus.withStopping(attributes, InstanceStatus.NOT_READY))));
    }
    advance(DEGRADED_AFTER_MILLIS + 3_000);
    assertEquals(4, expected());
    assertTrue(problems().contains(DEGRADED));
  }

  @Test
  void aServiceWhoseLastInstanceCrashesStaysDownLongerThanItsHistoryIsKept() {
    start(1, 1);
    crash(1, 1);
    advance(REMOVAL_MILLIS);
    assertEquals(List.of("SERVICE_ENDED cart"), problems());

    var owned =
        new ServiceSettings(
            "team", "", ServiceSettings.DEFAULT.metadata(), 0.5, 60_000, List.of(), 1, false);
    new ServiceSettingsStore(store).update("shop", "cart", null, old -> owned).join();
    electLeader();
    world.nowMillis += 2 * HistoryLimits.RETENTION_MILLIS;
    advance(120_000);
    assertEquals(List.of("SERVICE_LOST cart"), problems());
    advance(300_000);
    assertEquals(List.of("SERVICE_LOST cart"), problems());
  }

  @Test
  void aNewInstanceOrADeregistrationLeavesNoOutage() {
    start(1, 1);
    crash(1, 1);
    advance(REMOVAL_MILLIS);
    start(2, 2);
    assertEquals(List.of(), problems());

    report(2, 2, Health.CRITICAL, "");
    deregister(2);
    advance(2_000);
    assertEquals(List.of(), problems());
    assertEquals(0, expected());
  }

  @Test
  void aServiceIsLostEvenIfADrainedInstanceOutlivesThoseThatCrash() {
    start(1, 2);
    drains.begin(key(1), ANN).join();
    crash(2, 2);
    advance(5_000);
    crash(1, 1);
    advance(REMOVAL_MILLIS);
    assertEquals(List.of("SERVICE_ENDED cart"), problems());
  }

  @Test
  void anOperatorDismissesAnOutage() {
    start(1, 3);
    crash(1, 3);
    advance(REMOVAL_MILLIS + DEGRADED_AFTER_MILLIS);
    assertEquals(List.of("SERVICE_ENDED cart"), problems());
    assertEquals(problems(), new ProblemScans(store).next(), "it alerts, as a degraded one does");

    Outages.dismiss(store, CART, "ann").join();
    advance(2_000);

    assertEquals(List.of(), problems());
    assertEquals(0, expected());
    assertTrue(history().contains("The crashed instances are no longer expected by ann"));
    assertEquals(store.local().revision(), Outages.dismiss(store, CART, "ann").join());
  }
}
