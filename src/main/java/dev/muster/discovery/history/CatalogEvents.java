package dev.muster.discovery.history;

import dev.muster.discovery.Registrant;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.catalog.TrafficStatus.Reason;
import dev.muster.discovery.instance.Actor;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceLifetime;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.store.core.Event;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Turns the tree's events between two states into entries of the services' histories. Every
 * protocol and bridge changes instances through the tree, so none needs code of its own.
 * Single-use.
 */
final class CatalogEvents {
  interface Listener {
    /**
     * Reports that a service's instances or settings have changed in some way.
     *
     * @return the update to add the entries to, or null if the history has them already
     */
    @Nullable ServiceUpdate onChanged(Path service, long revision);
  }

  private final @Nullable State before;
  private final State after;
  private final long nowMillis;
  private final long termRevision;
  private final LongPredicate hasExpired;
  private final Listener listener;

  /** The nodes that have changed since the earlier state. A deleted one is null. */
  private final Map<Path, @Nullable Node> changed = new HashMap<>();

  /** The nodes in the events of the revision that is being read. */
  private final Map<List<Object>, Node> byPathAndType = new HashMap<>();

  /** The node that names the actor of that revision, if it has one. */
  private @Nullable Node actor;

  private long revision;

  /**
   * Creates a reader.
   *
   * @param before null for a new leader, which no longer has the state before its first events
   * @param termRevision the revision at which this leader's term began
   * @param hasExpired tests whether the leader has ended a session for its silence
   */
  CatalogEvents(
      @Nullable State before,
      State after,
      long nowMillis,
      long termRevision,
      LongPredicate hasExpired,
      Listener listener) {
    this.before = before;
    this.after = after;
    this.nowMillis = nowMillis;
    this.termRevision = termRevision;
    this.hasExpired = hasExpired;
    this.listener = listener;
  }

  /** Reads the events of one revision. */
  void read(long number, List<Event> events) {
    revision = number;
    Event last = events.isEmpty() ? null : events.get(events.size() - 1);
    actor = last != null && last.path().equals(Actor.PATH) ? last.node() : null;
    List<Event> relevant = events.stream().filter(this::isInAService).toList();
    byPathAndType.clear();
    relevant.forEach(event -> byPathAndType.put(List.of(event.path(), event.type()), event.node()));
    for (Event event : relevant) {
      Path path = event.path();
      ServiceUpdate update = listener.onChanged(path.parent(), revision);
      if (update != null && InstanceKey.isId(path.name())) {
        readInstance(update, event);
      } else if (update != null && path.name().equals(ServiceSettings.NODE)) {
        readSettings(update, event);
      }
      changed.put(path, event.type() == Event.Type.DELETED ? null : event.node());
    }
  }

  /**
   * Leaves out other regions' instances, Consul's nodes, what ZooKeeper clients store outside of
   * namespaces, and a deleted namespace of the same name.
   */
  private boolean isInAService(Event event) {
    Path path = event.path();
    if (path.depth() != InstanceKey.SERVICE_DEPTH + 1 || !path.isAtOrUnder(InstanceKey.SERVICES)) {
      return false;
    }
    Node namespace = NamespaceNodes.find(after, path.segment(1));
    return namespace != null
        && namespace.stat().createdRevision() < revision
        && !path.segment(2).equals(AgentOptions.NODES_SERVICE)
        && !Copies.isRemote(event.node());
  }

  private void readInstance(ServiceUpdate update, Event event) {
    Path path = event.path();
    Node node = event.node();
    Node earlier = find(path);
    ServiceSettings settings = settings(path.parent());
    String cause = cause(settings, path, node);
    switch (event.type()) {
      case CREATED -> {
        if (!isMoved(event, Event.Type.DELETED)) {
          add(update, event, path, node, HistoryEntry.ARRIVED, cause, detail(cause, node));
        }
      }
      case DELETED -> readRemoval(update, event, settings);
      case DATA_CHANGED, ATTRIBUTES_CHANGED -> {
        if (earlier != null && !endpoint(earlier).equals(endpoint(node))) {
          add(update, event, path, earlier, HistoryEntry.REMOVED, "replaced", endpoint(node));
          readTakeover(update, settings, path, earlier);
          add(update, event, path, node, HistoryEntry.ARRIVED, cause, detail(cause, node));
        } else if (earlier == null
            ? differsFromRecord(event, cause)
            : !cause.equals(cause(settings, path, earlier))) {
          addStatus(update, event, path, node, cause);
          // The maintenance may end before an instance that has been switched off is removed.
          if (ExpectedSize.isExpectedAfterMaintenance(
              node, TrafficStatus.of(settings, path.name(), node))) {
            update.onLost(nowMillis);
          }
        }
      }
    }
  }

