package dev.muster.discovery.health.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.health.CriticalReaper;
import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.TargetPort;
import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.discovery.health.probe.Prober;
import dev.muster.discovery.health.runner.PeerProbes.ProbeRequest;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Health;
import dev.muster.store.core.Node;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One node's fault takes no healthy instance out, and a real failure still does. */
class ConfirmationsTest extends CheckRunnerFixture {
  private static final String ADDRESS = "10.0.0.1";
  private static final ProbeResult REFUSED = new ProbeResult.Refused("not allowed");
  private static final ProbeResult NO_DNS = new ProbeResult.Skipped("no DNS server responded");
  private static final CheckSpec SECOND_OPINION =
      new CheckSpec.Tcp(
          new CheckSettings(
              "port", new TargetPort.Main(), INTERVAL, 3_000, 1, 3, Health.CRITICAL, true));

  /** The ticks that a request and its result spend in the runners' queues. */
  private static final long HOP_MILLIS = 400;

  static List<ProbeResult> faults() {
    return List.of(NO_ROUTE, HANG, REFUSED, NO_DNS);
  }

  private void startWithPassingInstance(int nodeCount, CheckSpec check) {
    startNodes(nodeCount);
    register("a", ADDRESS, check);
    advance(INTERVAL);
    assertEquals(Health.PASSING, status("a").health());
  }

  private int peerRequests() {
    return nodes.stream().mapToInt(node -> node.peerRequests.size()).sum();
  }

  @ParameterizedTest
  @MethodSource("faults")
  void oneNodesFaultChangesNoHealthAndIsReported(ProbeResult fault) {
    startNodes(3);
    IntStream.range(0, 30).forEach(i -> register("i" + i, ADDRESS, tcp(INTERVAL, 3_000, 1)));
    advance(INTERVAL);
    long revision = revision();
    NodeUnderTest faulty = node("n2");
    faulty.fault = fault;
    advance(20 * INTERVAL);
    assertEquals(revision, revision());
    assertTrue(faulty.runner.owned() > 0);
    assertEquals(
        List.of(0, faulty.runner.owned(), 0),
        nodes.stream().map(node -> node.runner.disputed()).toList());

    faulty.fault = null;
    advance(2 * INTERVAL);
    assertEquals(0, faulty.runner.disputed());
  }

  @ParameterizedTest
  @MethodSource("faults")
  void newInstancesPassAndDeadOnesFailDespiteOneNodesFault(ProbeResult fault) {
    startNodes(3);
    node("n2").fault = fault;
    for (int i = 0; i < 30; i++) {
      register("i" + i, ADDRESS, i % 2 == 0 ? tcp("port") : SECOND_OPINION);
    }
    advance(INTERVAL);
    IntStream.range(0, 30).forEach(i -> assertEquals(Health.PASSING, status("i" + i).health()));
    results.put(ADDRESS, new ProbeResult.Unanswered("connection refused"));
    advance(4 * INTERVAL);
    IntStream.range(0, 30).forEach(i -> assertEquals(Health.CRITICAL, status("i" + i).health()));
  }

  @Test
  void responsesAreNotConfirmed() {
    startWithPassingInstance(3, tcp("port"));
    results.put(ADDRESS, ProbeResult.critical("HTTP 503"));
    advance(10 * INTERVAL);
    assertEquals(owner("a", "port").name + ": HTTP 503", output("a"));
    assertEquals(0, peerRequests());
  }

  @Test
  void secondOpinionAlsoConfirmsAResponse() {
    startWithPassingInstance(3, SECOND_OPINION);
    owner("a", "port").fault = ProbeResult.critical("HTTP 403");
    advance(10 * INTERVAL);
    assertEquals(Health.PASSING, status("a").health());
    assertEquals(10, owner("a", "port").disputed);
    results.put(ADDRESS, ProbeResult.critical("HTTP 503"));
    assertTrue(millisUntil(Health.CRITICAL, "a") <= 3 * INTERVAL + HOP_MILLIS);
  }

  /** The next probe starts half an interval after the failure, and the third one decides. */
  @ParameterizedTest
  @CsvSource({
    "1, 0, 3000, 28000", "3, 0, 3000, 31000", "3, 1, 3000, 31000",
    "1, 0, 30000, 95000", "3, 0, 30000, 125000", "3, 1, 30000, 125000"
  })
  void aHangingTargetFailsOneTimeoutLaterThanOnASingleNode(
      int nodeCount, int down, long timeoutMillis, long expectedMillis) {
    startWithPassingInstance(nodeCount, tcp(INTERVAL, timeoutMillis, 3));
    for (NodeUnderTest backup : backups("a", "port").subList(0, down)) {
      backup.isFrozen = true;
      reachable.remove(backup.name);
    }
    results.put(ADDRESS, HANG);
    assertEquals((double) expectedMillis, (double) millisUntil(Health.CRITICAL, "a"), HOP_MILLIS);
  }

