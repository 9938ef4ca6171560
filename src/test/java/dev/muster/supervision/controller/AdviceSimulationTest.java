package dev.muster.supervision.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.catalog.ServiceSettings.WeightRule;
import dev.muster.discovery.catalog.ServiceSettingsStore;
import dev.muster.discovery.catalog.TrafficCounts;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.instance.Actor;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.registration.HostMaintenance;
import dev.muster.format.selector.Selector;
import dev.muster.service.problem.ProblemScans;
import dev.muster.service.problem.ProblemView.ListedProblem;
import dev.muster.service.problem.ProblemView.ProblemCause;
import dev.muster.subscription.ClientIdentity;
import dev.muster.subscription.ServiceConsumer;
import dev.muster.supervision.controller.Pod.Effect;
import dev.muster.supervision.controller.Pod.Style;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The processes of {@code orders} call {@code payments}, and fail if that is down or if their own
 * file is bad. The advice must neither blame an innocent change nor hide a harmful one.
 */
class AdviceSimulationTest {
  private static final long MINUTE = 60_000;

  private final Fleet fleet = new Fleet(5_000);
  private final Supplier<List<ListedProblem>> scan =
      new ProblemScans(fleet.store).listed(fleet.traffic, this::consumers);

  private List<Pod> payments = List.of();
  private List<ListedProblem> problems = List.of();
  private boolean hasAdvisedRollback;

  @BeforeEach
  void deploy() {
    payments = fleet.deploy("payments", Style.OWN, 1);
    fleet.deploy("stock", Style.OWN, 1);
    fleet.deploy("orders", Style.OWN, 2);
    run(11 * MINUTE);
    fleet.afterTick =
        () -> {
          problems = scan.get();
          hasAdvisedRollback |=
              problems.stream().anyMatch(each -> each.remedy().startsWith("Roll the change back"));
        };
  }

  @AfterEach
  void close() {
    fleet.close();
  }

  @ParameterizedTest
  @CsvSource({
    "weight, 1000, Weights changed, bob",
    "weight, 60000, Weights changed, bob",
    "maintenance, 1000, in maintenance, bob",
    "crash, 1000, no heartbeats,"
  })
  void aFailingDependencyIsNamedBeforeAnInnocentChange(
      String fault, long delayMillis, String what, String who) {
    fleet.author.publish("application.yml", Effect.GOOD);
    fleet.tick(1_000);
    run(delayMillis - 1_000);
    switch (fault) {
      case "weight" -> weigh("payments", 0);
      case "crash" -> fleet.kill(payments.getFirst());
      default ->
          new HostMaintenance(
                  fleet.store, new InstanceStatusWriter(fleet.store, fleet::now), Runnable::run)
              .by("bob")
              .begin(payments.getFirst().address, "new disk");
    }
    run(MINUTE);

    ListedProblem first = problems.getFirst();
    assertEquals("payments critical", first.subject() + " " + first.severity());
    ProblemCause cause = failing().causes().getFirst();
    assertTrue(cause.summary().matches("payments is down.*" + what + ".*"), cause::summary);
    assertEquals(who, cause.actor());
    assertEquals(who != null, cause.undo() != null);
    assertEquals("A change to application.yml", failing().causes().get(1).summary());
    assertFalse(hasAdvisedRollback);
  }

  @Test
  void theChangeIsNotBlamedWhileTheCallersRecover() {
    fleet.author.publish("application.yml", Effect.GOOD);
    weigh("payments", 0);
    run(MINUTE);
    weigh("payments", 1);
    run(MINUTE);
    assertEquals(List.of(), problems);
    assertFalse(hasAdvisedRollback);
  }

  @ParameterizedTest
  @ValueSource(longs = {5_000, MINUTE, 3 * MINUTE})
  void aHarmfulChangeIsNamedBeforeAnInnocentDeployment(long delayMillis) {
    orders().forEach(fleet::redeploy);
    run(delayMillis);
    long revision = fleet.author.publish("orders.yml", Effect.ERRORS);
    run(MINUTE);

    List<ProblemCause> causes = failing().causes();
    assertEquals("A change to orders.yml", causes.getFirst().summary());
    assertEquals("muster -n shop undo " + revision, causes.getFirst().undo());
    boolean isCleared = delayMillis > 2 * MINUTE;
    assertEquals(isCleared, causes.size() == 1, causes::toString);
    assertEquals(isCleared, hasAdvisedRollback);
  }

  @Test
  void neitherAnotherServiceNorAReactionExcusesAHarmfulChange() {
    weigh("stock", 0);
    fleet.redeploy(payments.getFirst());
    fleet.author.publish("orders.yml", Effect.ERRORS);
    run(MINUTE);
    fleet.redeploy(orders().getFirst());
    run(MINUTE);

    assertTrue(failing().remedy().startsWith("Roll the change back"), failing()::toString);
  }

  @Test
  void instancesThatFailAfterAChangeNameIt() {
    long revision = fleet.author.publish("orders.yml", Effect.WRONG_PASSWORD);
    run(MINUTE);

    assertEquals("no-healthy-instance", problems.getFirst().kind());
    assertEquals(
        List.of("muster -n shop undo " + revision),
        problems.getFirst().causes().stream().map(ProblemCause::undo).toList());
  }

  @Test
  void aRejectedValueIsItsOwnProof() {
    weigh("payments", 5);
    long revision = fleet.author.publish("orders.yml", Effect.WRONG_TYPE);
    run(10_000);

    assertEquals("config-rejected", problems.getFirst().kind());
    assertEquals(
        List.of("muster -n shop undo " + revision),
        problems.getFirst().causes().stream().map(ProblemCause::undo).toList());
  }

  private void run(long millis) {
    fleet.run(
        millis,
        pod -> {
          if (pod.application.equals("orders")) {
            var path = InstanceKey.servicePath(Fleet.NS, "payments");
            boolean isServed = TrafficCounts.hasServing(fleet.store.local().tree().find(path));
            pod.requestsPerSecond = 10;
            pod.serverErrorShare = isServed && !pod.effects.contains(Effect.ERRORS) ? 0 : 0.9;
          }
        });
  }

  private void weigh(String service, int weight) {
    var rules = List.of(new WeightRule(Selector.all(), weight));
    new ServiceSettingsStore(Actor.attributing(fleet.store, "bob"))
        .update(Fleet.NS, service, null, old -> old.withWeights(rules))
        .join();
  }

  private List<Pod> orders() {
    return fleet.pods.stream().filter(pod -> pod.application.equals("orders")).toList();
  }

  private List<ServiceConsumer> consumers() {
    return orders().stream()
        .map(pod -> new ClientIdentity(pod.client(), pod.address, "", "rest"))
        .map(client -> new ServiceConsumer(client, new TreeSet<>(List.of("payments")), 0))
        .toList();
  }

  private ListedProblem failing() {
    return problems.stream()
        .filter(each -> each.kind().equals("requests-failing"))
        .findFirst()
        .orElseThrow(() -> new AssertionError(problems));
  }
}
