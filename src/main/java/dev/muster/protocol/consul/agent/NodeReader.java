package dev.muster.protocol.consul.agent;

import dev.muster.compat.consul.agent.AgentService;
import dev.muster.compat.consul.agent.InstanceIds;
import dev.muster.compat.consul.agent.NodeView;
import dev.muster.compat.consul.agent.ServiceEntry;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.discovery.NamespaceView;
import dev.muster.service.watch.ReadOptions;
import io.smallrye.mutiny.Uni;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds the services, checks and records of one node on behalf of one request. */
final class NodeReader {
  static final String DEFAULT_CHECK_PREFIX = "service:";
  private static final int NAMED_NODES_MAX = 5;

  private final AgentService agents;
  private final Call call;
  private final String namespace;
  private final String node;

  NodeReader(AgentService agents, Call call, String namespace, String node) {
    this.agents = agents;
    this.call = call;
    this.namespace = namespace;
    this.node = node;
  }

  /** Reads the node with the given service, or with all services if the ID is null. */
  Uni<NodeView> view(@Nullable String serviceId) {
    return locate(ReadOptions.LINEARIZABLE, serviceId, view -> NodeView.of(view, node, serviceId));
  }

  /** Reads the local replica, which already has every write made through this server. */
  Uni<NodeView> localView(@Nullable String serviceId) {
    return locate(ReadOptions.LOCAL, serviceId, view -> NodeView.of(view, node, serviceId));
  }

  Uni<ServiceEntry> service(String id) {
    return view(id)
        .map(view ->
            view.service(id).orElseThrow(() -> NodeAgent.unknownIdError("service", id, node)));
  }

  /**
   * Fails the deregistration of a service that this node lacks, and names the nodes that have it.
   */
  Uni<Void> refuseDeregistration(String id) {
    MusterException unknown = NodeAgent.unknownIdError("service", id, node);
    return agents
        .locate(call, namespace, ReadOptions.LOCAL, view -> nodesWith(view, id))
        .map(Versioned::get)
        .onItem()
        .failWith(nodes ->
            nodes.isEmpty()
                ? unknown
                : new MusterException(
                    ErrorCode.UNKNOWN_INSTANCE,
                    "%s It is registered on node %s. To remove it from another host, send its Node and ServiceID to PUT /v1/catalog/deregister."
                        .formatted(unknown.detail(), String.join(", ", nodes))))
        .replaceWithVoid();
  }

  private static List<String> nodesWith(NamespaceView view, String id) {
    return view.servicesWithIdSuffix(":" + InstanceIds.escape(id))
        .flatMap(ServiceEntry::all)
        .filter(entry -> entry.id().equals(id))
        .map(ServiceEntry::node)
        .distinct()
        .limit(NAMED_NODES_MAX)
        .toList();
  }

  /**
   * Finds the instance or record that stores a check. Heartbeats call this, so it reads locally
   * first.
   */
  Uni<ServiceEntry> findCheckHolder(String checkId) {
    String likelyService =
        checkId.substring(
            checkId.startsWith(DEFAULT_CHECK_PREFIX) ? DEFAULT_CHECK_PREFIX.length() : 0);
    Function<NamespaceView, Optional<ServiceEntry>> search =
        view ->
            ServiceEntry.registeredOn(view, node, likelyService)
                .filter(entry -> entry.storesCheck(checkId))
                .findFirst()
                .or(() -> NodeView.of(view, node).holdersOf(checkId).findFirst());
    return locate(ReadOptions.LOCAL, null, search)
        .flatMap(found ->
            found.isPresent()
                ? Uni.createFrom().item(found)
                : locate(ReadOptions.LINEARIZABLE, null, search))
        .map(found -> found.orElseThrow(() -> NodeAgent.unknownIdError("check", checkId, node)));
  }

  /** Searches the node's records and one service, or all services if the ID is null. */
  <T> Uni<T> locate(
      ReadOptions options, @Nullable String serviceId, Function<NamespaceView, T> search) {
    return agents
        .locate(call, namespace, options, view -> NodeView.isLarge(view, node, serviceId), search)
        .map(Versioned::get);
  }
}
