package dev.muster.protocol.nacos;

import dev.muster.access.permission.Address;
import dev.muster.compat.nacos.NacosFields;
import dev.muster.compat.nacos.NacosInstances;
import dev.muster.compat.nacos.ServiceId;
import dev.muster.config.delivery.Watchlist;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.Safeguards;
import dev.muster.discovery.registration.Presence;
import dev.muster.error.MusterException;
import dev.muster.protocol.nacos.ConfigOperations.ConfigText;
import dev.muster.protocol.nacos.NamingOperations.InstanceQuery;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Errors;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.cluster.ReplicaStatus;
import dev.muster.service.discovery.Overridable;
import dev.muster.service.namespace.DefaultNamespaces;
import io.smallrye.mutiny.Uni;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import jakarta.inject.Singleton;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Handles unary gRPC requests. They all use one method, and the payload's type selects the
 * operation.
 */
@Singleton
class GrpcRequests {
  static final int SUCCESS = 200;
  private static final int FAILURE = 500;
  private static final int NOT_IMPLEMENTED = 501;
  private static final int UNAVAILABLE = 503;

  /** The error code that makes the client reconnect. */
  private static final int UNREGISTERED = 301;

  private static final String ERROR = "ErrorResponse";
  private static final Versioned<Map<String, Object>> EMPTY = Versioned.of(Map.of());

  private final String defaultNamespace;
  private final Safeguards safeguards;
  private final ReplicaStatus replica;
  private final DefaultNamespaces namespaces;
  private final ConfigOperations configs;
  private final NamingOperations naming;
  private final InstanceWrites writes;
  private final Map<String, Route> routes = new HashMap<>();

  private record Request(NacosConnection connection, Call call, NacosFields fields) {}

  private record Route(String responseType, Action action, Handler handler) {}

  private interface Handler {
    Uni<Versioned<Map<String, Object>>> handle(Request request);
  }

  GrpcRequests(
      NacosConfig config,
      ReplicaStatus replica,
      DefaultNamespaces namespaces,
      ConfigOperations configs,
      NamingOperations naming,
      InstanceWrites writes) {
    this.defaultNamespace = config.namespace();
    this.safeguards = config.safeguards();
    this.replica = replica;
    this.namespaces = namespaces;
    this.configs = configs;
    this.naming = naming;
    this.writes = writes;
    route("ConfigQuery", "ConfigQuery", Action.READ, this::getConfig);
    route("ConfigPublish", "ConfigPublish", Action.CONFIG_PUT, this::publishConfig);
    route("ConfigRemove", "ConfigRemove", Action.CONFIG_DELETE, this::removeConfig);
    route("ConfigBatchListen", "ConfigChangeBatchListen", Action.READ, GrpcRequests::listen);
    route("Instance", "Instance", Action.INSTANCE_PUT, this::instance);
    route("PersistentInstance", "Instance", Action.INSTANCE_PUT, this::persistentInstance);
    route("BatchInstance", "BatchInstance", Action.INSTANCE_PUT, this::batch);
    route("SubscribeService", "SubscribeService", Action.READ, this::subscribe);
    route("ServiceQuery", "QueryService", Action.READ, this::queryService);
    route("ServiceList", "ServiceList", Action.READ, this::listServices);
    for (FuzzyPattern.Kind kind : FuzzyPattern.Kind.values()) {
      route(
          kind.messagePrefix,
          kind.messagePrefix,
          Action.READ,
          request -> fuzzyWatch(kind, request));
    }
  }

  private void route(String request, String response, Action action, Handler handler) {
    routes.put(request + "Request", new Route(response + "Response", action, handler));
  }

  /** Returns the encoded response, which reports any failure. */
  Uni<Buffer> handle(
      NacosConnection connection,
      HttpServerRequest http,
      Buffer message,
      BooleanSupplier acceptsClients) {
    connection.markActive();
    return Workers.run(
            message.length() > Workers.INLINE_BYTES_MAX, () -> NacosPayload.decode(message))
        .flatMap(payload -> {
          Route route = routes.get(payload.type());
          return route != null && connection.isEstablished()
              ? run(route, connection, http, payload)
              : Uni.createFrom().item(handleControlMessage(connection, payload, acceptsClients));
        })
        .onFailure()
        .recoverWithItem(cause -> failure(ERROR, "", Errors.of(cause)));
  }

