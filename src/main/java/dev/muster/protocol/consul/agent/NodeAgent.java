package dev.muster.protocol.consul.agent;

import dev.muster.discovery.Instance;
import dev.muster.discovery.InstanceKey;
import dev.muster.discovery.Presence;
import dev.muster.discovery.Registration;
import dev.muster.protocol.consul.ConsulConfig;
import dev.muster.protocol.consul.catalog.InstanceIds;
import dev.muster.protocol.consul.catalog.ServiceEntry;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.service.Call;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import dev.muster.service.Versioned;
import dev.muster.service.discovery.AgentService;
import dev.muster.service.discovery.NamespaceView;
import dev.muster.service.discovery.RegistrationService;
import dev.muster.service.watch.ReadOptions;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds and changes the registrations of one node on behalf of one request. */
final class NodeAgent {
  static final ReadOptions LINEARIZABLE = new ReadOptions(true, 0, List.of(), Duration.ZERO);
  private static final String DEFAULT_CHECK_PREFIX = "service:";

  private final Factory services;
  private final Call call;
  private final String namespace;
  private final String node;

  @Singleton
  record Factory(AgentService agents, RegistrationService registrations, ConsulConfig config) {
    /** Returns the agent of the client's own host. */
    NodeAgent local(Exchange exchange) {
      return named(exchange, nodeOf(exchange));
    }

    NodeAgent named(Exchange exchange, String node) {
      return new NodeAgent(this, exchange, node);
    }
  }

  private NodeAgent(Factory services, Exchange exchange, String node) {
    this.services = services;
    this.call = exchange.call();
    this.namespace = exchange.namespace();
    this.node = node;
  }

  /** Returns the name of the client's node, which is its address. */
  static String nodeOf(Exchange exchange) {
    return exchange.call().caller().address();
  }

  static ServiceException unknown(String kind, String id, String node) {
    return new ServiceException(
        ErrorCode.UNKNOWN_INSTANCE, "Unknown " + kind + " ID \"" + id + "\" on node " + node + ".");
  }

  /** Returns the node's services, or only the one with an ID. */
  Uni<List<ServiceEntry>> list(@Nullable String id) {
    return locate(LINEARIZABLE, view -> ServiceEntry.registeredOn(view, node, id).toList());
  }

  Uni<ServiceEntry> service(String id) {
    return list(id)
        .map(found -> found.stream().findFirst().orElseThrow(() -> unknown("service", id, node)));
  }

  /** Finds the service that has a check. Heartbeats call this, so it reads locally first. */
  Uni<ServiceEntry> ownerOf(String checkId) {
    String likelyOwner =
        checkId.substring(
            checkId.startsWith(DEFAULT_CHECK_PREFIX) ? DEFAULT_CHECK_PREFIX.length() : 0);
    Predicate<ServiceEntry> owns = entry -> entry.check(checkId).isPresent();
    Function<NamespaceView, Optional<ServiceEntry>> search =
        view ->
            ServiceEntry.registeredOn(view, node, likelyOwner)
                .filter(owns)
                .findFirst()
                .or(() -> ServiceEntry.registeredOn(view, node, null).filter(owns).findFirst());
    return locate(ReadOptions.LOCAL, search)
        .flatMap(
            found ->
                found.isPresent() ? Uni.createFrom().item(found) : locate(LINEARIZABLE, search))
        .map(found -> found.orElseThrow(() -> unknown("check", checkId, node)));
  }

  /** Registers a service. It replaces one with the same ID, even under another name. */
  Uni<Void> register(
      ServiceDefinition service, String nodeAddress, Consumer<RegistrationEditor> edit) {
    String id = service.serviceId();
    var key = new InstanceKey(namespace, service.serviceName(), InstanceIds.of(node, id));
    Instance instance = service.toInstance(node, nodeAddress);
    return services
        .agents
        .upsert(
            call,
            key,
            current -> {
              var editor =
                  new RegistrationEditor(
                      key.service(),
                      id,
                      current == null
                          ? new Registration(instance, new Presence.Persistent())
                          : current);
              editor.define(instance, nodeAddress);
              edit.accept(editor);
              return editor.build().with(services.config.safeguards());
            })
        // The write has been applied locally, so a local read is up to date.
        .chain(
            () ->
                locate(
                    ReadOptions.LOCAL,
                    view ->
                        ServiceEntry.registeredOn(view, node, id)
                            .filter(other -> !other.key().equals(key))
                            .toList()))
        .chain(renamed -> inSequence(renamed, this::deregister));
  }

  Uni<Void> update(ServiceEntry entry, Consumer<RegistrationEditor> edit) {
    return services
        .agents
        .upsert(
            call,
            entry.key(),
            current -> {
              if (current == null) {
                throw unknown("service", entry.id(), node);
              }
              var editor = new RegistrationEditor(entry.name(), entry.id(), current);
              edit.accept(editor);
              return editor.build().with(services.config.safeguards());
            })
        .replaceWithVoid();
  }

  Uni<Void> deregister(ServiceEntry entry) {
    return services.registrations.deregister(call, entry.key(), null).replaceWithVoid();
  }

  static <T> Uni<Void> inSequence(List<T> items, Function<T, Uni<Void>> action) {
    return Multi.createFrom()
        .iterable(items)
        .onItem()
        .transformToUniAndConcatenate(action::apply)
        .onItem()
        .ignoreAsUni();
  }

  private <T> Uni<T> locate(ReadOptions options, Function<NamespaceView, T> search) {
    return services.agents.locate(call, namespace, options, search).map(Versioned::get);
  }
}
