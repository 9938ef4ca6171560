package dev.muster.bridge.nacos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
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
import dev.muster.outbound.RemoteException;
import dev.muster.outbound.RemoteResponse;
import dev.muster.outbound.RemoteServer;
import dev.muster.store.hash.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Reads and writes instances through Nacos's v1 or v3 HTTP API.
 *
 * <p>A copy is ephemeral, unless its service is persistent. A critical copy is registered as
 * disabled instead of unhealthy, because the next heartbeat or probe would make it healthy again.
 *
 * <p>Nacos stores an operator's edit apart from the instance, and applies it to every later
 * instance at that address and port. The console's edit of a copy includes the mark, so a real
 * instance could inherit it and be taken for the copy. Each copy therefore has a checksum that
 * reveals an edit, and the client takes its own entries out of the edit before it trusts the mark.
 */
final class NacosRemote implements RemoteRegistry {
  private static final String CHECKSUM = "muster-checksum";
  private static final String UNHEALTHY_AFTER = "preserved.heart.beat.timeout";
  private static final String REMOVED_AFTER = "preserved.ip.delete.timeout";

  /** The handle of a listed copy that an operator has edited. */
  private static final String EDITED = "edited";

  /**
   * The query of the only request that also lists disabled instances. Nacos's pages have no stable
   * order, so the request asks for everything in one page.
   */
  private static final String CATALOG_QUERY =
      "?withInstances=true&pageNo=1&pageSize=1000000&namespaceId=%s";

  /**
   * Nacos rebuilds a service's list half a second after a write, and then replicates it to its
   * other servers.
   */
  private static final long STALE_MILLIS = 3_000;

  /** How long one server takes to show a change of an edit, with a margin. */
  private static final long REBUILD_MILLIS = 1_500;

  private static final long LEASE_MILLIS_MIN = 30_000;

  private final RemoteServer server;
  private final String namespace;
  private final long leaseMillis;
  private final ListingCache cache = new ListingCache();
  private final NacosVersion version = new NacosVersion();

  /**
   * The copies that have been edited, by service and id. A copy stays in the set while it is
   * listed, because a second edit can restore the checksum.
   */
  private volatile Set<List<String>> edited = Set.of();

  NacosRemote(RemoteServer server, BridgeSettings settings) {
    this.server = server;
    this.namespace = settings.remoteNamespace().isEmpty() ? "public" : settings.remoteNamespace();
    this.leaseMillis = Math.max(LEASE_MILLIS_MIN, settings.retainSeconds() * 1_000L);
  }

  @Override
  public Listing list() {
    RemoteResponse response =
        version.read(
            () -> server.get("/v1/ns/catalog/services" + CATALOG_QUERY, namespace),
            () -> server.get("/v3/admin/ns/service/list" + CATALOG_QUERY, namespace));
    Listing listing = cache.convert(response, this::convert);
    edited =
        listing.instances().stream()
            .filter(each -> each.handle().equals(EDITED) || isEdited(each))
            .filter(each -> OriginMark.of(each.instance()) != null)
            .map(each -> List.of(each.service(), each.id()))
            .collect(Collectors.toSet());
    return listing;
  }

  private boolean isEdited(RemoteInstance copy) {
    return edited.contains(List.of(copy.service(), copy.id()));
  }

