package dev.muster.bridge.nacos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.RemoteInstance;
import dev.muster.bridge.engine.RemoteRegistry;
import dev.muster.bridge.engine.RemoteRegistry.RejectedCopyException;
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
import dev.muster.outbound.NacosApi;
import dev.muster.outbound.RemoteException;
import dev.muster.outbound.RemoteResponse;
import dev.muster.outbound.RemoteServer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes instances through Nacos's v1 or v3 HTTP API.
 *
 * <p>A copy is ephemeral, unless its service is persistent. A critical copy is registered as
 * disabled instead of unhealthy, because the next heartbeat or probe would make it healthy again.
 *
 * <p>Nacos stores an operator's edit apart from the instance, and applies it to every later
 * instance at that address and port. The console's edit of a copy includes the mark, so a real
 * instance could inherit it and be taken for the copy. The client therefore takes its own entries
 * out of an edit before it trusts the mark. {@link CopyEdits} detects the edits.
 */
public final class NacosRemote implements RemoteRegistry {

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

  private static final String V1 = "/v1";
  private static final String V2 = "/v2";
  private static final String V3_CLIENT = "/v3/client";

  /** What Nacos 3 responds for a route that it lacks. Only 500 can also be a passing failure. */
  private static final Set<Integer> NO_ROUTE = Set.of(404, 410, 500, 501);

  private final NacosApi<RemoteResponse> server;
  private final String namespace;
  private final long leaseMillis;
  private final ListingCache cache = new ListingCache();

  /**
   * The copies that have been edited, by service and id. A copy stays in the set while it is
   * listed, because a second edit can restore the checksum.
   */
  private volatile Set<List<String>> edited = Set.of();

  /** Whether the server is a Nacos 3 that has no v1 API for clients any more. */
  private volatile boolean lacksV1;

  /** The release of a Nacos 1 or 2, empty if it is hidden, or null if it must be asked for. */
  private volatile @Nullable String release;

  public NacosRemote(RemoteServer server, String credential, BridgeSettings settings) {
    this.server = new NacosApi<>(server, credential, settings.remoteNamespace());
    this.namespace = settings.remoteNamespace().isEmpty() ? "public" : settings.remoteNamespace();
    this.leaseMillis = Math.max(LEASE_MILLIS_MIN, settings.exportRetainSeconds() * 1_000L);
  }

