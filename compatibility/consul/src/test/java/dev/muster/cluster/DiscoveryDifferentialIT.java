package dev.muster.cluster;

import static dev.muster.cluster.Servers.HTTP;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Sends the same requests to Muster and to Consul, and compares the responses after every write.
 */
class DiscoveryDifferentialIT {
  private static final String REGISTER = "agent/service/register";
  private static final String CONSUL_NODE = "reference";
  private static final String MUSTER_NODE = "127.0.0.1";
  private static final Set<String> IGNORED =
      Set.of("CreateIndex", "ModifyIndex", "ContentHash", "Definition");
  private static final List<String> QUERIES =
      List.of(
          "health/service/diff",
          "health/service/diff?passing",
          "health/service/diff?tag=A&tag=b",
          "health/checks/diff",
          "catalog/service/diff",
          "agent/services" + filter("Service matches `^diff`"),
          "agent/checks" + filter("ServiceName == diff"),
          "health/state/critical" + filter("ServiceName == diff"));
  private static final String FIRST =
      """
      {'ID':'d1','Name':'diff','Address':'127.0.0.2','Port':80,'Tags':['b','a'],'Meta':{'env':'prod'},
       'Weights':{'Passing':5,'Warning':2},'Check':{'TTL':'10m','Notes':'note'}}
      """;
  private static final String SECOND =
      "{'id':'d2','name':'diff','tags':null,'enable_tag_override':true}";

  private final URI muster = Servers.muster();
  private final URI consul = Servers.consul();

  @AfterEach
  void deregister() throws IOException {
    for (URI server : List.of(muster, consul)) {
      for (String id : List.of("d1", "d2")) {
        HTTP.put(server, "/v1/agent/service/deregister/" + id, "").expect(200, 404);
      }
    }
  }

  @Test
  void agentServicesAndChecks() throws IOException {
    write(REGISTER, FIRST);
    write(REGISTER, SECOND);
    compare("agent/service/d1");
    write("agent/check/warn/service:d1?note=slow", "");
    compare("agent/health/service/id/d1?format=text");
    write("agent/check/update/service:d1", "{'Status':'passing','Output':'fine'}");
    write("agent/check/pass/service:d1?note=better", "");
    write(REGISTER, FIRST.replace("80", "81").replace("10m", "9m"));
    write("agent/service/maintenance/d2?enable=true&reason=upgrade", "");
    write("agent/check/register", "{'Name':'own','ServiceID':'d2','TTL':'10m','Status':'passing'}");
    write(REGISTER, SECOND);
    write("agent/service/maintenance/d2?enable=false", "");
    write("agent/check/fail/own?note=broken", "");
    compare("agent/health/service/name/diff?format=text");
    write("agent/check/deregister/own", "");
    write(REGISTER + "?replace-existing-checks=true", "{'ID':'d1','Name':'diff'}");
    write(REGISTER, "{'ID':'d2','Name':'diff-renamed'}");
    write("agent/service/deregister/d1", "");
  }

  @Test
  void externalServices() throws IOException {
    String node = "{'Node':'ext','Address':'127.0.0.9','NodeMeta':{'rack':'r1'},";
    write(
        "catalog/register",
        node
            + "'Service':{'Service':'diff','Port':5432},'Check':{'Name':'up','ServiceID':'diff'}}");
    write(
        "catalog/register",
        node + "'Check':{'Name':'up','ServiceID':'diff','Status':'passing','Output':'ok'}}");
    List<String> queries =
        List.of(
            "catalog/datacenters",
            "catalog/node/ext",
            "catalog/node-services/ext",
            "health/node/ext",
            "catalog/nodes?node-meta=rack:r1",
            "catalog/services?node-meta=rack:r1",
            "health/service/diff?node-meta=rack:r2");
    queries.forEach(this::compare);
    write("catalog/deregister", "{'Node':'ext','CheckID':'up'}");
    write("catalog/deregister", "{'Node':'ext'}");
    queries.forEach(this::compare);
  }

  @Test
  void filters() throws IOException {
    write(REGISTER, FIRST);
    write(REGISTER, SECOND);
    """
    Service.Port == 80
    Service.Port != 80 and Service.EnableTagOverride == true
    a in Service.Tags
    Service.Tags not contains "a"
    Service.Tags is empty
    Service.Meta is not empty
    env in Service.Meta
    Service.Meta["env"] == `prod`
    Service.Meta.env != prod
    env in Service.Meta and Service.Meta.env matches "^pr"
    Service.ID not matches "1$"
    "1" in Service.ID
    Service.Kind == ""
    Service.Connect.Native == false
    Service.Proxy.DestinationServiceName == ""
    Service.Proxy.LocalServicePort != 0
    Service.Proxy.Expose.Checks == 0
    Service.Proxy.Upstreams is empty
    Service.Meta.absent == ""
    Service.Weights.Passing == 5
    Checks.Status == passing
    Checks.Status != passing
    not Checks.Status == critical
    Service.ID == d1 or Service.ID == d2 and Service.Port == 1
    (Service.ID == d1 or Service.ID == d2) and Service.Port == 0
    """
        .lines()
        .forEach(expression -> compare("health/service/diff" + filter(expression)));
  }

  private static String filter(String expression) {
    return "?filter=" + URLEncoder.encode(expression, StandardCharsets.UTF_8);
  }

  private void write(String endpoint, String body) throws IOException {
    String json = body.replace('\'', '"');
    assertEquals(
        HTTP.put(consul, "/v1/" + endpoint, json).expect(200).text().strip(),
        HTTP.put(muster, "/v1/" + endpoint, json).expect(200).text());
    QUERIES.forEach(this::compare);
  }

  /**
   * Retries until the responses match, because Consul's agent updates its catalog asynchronously.
   */
  private void compare(String query) {
    Object[] seen = new Object[2];
    Await.until(
        Duration.ofSeconds(20),
        () -> query + "\nConsul: " + seen[0] + "\nMuster: " + seen[1],
        () -> {
          seen[0] = read(consul, query);
          seen[1] = read(muster, query);
          return seen[0].equals(seen[1]);
        });
  }

  private static List<Object> read(URI server, String query) throws IOException {
    var response = HTTP.get(server, "/v1/" + query);
    boolean json = response.headers().firstValue("Content-Type").orElse("").contains("json");
    return List.of(response.status(), json ? normalize(response.json()) : response.text());
  }

  /** Drops indexes, a node's generated fields, and the difference between null and empty. */
  static Object normalize(JsonNode json) {
    if (json.isArray()) {
      return json.valueStream().map(DiscoveryDifferentialIT::normalize).toList();
    }
    if (!json.isObject()) {
      return json.toString().replace(CONSUL_NODE, MUSTER_NODE);
    }
    Map<String, Object> fields = new TreeMap<>();
    json.forEachEntry((name, value) -> fields.put(name, normalize(value)));
    fields.keySet().removeAll(IGNORED);
    fields.remove("consul-network-segment");
    if (json.has("Datacenter")) {
      fields.keySet().removeAll(Set.of("ID", "TaggedAddresses"));
    }
    fields.values().removeAll(List.of("null", List.of(), Map.of()));
    return fields;
  }
}