  /**
   * Returns whether an event changes why an instance does not serve. A new leader does not know the
   * instance's earlier node, so it compares with the last entry that names the instance.
   */
  private boolean differsFromRecord(Event event, String cause) {
    return ServiceRecord.of(after, event.path().parent()).entries().stream()
        .filter(entry -> entry.instances().containsKey(event.path().name()))
        .reduce((earlier, later) -> later)
        .map(last -> !last.cause().equals(cause))
        .orElse(event.type() == Event.Type.ATTRIBUTES_CHANGED || !cause.isEmpty());
  }

  /** An instance whose id is taken over is lost unless its successor, or another one, serves. */
  private void readTakeover(ServiceUpdate update, ServiceSettings settings, Path path, Node old) {
    TrafficStatus traffic = TrafficStatus.of(settings, path.name(), old);
    if (ExpectedSize.isExpected(old, traffic)
        || ExpectedSize.isExpectedAfterMaintenance(old, traffic)) {
      update.onLost(nowMillis);
    }
  }

  /** Reports a change of the settings, and the instances whose traffic its weight rules change. */
  private void readSettings(ServiceUpdate update, Event event) {
    Path servicePath = event.path().parent();
    ServiceSettings old = settings(servicePath);
    var rules = ServiceSettings.ofNode(event.type() == Event.Type.DELETED ? null : event.node());
    addSettings(update, event, rules);
    Node service = after.tree().find(servicePath);
    if (service == null || old.weights().equals(rules.weights())) {
      return;
    }
    InstanceKey.instances(service)
        .forEach((id, latest) -> {
          Path path = servicePath.trustedChild(id);
          Node node = Objects.requireNonNullElse(find(path), latest);
          String cause = cause(rules, path, node);
          if (node.stat().createdRevision() < revision
              && !Copies.isRemote(node)
              && !cause.equals(cause(old, path, node))) {
            addStatus(update, event, path, node, cause);
          }
        });
  }

  private void addSettings(ServiceUpdate update, Event event, ServiceSettings current) {
    Node earlier = event.type() == Event.Type.DELETED ? event.node() : find(event.path());
    // A new leader does not know what the first change of existing settings has replaced.
    boolean isKnown = earlier != null || event.type() == Event.Type.CREATED;
    ServiceSettings old = ServiceSettings.ofNode(earlier);
    if (!isKnown || !old.equals(current)) {
      SettingsEdit edit = isKnown ? SettingsEdit.between(old, current) : null;
      String by = actor == null ? "" : actor.data().utf8();
      update.add(HistoryEntry.ofSettings(millisOf(event), by, revision, edit));
    }
  }

  private void readRemoval(ServiceUpdate update, Event event, ServiceSettings settings) {
    Path path = event.path();
    Node node = event.node();
    Node successor = counterpart(event, Event.Type.CREATED);
    if (successor != null) {
      if (!isMoved(event, Event.Type.CREATED)) {
        add(update, event, path, node, HistoryEntry.REMOVED, "replaced", endpoint(successor));
        readTakeover(update, settings, path, node);
      }
      return;
    }
    String cause = removalCause(node);
    add(
        update,
        event,
        path,
        node,
        HistoryEntry.REMOVED,
        cause,
        cause.equals("failed") ? detail(cause, node) : "");
    TrafficStatus traffic = TrafficStatus.of(settings, path.name(), node);
    if (ExpectedSize.isExpectedAfterMaintenance(node, traffic)) {
      update.onLost(nowMillis);
    } else if (HistoryEntry.CRASHES.contains(cause) && ExpectedSize.isExpected(node, traffic)) {
      update.onLost(nowMillis);
      var session = before == null ? null : InstanceLifetime.sessionOf(node, before);
      long silentSince = ExpectedSize.silentSinceMillis(node, session, nowMillis);
      update.add(new ExpectedSize.Missing(silentSince, 1));
    }
  }