  private Listing convert(RemoteResponse response) {
    JsonNode services = response.json(version.isV3() ? "/data/pageItems" : "");
    if (!services.isArray()) {
      throw response.failure("an unexpected response: check the URL and the type");
    }
    if (version.isV3() && services.size() < response.json("/data/totalCount").asInt()) {
      throw response.failure("an incomplete list");
    }
    var listing = new ListingBuilder();
    for (JsonNode json : services) {
      var service =
          ServiceId.parse(
              namespace, json.path("groupName").asText(), json.path("serviceName").asText());
      for (var cluster : json.path("clusterMap").properties()) {
        for (JsonNode host : cluster.getValue().path("hosts")) {
          if (host instanceof ObjectNode fields) {
            fields.put("clusterName", cluster.getKey()).remove("instanceId");
            fields.set("healthy", host.path(version.isV3() ? "healthy" : "valid"));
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
          // Nacos's own checks of a copy do not count. An edit can set its weight to 0.
          boolean usable =
              fields.flag("enabled", true)
                  && (OriginMark.of(instance) == null
                      ? fields.flag("healthy", true)
                      : host.path("weight").asDouble(1) > 0);
          JsonNode checksum = host.path("metadata").path(CHECKSUM);
          return new RemoteInstance(
              service.storedName(),
              NacosInstances.id(fields),
              instance,
              usable ? Health.PASSING : Health.CRITICAL,
              checksum.isMissingNode() || checksum.asText().equals(checksum(host)) ? "" : EDITED);
        });
    return listing.build();
  }

  /** Returns a digest of the fields that an operator can edit. */
  private static String checksum(JsonNode host) {
    SortedMap<String, String> metadata = new TreeMap<>();
    host.path("metadata").forEachEntry((key, value) -> metadata.put(key, value.asText()));
    metadata.remove(CHECKSUM);
    String fields =
        host.path("weight").asDouble() + " " + host.path("enabled").asBoolean() + metadata;
    return Sha256.hex(fields.getBytes(StandardCharsets.UTF_8)).substring(0, 8);
  }

  @Override
  public void put(RemoteInstance copy) {
    ServiceId service = ServiceId.of(namespace, copy.service());
    ObjectNode host = host(copy.service(), copy.instance());
    CopyWrites.requireRecognizable(convert(service, host), copy);
    RemoteResponse current = read(copy);
    if (!current.isMissing() && !isCopy(current, copy)) {
      return;
    }
    ObjectNode metadata =
        host.put("enabled", copy.health() != Health.CRITICAL)
            .withObjectProperty("metadata")
            .put(UNHEALTHY_AFTER, Long.toString(leaseMillis))
            .put(REMOVED_AFTER, Long.toString(leaseMillis))
            .without("preserved.heart.beat.interval");
    metadata.put(CHECKSUM, checksum(host));
    String form =
        RemoteServer.encode(
            "weight=%s&enabled=%s&metadata=%s&ephemeral=",
            host.path("weight").asText(), host.path("enabled").asText(), metadata);
    RemoteResponse response = server.sendForm("POST", path("client", "", copy), form + true);
    // Nacos rejects an ephemeral instance in a persistent service.
    if (response.status() == 400) {
      response = server.sendForm("POST", path("client", "", copy), form + false);
    }
    CopyWrites.requireAccepted(response);
  }

  @Override
  public void remove(RemoteInstance copy) {
    RemoteResponse current = read(copy);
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

  /** Reads the instance under a copy's id. Its mark is its own, and not inherited from an edit. */
  private RemoteResponse read(RemoteInstance copy) {
    if (isEdited(copy)) {
      removeMarkFromEdit(copy);
      try {
        Thread.sleep(REBUILD_MILLIS);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new RemoteException("Interrupted");
      }
    }
    return server.send("GET", path("admin", "", copy), "");
  }

  /**
   * Removes the bridge's metadata entries from an operator's edit. The registered metadata and the
   * rest of the edit stay. Nacos would create an edit if there were none, so call this only for an
   * edited copy.
   */
  private void removeMarkFromEdit(RemoteInstance copy) {
    ObjectNode keys = JsonNodeFactory.instance.objectNode();
    List.of(OriginMark.KEY, CHECKSUM, UNHEALTHY_AFTER, REMOVED_AFTER)
        .forEach(key -> keys.put(key, ""));
    ObjectNode host = host(copy.service(), copy.instance()).retain("ip", "port", "clusterName");
    String query = RemoteServer.encode("&instances=%s&metadata=%s", "[" + host + "]", keys);
    CopyWrites.requireAccepted(
        server.send("DELETE", path("admin", "/metadata/batch", copy) + query, ""));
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
        server.send("DELETE", path("client", "", copy) + "&ephemeral=" + ephemeral, ""));
  }

  @Override
  public void renew(RemoteInstance copy) {
    // The heartbeat omits the instance's description, so it cannot bring back a removed copy.
    CopyWrites.requireAccepted(
        version.isV3()
            ? server.send("POST", path("client", "", copy) + "&heartBeat=true", "")
            : server.send("PUT", path("client", "/beat", copy), ""));
    // An edit changes the handle, so the bridge renews the copy at once.
    if (isEdited(copy)) {
      removeMarkFromEdit(copy);
    }
  }

  /** Returns whether the response for a single instance shows this bridge's copy. */
  private boolean isCopy(RemoteResponse current, RemoteInstance copy) {
    JsonNode host = CopyWrites.requireAccepted(current).json(version.isV3() ? "/data" : "");
    return CopyWrites.contains(convert(ServiceId.of(namespace, copy.service()), host), copy);
  }

  /** Returns an instance as Muster's Nacos API would list it. */
  private ObjectNode host(String service, Instance instance) {
    return NacosInstances.encode(ServiceId.of(namespace, service), instance, true, false, true);
  }

  /**
   * Returns the path and the query that address a copy.
   *
   * @param v3Api {@code client} or {@code admin}, for the part of the v3 API that has the route
   */
  private String path(String v3Api, String suffix, RemoteInstance copy) {
    ObjectNode host = host(copy.service(), copy.instance());
    ServiceId service = ServiceId.of(namespace, copy.service());
    return RemoteServer.encode(
        (version.isV3() ? "/v3/" + v3Api : "/v1")
            + "/ns/instance"
            + suffix
            + "?namespaceId=%s&groupName=%s&serviceName=%s&clusterName=%s&ip=%s&port=%s",
        namespace,
        service.group(),
        version.isV3() ? service.name() : service.groupedName(),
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
