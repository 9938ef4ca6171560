package dev.muster.protocol.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import com.google.protobuf.UnsafeByteOperations;
import dev.muster.compat.nacos.NacosFields;
import dev.muster.compat.nacos.NacosInstances;
import dev.muster.compat.nacos.ServiceId;
import dev.muster.error.ErrorCode;
import dev.muster.format.json.Json;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.discovery.CatalogService;
import dev.muster.service.discovery.InstanceParts;
import dev.muster.service.discovery.ServiceView;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.Views;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The discovery queries that gRPC and HTTP share. */
@Singleton
class NamingOperations {
  /** How often clients that get no pushes should poll. */
  private static final int CACHE_MILLIS = 3_000;

  private static final int CLUSTERS_CHARS_MAX = 1_024;

  private final CatalogService catalog;
  private final Views views;

  NamingOperations(CatalogService catalog, Views views) {
    this.catalog = catalog;
    this.views = views;
  }

  /** Selects enabled instances. {@code clusters} is a comma-separated list, or empty for all. */
  record InstanceQuery(ServiceId service, String clusters, boolean healthyOnly) {
    static InstanceQuery of(NacosFields fields) {
      String clusters = fields.text("clusters", fields.text("cluster", fields.text("clusterName")));
      Limits.requireAtMost("nacos.clusters", clusters.length(), CLUSTERS_CHARS_MAX, "characters");
      return new InstanceQuery(ServiceId.of(fields), clusters, fields.flag("healthyOnly", false));
    }

    /** Returns the fields of a gRPC response or push, which share the array of instances. */
    Map<String, Object> grpcFields(byte[] hosts) {
      var shared = UnsafeByteOperations.unsafeWrap(hosts);
      return Map.of("serviceInfo", NacosPayload.json(serviceInfo(service.name(), shared)));
    }

    /** Wraps a result. The name includes the group over HTTP, but not over gRPC. */
    Map<String, Object> serviceInfo(String name, Object hosts) {
      return Map.of(
          "name",
          name,
          "groupName",
          service.group(),
          "clusters",
          clusters,
          "hosts",
          hosts,
          "cacheMillis",
          CACHE_MILLIS,
          "lastRefTime",
          System.currentTimeMillis(),
          "checksum",
          "",
          "allIPs",
          false,
          "reachProtectionThreshold",
          false,
          "valid",
          true);
    }
  }

  /**
   * Returns the matching instances as a JSON array, which is encoded once for all subscribers.
   *
   * @param subscription identifies a subscription, which confirms drains; null for a one-off read
   */
  Uni<Versioned<byte[]>> hosts(
      Call call, InstanceQuery query, ReadOptions options, @Nullable String subscription) {
    return catalog.instances(
        call, query.service.key(), options, subscription, view -> observe(query, view));
  }

  /**
   * Reads the matching instances once, in a body that identical requests share for up to a second.
   * It is then encoded again, because clients warn if a body's time is behind the previous one.
   *
   * @param format identifies the function that wraps the instances
   */
  Uni<byte[]> body(Call call, InstanceQuery query, String format, Function<RawValue, Object> wrap) {
    Function<ServiceView, Observation<byte[]>> render =
        view ->
            view.observe(
                views,
                format + query,
                System.currentTimeMillis() / 1_000,
                view.isLarge(),
                () -> Json.encode(wrap.apply(raw(observe(query, view).value().get()))));
    return catalog
        .instances(call, query.service.key(), ReadOptions.LOCAL, null, render)
        .map(Versioned::get)
        .onFailure(NacosErrors.is(ErrorCode.UNKNOWN_NAMESPACE))
        .recoverWithItem(() -> Json.encode(wrap.apply(new RawValue("[]"))));
  }

  /** Reads the matching instances once. */
  Uni<Versioned<byte[]>> hosts(Call call, InstanceQuery query) {
    return hosts(call, query, ReadOptions.LOCAL, null)
        .onFailure(NacosErrors.is(ErrorCode.UNKNOWN_NAMESPACE))
        .recoverWithItem(Versioned.of("[]".getBytes(UTF_8)));
  }