  /** A caller's deletion names its actor. Other removals show their cause in the instance. */
  private String removalCause(Node node) {
    if (actor != null || Copies.isCopy(node)) {
      return "deregistered";
    }
    if (InstanceStatus.stopping(node) != null && !InstanceStatus.of(node).isLeaseExpired()) {
      return "pod-stopped";
    }
    if (InstanceStatus.of(node).isLeaseExpired()
        || (node.stat().lifetime() instanceof NodeLifetime.Ephemeral life
            && hasExpired.test(life.session()))) {
      return "expired";
    }
    if (AgentOptions.agentHost(node) != null) {
      return "failed"; // It has been critical for longer than its Consul check allows.
    }
    if (mayHaveExpiredEarlier(node)) {
      return "ended";
    }
    // A Nacos client deregisters before an orderly stop, while others may just end their session.
    Registrant registrant = Registrant.of(node);
    return registrant != null && registrant.protocol().equals("nacos")
        ? "disconnected"
        : "deregistered";
  }

  /**
   * Returns whether an instance's session has ended in an earlier term. Only that term's leader
   * knew whether it had expired, and a crash must not pass for a deregistration.
   */
  private boolean mayHaveExpiredEarlier(Node node) {
    Node actors = after.tree().find(Actor.PATH);
    return revision < termRevision
        && actors != null
        && actors.stat().createdRevision() < revision
        && node.stat().lifetime() instanceof NodeLifetime.Ephemeral
        && InstanceLifetime.sessionOf(node, after) == null;
  }

  /** Returns whether the same process has only moved to another session, as after a reconnect. */
  private boolean isMoved(Event event, Event.Type otherHalf) {
    Node other = counterpart(event, otherHalf);
    Path path = event.path();
    return other != null
        && endpoint(other).equals(endpoint(event.node()))
        && cause(ServiceSettings.DEFAULT, path, other)
            .equals(cause(ServiceSettings.DEFAULT, path, event.node()));
  }

  /** Returns the other node if one transaction has deleted an instance and created it again. */
  private @Nullable Node counterpart(Event event, Event.Type type) {
    return byPathAndType.get(List.of(event.path(), type));
  }

  /** Returns why an instance is not serving, or an empty text if it is. */
  private static String cause(ServiceSettings settings, Path path, Node node) {
    TrafficStatus traffic = TrafficStatus.of(settings, path.name(), node);
    Reason reason = traffic.reason();
    if (reason == null) {
      return traffic.isServing() ? "" : traffic.result().text();
    }
    return reason == Reason.CRITICAL && InstanceStatus.of(node).isLeaseExpired()
        ? "silent"
        : reason.text();
  }

  private static String detail(String cause, Node node) {
    return switch (cause) {
      case "maintenance" -> Objects.requireNonNullElse(InstanceStatus.of(node).maintenance(), "");
      case "critical", "warning", "failed" ->
          Objects.requireNonNullElse(InstanceStatus.reason(node), "");
      default -> "";
    };
  }

  private void addStatus(ServiceUpdate update, Event event, Path path, Node node, String cause) {
    add(
        update,
        event,
        path,
        node,
        cause.isEmpty() ? HistoryEntry.SERVING : HistoryEntry.LEFT,
        cause,
        detail(cause, node));
  }

  private void add(
      ServiceUpdate update,
      Event event,
      Path path,
      Node node,
      String type,
      String cause,
      String detail) {
    long atMillis = millisOf(event);
    String bridge = Copies.bridgeOf(node);
    String by = actor != null ? actor.data().utf8() : bridge == null ? "" : "the bridge " + bridge;
    var instance = new TreeMap<>(Map.of(path.name(), endpoint(node)));
    update.add(
        new HistoryEntry(
            atMillis, atMillis, type, cause, detail, by, 1, instance, true, revision, null));
  }

  private long millisOf(Event event) {
    // A deletion has no time of its own.
    Node written = actor != null ? actor : event.type() == Event.Type.DELETED ? null : event.node();
    return written == null ? nowMillis : written.stat().modifiedMillis();
  }

  private static String endpoint(Node node) {
    String address = StoredInstance.scanAddress(node);
    return (address.contains(":") ? "[" + address + "]" : address)
        + ":"
        + StoredInstance.scanPort(node);
  }

  /** Returns a service's settings before the current event. */
  private ServiceSettings settings(Path service) {
    Path path = service.child(ServiceSettings.NODE);
    Node latest = after.tree().find(path);
    // A new leader knows the earlier settings only if they have not changed since.
    boolean isStill =
        before == null && latest != null && latest.stat().modifiedRevision() < revision;
    return ServiceSettings.ofNode(isStill ? latest : find(path));
  }

  /** Returns a node before the current event, or null if it did not exist or is unknown. */
  private @Nullable Node find(Path path) {
    return changed.containsKey(path) || before == null
        ? changed.get(path)
        : before.tree().find(path);
  }
}
