package dev.muster.service.discovery;

import dev.muster.discovery.Registrant;
import dev.muster.discovery.catalog.Failover;
import dev.muster.discovery.catalog.Selection;
import dev.muster.discovery.catalog.Weights;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.service.watch.StreamEvent;
import dev.muster.store.core.Event;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.subscription.Protocols;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Describes the changes of a service to one stream. When a failover starts or ends, other regions'
 * instances appear or disappear although they have not changed, so this class adds their events.
 * When the {@linkplain Weights#scale scale} of the weights changes, the subscriber must read the
 * list again.
 */
final class InstanceEvents {
  private final ReplicatedStore store;
  private final Path path;
  private final Selection selection;
  private final Function<InstanceView, Object> render;

  /** The regions whose instances the subscriber has, or null if that is unknown. */
  private volatile @Nullable Failover sent;

  /** The scale of the weights that the subscriber has, or null if that is unknown. */
  private volatile @Nullable Integer sentScale;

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
    boolean isCurrent = after < 0 || (service != null && service.stat().subtreeRevision() <= after);
    if (isCurrent || selection.regions() != null) {
      sent = selection.regionsOf(service);
    }
    sentScale = isCurrent ? Weights.of(service).scale() : null;
  }

  @Nullable StreamEvent describe(Event event) {
    if (event.path().depth() != InstanceKey.SERVICE_DEPTH + 1) {
      return null;
    }
    // The current service may be newer than the event. If so, the events of its changes follow.
    Node service = store.local().tree().find(path);
    Weights weights = Weights.of(service);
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
              regions.includes(node)
                  ? describe(
                      "created", InstanceView.listed(null, weights, other.getKey(), node), event)
                  : deleted(other.getKey(), event));
        }
      }
    }
    StreamEvent own;
    if (!InstanceKey.isId(id)) {
      own = serviceChanged(weights, event);
    } else if (event.type() == Event.Type.DELETED || !regions.includes(event.node())) {
      own = deleted(id, event);
    } else {
      String name = event.type() == Event.Type.CREATED ? "created" : "changed";
      own = describe(name, InstanceView.listed(null, weights, id, event.node()), event);
    }
    // Instances are added before others are removed, so that the list is never empty in between.
    failover.add(before != null && regions.compareTo(before) < 0 ? 0 : failover.size(), own);
    if (mayHaveRescaled(weights, event.node())) {
      failover.add(serviceChanged(weights, event));
    }
    return StreamEvent.sequence(failover);
  }

  /** Describes an instance that exists. It counts as deleted unless the selection has it. */
  private StreamEvent describe(String name, InstanceView view, Event cause) {
    return selection.matches(view.id(), view.node(), view.traffic())
        ? new StreamEvent(name, render.apply(view))
        : deleted(view.id(), cause);
  }

  /** If the subscriber's scale is unknown, any change of a Nacos instance may have ended one. */
  private boolean mayHaveRescaled(Weights weights, Node changed) {
    Integer before = sentScale;
    if (before != null) {
      return before != weights.scale();
    }
    Registrant registrant = Registrant.of(changed);
    return weights.scale() > 1
        || (registrant != null && registrant.protocol().equals(Protocols.NACOS));
  }

  private StreamEvent serviceChanged(Weights weights, Event cause) {
    sentScale = weights.scale();
    return new StreamEvent("service", Map.of("revision", cause.revision()));
  }

  private static StreamEvent deleted(String id, Event cause) {
    return new StreamEvent("deleted", Map.of("id", id, "revision", cause.revision()));
  }
}