  @Override
  public Listing list() {
    RemoteResponse response =
        server.list(
            "/v1/ns/catalog/services" + CATALOG_QUERY,
            "/v3/admin/ns/service/list" + CATALOG_QUERY,
            namespace);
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
    JsonNode services = response.json(server.isV3() ? "/data/pageItems" : "");
    if (!services.isArray()) {
      throw response.failure("an unexpected response: check the URL and the type");
    }
    if (server.isV3() && services.size() < response.json("/data/totalCount").asInt()) {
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
            fields.set("healthy", host.path(server.isV3() ? "healthy" : "valid"));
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
          return new RemoteInstance(
              service.storedName(),
              NacosInstances.id(fields),
              instance,
              usable ? Health.PASSING : Health.CRITICAL,
              CopyEdits.isChanged(host) ? EDITED : "");
        });
    return listing.build();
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
    host.put("enabled", copy.health() != Health.CRITICAL)
        .withObjectProperty("metadata")
        .put(UNHEALTHY_AFTER, Long.toString(leaseMillis))
        .put(REMOVED_AFTER, Long.toString(leaseMillis))
        .remove("preserved.heart.beat.interval");
    if (server.isV3()) {
      write(
          () -> register(path(V1, "", copy), CopyEdits.sealWithOtherGenerator(host)),
          () -> registerWithId(V3_CLIENT, copy, host));
      return;
    }
    RemoteResponse response = registerBeforeV3(copy, host);
    if (response.status() != 200) {
      release = null; // The server may have been upgraded.
    }
    CopyWrites.requireAccepted(response);
  }

  /**
   * Registers a copy under an id of its own.
   *
   * <p>The v2 API takes an id, but a cluster forwards it to the responsible server only from 2.3.
   * In earlier releases, the v1 API appends the parameter {@code serviceName} to the id, and
   * otherwise ignores what follows a second {@code @@} in it. Nacos 1 keeps no edit for the next
   * instance.
   */
  private RemoteResponse registerBeforeV3(RemoteInstance copy, ObjectNode host) {
    String known = release();
    if (known.startsWith("1.")) {
      return register(path(V1, "", copy), CopyEdits.sealWithoutId(host));
    }
    if (!known.matches("2\\.[012]\\..*")) {
      return registerWithId(V2, copy, host);
    }
    String name = ServiceId.of(namespace, copy.service()).groupedName();
    if (name.endsWith("@")) {
      throw new RejectedCopyException("A service whose name ends with @ needs Nacos 2.3");
    }
    ObjectNode sealed = CopyEdits.sealWithId(host);
    return register(path(V1, "", copy, name + "@@" + sealed.path("instanceId").asText()), sealed);
  }

  private RemoteResponse registerWithId(String api, RemoteInstance copy, ObjectNode host) {
    ObjectNode sealed = CopyEdits.sealWithId(host);
    // Nacos reads the id from the metadata, and Muster's own Nacos API from this parameter.
    return register(
        path(api, "", copy) + "&instanceId=" + sealed.path("instanceId").asText(), sealed);
  }

  /**
   * Sends a registration, a removal or a heartbeat, through v1 as long as the server has it. A
   * cluster of Nacos 3.0 does not forward v3 requests to the server that is responsible for the
   * instance, so its other servers would never list the copy.
   */
  private void write(Supplier<RemoteResponse> v1, Supplier<RemoteResponse> v3) {
    RemoteResponse response = lacksV1 && server.isV3() ? null : v1.get();
    if (response == null || (server.isV3() && NO_ROUTE.contains(response.status()))) {
      lacksV1 = response == null || response.status() != 500;
      response = v3.get();
    }
    CopyWrites.requireAccepted(response);
  }

  private String release() {
    String known = release;
    if (known == null) {
      RemoteResponse state = server.get("/v1/console/server/state");
      if (state.status() == 429 || state.status() > 500) {
        state.requireSuccess();
      }
      known = state.status() == 200 ? state.json("").path("version").asText() : "";
      release = known;
    }
    return known;
  }

  private RemoteResponse register(String path, ObjectNode host) {
    String form =
        RemoteServer.encode(
            "weight=%s&enabled=%s&metadata=%s&ephemeral=",
            host.path("weight").asText(), host.path("enabled").asText(), host.path("metadata"));
    RemoteResponse response = server.postForm(path, form + true);
    // Nacos rejects an ephemeral instance in a persistent service.
    return response.status() == 400 ? server.postForm(path, form + false) : response;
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
    String path = path(server.adminPath(), "", copy);
    RemoteResponse current = server.send("GET", path, "");
    if (current.isMissing() || !(isEdited(copy) || CopyEdits.isInherited(host(current)))) {
      return current;
    }
    removeMarkFromEdit(copy);
    try {
      Thread.sleep(REBUILD_MILLIS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new RemoteException("Interrupted");
    }
    current = server.send("GET", path, "");
    if (!current.isMissing() && CopyEdits.isInherited(host(current))) {
      throw new RemoteException("Nacos still applies the edit of a copy to " + copy.id());
    }
    return current;
  }

  /**
   * Removes the bridge's metadata entries from an operator's edit. The registered metadata and the
   * rest of the edit stay. Nacos would create an edit if there were none, so call this only for an
   * edited copy.
   */
  private void removeMarkFromEdit(RemoteInstance copy) {
    ObjectNode keys = JsonNodeFactory.instance.objectNode();
    Stream.concat(
            Stream.of(OriginMark.KEY, UNHEALTHY_AFTER, REMOVED_AFTER), CopyEdits.KEYS.stream())
        .forEach(key -> keys.put(key, ""));
    ObjectNode host = host(copy.service(), copy.instance()).retain("ip", "port", "clusterName");
    String query = RemoteServer.encode("&instances=%s&metadata=%s", "[" + host + "]", keys);
    CopyWrites.requireAccepted(
        server.send("DELETE", path(server.adminPath(), "/metadata/batch", copy) + query, ""));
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
    String query = "&ephemeral=" + ephemeral;
    write(
        () -> server.send("DELETE", path(V1, "", copy) + query, ""),
        () -> server.send("DELETE", path(V3_CLIENT, "", copy) + query, ""));
  }

  @Override
  public void renew(RemoteInstance copy) {
    // The heartbeat omits the instance's description, so it cannot bring back a removed copy.
    write(
        () -> server.send("PUT", path(V1, "/beat", copy), ""),
        () -> server.send("POST", path(V3_CLIENT, "", copy) + "&heartBeat=true", ""));
    // An edit changes the handle, so the bridge renews the copy at once.
    if (isEdited(copy)) {
      removeMarkFromEdit(copy);
    }
  }

  /** Returns whether the response for a single instance shows this bridge's copy. */
  private boolean isCopy(RemoteResponse current, RemoteInstance copy) {
    return CopyWrites.contains(
        convert(ServiceId.of(namespace, copy.service()), host(current)), copy);
  }

  private JsonNode host(RemoteResponse instance) {
    return server.data(CopyWrites.requireAccepted(instance), "");
  }

  /** Returns an instance as Muster's Nacos API would list it. */
  private ObjectNode host(String service, Instance instance) {
    return NacosInstances.encode(ServiceId.of(namespace, service), instance);
  }

  /** Returns the path and the query that address a copy. */
  private String path(String api, String suffix, RemoteInstance copy) {
    ServiceId service = ServiceId.of(namespace, copy.service());
    return path(api, suffix, copy, api.equals(V1) ? service.groupedName() : service.name());
  }

  private String path(String api, String suffix, RemoteInstance copy, String serviceName) {
    ObjectNode host = host(copy.service(), copy.instance());
    ServiceId service = ServiceId.of(namespace, copy.service());
    return RemoteServer.encode(
        api
            + "/ns/instance"
            + suffix
            + "?namespaceId=%s&groupName=%s&serviceName=%s&clusterName=%s&ip=%s&port=%s",
        namespace,
        service.group(),
        serviceName,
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
