package dev.muster.discovery.history;

import static dev.muster.discovery.history.HistoryLimits.DEGRADED_AFTER_MILLIS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Safeguards;
import dev.muster.discovery.registration.DeclaredStatus;
import dev.muster.discovery.registration.HostMaintenance;
import dev.muster.service.problem.Finding;
import dev.muster.service.problem.ProblemScans;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** One outage is one problem, which names its cause and its true start. */
class OutageTest extends HistoryFixture {
  /** The leader finds an expired lease this late, and counts the TTL back from then. */
  private static final long EXPIRY_DELAY_MILLIS = 1_000;

  private final HostMaintenance hosts =
      new HostMaintenance(store, statusWriter, Runnable::run).by("bob");

  @Test
  void anOutageBeginsWithTheCrashAlsoIfProtectionHidesIt() {
    for (int i = 1; i <= 4; i++) {
      start(key(i), registration(i).with(new Safeguards(true, true)));
    }
    advance(60_000);
    String since = since(EXPIRY_DELAY_MILLIS);
    crash(1, 4);
    advance(60_000);
    assertEquals(List.of("NO_HEALTHY_INSTANCE cart"), problems());
    assertEquals(since, details().split(": ", -1)[0]);

    advance(ServiceSettings.DEFAULT.protectionMaxMillis());
    advance(2 * REMOVAL_MILLIS);
    assertEquals(List.of("SERVICE_ENDED cart"), problems());
    assertEquals(since, details().split(": ", -1)[0]);
  }

  @Test
  void aFailedReplacementChangesNeitherTheStartNorTheCause() {
    start(1, 1);
    String since = since(EXPIRY_DELAY_MILLIS);
    crash(1, 1);
    advance(REMOVAL_MILLIS + 60_000);
    start(key(2), registration(2).with(new DeclaredStatus(Health.CRITICAL, "starting", false)));
    advance(2_000);
    crash(2, 2);
    advance(REMOVAL_MILLIS);
    assertEquals(since + ": no heartbeats.", details());
  }

  @Test
  void theLastInstanceToLeaveIsTheCause() {
    start(1, 2);
    crash(1, 1);
    advance(20_000);
    String since = since(0);
    drains.begin(key(2), ANN).join();
    advance(REMOVAL_MILLIS);
    assertEquals(since + ": drained, by ann.", details());
  }

  @Test
  void anActionThatHasBeenUndoneIsNoLongerTheCause() {
    start(1, 1);
    String since = since(0);
    hosts.begin("10.0.0.2", "new disk");
    advance(5_000);
    assertEquals(since + ": in maintenance (new disk), by bob.", details());

    report(1, 1, Health.CRITICAL, "no disk");
    hosts.end("10.0.0.2");
    advance(5_000);
    assertEquals(since + ": critical (no disk).", details());
  }

  @Test
  void aSecondOutageHasItsOwnStart() {
    start(1, 1);
    drains.begin(key(1), ANN).join();
    advance(60_000);
    start(2, 2);
    String since = since(0);
    report(2, 2, Health.CRITICAL, "no database");
    advance(DEGRADED_AFTER_MILLIS + 3_000);
    assertEquals(since + ": critical (no database).", details());
  }

  @Test
  void failingInstancesAreOneProblemThatGivesTheirReason() {
    start(1, 12);
    report(1, 9, Health.CRITICAL, "database connection refused");
    report(10, 10, Health.CRITICAL, "disk full");
    advance(DEGRADED_AFTER_MILLIS + 3_000);
    assertEquals(
        "Only 2 of 12 expected instances are serving, and 9 fail with \"database connection refused\".",
        details());
  }

  private String since(long delayMillis) {
    return "It has been down since "
        + Instant.ofEpochMilli(world.nowMillis + delayMillis).truncatedTo(ChronoUnit.SECONDS);
  }

  private String details() {
    return new ProblemScans(store)
        .ofService("cart").stream().map(Finding::detail).collect(Collectors.joining("\n"));
  }
}
