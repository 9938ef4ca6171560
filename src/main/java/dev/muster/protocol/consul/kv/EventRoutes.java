package dev.muster.protocol.consul.kv;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.compat.consul.agent.AgentService;
import dev.muster.compat.consul.agent.ServiceEntry;
import dev.muster.compat.consul.kv.EventService;
import dev.muster.compat.consul.kv.EventService.Message;
import dev.muster.compat.consul.kv.EventService.UserEvent;
import dev.muster.compat.consul.kv.KvLimits;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.FormatException;
import dev.muster.format.schema.Patterns;
import dev.muster.protocol.consul.ConsulJson;
import dev.muster.protocol.consul.ConsulQuery;
import dev.muster.protocol.consul.ConsulRoutes;
import dev.muster.protocol.consul.catalog.ConsulDocuments;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.Routes;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Versioned;
import dev.muster.service.cluster.ReplicaStatus;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.Bytes;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.function.Predicate;

/** Serves {@code /v1/event}. An event's filters are matched against the caller's node. */
@Singleton
class EventRoutes implements ConsulRoutes {
  private final EventService events;
  private final AgentService agents;
  private final ReplicaStatus replica;

  EventRoutes(EventService events, AgentService agents, ReplicaStatus replica) {
    this.replica = replica;
    this.events = events;
    this.agents = agents;
  }

  @Override
  public void addTo(Routes routes) {
    routes
        .put("event/fire/{*name}", Action.EVENT_FIRE, this::fire)
        .get("event/list", Action.READ, this::list);
  }

  private Uni<HttpResult> fire(Exchange exchange) {
    String name = exchange.path("name");
    if (name.isEmpty()) {
      throw new MusterException(ErrorCode.INVALID_NAME, "Missing name");
    }
    String node = pattern(exchange, "node");
    String service = pattern(exchange, "service");
    String tag = pattern(exchange, "tag");
    if (service.isEmpty() && !tag.isEmpty()) {
      throw MusterException.invalidParameter("tag", "requires 'service'");
    }
    return exchange
        .body(KvLimits.EVENT_BYTES_MAX)
        .map(payload -> new Message(name, Bytes.wrap(payload), node, service, tag))
        .flatMap(message -> events.fire(exchange.call(), exchange.namespace(), message))
        .map(fired -> ConsulJson.ok(json(fired.get())));
  }

  private static String pattern(Exchange exchange, String parameter) {
    String pattern = exchange.parameter(parameter, "");
    try {
      Patterns.compile(pattern);
      return pattern;
    } catch (FormatException malformed) {
      throw MusterException.invalidParameter(parameter, "is invalid: " + malformed.getMessage());
    }
  }

  private Uni<HttpResult> list(Exchange exchange) {
    ConsulQuery query = ConsulQuery.of(exchange, replica);
    String name = exchange.parameter("name", "");
    String node = exchange.call().caller().address();
    return servicesOn(exchange, node)
        .flatMap(services -> {
          Predicate<Message> filter =
              message ->
                  (name.isEmpty() || name.equals(message.name()))
                      && isAddressedTo(message, node, services);
          return query.run(
              options -> events.list(exchange.call(), exchange.namespace(), filter, options),
              found -> ConsulJson.ok(found.stream().map(EventRoutes::json).toList()));
        });
  }

  private Uni<List<ServiceEntry>> servicesOn(Exchange exchange, String node) {
    if (!exchange.call().isAllowed(null, Addresses.services(exchange.namespace()))) {
      return Uni.createFrom().item(List.of());
    }
    return agents
        .locate(
            exchange.call(),
            exchange.namespace(),
            ReadOptions.LOCAL,
            view -> ServiceEntry.registeredOn(view, node, null).toList())
        .map(Versioned::get);
  }

  private static boolean isAddressedTo(Message message, String node, List<ServiceEntry> services) {
    String tag = message.tagFilter();
    return matches(message.nodeFilter(), node)
        && (message.serviceFilter().isEmpty()
            || services.stream()
                .filter(service -> matches(message.serviceFilter(), service.name()))
                .anyMatch(service ->
                    tag.isEmpty() || service.tags().stream().anyMatch(each -> matches(tag, each))));
  }

  private static boolean matches(String pattern, String text) {
    return pattern.isEmpty() || Patterns.compile(pattern).matches(text);
  }

  private static ObjectNode json(UserEvent event) {
    Message message = event.message();
    return ConsulDocuments.object()
        .put("ID", event.id().toString())
        .put("Name", message.name())
        .put("Payload", KvJson.base64(message.payload()))
        .put("NodeFilter", message.nodeFilter())
        .put("ServiceFilter", message.serviceFilter())
        .put("TagFilter", message.tagFilter())
        .put("Version", 1)
        .put("LTime", event.revision());
  }
}
