package dev.muster.service.discovery;

import dev.muster.discovery.catalog.Failover;
import dev.muster.discovery.catalog.Selection;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.service.watch.StreamEvent;
import dev.muster.store.core.Event;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Describes the changes of a service to one stream. When a failover starts or ends, other regions'
 * instances appear or disappear although they have not changed, so this class adds their events.
 */
final class InstanceEvents {
  private final ReplicatedStore store;
  private final Path path;
  private final Selection selection;
  private final Function<InstanceView, Object> render;

  /** The regions whose instances the subscriber has, or null if that is unknown. */
  private volatile @Nullable Failover sent;

  InstanceEvents(
      ReplicatedStore store,
      Path path,
      Selection selection,
      Function<InstanceView, Object> render) {
    this.store = store;
    this.path = path;
    this.selection = selection;
    this.render = render;
  }

  /** Notes what a subscriber has that resumes after a revision, or starts now if that is -1. */
  void start(State state, long after) {
    Node service = state.tree().find(path);
    if (after < 0
        || selection.regions() != null
        || (service != null && service.stat().subtreeRevision() <= after)) {
      sent = selection.regionsOf(service);
    }
  }

  @Nullable StreamEvent describe(Event event) {
    if (event.path().depth() != InstanceKey.SERVICE_DEPTH + 1) {
      return null;
    }
    // The current service may be newer than the event. If so, the events of its changes follow.
    Node service = store.local().tree().find(path);
    ServiceSettings settings = ServiceSettings.of(service);
    Failover regions = selection.regionsOf(service);
    Failover before = sent;
    sent = regions;
    String id = event.path().name();
    List<StreamEvent> failover = new ArrayList<>();
    if (service != null && regions != before) {
      for (var other : InstanceKey.instances(service).entrySet()) {
        Node node = other.getValue();
        if (Copies.isRemote(node)
            && !other.getKey().equals(id)
            && (before == null || before.includes(node) != regions.includes(node))) {
          failover.add(
              regions.includes(node) && selection.matches(other.getKey(), node)
                  ? listed("created", other.getKey(), node, settings)
                  : deleted(other.getKey(), event));
        }
      }
    }
    StreamEvent own;
    if (!InstanceKey.isId(id)) {
      own = new StreamEvent("service", Map.of("revision", event.revision()));
    } else if (event.type() == Event.Type.DELETED
        || !regions.includes(event.node())
        || !selection.matches(id, event.node())) {
      own = deleted(id, event);
    } else {
      String name = event.type() == Event.Type.CREATED ? "created" : "changed";
      own = listed(name, id, event.node(), settings);
    }
    // Instances are added before others are removed, so that the list is never empty in between.
    failover.add(before != null && regions.compareTo(before) < 0 ? 0 : failover.size(), own);
    return StreamEvent.sequence(failover);
  }

  private StreamEvent listed(String name, String id, Node node, ServiceSettings settings) {
    return new StreamEvent(name, render.apply(InstanceView.ofEvent(id, node, settings)));
  }

  private static StreamEvent deleted(String id, Event cause) {
    return new StreamEvent("deleted", Map.of("id", id, "revision", cause.revision()));
  }
}
