package dev.muster.client;

import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.codec.Json;
import dev.muster.client.internal.transport.ApiPaths;
import dev.muster.client.internal.transport.ApiResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The response to a batch poll.
 *
 * @param revision the store revision that it was read from
 * @param changed the items that differ from the polled revisions, by path
 * @param more whether further changed items did not fit in the response
 */
record BatchPollResponse(long revision, Map<String, ResourceSnapshot> changed, boolean more) {

  /**
   * Parses a 200 response.
   *
   * @throws MusterException {@link MusterException#INVALID_ANSWER} if it is malformed
   */
  static BatchPollResponse of(ApiResponse response) {
    try {
      Map<String, @Nullable Object> body = Json.object(response.body());
      if (!(body.get("revision") instanceof Long revision)
          || !(body.get("changed") instanceof List<?> list)
          || !(body.get("more") instanceof Boolean more)) {
        throw new Json.MalformedException("'revision', 'changed' and 'more' are expected");
      }
      Map<String, ResourceSnapshot> changed = new HashMap<>();
      for (Object each : list) {
        if (!(each instanceof Map<?, ?> item)
            || !(item.get("namespace") instanceof String namespace)
            || !(item.get("name") instanceof String name)) {
          throw new Json.MalformedException("an item in the response has no name");
        }
        ResourceSnapshot snapshot = snapshot(response.cluster(), revision, item);
        // The response does not say which of its items is the secret.
        changed.put(
            ApiPaths.item(namespace, name),
            response.revealsSecret() && snapshot.exists() ? snapshot.asSecret() : snapshot);
      }
      return new BatchPollResponse(revision, changed, more);
    } catch (Json.MalformedException | IllegalArgumentException e) {
      throw new MusterException(
          MusterException.INVALID_ANSWER, response.server() + ": " + e.getMessage());
    }
  }

  private static ResourceSnapshot snapshot(String cluster, long asOf, Map<?, ?> item)
      throws Json.MalformedException {
    if (!(item.get("revision") instanceof Long modified) || modified < 0 || modified > asOf) {
      throw new Json.MalformedException("an item in the response has no revision");
    }
    if (modified == 0) {
      return ResourceSnapshot.absent(cluster, asOf);
    }
    String type =
        item.get("contentType") instanceof String text ? text : ResourceSnapshot.TYPE_UNKNOWN;
    if (item.get("content") instanceof String text) {
      byte[] content = text.getBytes(StandardCharsets.UTF_8);
      return new ResourceSnapshot(cluster, asOf, modified, type, content);
    }
    if (item.get("contentBase64") instanceof String base64) {
      byte[] content = Base64.getDecoder().decode(base64);
      return new ResourceSnapshot(cluster, asOf, modified, type, content);
    }
    throw new Json.MalformedException("an item in the response has no content");
  }
}
