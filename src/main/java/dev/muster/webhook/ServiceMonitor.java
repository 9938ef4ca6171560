package dev.muster.webhook;

import dev.muster.discovery.catalog.Failover;
import dev.muster.discovery.catalog.TrafficCounts;
import dev.muster.outbox.EventType;
import dev.muster.outbox.Notification;
import dev.muster.outbox.Outbox;
import dev.muster.outbox.Webhook;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.leader.Leadership;
import dev.muster.store.leader.WriteJob;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ClusterClock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Reports when a service loses its last serving instance, and when it recovers. It scans only the
 * namespaces with a webhook for these events.
 *
 * <p>The last reported status is a marker at {@code /muster/service-status/{namespace}/{service}},
 * written with the event, so that a new leader neither repeats nor misses a change.
 */
public final class ServiceMonitor extends WriteJob {
  static final Path MARKERS = Path.of("/muster/service-status");

  /** How long a new service has to become healthy before it counts as down. */
  static final long STARTUP_MILLIS = 60_000;

  /** How long a service that is down and has no instances is remembered. */
  static final long FORGET_MILLIS = TimeUnit.DAYS.toMillis(7);

  private static final int SERVICES_PER_TICK_MAX = 50;
  private static final Bytes UP = Bytes.utf8("up");
  private static final Bytes DOWN = Bytes.utf8("down");

  private final ClusterClock clock;

  public ServiceMonitor(Leadership leader, ClusterClock clock) {
    super(leader, "the reporting of services that are down");
    this.clock = clock;
  }

  @Override
  protected List<Change> plan(State state) {
    List<Change> changes = new ArrayList<>();
    union(state.tree().children(NamespaceNodes.WEBHOOKS), state.tree().children(MARKERS))
        .flatMap(namespace ->
            isWatched(state, namespace) ? scan(state, namespace) : forget(state, namespace))
        .limit(SERVICES_PER_TICK_MAX)
        .forEach(changes::addAll);
    if (!changes.isEmpty()) {
      // The guard stops a repeat if the last write timed out but is still committed.
      Node markers = state.tree().find(MARKERS);
      Guard unchanged =
          markers == null
              ? new Guard.Absent(MARKERS)
              : new Guard.Unchanged(MARKERS, state.revision());
      changes.addFirst(new Change.Require(unchanged));
    }
    return changes;
  }

  private static boolean isWatched(State state, String namespace) {
    return Webhook.list(state, namespace).stream()
        .anyMatch(webhook ->
            webhook.subscribesTo(EventType.SERVICE_DOWN)
                || webhook.subscribesTo(EventType.SERVICE_RECOVERED));
  }

  /** Returns the changes of each service whose marker is outdated. */
  private Stream<List<Change>> scan(State state, String namespace) {
    Map<String, Node> services = state.tree().children(NamespaceNodes.services(namespace));
    Map<String, Node> markers = state.tree().children(MARKERS.child(namespace));
    return union(services, markers)
        .map(name -> update(state, namespace, name, services.get(name), markers.get(name)))
        .filter(changes -> !changes.isEmpty());
  }

  private List<Change> update(
      State state, String namespace, String name, @Nullable Node service, @Nullable Node marker) {
    TrafficCounts counts = TrafficCounts.of(service);
    boolean isUp = !counts.isDown();
    Bytes status = isUp ? UP : DOWN;
    if (marker != null && marker.data().equals(status)) {
      return counts.instances() == 0
              && clock.ageMillis(marker.stat().modifiedMillis()) >= FORGET_MILLIS
          ? List.of(new Change.Delete(MARKERS.child(namespace).trustedChild(name)))
          : List.of();
    }
    if (marker == null && !isUp && (service == null || isStarting(service))) {
      return List.of();
    }
    Path folder = MARKERS.child(namespace);
    List<Change> changes = new ArrayList<>();
    changes.add(new Change.Ensure(folder, NodeLifetime.persistent()));
    changes.add(new Change.Put(folder.trustedChild(name), status, TreePMap.empty()));
    if (marker != null || !isUp) {
      changes.addAll(Outbox.emit(state, event(namespace, name, isUp, counts.instances())));
    }
    return Collections.unmodifiableList(changes);
  }

  private boolean isStarting(Node service) {
    return Failover.OWN.instances(service).values().stream()
        .allMatch(instance -> clock.ageMillis(instance.stat().createdMillis()) < STARTUP_MILLIS);
  }

  private static Notification event(String namespace, String name, boolean isUp, int instances) {
    return new Notification(
        isUp ? EventType.SERVICE_RECOVERED : EventType.SERVICE_DOWN,
        namespace,
        "The service "
            + name
            + (isUp
                ? " has a serving instance again"
                : " has no serving instance (" + instances + " registered)"),
        Map.of("service", name, "instanceCount", instances));
  }

  /** Returns the deletions of a namespace's markers, and then of their folder. */
  private static Stream<List<Change>> forget(State state, String namespace) {
    Path folder = MARKERS.child(namespace);
    Node markers = state.tree().find(folder);
    return markers == null
        ? Stream.empty()
        : Stream.concat(
                markers.children().keySet().stream().map(folder::trustedChild), Stream.of(folder))
            .map(path -> List.of(new Change.Delete(path)));
  }

  private static Stream<String> union(Map<String, Node> first, Map<String, Node> second) {
    return Stream.concat(
        first.keySet().stream(), second.keySet().stream().filter(key -> !first.containsKey(key)));
  }
}
