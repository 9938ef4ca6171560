package dev.muster.protocol.consul.agent;

import dev.muster.compat.consul.agent.AgentService;
import dev.muster.compat.consul.agent.NodeView;
import dev.muster.compat.consul.agent.ServiceEntry;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.discovery.NamespaceView;
import dev.muster.service.watch.ReadOptions;
import io.smallrye.mutiny.Uni;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds the services, checks and records of one node on behalf of one request. */
final class NodeReader {
  static final String DEFAULT_CHECK_PREFIX = "service:";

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
    return view(id).map(view -> requireService(view, id));
  }

  ServiceEntry requireService(NodeView view, String id) {
    return view.service(id).orElseThrow(() -> NodeAgent.unknownIdError("service", id, node));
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
