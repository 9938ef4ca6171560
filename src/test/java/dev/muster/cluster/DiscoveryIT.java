package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.Fleet.FleetInstance;
import dev.muster.cluster.Fleet.Service;
import dev.muster.cluster.ServiceWatcher.InstanceEvent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a thousand heartbeating instances (ten thousand with {@code -Psoak}) against three server
 * processes. Live instances must stay listed and passing through a long pause of the leader, and
 * silent ones must be removed in time. A node that cannot reach the targets of health checks must
 * not take them out. The tests share a cluster, and the one that disturbs it runs last.
 */
@Tag("extended")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DiscoveryIT {
  private static final Fleet.Size MASS_EXPIRY = new Fleet.Size(2, Soak.times(4, 20), 500, 0, 10, 0);

  /**
   * How far the pause exceeds the TTL, so that every lease looks expired by the paused leader's
   * clock.
   */
  private static final Duration PAUSE = Duration.ofSeconds(5);

  /**
   * How long after TTL and grace period the last instance may be removed.
   *
   * <p>About 2 s are expected: a heartbeat is relayed to the leader within 0.2 s and counts from
   * the end of the leader's tick, at most 0.5 s later; ticks are 0.25 s apart and each decision
   * waits for one; a dozen commands mark and then remove 2,000 instances. The rest allows for a
   * busy machine, because leases do not run while the leader is stalled.
   */
  private static final Duration REMOVED_WITHIN = Duration.ofSeconds(10);

  /** The same limit for ten times as many instances. */
  private static final Duration ALL_REMOVED_WITHIN = Duration.ofSeconds(30);

  private static final Duration PROPAGATION_TIMEOUT = Duration.ofSeconds(60);
  private static final int VIOLATIONS_SHOWN = 20;
  private static final int WRITERS = 4;

  private static MusterCluster cluster;

  private final MusterClient client = new MusterClient(Duration.ofSeconds(30));
  private final List<AutoCloseable> toClose = new ArrayList<>();
  private final List<ServiceWatcher> watchers = new ArrayList<>();

  @BeforeAll
  static void start(@TempDir Path data) throws IOException {
    Path logs = Path.of("target", "cluster-logs", "DiscoveryIT-" + System.nanoTime());
    cluster = new MusterCluster(3, data, logs);
    for (MusterProcess node : cluster.nodes()) {
      CheckedTargets.configure(node);
    }
    cluster.start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : toClose) {
      each.close();
    }
  }

  @Test
  void aNodeThatIsCutOffFromTheTargetsTakesNoHealthyInstanceOut() throws Exception {
    URI node = cluster.uris().get(0);
    try (CheckedTargets healthy = new CheckedTargets(node, "healthy");
        CheckedTargets doomed = new CheckedTargets(node, "doomed")) {
      Await.until(
          "all instances pass",
          () -> healthy.passing().size() + doomed.passing().size() == 2 * CheckedTargets.INSTANCES);
      List<List<String>> before = List.of(healthy.passing(), doomed.passing());

      CheckedTargets.cutOff(cluster.nodes().get(2));
      Await.until(
          "a problem is listed",
          () -> client.get(node, "/api/v1/problems").text().contains("checks-disputed"));
      String doctor = doctor(node);
      assertTrue(doctor.matches("(?s).*members +warn +n3 fails \\d+ of.*"), doctor);
      assertEquals(before, List.of(healthy.passing(), doomed.passing()));

      doomed.kill();
      Await.until("the killed target has left traffic", () -> doomed.passing().isEmpty());
      assertEquals(before.get(0), healthy.passing());
    }
  }

  private static String doctor(URI node) throws IOException, InterruptedException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String jar = MusterProcess.jar().toString();
    Process process =
        new ProcessBuilder(
                java, "-XX:TieredStopAtLevel=1", "-jar", jar, "doctor", "--url", node.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output;
  }

  @Test
  @Order(Order.DEFAULT + 1)
  void keepsLiveInstancesAndRemovesSilentOnes() throws Exception {
    Fleet.Size size =
        new Fleet.Size(
            2, Soak.times(2, 10), Soak.times(250, 500), Soak.times(5, 15), Soak.times(27, 45), 5);
    Fleet fleet = fleet(size, cluster).prepare("{}").start();
    watch(fleet, cluster);

    pause(cluster.leader(), size.ttl().plus(PAUSE));
    fleet.awaitHeartbeatsAfter(System.nanoTime() + size.ttl().toNanos());
    assertLiveInstancesUnchanged(fleet, cluster, Set.of());

    // Silence only a fifth of each service, to stay below its protection threshold.
    Set<FleetInstance> silent = new HashSet<>(fleet.silence(instance -> instance.number % 5 == 0));
    assertEquals(size.total() / 5, silent.size());
    long since = System.nanoTime();
    awaitRemoved(cluster, silent, size.ttl().plus(size.grace()));
    System.out.printf(
        "%s: %d gone %.1f s after the last heartbeat%n", size, silent.size(), seconds(since));
    assertLiveInstancesUnchanged(fleet, cluster, silent);
  }

  @Test
  void massLeaseExpiryDoesNotBlockWrites() throws Exception {
    Fleet fleet = fleet(MASS_EXPIRY, cluster).prepare("{\"protectionThreshold\": 1.0}").start();
    try (SteadyWrites writes = new SteadyWrites(cluster.uris(), WRITERS)) {
      writes.awaitProgress();
      Await.until(
          PROPAGATION_TIMEOUT,
          () -> "all nodes know of all leases",
          () -> cluster.uris().stream().allMatch(node -> sessions(node) == MASS_EXPIRY.total()));
      fleet.silenceTogether();
      long silent = System.nanoTime();
      cluster.awaitWithinOneTerm(
          MASS_EXPIRY.ttl().plus(ALL_REMOVED_WITHIN),
          () -> "all leases have expired",
          () -> cluster.uris().stream().allMatch(node -> sessions(node) == 0));
      System.out.printf("%s: gone %.1f s after the last heartbeat%n", MASS_EXPIRY, seconds(silent));
      writes.awaitProgress();
      assertEquals(List.of(), writes.failures());
    }
    assertEquals(1, cluster.digests().size(), "the replicas differ");
    for (URI node : cluster.uris()) {
      for (Service service : fleet.services()) {
        assertEquals(Map.of(), list(node, service), () -> service + " of " + node);
      }
    }
  }

  private Fleet fleet(Fleet.Size size, MusterCluster cluster) {
    Fleet fleet = new Fleet(size, cluster.uris());
    toClose.add(0, fleet);
    return fleet;
  }

  private void watch(Fleet fleet, MusterCluster cluster) {
    long registered =
        fleet.instances().stream().mapToLong(FleetInstance::revision).max().orElseThrow();
    for (Service service : fleet.services()) {
      ServiceWatcher watcher =
          new ServiceWatcher(service, cluster.uris(), watchers.size(), registered);
      watchers.add(watcher);
      toClose.add(0, watcher);
      Thread thread = new Thread(watcher, "watcher-" + service.name());
      thread.setDaemon(true);
      thread.start();
    }
  }

  private static void pause(MusterProcess node, Duration time) {
    long end = System.nanoTime() + time.toNanos();
    node.pause();
    try {
      while (System.nanoTime() < end) {
        LockSupport.parkNanos(end - System.nanoTime());
      }
    } finally {
      node.resume();
    }
  }

  private int sessions(URI node) {
    try {
      return client.get(node, "/api/v1/cluster").expect(200).json().path("sessions").asInt();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits until the instances are removed, and checks that none was removed early. */
  private void awaitRemoved(MusterCluster cluster, Set<FleetInstance> silent, Duration lifetime)
      throws IOException {
    Map<String, FleetInstance> byName =
        silent.stream().collect(Collectors.toMap(DiscoveryIT::name, Function.identity()));
    cluster.awaitWithinOneTerm(
        lifetime.plus(REMOVED_WITHIN),
        () -> "all of " + silent.size() + " are gone; " + removed().size() + " are",
        () -> removed().keySet().containsAll(byName.keySet()));
    List<String> early = new ArrayList<>();
    removed()
        .forEach((name, nanos) -> {
          FleetInstance instance = byName.get(name);
          if (instance != null && nanos - instance.sentNanos() < lifetime.toNanos()) {
            early.add(name + " after " + (nanos - instance.sentNanos()) / 1e9 + " s");
          }
        });
    assertEquals(List.of(), truncate(early), "removed before ttl and grace were over");
  }

  /** Returns when each instance's deletion event arrived. */
  private Map<String, Long> removed() {
    return watchers.stream()
        .flatMap(watcher -> watcher.events().stream())
        .filter(event -> event.change().equals("deleted"))
        .collect(Collectors.toMap(DiscoveryIT::name, InstanceEvent::nanos, Math::min));
  }

  /**
   * Checks that every instance not in {@code gone} is listed by every node and has never changed.
   */
  private void assertLiveInstancesUnchanged(
      Fleet fleet, MusterCluster cluster, Set<FleetInstance> gone) throws IOException {
    assertEquals(List.of(), truncate(fleet.late()), "the test sent these heartbeats too late");
    awaitWatchersCaughtUp(cluster);
    Set<String> expected = gone.stream().map(DiscoveryIT::name).collect(Collectors.toSet());
    List<String> touched =
        watchers.stream()
            .flatMap(watcher -> watcher.events().stream())
            .filter(event -> !expected.contains(name(event)))
            .map(InstanceEvent::toString)
            .toList();
    assertEquals(List.of(), truncate(touched), "watchers received events for live instances");
    assertEquals(List.of(), truncate(fleet.lost()), "heartbeats of live instances returned 404");
    assertEquals(1, cluster.digests().size(), "the replicas differ");
    Map<Service, Map<String, Long>> registered =
        fleet.instances().stream()
            .filter(instance -> !gone.contains(instance))
            .collect(
                Collectors.groupingBy(
                    instance -> instance.service,
                    Collectors.toMap(
                        instance -> instance.id,
                        FleetInstance::revision,
                        Long::max,
                        TreeMap::new)));
    for (URI node : cluster.uris()) {
      for (Service service : fleet.services()) {
        assertEquals(registered.get(service), list(node, service), () -> service + " of " + node);
      }
    }
  }

  /** Changes each service and waits for the event, so that all earlier events have arrived too. */
  private void awaitWatchersCaughtUp(MusterCluster cluster) throws IOException {
    for (ServiceWatcher watcher : watchers) {
      String settings = "{\"description\": \"%d\"}".formatted(System.nanoTime());
      long revision =
          client
              .put(
                  cluster.uris().get(0),
                  watcher.service().path(),
                  settings,
                  "Content-Type",
                  "application/json")
              .expect(200, 201)
              .revision();
      assertTrue(revision > 0);
      Await.until(
          PROPAGATION_TIMEOUT,
          () -> watcher.service() + " is watched up to revision " + revision,
          () -> watcher.lastRevision() >= revision);
    }
  }

  /** Returns the modified revision of each passing instance of a service, by id. */
  private Map<String, Long> list(URI node, Service service) throws IOException {
    Map<String, Long> revisions = new TreeMap<>();
    JsonNode list =
        client.get(node, service.path() + "/instances?health=passing").expect(200).json();
    assertTrue(list.path("next").isMissingNode(), "the instances fit on one page");
    assertTrue(list.path("protected").isMissingNode(), () -> service + " is protected");
    list.path("instances")
        .forEach(instance ->
            revisions.put(instance.path("id").asText(), instance.path("revision").asLong()));
    return revisions;
  }

  private static double seconds(long sinceNanos) {
    return (System.nanoTime() - sinceNanos) / 1e9;
  }

  private static String name(FleetInstance instance) {
    return instance.service.path() + "/" + instance.id;
  }

  private static String name(InstanceEvent event) {
    return event.service().path() + "/" + event.id();
  }

  private static List<String> truncate(List<String> violations) {
    return violations.stream().limit(VIOLATIONS_SHOWN).toList();
  }
}
