package dev.muster.cluster;

import static dev.muster.cluster.Servers.HTTP;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that {@code muster compare consul} finds the differences from a real Consul. */
class ConsulCompareIT {
  private static final String SERVICE =
      """
      {"ID": "%s", "Name": "compared", "Address": "127.0.0.2", "Port": 80, "Tags": ["a", "b"],
       "Meta": {"team": "shop"}, "Check": {"TTL": "10m", "Status": "passing"}}
      """;

  private final URI consul = Servers.consul();
  private final URI muster = Servers.muster();

  @Test
  void reportsChangedAndMissingEntries() throws IOException {
    HTTP.put(muster, "/api/v1/namespaces/default", "").expect(200, 201);
    try {
      for (URI server : List.of(consul, muster)) {
        put(server, "kv/compared/", "");
        put(server, "kv/compared/a%20b+%C3%A4?flags=7", "1");
        put(server, "kv/compared/db/password", "first");
        put(server, "agent/service/register", SERVICE.formatted("compared-1"));
      }
      assertEquals(List.of(), differences());

      put(consul, "kv/compared/old", "1");
      put(muster, "kv/compared/new", "1");
      put(muster, "kv/compared/a%20b+%C3%A4", "2");
      put(muster, "kv/compared/db/password", "second");
      put(muster, "agent/check/fail/service:compared-1", "");
      put(consul, "agent/service/register", SERVICE.formatted("compared-2"));
      assertEquals(
          List.of(
              "key compared/a b+ä Flags: 7, 0",
              "key compared/a b+ä Value: 1, 2",
              "key compared/db/password Value: (masked), (masked)",
              "key compared/new -: -, present",
              "key compared/old -: present, -",
              "service compared instance compared-1 at 127.0.0.2 Health: passing, critical",
              "service compared instance compared-2 at 127.0.0.2 -: present, -"),
          differences());
    } finally {
      for (URI server : List.of(consul, muster)) {
        HTTP.delete(server, "/v1/kv/compared/?recurse");
        HTTP.put(server, "/v1/agent/service/deregister/compared-1", "");
        HTTP.put(server, "/v1/agent/service/deregister/compared-2", "");
      }
    }
  }

  /** Returns the differences in this test's data. Other tests share the servers. */
  private List<String> differences() throws IOException {
    var run = CompareCommand.run("consul", consul, muster, "--only=* compared*");
    assertEquals(run.differences().isEmpty() ? 0 : 1, run.exit(), run::toString);
    return run.differences();
  }

  private static void put(URI server, String path, String body) throws IOException {
    HTTP.put(server, "/v1/" + path, body).expect(200);
  }
}
