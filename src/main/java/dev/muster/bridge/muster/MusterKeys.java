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
  private final List<String> prefixes;
  private final String path;
  private String version = "";

  MusterKeys(RemoteServer server, String remoteNamespace, List<String> prefixes) {
    this.server = server;
    this.path =
        RemoteServer.encode(
            "/api/v1/namespaces/%s/snapshot?prefixes=%s&",
            remoteNamespace, String.join("\n", prefixes));
    this.prefixes = prefixes;
  }

  @Override
  public Listing list(State state, String namespace) {
    RemoteResponse response = server.send("GET", path + "versionOnly=false", "");
    if (response.status() == 400) {
      throw response.failure(
          "HTTP 400: a prefix is invalid, or the items exceed a snapshot's limits");
    }
    // A response that lacks one of these must not look like an empty namespace.
    List.of("/items", "/schemas", "/upstream", "/epoch").forEach(response::json);
    version = response.json("/version").asText();
    try {
      return JSON.treeToValue(response.json(""), ConfigSnapshot.class).toListing(state, namespace);
    } catch (JsonProcessingException mayContainSecrets) {
      throw response.failure("an unexpected response: check the URL and the type");
    }
  }

  @Override
  public boolean hasChanged() {
    return !server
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
