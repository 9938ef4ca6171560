package dev.muster.bridge.nacos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.RemoteInstance;
import dev.muster.bridge.engine.RemoteRegistry;
import dev.muster.bridge.remote.CopyWrites;
import dev.muster.bridge.remote.ListingBuilder;
import dev.muster.bridge.remote.ListingCache;
import dev.muster.compat.nacos.NacosFields;
import dev.muster.compat.nacos.NacosInstances;
import dev.muster.compat.nacos.ServiceId;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.discovery.instance.Safeguards;
import dev.muster.outbound.RemoteResponse;
import dev.muster.outbound.RemoteServer;
import java.util.List;
import java.util.Map;

/**
 * Reads and writes instances through Nacos's v1 HTTP API.
 *
 * <p>A copy is ephemeral, unless its service is persistent. A critical copy is registered as
 * disabled instead of unhealthy, because the next heartbeat or probe would make it healthy again.
 */
final class NacosRemote implements RemoteRegistry {
  private static final String INSTANCE = "/v1/ns/instance";

  /**
   * The only request that also lists disabled instances. Nacos's pages have no stable order, so the
   * request asks for everything in one page.
   */
  private static final String CATALOG =
      "/v1/ns/catalog/services?withInstances=true&pageNo=1&pageSize=1000000&namespaceId=%s";

  /**
   * Nacos rebuilds a service's list half a second after a write, and then replicates it to its
   * other servers.
   */
  private static final long STALE_MILLIS = 3_000;

  private static final long LEASE_MILLIS_MIN = 30_000;

  private final RemoteServer server;
  private final String namespace;
  private final long leaseMillis;
  private final ListingCache cache = new ListingCache();

  NacosRemote(RemoteServer server, BridgeSettings settings) {
    this.server = server;
    this.namespace = settings.remoteNamespace().isEmpty() ? "public" : settings.remoteNamespace();
    this.leaseMillis = Math.max(LEASE_MILLIS_MIN, settings.retainSeconds() * 1_000L);
  }

  @Override
  public Listing list() {
    return cache.convert(server.get(CATALOG, namespace), this::convert);
  }

  private Listing convert(RemoteResponse response) {
    JsonNode services = response.json("");
    if (!services.isArray()) {
      throw response.failure("an unexpected response: check the URL and the type");
    }
    var listing = new ListingBuilder();
    for (JsonNode json : services) {
      var service =
          ServiceId.parse(
              namespace, json.path("groupName").asText(), json.path("serviceName").asText());
      for (var cluster : json.path("clusterMap").properties()) {
        for (JsonNode host : cluster.getValue().path("hosts")) {
          if (host instanceof ObjectNode fields) {
            fields.put("clusterName", cluster.getKey()).set("healthy", host.path("valid"));
            listing.addAll(convert(service, fields));
          }
        }
      }
    }
    return listing.build();
  }

  private static Listing convert(ServiceId service, JsonNode host) {
    var listing = new ListingBuilder();
    var fields = new NacosFields(host, service.namespace());
    listing.add(
        service.storedName(),
        host.path("ip").asText() + ":" + host.path("port").asText(),
        () -> {
          Instance instance = NacosInstances.decode(fields, Safeguards.ALL).withOverride(Map.of());
          // A copy carries its health only in the field "enabled".
          boolean usable =
              fields.flag("enabled", true)
                  && (fields.flag("healthy", true) || OriginMark.of(instance) != null);
          return new RemoteInstance(
              service.storedName(),
              NacosInstances.id(fields),
              instance,
              usable ? Health.PASSING : Health.CRITICAL,
              "");
        });
    return listing.build();
  }

