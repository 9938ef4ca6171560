package dev.muster.protocol.nacos;

import dev.muster.compat.nacos.NacosFields;
import dev.muster.compat.nacos.NacosInstances;
import dev.muster.compat.nacos.ServiceId;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.registration.Presence;
import dev.muster.error.ErrorCode;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Numbers;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.Routes;
import dev.muster.protocol.nacos.NamingOperations.InstanceQuery;
import dev.muster.service.Action;
import dev.muster.service.Errors;
import dev.muster.service.Versioned;
import dev.muster.service.discovery.InstanceView;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The HTTP endpoints for discovery. Ephemeral instances have a lease that heartbeats renew. */
@Singleton
class NamingRoutes {
  /** Fits the largest metadata, percent-encoded. */
  private static final int INSTANCE_FORM_BYTES_MAX =
      4 * DiscoveryLimits.INSTANCE_METADATA_BYTES_MAX;

  private static final int BEAT_MILLIS = 5_000;
  private static final int UNHEALTHY_AFTER_MILLIS = 15_000;
  private static final int REMOVED_AFTER_MILLIS = 30_000;
  private static final int BEAT_OK = 10_200;

  /** The heartbeat response code that makes the client register again. */
  private static final int BEAT_UNKNOWN = 20_404;

  private final NamingOperations naming;
  private final InstanceWrites writes;

  NamingRoutes(NamingOperations naming, InstanceWrites writes) {
    this.naming = naming;
    this.writes = writes;
  }

  void addTo(Routes routes) {
    for (String api : List.of("v1", "v2", "v3/client", "v3/admin")) {
      String path = api + "/ns/instance";
      routes.post(
          path,
          Action.INSTANCE_PUT,
          NacosHttp.form(INSTANCE_FORM_BYTES_MAX, this::registerOrRenew));
      routes.put(path, Action.INSTANCE_UPDATE, update(OverrideEdit::put));
      routes.patch(path, Action.INSTANCE_UPDATE, update(OverrideEdit::patch));
      routes.put(path + "/partial", Action.INSTANCE_UPDATE, update(OverrideEdit::patch));
      routes.put(
          path + "/metadata/batch", Action.INSTANCE_UPDATE, updateAll(OverrideEdit::addMetadata));
      routes.delete(
          path + "/metadata/batch",
          Action.INSTANCE_UPDATE,
          updateAll(OverrideEdit::removeMetadata));
      routes.put(
          api + "/ns/health/instance", Action.INSTANCE_UPDATE, NacosHttp.form(this::setHealth));
      routes.delete(path, Action.INSTANCE_DELETE, NacosHttp.form(this::deregister));
      routes.get(
          path,
          Action.READ,
          exchange ->
              NacosHttp.respond(
                  exchange, naming.instance(exchange.call(), NacosHttp.fields(exchange))));
      routes.get(
          path + "/list",
          Action.READ,
          api.equals("v3/admin")
              ? this::allInstances
              : exchange -> instances(exchange, api.equals("v3/client")));
    }
    routes.put(
        "v1/ns/instance/beat",
        Action.INSTANCE_PUT,
        NacosHttp.form(INSTANCE_FORM_BYTES_MAX, this::beat));
  }

  private Uni<HttpResult> registerOrRenew(Exchange exchange, NacosFields fields) {
    ServiceId service = ServiceId.of(fields);
    Uni<?> write =
        fields.flag("heartBeat", false)
            ? writes.renew(exchange.call(), service, fields)
            : writes.register(exchange.call(), service, fields, presence(fields));
    return write
        .replaceWith(NacosHttp.ok(exchange, "ok"))
        .onFailure(NacosErrors.is(ErrorCode.UNKNOWN_INSTANCE))
        .recoverWithItem(unknown -> NacosHttp.error(exchange.context(), 200, Errors.of(unknown)));
  }

  private Routes.Handler update(Function<NacosFields, OverrideEdit> edit) {
    return NacosHttp.form((exchange, fields) ->
        writes
            .override(exchange.call(), fields, edit.apply(fields))
            .replaceWith(NacosHttp.ok(exchange, "ok")));
  }

