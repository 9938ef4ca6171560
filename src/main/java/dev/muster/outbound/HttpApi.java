package dev.muster.outbound;

import java.util.Map;

/**
 * Sends requests to another server: from a node through {@link RemoteServer}, or from the command
 * line. A request blocks, and returns the response whatever its status is.
 */
public interface HttpApi<R extends ApiResponse> {
  String JSON = "application/json";
  String FORM = "application/x-www-form-urlencoded";

  /** Sends a request to a path that is already encoded. The body is empty for none. */
  R send(String method, String path, String contentType, String body, Map<String, String> headers);

  default R send(String method, String path, String json) {
    return send(method, path, JSON, json, Map.of());
  }

  /** Reads a path, in which each {@code %s} stands for an argument that is percent-encoded. */
  default R get(String template, Object... arguments) {
    return send("GET", RemoteServer.encode(template, arguments), "");
  }

  /** Posts a form to a path. Both must already be encoded. */
  default R postForm(String path, String form) {
    return send("POST", path, FORM, form, Map.of());
  }
}
