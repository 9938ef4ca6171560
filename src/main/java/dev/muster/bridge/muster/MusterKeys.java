package dev.muster.bridge.muster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.bridge.follow.ConfigSnapshot;
import dev.muster.bridge.follow.NamespaceSetup;
import dev.muster.bridge.follow.RegionKeys;
import dev.muster.outbound.RemoteResponse;
import dev.muster.outbound.RemoteServer;
import java.util.List;

/** Reads the configuration of a namespace in another region, as one {@link ConfigSnapshot}. */
public final class MusterKeys implements RegionKeys {
  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  private final RemoteServer server;
  private final List<String> prefixes;
  private final String namespacePath;
  private final boolean wantsAccess;
  private String version = "";

  public MusterKeys(
      RemoteServer server, String remoteNamespace, List<String> prefixes, boolean wantsAccess) {
    this.server = server;
    this.namespacePath = RemoteServer.encode("/api/v1/namespaces/%s", remoteNamespace);
    this.prefixes = prefixes;
    this.wantsAccess = wantsAccess;
  }

  private RemoteResponse request(boolean versionOnly) {
    String query =
        prefixes.isEmpty()
            ? "/standby?access=" + wantsAccess
            : RemoteServer.encode("?prefixes=%s", String.join("\n", prefixes));
    RemoteResponse response =
        server.send("GET", namespacePath + "/snapshot" + query + "&versionOnly=" + versionOnly, "");
    if (response.isMissing()) {
      throw response.failure(
          "HTTP 404: check the URL and 'remoteNamespace', and that the region runs Muster 0.9.0 or later");
    }
    return response;
  }

  @Override
  public ConfigSnapshot snapshot() {
    RemoteResponse response = request(false);
    if (response.status() == 400) {
      throw response.failure(
          "HTTP 400: a prefix is invalid, or the items exceed a snapshot's limits");
    }
    // A response that lacks one of these must not look like an empty namespace.
    List.of("/items", "/schemas", "/upstream", "/epoch").forEach(response::json);
    version = response.json("/version").asText();
    return read(response, ConfigSnapshot.class);
  }

  private static <T> T read(RemoteResponse response, Class<T> type) {
    try {
      return JSON.treeToValue(response.json(""), type);
    } catch (JsonProcessingException mayContainSecrets) {
      throw response.failure("an unexpected response: check the URL and the type");
    }
  }

  @Override
  public boolean hasChanged() {
    return !request(true).json("/version").asText().equals(version);
  }

  @Override
  public NamespaceSetup.LabelSnapshot label(String name) {
    RemoteResponse response =
        server.send(
            "GET", namespacePath + RemoteServer.encode("/snapshot/label?name=%s", name), "");
    response.json("/items");
    var label = read(response, NamespaceSetup.LabelSnapshot.class);
    response.release();
    return label;
  }

  @Override
  public void announcePromotion(String id) {
    String body = JSON.createObjectNode().put("promotion", id).toString();
    server.send("PUT", namespacePath + "/region/superseded", body).requireSuccess();
  }
}