  private Routes.Handler updateAll(Function<NacosFields, OverrideEdit> edit) {
    return NacosHttp.form((exchange, fields) ->
        writes
            .overrideAll(exchange.call(), fields, edit.apply(fields))
            .map(views -> views.stream().map(NamingRoutes::describe).toList())
            .map(updated -> NacosHttp.ok(exchange, Map.of("updated", updated))));
  }

  private static String describe(InstanceView view) {
    Instance instance = view.instance();
    return String.join(
        ":",
        instance.address(),
        Integer.toString(instance.port()),
        "unknown", // The site, which Nacos no longer uses.
        NacosInstances.cluster(instance),
        view.session() == null ? "persist" : "ephemeral");
  }

  private Uni<HttpResult> setHealth(Exchange exchange, NacosFields fields) {
    return writes.setHealth(exchange.call(), fields).replaceWith(NacosHttp.ok(exchange, "ok"));
  }

  private Uni<HttpResult> deregister(Exchange exchange, NacosFields fields) {
    return writes
        .deregister(exchange.call(), ServiceId.of(fields), fields)
        .replaceWith(NacosHttp.ok(exchange, "ok"));
  }

  /** Renews a lease. A heartbeat that describes its instance also registers it if it is unknown. */
  private Uni<HttpResult> beat(Exchange exchange, NacosFields fields) {
    ServiceId service = ServiceId.of(fields);
    boolean isLightBeat = fields.object("beat").json().isEmpty();
    NacosFields beat =
        isLightBeat
            ? fields
            : fields.object("beat").withDefault("cluster", fields.text("clusterName"));
    return writes
        .renew(exchange.call(), service, beat)
        .map(renewed -> beatResponse(exchange, BEAT_OK, renewed.metadata()))
        .onFailure(NacosErrors.isAbsent(ErrorCode.UNKNOWN_INSTANCE))
        .recoverWithUni(() ->
            isLightBeat
                ? Uni.createFrom().item(beatResponse(exchange, BEAT_UNKNOWN, Map.of()))
                : writes
                    .register(exchange.call(), service, beat, presence(beat))
                    .replaceWith(beatResponse(exchange, BEAT_OK, NacosInstances.metadata(beat))));
  }

  private static HttpResult beatResponse(
      Exchange exchange, int code, Map<String, String> metadata) {
    long interval =
        Numbers.parseNonNegative(metadata.getOrDefault("preserved.heart.beat.interval", ""));
    return NacosHttp.ok(
        exchange,
        Map.of(
            "code",
            code,
            "clientBeatInterval",
            interval > 0 ? interval : BEAT_MILLIS,
            "lightBeatEnabled",
            false));
  }

  private Uni<HttpResult> instances(Exchange exchange, boolean hostsOnly) {
    InstanceQuery query = InstanceQuery.of(NacosHttp.fields(exchange));
    String name = query.service().groupedName();
    return naming
        .body(
            exchange.call(),
            query,
            exchange.context().request().path(),
            hosts ->
                NacosHttp.envelope(exchange, hostsOnly ? hosts : query.serviceInfo(name, hosts)))
        .map(HttpResult.of(200)::withJson);
  }

  /** Lists instances for an operator: with disabled ones, and with their real health. */
  private Uni<HttpResult> allInstances(Exchange exchange) {
    InstanceQuery query = InstanceQuery.of(NacosHttp.fields(exchange));
    return NacosHttp.respond(
        exchange,
        naming
            .service(
                exchange.call(),
                query.service(),
                view ->
                    NacosServices.hosts(view, query.clusters()).stream()
                        .filter(host -> !query.healthyOnly() || host.path("healthy").asBoolean())
                        .toList())
            .onFailure(NacosErrors.is(ErrorCode.UNKNOWN_NAMESPACE))
            .recoverWithItem(Versioned.of(List.of())));
  }

  private static Presence presence(NacosFields instance) {
    if (!instance.flag("ephemeral", true)) {
      return new Presence.Persistent();
    }
    NacosFields metadata = instance.object("metadata");
    long ttl =
        Math.max(
            DiscoveryLimits.TTL_MILLIS_MIN,
            metadata.integer("preserved.heart.beat.timeout", UNHEALTHY_AFTER_MILLIS));
    return new Presence.Lease(
        ttl,
        Math.max(0, metadata.integer("preserved.ip.delete.timeout", REMOVED_AFTER_MILLIS) - ttl));
  }
}
