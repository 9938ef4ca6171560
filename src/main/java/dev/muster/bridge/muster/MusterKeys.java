package dev.muster.bridge.muster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.bridge.follow.ConfigSnapshot;
import dev.muster.bridge.follow.RemoteKeys;
import dev.muster.outbound.RemoteResponse;
import dev.muster.outbound.RemoteServer;
import dev.muster.store.core.State;
import java.util.List;

/** Reads the configuration of a namespace in another region, as one {@link ConfigSnapshot}. */
final class MusterKeys implements RemoteKeys {
  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  private final RemoteServer server;
  private final String remoteNamespace;
  private final List<String> prefixes;
  private String path = "";
  private String version = "";

  /**
   * Creates a client.
   *
   * @param remoteNamespace the followed namespace, or empty if it has the name of the follower's
   */
  MusterKeys(RemoteServer server, String remoteNamespace, List<String> prefixes) {
    this.server = server;
    this.remoteNamespace = remoteNamespace;
    this.prefixes = prefixes;
  }

  @Override
  public Listing list(State state, String namespace) {
    path =
        RemoteServer.encode(
            "/api/v1/namespaces/%s/snapshot?prefixes=%s&",
            remoteNamespace.isEmpty() ? namespace : remoteNamespace, String.join("\n", prefixes));
    RemoteResponse response = server.send("GET", path + "versionOnly=false", "");
    if (response.status() == 400) {
      throw response.failure(
          "HTTP 400: a prefix is invalid, or the items exceed a snapshot's limits");
    }
    // A response that lacks one of the lists must not look like an empty namespace.
    List.of("/items", "/schemas", "/upstream").forEach(response::json);
    version = response.json("/version").asText();
    try {
      return JSON.treeToValue(response.json(""), ConfigSnapshot.class).toListing(state, namespace);
    } catch (JsonProcessingException mayContainSecrets) {
      throw response.failure("an unexpected response: check the URL and the type");
    }
  }

  @Override
  public boolean hasChanged() {
    return path.isEmpty()
        || !server
            .send("GET", path + "versionOnly=true", "")
            .json("/version")
            .asText()
            .equals(version);
  }

  @Override
  public boolean selects(String item) {
    return ConfigSnapshot.selects(prefixes, item);
  }

  /** A snapshot is refused if a permission would hide an item, so a missing item does not exist. */
  @Override
  public boolean isDeleted(String item) {
    return true;
  }
}
