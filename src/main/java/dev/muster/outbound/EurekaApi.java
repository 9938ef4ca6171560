package dev.muster.outbound;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * The requests to a Eureka server, which bridges and comparisons share. Each reads the responses
 * itself.
 */
public record EurekaApi<R extends ApiResponse>(HttpApi<R> server) {
  /** Reads the whole registry, which Eureka serves from a cache. */
  public R registry() {
    return server.get("/apps");
  }

  /** Reads the changes of the last three minutes, which have a cache of their own. */
  public R delta() {
    return server.get("/apps/delta");
  }

  /** Reads one instance. Eureka serves it without a cache. */
  public R instance(String app, String id) {
    return server.send("GET", path(app, id), "");
  }

  public R register(String app, JsonNode instance) {
    String body = "{\"instance\":" + instance + "}";
    return server.send("POST", RemoteServer.encode("/apps/%s", app), body);
  }

  public R renew(String app, String id, long dirtyMillis) {
    return server.send("PUT", path(app, id) + "?lastDirtyTimestamp=" + dirtyMillis, "");
  }

  public R cancel(String app, String id) {
    return server.send("DELETE", path(app, id), "");
  }

  private static String path(String app, String id) {
    return RemoteServer.encode("/apps/%s/%s", app, id);
  }
}
