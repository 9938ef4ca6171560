package dev.muster.bridge.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.RemoteInstance;
import dev.muster.bridge.engine.RemoteRegistry;
import dev.muster.bridge.remote.CopyWrites;
import dev.muster.bridge.remote.ListingBuilder;
import dev.muster.compat.consul.agent.CheckLabel;
import dev.muster.compat.consul.agent.ConsulService;
import dev.muster.compat.consul.agent.InstanceIds;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.outbound.RemoteResponse;
import dev.muster.outbound.RemoteServer;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Reads and writes instances through Consul's catalog API.
 *
 * <p>Each copy is registered on a catalog node of its own. No agent owns that node, so Consul's
 * anti-entropy does not remove the copy, and no write of the bridge can affect an original.
 */
public final class ConsulRemote implements RemoteRegistry {
  private static final Pattern META_KEY = Pattern.compile("(?!consul-)[A-Za-z0-9_-]{1,128}");
  private static final int META_VALUE_BYTES_MAX = 512;

  /** An older Consul rejects these fields. Its copy then has only the default port. */
  private static final List<String> NEWER_FIELDS = List.of("Ports", "SocketPath", "Locality");

  private static final int META_ENTRIES_MAX = 64;

  private final RemoteServer server;
  private final BridgeSettings settings;
  private final RemoteCatalog catalog;

  /**
   * Creates a client without connecting.
   *
   * @param anonymous whether the bridge has no ACL token
   */
  public ConsulRemote(RemoteServer server, BridgeSettings settings, boolean anonymous) {
    this.server = server;
    this.settings = settings;
    this.catalog = new RemoteCatalog(server, settings, anonymous);
  }

  @Override
  public Listing list() {
    return catalog.list();
  }

  @Override
  public void put(RemoteInstance copy) {
    var service = new ConsulService(copy.service(), copy.id(), copy.instance());
    if (service.name().equalsIgnoreCase(RemoteCatalog.OWN_SERVICE)) {
      throw new RejectedCopyException("Consul reserves the name for its servers");
    }
    if (!RemoteCatalog.isReadable(service.name())) {
      throw new RejectedCopyException(RemoteCatalog.UNREADABLE_DETAIL);
    }
    ObjectNode definition = service.definition();
    definition.set("Meta", acceptedMeta(service.meta()));
    // Consul requires a positive weight. A copy with weight 0 is critical, so it gets no traffic.
    definition.withObjectProperty("Weights").put("Passing", Math.max(1, service.weight()));
    ObjectNode request = node(copy).put("Address", copy.instance().address());
    request
        .putObject("NodeMeta")
        .put(RemoteCatalog.COPY_KEY, "true")
        .put(RemoteCatalog.ID_KEY, copy.id());
    request.set("Service", definition);
    request
        .putObject("Check")
        .put("CheckID", CheckLabel.defaultId(service.id(), 0, 1))
        .put("Name", CheckLabel.defaultName(service.name()))
        .put("ServiceID", service.id())
        .put("Status", copy.health().text())
        .put("Notes", "The instance's health in Muster");
    requireRecognizable(request, copy);
    if (NEWER_FIELDS.stream().anyMatch(definition::has)) {
      ObjectNode full = request.deepCopy();
      if (definition.has("Ports")) {
        full.withObjectProperty("Service").remove("Port"); // Consul accepts only one of the two.
      }
      RemoteResponse response = server.send("PUT", "/v1/catalog/register", full.toString());
      if (response.status() != 400) {
        CopyWrites.requireAccepted(response);
        return;
      }
      definition.remove(NEWER_FIELDS);
    }
    write("register", request);
  }

  /**
   * Converts a registration as if Consul had listed it, and rejects it if the mark would be lost.
   */
  private static void requireRecognizable(ObjectNode request, RemoteInstance copy) {

    var readBack = new ListingBuilder();
    readBack.add(
        copy.service(),
        copy.id(),
        () ->
            new RemoteInstance(
                copy.service(),
                copy.id(),
                RemoteCatalog.instance(request, request.path("Service")),
                copy.health(),
                ""));
    CopyWrites.requireRecognizable(readBack.build(), copy);
  }

  @Override
  public void remove(RemoteInstance copy) {
    write("deregister", node(copy));
  }

  private void write(String operation, ObjectNode request) {
    CopyWrites.requireAccepted(server.send("PUT", "/v1/catalog/" + operation, request.toString()));
  }

  /**
   * Returns a request that names the copy's node. The name depends only on the bridge's id and the
   * copy's service and id, so every leader computes the same one.
   */
  private ObjectNode node(RemoteInstance copy) {
    String bridgeId = CopyWrites.mark(copy).bridgeId();
    return JsonNodeFactory.instance
        .objectNode()
        .put("Datacenter", settings.datacenter())
        .put(
            "Node",
            "muster-" + InstanceIds.uuid(bridgeId + "/" + copy.service() + "/" + copy.id()));
  }

  /**
   * Returns the metadata without the entries that would make Consul reject the whole copy. The mark
   * is added first, so the limit on the number of entries never drops it.
   */
  private static ObjectNode acceptedMeta(Map<String, String> meta) {
    ObjectNode accepted =
        JsonNodeFactory.instance.objectNode().put(OriginMark.KEY, meta.get(OriginMark.KEY));
    meta.forEach((key, value) -> {
      if (accepted.size() < META_ENTRIES_MAX
          && META_KEY.matcher(key).matches()
          && value.getBytes(UTF_8).length <= META_VALUE_BYTES_MAX) {
        accepted.put(key, value);
      }
    });
    return accepted;
  }
}
