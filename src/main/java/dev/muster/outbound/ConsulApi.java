package dev.muster.outbound;

/**
 * The requests to a Consul datacenter, which bridges and comparisons share. Each reads the
 * responses itself.
 *
 * @param datacenter empty for the server's own
 */
public record ConsulApi<R extends ApiResponse>(HttpApi<R> server, String datacenter) {
  /** Returns the index of the last change that concerns a response, or "" if it has none. */
  public static String index(ApiResponse response) {
    return response.header("X-Consul-Index");
  }

  /** Returns whether Consul says that it has left out what the token may not read. */
  public static boolean isFiltered(ApiResponse response) {
    return response.header("X-Consul-Results-Filtered-By-ACLs").equals("true");
  }

  /**
   * Returns whether Consul itself answered 404. That of a proxy or another product has no index.
   */
  public static boolean isMissing(ApiResponse response) {
    return response.isMissing() && !index(response).isEmpty();
  }

  /** Reads a key, or with the query "recurse" or "keys" all that start with it. */
  public R key(String key, String query) {
    return get(RemoteServer.encode("/kv/%s", key).replace("%2F", "/"), query);
  }

  /** Lists the names of the services. The query may be empty. */
  public R services(String query) {
    return get("/catalog/services", query);
  }

  /** Lists a service's instances with their nodes and checks. */
  public R instances(String service) {
    return get(RemoteServer.encode("/health/service/%s", service), "");
  }

  /** Reads a path below {@code /v1}. The path and the query must already be encoded. */
  public R get(String path, String query) {
    String dc = datacenter.isEmpty() ? "" : RemoteServer.encode("dc=%s", datacenter);
    String whole = query.isEmpty() || dc.isEmpty() ? query + dc : query + "&" + dc;
    return server.send("GET", "/v1" + path + (whole.isEmpty() ? "" : "?" + whole), "");
  }
}
