package dev.muster.bench;

import dev.muster.bench.Wrk.Request;

/**
 * The equivalent requests of Muster's and Consul's HTTP APIs.
 *
 * @param items the path prefix of configuration items
 * @param staleQuery the query that lets a node read its own state
 * @param registration registers the instance {@code i{serial}} of the service {@code s{key}}
 * @param instances lists the healthy instances of the service {@code slisted}
 */
record HttpApi(
    String name,
    String items,
    String staleQuery,
    Request registration,
    Request instances,
    LongPolls.Protocol longPolls) {
  static final HttpApi REST =
      new HttpApi(
          "REST",
          Instances.NAMESPACE + "/configs/",
          "",
          Request.putJson(
              Instances.NAMESPACE + "/services/s{key}/instances/i{serial}",
              "{\"address\":\"10.0.0.7\",\"port\":8443,\"ttlSeconds\":3600}"),
          Request.get(Instances.NAMESPACE + "/services/slisted/instances?health=passing"),
          LongPolls.Protocol.REST);

  /** Registers through the catalog, which is replicated. An agent would only queue the write. */
  static final HttpApi CONSUL =
      new HttpApi(
          "Consul's API",
          "/v1/kv/",
          "?stale",
          Request.putJson(
              "/v1/catalog/register",
              "{\"Node\":\"host-{key}\",\"Address\":\"10.0.0.7\","
                  + "\"Service\":{\"ID\":\"i{serial}\",\"Service\":\"s{key}\",\"Port\":8443}}"),
          Request.get("/v1/health/service/slisted?passing"),
          LongPolls.Protocol.CONSUL);

  /** Writes 150 new bytes to one of 1,000 keys. */
  Request write() {
    return write("k{key}");
  }

  Request write(String key) {
    return new Request("PUT", items + key, "{serial}" + "x".repeat(138), "text/plain");
  }

  Request read() {
    return Request.get(items + "k{key}");
  }

  Request staleRead() {
    return Request.get(items + "k{key}" + staleQuery);
  }

  /** Registers one of the instances that {@link #instances} returns. */
  Request listedRegistration(int serial) {
    return Request.putJson(
        listed(registration.path(), serial), listed(registration.body(), serial));
  }

  private static String listed(String template, int serial) {
    return template.replace("{key}", "listed").replace("{serial}", Integer.toString(serial));
  }
}
