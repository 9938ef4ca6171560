package dev.muster.cluster.robustness;

import dev.muster.cluster.Fleet;
import dev.muster.cluster.Fleet.FleetInstance;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterCluster;
import dev.muster.cluster.Nemesis.Fault;
import dev.muster.cluster.Soak;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that no fault changes or removes an instance that sends heartbeats, and that silent
 * instances are removed in time.
 */
final class InstanceWorkload implements CheckedWorkload {
  /** The TTL allows for a heartbeat that tries two unresponsive nodes on a busy machine. */
  private static final Fleet.Size SIZE = new Fleet.Size(1, 1, Soak.times(100, 500), 5, 20, 1);

  /** How long after its TTL and grace period an instance may be removed. */
  private static final Duration REMOVED_WITHIN = Duration.ofSeconds(10);

  private final MusterClient client = new MusterClient(Duration.ofSeconds(30));
  private final MusterCluster cluster;
  private final Fleet fleet;
  private final String instances;
  private List<FleetInstance> silent = List.of();

  InstanceWorkload(MusterCluster cluster) {
    this.cluster = cluster;
    this.fleet = new Fleet(SIZE, cluster.uris());
    this.instances = fleet.services().getFirst().path() + "/instances";
  }

  @Override
  public void start() throws IOException {
    fleet.prepare("{}").start();
  }

  /** A heartbeat is sent only every few seconds, so {@link #finish} waits for them instead. */
  @Override
  public void afterFault(Fault fault) {}

  /** Silences a fifth of the instances, which is below the protection threshold. */
  @Override
  public void finish() throws IOException {
    silent = fleet.silence(instance -> instance.number() % 5 == 0);
    fleet.awaitHeartbeatsAfter(System.nanoTime());
    cluster.awaitWithinOneTerm(
        SIZE.ttl().plus(SIZE.grace()).plus(REMOVED_WITHIN),
        () -> "the silent instances are removed",
        () -> {
          Map<String, Long> listed = list(cluster.uris().getFirst());
          return silent.stream().noneMatch(instance -> listed.containsKey(instance.id()));
        });
  }

  /** A change of an instance's health would also change its revision. */
  @Override
  public List<String> violations() throws IOException {
    List<String> violations = new ArrayList<>();
    fleet.lost().forEach(instance -> violations.add("a heartbeat of " + instance + " got 404"));
    for (URI node : cluster.uris()) {
      Map<String, Long> listed = list(node);
      for (FleetInstance instance : fleet.instances()) {
        Long revision = listed.get(instance.id());
        if (!silent.contains(instance) && (revision == null || revision != instance.revision())) {
          violations.add(
              "%s registered at revision %d, and %s has %s"
                  .formatted(instance.id(), instance.revision(), node, revision));
        }
      }
    }
    return violations;
  }

  @Override
  public boolean breakGuarantee() throws IOException {
    client.delete(cluster.uris().getFirst(), instances + "/i-1").expect(200);
    return true;
  }

  /** Returns each instance's revision, by ID. */
  private Map<String, Long> list(URI node) throws IOException {
    Map<String, Long> revisions = new TreeMap<>();
    client
        .get(node, instances + "?limit=1000&consistency=linearizable")
        .expect(200)
        .json()
        .path("instances")
        .forEach(each -> revisions.put(each.path("id").asText(), each.path("revision").asLong()));
    return revisions;
  }

  @Override
  public void close() {
    fleet.close();
  }

  @Override
  public String toString() {
    return "InstanceWorkload of " + SIZE.total() + " instances";
  }
}