  @Test
  void aNodeWithoutAResultIsPassedOver() {
    startWithPassingInstance(5, tcp(INTERVAL, 1_000, 1));
    List<NodeUnderTest> backups = backups("a", "port");
    owner("a", "port").fault = NO_ROUTE;
    backups.get(0).fault = REFUSED;
    backups.get(1).fault = NO_DNS;
    backups.get(2).isFrozen = true;
    advance(5 * INTERVAL);
    assertEquals(Health.PASSING, status("a").health());

    results.put(ADDRESS, NO_ROUTE);
    millisUntil(Health.CRITICAL, "a");
    assertEquals(
        owner("a", "port").name + " and " + backups.get(3).name + ": no route", output("a"));
  }

  @Test
  void theFirstFailureStandsIfNoOtherNodeHasAResult() {
    startWithPassingInstance(3, tcp("port"));
    NodeUnderTest owner = owner("a", "port");
    owner.fault = NO_ROUTE;
    backups("a", "port").get(0).fault = REFUSED;
    backups("a", "port").get(1).isFrozen = true;
    millisUntil(Health.CRITICAL, "a");
    assertEquals(owner.name + ": " + owner.fault.output(), output("a"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void theTimeoutsOfAFrozenNodeDoNotCount(int nodeCount) {
    startWithPassingInstance(nodeCount, tcp(INTERVAL, 3_000, 1));
    NodeUnderTest owner = owner("a", "port");
    long revision = revision();
    owner.fault = HANG;
    advance(INTERVAL / 2 + 500);
    assertEquals(1, owner.runner.inFlight());
    owner.fault = null;
    freeze(owner, 7_000);
    advance(INTERVAL);
    assertEquals(revision, revision());
    assertEquals(0, owner.runner.disputed());
  }

  @Test
  void aFrozenPeerConfirmsNothing() {
    startWithPassingInstance(3, tcp(INTERVAL, 3_000, 1));
    NodeUnderTest peer = backups("a", "port").get(0);
    long revision = revision();
    owner("a", "port").fault = NO_ROUTE;
    peer.fault = HANG;
    advance(INTERVAL / 2 + 500);
    assertEquals(1, peer.runner.inFlight());
    peer.fault = null;
    freeze(peer, 3_000);
    advance(INTERVAL);
    assertEquals(revision, revision());
  }

  private void freeze(NodeUnderTest node, long millis) {
    node.isFrozen = true;
    advance(millis);
    node.isFrozen = false;
  }

  @Test
  void aLateConfirmationDoesNotOverruleALaterResponse() {
    startWithPassingInstance(3, tcp(1_000, 30_000, 1));
    long revision = revision();
    backups("a", "port").forEach(peer -> peer.fault = HANG);
    owner("a", "port").fault = NO_ROUTE;
    advance(2_000);
    owner("a", "port").fault = null;
    advance(60_000);
    assertEquals(1, peerRequests());
    assertEquals(revision, revision());
  }

  @Test
  void aCriticalCheckIsConfirmedOnceAMinute() {
    startWithPassingInstance(3, tcp(7_000, 3_000, 1));
    results.put(ADDRESS, NO_ROUTE);
    millisUntil(Health.CRITICAL, "a");
    advance(200_000);
    assertEquals(1 + 3, peerRequests());
    owner("a", "port").fault = NO_ROUTE;
    results.clear();
    assertTrue(millisUntil(Health.PASSING, "a") <= Confirmations.REPEAT_MILLIS);
  }

  @Test
  void aServiceThatStartsSlowlyIsNotDeletedByOneNodesFault() {
    startNodes(3);
    owner("a", "port").fault = NO_ROUTE;
    results.put(ADDRESS, NO_ROUTE);
    var agent = new AgentOptions(ADDRESS, Health.PASSING, Map.of("check:port", 60_000L));
    register("a", persistent(ADDRESS, agent, tcp(7_000, 3_000, 1)));
    advance(30_000);
    results.clear();
    while (status("a").health() == Health.CRITICAL) {
      Node node = sharedStore.local().tree().find(key("a").path());
      assertFalse(CriticalReaper.isOverdue(node, "check:port", since -> nowMillis - since));
      advance(100);
    }
  }

  @Test
  void aPeerProbesOnlyTheTargetInItsOwnState() {
    startWithPassingInstance(3, tcp("port"));
    NodeUnderTest peer = backups("a", "port").get(0);
    long created = sharedStore.local().tree().find(key("a").path()).stat().createdRevision();
    var target = new Prober.Target(ADDRESS, 80);
    for (ProbeRequest other :
        List.of(
            new ProbeRequest(key("a"), created, "port", new Prober.Target("10.0.0.2", 80)),
            new ProbeRequest(key("a"), created + 1, "port", target),
            new ProbeRequest(key("a"), created, "web", target),
            new ProbeRequest(key("b"), created, "port", target))) {
      assertInstanceOf(ProbeResult.Skipped.class, ask(peer, other), other.toString());
    }
    assertEquals(List.of(), peer.probed);
    assertEquals(
        ProbeResult.passing("fine"),
        ask(peer, new ProbeRequest(key("a"), created, "port", target)));
  }

  private ProbeResult ask(NodeUnderTest peer, ProbeRequest request) {
    var response = peer.runner.probeForPeer(request);
    advance(HOP_MILLIS);
    assertTrue(response.isDone());
    return response.join();
  }
}
