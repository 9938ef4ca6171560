package dev.muster.discovery.health.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.Registrant;
import dev.muster.discovery.health.CriticalReaper;
import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.TargetPort;
import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.discovery.health.probe.Prober;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.service.problem.ProblemScans;
import dev.muster.store.core.Node;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A check that no node can run keeps its instance's health, and is a problem. */
class UncheckedInstancesTest extends CheckRunnerFixture {
  private static final String ADDRESS = "10.0.0.1";
  private static final List<String> UNCHECKED = List.of("INSTANCES_UNCHECKED orders");
  private static final ProbeResult OFF =
      Prober.NONE.probe(new Prober.Target(ADDRESS, 80), tcp("port")).join();

  private final ProblemScans problems = new ProblemScans(sharedStore);

  static Stream<Arguments> obstacles() {
    return Stream.of(
            OFF,
            new ProbeResult.Refused("not allowed"),
            new ProbeResult.Skipped("the node cannot decrypt the check"))
        .flatMap(each -> Stream.of(Arguments.of(1, each), Arguments.of(3, each)));
  }

  private Node stored() {
    return Objects.requireNonNull(sharedStore.local().tree().find(key("a").path()));
  }

  private void startWithPassingInstance(int nodeCount) {
    startNodes(nodeCount);
    register("a", persistent(ADDRESS, null, tcp("port")));
    millisUntil(Health.PASSING, "a");
  }

  private static Registration through(String protocol, Presence presence) {
    return new Registration(Instance.of(ADDRESS, 80), presence)
        .by(new Registrant(protocol, null, null));
  }

  @ParameterizedTest
  @MethodSource("obstacles")
  void theHealthStaysAndTheProblemLastsUntilAProbeRuns(int nodeCount, ProbeResult obstacle) {
    startWithPassingInstance(nodeCount);
    results.put(ADDRESS, obstacle);
    advance(4 * INTERVAL);
    assertEquals(obstacle.output(), InstanceStatus.checkObstacle(stored()));
    assertEquals(UNCHECKED, problems.next());
    assertEquals(List.of("1 of 1 instances: " + obstacle.output()), problems.details());

    long revision = revision();
    nodes.clear();
    startNodes(nodeCount);
    advance(10 * INTERVAL);
    assertEquals(revision, revision(), "a restart neither clears nor rewrites it");
    assertEquals(Health.PASSING, status("a").health());

    results.clear();
    advance(INTERVAL + 1_000);
    assertNull(InstanceStatus.checkObstacle(stored()));
    assertEquals(List.of(), problems.next());
  }

  @Test
  void neitherOneNodeNorOneMissedProbeIsAProblem() {
    startWithPassingInstance(3);
    long revision = revision();
    for (int i = 0; i < 3; i++) {
      results.put(ADDRESS, ProbeResult.STALLED);
      advance(INTERVAL);
      results.clear();
      advance(INTERVAL);
    }
    owner("a", "port").fault = OFF;
    advance(10 * INTERVAL);
    assertEquals(revision, revision());
  }

  @Test
  void aCriticalInstanceIsNotDeletedWhileNothingChecksIt() {
    startNodes(1);
    var agent = new AgentOptions(ADDRESS, Health.PASSING, Map.of("check:port", 60_000L));
    register("a", persistent(ADDRESS, agent, tcp("port")));
    results.put(ADDRESS, OFF);
    advance(10 * INTERVAL);
    assertEquals(Health.CRITICAL, status("a").health());
    assertFalse(isOverdue());

    results.put(ADDRESS, NO_ROUTE);
    advance(2 * INTERVAL);
    assertFalse(isOverdue());
    advance(6 * INTERVAL);
    assertTrue(isOverdue());
  }

  private boolean isOverdue() {
    return CriticalReaper.isOverdue(stored(), "check:port", since -> nowMillis - since);
  }

  @Test
  void aCheckThatStartsAsPassingHasNoComponentUntilItsFirstPass() {
    startNodes(1);
    var settings =
        new CheckSettings(
            "port", new TargetPort.Main(), INTERVAL, 500, 1, 3, Health.PASSING, false);
    register("a", persistent(ADDRESS, null, new CheckSpec.Tcp(settings)));
    advance(200);
    assertEquals(Map.of(), status("a").components());
    advance(INTERVAL);
    assertEquals("n1: fine", output("a"));
    assertEquals(List.of(), status("a").history());
  }

  @Test
  void aPersistentNacosInstanceIsProbedOnceThatIsAllowed() {
    register("a", through("nacos", new Presence.Persistent()));
    startNodes(3);
    results.put(ADDRESS, OFF);
    advance(2 * INTERVAL);
    assertEquals(Health.PASSING, status("a").health());
    assertEquals(UNCHECKED, problems.next());

    results.put(ADDRESS, NO_ROUTE);
    millisUntil(Health.CRITICAL, "a");
    assertEquals(List.of("NO_HEALTHY_INSTANCE orders"), problems.next());
    register("a", through("nacos", new Presence.Persistent()));
    advance(INTERVAL);
    assertEquals(Health.CRITICAL, status("a").health());

    results.clear();
    assertTrue(millisUntil(Health.PASSING, "a") <= 7_000);
    results.put(ADDRESS, NO_ROUTE);
    assertTrue(millisUntil(Health.CRITICAL, "a") <= 7_000);

    register("a", through("nacos", Presence.Lease.DEFAULT));
    advance(INTERVAL);
    assertEquals(Health.PASSING, status("a").health(), "an ephemeral instance is not probed");
  }

  @Test
  void aPersistentInstanceOfAnotherProtocolIsNotProbed() {
    startNodes(1);
    register("a", through("rest", new Presence.Persistent()));
    advance(3 * INTERVAL);
    assertEquals(List.of(), node("n1").probed);
  }
}