  /** Reads one service, which has no instances if it does not exist. */
  <T> Uni<Versioned<T>> service(Call call, ServiceId service, Function<ServiceView, T> render) {
    return catalog.instances(
        call,
        service.key(),
        ReadOptions.LOCAL,
        null,
        view -> Observation.of(view.version(), () -> render.apply(view)).slowIf(view.isLarge()));
  }

  /** Reads all services of a namespace. */
  <T> Uni<Versioned<T>> allServices(
      Call call, String namespace, Function<List<ServiceView>, T> render) {
    return catalog
        .services(
            call,
            namespace,
            null,
            ReadOptions.LOCAL,
            all ->
                Observation.of(all.version(), () -> render.apply(all.services()))
                    .slowIf(all.isLarge()))
        .onFailure(NacosErrors.is(ErrorCode.UNKNOWN_NAMESPACE))
        .recoverWithItem(() -> Versioned.of(render.apply(List.of())));
  }

  /** Reads or awaits the keys of the services that match a pattern. */
  Uni<Versioned<Set<String>>> keys(Call call, FuzzyPattern pattern, ReadOptions options) {
    return catalog.services(
        call,
        pattern.namespace(),
        null,
        options,
        all ->
            Observation.of(all.version(), () -> pattern.serviceKeys(all.services()))
                .slowIf(all.isLarge()));
  }

  Uni<Versioned<JsonNode>> instance(Call call, NacosFields request) {
    ServiceId service = ServiceId.of(request);
    return catalog
        .instance(call, NacosInstances.key(service, request), ReadOptions.LOCAL)
        .map(result ->
            result.map(found ->
                NacosInstances.encode(service, found.view())
                    .put("service", service.groupedName())));
  }

  /** Returns the number of services in a group, and a page of their names as {@code listField}. */
  Uni<Versioned<Map<String, Object>>> services(Call call, NacosFields request, String listField) {
    NacosServices.requireNoSelector(request);
    String group = request.group();
    NacosPage page = NacosPage.of(request);
    return allServices(
        call,
        request.namespace(),
        all -> {
          List<String> names =
              all.stream()
                  .map(ServiceId::of)
                  .filter(id -> id.group().equals(group))
                  .map(ServiceId::name)
                  .toList();
          return Map.of("count", names.size(), listField, page.slice(names));
        });
  }

  private Observation<byte[]> observe(InstanceQuery query, ServiceView view) {
    return view.observe(views, "nacos\n" + query, 0, view.isLarge(), () -> select(query, view));
  }

  private static RawValue raw(byte[] json) {
    return new RawValue(new String(json, UTF_8));
  }

  /**
   * Selects the matching instances. If the healthy ratio is at or below the service's protection
   * threshold, all are reported as healthy.
   */
  private static byte[] select(InstanceQuery query, ServiceView view) {
    ServiceId id = ServiceId.of(view);
    List<Host> hosts =
        NacosServices.inClusters(view, query.clusters)
            .map(each ->
                InstanceParts.get(
                    each,
                    "nacos",
                    () -> Host.of(NacosInstances.encode(id, each)),
                    host -> 2 * host.json.length()))
            .filter(Host::isEnabled)
            .toList();
    long healthy = hosts.stream().filter(Host::isHealthy).count();
    return InstanceParts.jsonArray(
        (NacosServices.isProtected(view, healthy, hosts.size())
                ? hosts.stream().map(Host::asHealthy)
                : hosts.stream()
                    .filter(host -> host.isHealthy || !query.healthyOnly)
                    .map(Host::json))
            .map(Bytes::array));
  }

  /** An encoded instance, as it is and as a protected service reports it. */
  private record Host(boolean isEnabled, boolean isHealthy, Bytes json, Bytes asHealthy) {
    static Host of(ObjectNode host) {
      boolean isHealthy = host.path("healthy").asBoolean();
      Bytes json = Bytes.wrap(Json.encode(host));
      return new Host(
          host.path("enabled").asBoolean(),
          isHealthy,
          json,
          isHealthy ? json : Bytes.wrap(Json.encode(host.put("healthy", true))));
    }
  }
}