  /** Responds to the messages that carry no credentials and disclose no data. */
  private static Buffer handleControlMessage(
      NacosConnection connection, NacosPayload payload, BooleanSupplier acceptsClients) {
    String id = payload.requestId();
    if (payload.type().equals("ServerCheckRequest")) {
      return acceptsClients.getAsBoolean()
          ? success(
              "ServerCheckResponse",
              id,
              Map.of("connectionId", connection.id(), "supportAbilityNegotiation", true))
          : failure(ERROR, id, UNAVAILABLE, "This node is not ready. Try another one.");
    }
    if (!connection.isEstablished()) {
      return failure(ERROR, id, UNREGISTERED, "Send a ConnectionSetupRequest first.");
    }
    return payload.type().equals("HealthCheckRequest")
        ? success("HealthCheckResponse", id, Map.of())
        : failure(ERROR, id, NOT_IMPLEMENTED, "Muster does not implement " + payload.type() + ".");
  }

  private Uni<Buffer> run(
      Route route, NacosConnection connection, HttpServerRequest http, NacosPayload payload) {
    Call call = connection.unauthenticatedCall();
    NacosFields fields = new NacosFields(payload.body(), defaultNamespace);
    String id = payload.requestId();
    if (route.action != Action.READ) {
      connection.suggestAnotherNodeIfInOutage();
    }
    var result =
        Uni.createFrom()
            .voidItem()
            .call(replica::awaitState)
            .invoke(() -> connection.authenticate(call, http, payload.accessToken()))
            .call(() -> ensureNamespace(call, fields))
            .chain(() -> route.handler.handle(new Request(connection, call, fields)));
    return result
        .flatMap(
            done -> Workers.run(done.large(), () -> success(route.responseType, id, done.get())))
        .onFailure()
        .recoverWithUni(cause -> {
          MusterException error = Errors.of(cause);
          // Clients retry only after an ErrorResponse. A registration is safe to retry.
          boolean retry = route.action == Action.INSTANCE_PUT && error.status() == UNAVAILABLE;
          return call.withAuditSubject(Address.of("nacos"))
              .reject(route.action, error)
              .replaceWith(failure(retry ? ERROR : route.responseType, id, error));
        });
  }

  /**
   * Creates the default namespace on first use. Listen requests are skipped: they have no namespace
   * of their own, and can wait for one to be created.
   */
  private Uni<Void> ensureNamespace(Call call, NacosFields fields) {
    return fields.namespace().equals(defaultNamespace) && !fields.json().has("configListenContexts")
        ? namespaces.ensure(call, defaultNamespace)
        : Uni.createFrom().voidItem();
  }

  private Uni<Versioned<Map<String, Object>>> getConfig(Request request) {
    return configs.get(request.call, request.fields).map(result -> result.map(ConfigText::toJson));
  }

  private Uni<Versioned<Map<String, Object>>> publishConfig(Request request) {
    NacosFields fields = request.fields;
    return configs
        .publish(request.call, fields, fields.object("additionMap"), fields.text("casMd5"))
        .replaceWith(EMPTY);
  }

  private Uni<Versioned<Map<String, Object>>> removeConfig(Request request) {
    return configs.remove(request.call, request.fields).replaceWith(EMPTY);
  }

  private static Uni<Versioned<Map<String, Object>>> listen(Request request) {
    List<NacosFields> entries = request.fields.list("configListenContexts", Watchlist.ITEMS_MAX);
    NacosWatches watches = request.connection.watches();
    if (!request.fields.flag("listen", true)) {
      watches.unlisten(entries);
      return Uni.createFrom().item(EMPTY);
    }
    return watches
        .listen(request.call, entries)
        .map(changed ->
            Versioned.of(
                Map.of("changedConfigs", changed.stream().map(ConfigId::toJson).toList())));
  }