  @Override
  public void put(RemoteInstance copy) {
    ServiceId service = ServiceId.of(namespace, copy.service());
    ObjectNode host = host(copy.service(), copy.instance());
    CopyWrites.requireRecognizable(convert(service, host), copy);
    RemoteResponse current = server.send("GET", path("", copy), "");
    if (!current.isMissing() && !isCopy(current, copy)) {
      return;
    }
    ObjectNode metadata =
        host.withObjectProperty("metadata")
            .put("preserved.heart.beat.timeout", Long.toString(leaseMillis))
            .put("preserved.ip.delete.timeout", Long.toString(leaseMillis))
            .without("preserved.heart.beat.interval");
    String form =
        RemoteServer.encode(
            "weight=%s&enabled=%s&metadata=%s&ephemeral=",
            host.path("weight").asText(), copy.health() != Health.CRITICAL, metadata);
    RemoteResponse response = server.sendForm("POST", path("", copy), form + true);
    // Nacos rejects an ephemeral instance in a persistent service.
    if (response.status() == 400) {
      response = server.sendForm("POST", path("", copy), form + false);
    }
    CopyWrites.requireAccepted(response);
  }

  @Override
  public void remove(RemoteInstance copy) {
    RemoteResponse current = server.send("GET", path("", copy), "");
    if (current.isMissing()) {
      return;
    }
    if (isCopy(current, copy)) {
      // The copy may be ephemeral or persistent.
      delete(copy, true);
      delete(copy, false);
    } else if (isListedBesideAnother(copy)) {
      // Deleting a persistent instance could remove the original instead of the copy.
      delete(copy, true);
    }
  }

  /**
   * Returns whether Nacos lists both the copy and an original under the copy's id.
   *
   * <p>An original that registers over gRPC is listed beside the copy, whereas one that registers
   * over HTTP replaces it. A listing with only the copy may be stale, so it does not prove that the
   * copy still exists.
   */
  private boolean isListedBesideAnother(RemoteInstance copy) {
    Listing listing = list();
    return CopyWrites.contains(listing, copy)
        && listing.instances().stream()
            .filter(each -> each.service().equals(copy.service()) && each.id().equals(copy.id()))
            .anyMatch(each -> OriginMark.of(each.instance()) == null);
  }

  private void delete(RemoteInstance copy, boolean ephemeral) {
    CopyWrites.requireAccepted(
        server.send("DELETE", path("", copy) + "&ephemeral=" + ephemeral, ""));
  }

  @Override
  public void renew(RemoteInstance copy) {
    // The heartbeat omits the instance's description, so it cannot bring back a removed copy.
    CopyWrites.requireAccepted(server.send("PUT", path("/beat", copy), ""));
  }

  /** Returns whether the response for a single instance shows this bridge's copy. */
  private boolean isCopy(RemoteResponse current, RemoteInstance copy) {
    JsonNode host = CopyWrites.requireAccepted(current).json("");
    return CopyWrites.contains(convert(ServiceId.of(namespace, copy.service()), host), copy);
  }

  /** Returns an instance as Muster's Nacos API would list it. */
  private ObjectNode host(String service, Instance instance) {
    return NacosInstances.encode(ServiceId.of(namespace, service), instance, true, false, true);
  }

  private String path(String suffix, RemoteInstance copy) {
    ObjectNode host = host(copy.service(), copy.instance());
    return RemoteServer.encode(
        INSTANCE + suffix + "?namespaceId=%s&serviceName=%s&clusterName=%s&ip=%s&port=%s",
        namespace,
        host.path("serviceName").asText(),
        host.path("clusterName").asText(),
        host.path("ip").asText(),
        host.path("port").asText());
  }

  @Override
  public long renewMillis() {
    return Math.min(leaseMillis / 3, 30_000);
  }

  @Override
  public long staleMillis() {
    return STALE_MILLIS;
  }

  @Override
  public String serviceName(String service) {
    return ServiceId.of(namespace, service).storedName();
  }

  /**
   * Returns the only possible id, because Nacos identifies an instance by address, port and
   * cluster.
   */
  @Override
  public List<String> copyIds(String id, Instance instance) {
    return List.of(NacosInstances.id(new NacosFields(host("", instance), namespace)));
  }
}