  private Uni<Versioned<Map<String, Object>>> fuzzyWatch(FuzzyPattern.Kind kind, Request request) {
    NacosFields fields = request.fields;
    FuzzyPattern pattern = FuzzyPattern.of(kind, fields);
    NacosWatches watches = request.connection.watches();
    return switch (fields.text("watchType")) {
      case "WATCH" -> {
        Set<String> received = fields.strings("receivedGroupKeys", FuzzyPattern.KEYS_MAX);
        yield namespaces
            .ensureIfPermitted(request.call, pattern.namespace())
            .chain(() ->
                watches.watch(request.call, pattern, received, fields.flag("initializing", false)))
            .replaceWith(EMPTY);
      }
      case "CANCEL_WATCH" -> {
        watches.unwatch(pattern);
        yield Uni.createFrom().item(EMPTY);
      }
      default ->
          throw MusterException.invalidParameter("watchType", "must be WATCH or CANCEL_WATCH");
    };
  }

  /** As in Nacos, a registration replaces the connection's previous instances of that service. */
  private Uni<Versioned<Map<String, Object>>> instance(Request request) {
    NacosFields instance = request.fields.object("instance");
    return instance.flag("ephemeral", true)
        ? replaceInstances(request, isRegistration(request) ? List.of(instance) : List.of())
        : persistentInstance(request);
  }

  private Uni<Versioned<Map<String, Object>>> batch(Request request) {
    return replaceInstances(request, request.fields.list("instances", DiscoveryLimits.BULK_MAX));
  }

  private Uni<Versioned<Map<String, Object>>> replaceInstances(
      Request request, List<NacosFields> entries) {
    ServiceId service = ServiceId.of(request.fields);
    Map<InstanceKey, Overridable> instances = new LinkedHashMap<>();
    entries.forEach(entry ->
        instances.put(
            NacosInstances.key(service, entry), NacosInstances.decode(entry, safeguards)));
    return echoType(
        request,
        namespaces
            .ensureIfPermitted(request.call, service.namespace())
            .chain(
                () -> request.connection.lease().replace(request.call, service.key(), instances)));
  }

  private Uni<Versioned<Map<String, Object>>> persistentInstance(Request request) {
    ServiceId service = ServiceId.of(request.fields);
    NacosFields instance = request.fields.object("instance");
    return echoType(
        request,
        isRegistration(request)
            ? writes.register(request.call, service, instance, new Presence.Persistent())
            : writes.deregister(request.call, service, instance));
  }

  private static boolean isRegistration(Request request) {
    return switch (request.fields.text("type")) {
      case "registerInstance" -> true;
      case "deregisterInstance" -> false;
      default ->
          throw MusterException.invalidParameter(
              "type", "must be registerInstance or deregisterInstance");
    };
  }

  private static Uni<Versioned<Map<String, Object>>> echoType(Request request, Uni<?> write) {
    return write.replaceWith(
        Versioned.of(Map.<String, Object>of("type", request.fields.text("type"))));
  }

  private Uni<Versioned<Map<String, Object>>> subscribe(Request request) {
    InstanceQuery query = InstanceQuery.of(request.fields);
    if (request.fields.flag("subscribe", false)) {
      // A consumer may start before its provider.
      return serviceInfo(
          query,
          namespaces
              .ensureIfPermitted(request.call, query.service().namespace())
              .chain(() -> request.connection.watches().subscribe(request.call, query)));
    }
    request.connection.watches().unsubscribe(query);
    return queryService(request);
  }

  private Uni<Versioned<Map<String, Object>>> queryService(Request request) {
    InstanceQuery query = InstanceQuery.of(request.fields);
    return serviceInfo(query, naming.hosts(request.call, query));
  }

  private static Uni<Versioned<Map<String, Object>>> serviceInfo(
      InstanceQuery query, Uni<Versioned<byte[]>> read) {
    return read.map(result -> result.map(query::grpcFields));
  }

  private Uni<Versioned<Map<String, Object>>> listServices(Request request) {
    return naming.services(request.call, request.fields, "serviceNames");
  }

  private static Buffer success(String type, String id, Map<String, Object> fields) {
    Map<String, Object> body = new HashMap<>(fields);
    body.putAll(Map.of("requestId", id, "success", true, "resultCode", SUCCESS, "errorCode", 0));
    return NacosPayload.encode(type, body);
  }

  private static Buffer failure(String type, String id, MusterException error) {
    return failure(type, id, NacosErrors.grpcCode(error), error.detail());
  }

  private static Buffer failure(String type, String id, int code, String message) {
    return NacosPayload.encode(
        type,
        Map.of(
            "requestId",
            id,
            "success",
            false,
            "resultCode",
            FAILURE,
            "errorCode",
            code,
            "message",
            message));
  }
}
