package dev.muster.protocol.eureka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.protocol.rest.Http;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.path.json.JsonPath;
import io.vertx.core.json.Json;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
class EurekaTest {
  private static final String XML = "application/xml";

  private EurekaApi eureka;

  @BeforeEach
  void createNamespace() {
    eureka = new EurekaApi(Http.createNamespace(), "");
  }

  @Test
  void storesOnlyWhatCannotBeDerived() {
    eureka.register(
        "a",
        "'hostName':'cart-a','vipAddress':'cart','lastDirtyTimestamp':'5','securePort':{'$':443,'@enabled':false},"
            + "'metadata':{'@class':'Map','zone':'eu-1a','weight':7,'eureka.status':'DOWN'}");
    JsonPath stored = stored();
    assertEquals(
        Map.of(
            "zone",
            "eu-1a",
            "weight",
            "7",
            "eureka.hostName",
            "cart-a",
            "eureka.lastDirtyTimestamp",
            "5"),
        stored.getMap("metadata"));
    assertEquals(
        List.of("127.0.0.1", "8080", "eu-1a", "7", "90"),
        values(stored, "address", "port", "zone", "weight", "ttlSeconds"));
    assertEquals(
        Map.of("zone", "eu-1a", "weight", "7"),
        eureka.get("v2/instances/a").getMap("instance.metadata"));
  }

  @ParameterizedTest
  @CsvSource({
    "192.0.2.7, 192.0.2.7",
    "2001:db8::7, 2001:db8::7",
    "[2001:db8::7], 2001:db8::7",
    "3f2a1bc9d0e1, 172.17.0.2",
    "0.0.0.0, 172.17.0.2"
  })
  void anIpAddressInTheHostNameIsTheAddress(String hostName, String address) {
    eureka.register("a", "'hostName':'%s','ipAddr':'172.17.0.2'".formatted(hostName));
    assertEquals(address, stored().getString("address"));
    assertEquals(
        List.of(hostName, "172.17.0.2"), values(eureka.instance("a"), "hostName", "ipAddr"));
  }

  @Test
  void mapsTheSecurePort() {
    eureka.register("a", "'securePort':{'$':'8443','@enabled':'true'}");
    assertEquals(
        List.of("8443", "[https, http]", "[8443, 8080]", "true"),
        values(stored(), "port", "ports.name", "ports.port", "metadata.secure"));
    assertEquals(Map.of(), eureka.instance("a").getMap("metadata"));
  }

  @Test
  void listsOtherProtocolsInstancesDespiteMalformedMetadata() {
    eureka.rest(
        "PUT",
        "Cart/instances/a",
        "{'address':'127.0.0.2','port':8443,'zone':'b','weight':3,"
            + "'metadata':{'secure':'true','eureka.port':'x','eureka.instanceId':'b','eureka.dataCenterInfo.name':'Moon'}}");
    JsonPath listed = eureka.instance("a");
    assertEquals(
        List.of("a", "CART", "UP", "MyOwn"),
        values(listed, "instanceId", "app", "status", "dataCenterInfo.name"));
    assertEquals(Map.of("$", 8443, "@enabled", "true"), listed.getMap("securePort"));
    assertEquals(Map.of("$", 8443, "@enabled", "false"), listed.getMap("port"));
    assertEquals(Map.of("secure", "true", "zone", "b", "weight", "3"), listed.getMap("metadata"));
    eureka.register("b", "");
    assertEquals(
        List.of("a", "b"), eureka.get("apps/cart").getList("application.instance.instanceId"));
    assertEquals(List.of("CART"), eureka.get("apps").getList("applications.application.name"));
  }

  @Test
  void acceptsAnyInstanceIdAndAWildcardAddress() {
    eureka.register("my pc/[1]", "'ipAddr':'0.0.0.0','hostName':'localhost'");
    String id = "my%20pc%2F%5B1%5D";
    assertEquals("my pc/[1]", eureka.instance(id).getString("instanceId"));
    assertEquals(
        List.of("localhost"),
        eureka.rest("GET", "cart/instances", "").getList("instances.address"));
    eureka.send(200, "PUT", "apps/CART/" + id, "");
    eureka.send(200, "DELETE", "apps/CART/" + id, "");
    assertEquals("", eureka.send(404, "PUT", "apps/CART/" + id, ""));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, -1, 70_000})
  void acceptsSameRegistrationsAsEureka(int port) {
    Map<String, String> metadata =
        new TreeMap<>(Map.of("long", "x".repeat(2_048), "version", "a\nb"));
    IntStream.range(0, 70).forEach(i -> metadata.put("k" + i, "v"));
    String members =
        "'app':'MY APP','hostName':'my pc','ipAddr':'0.0.0.0','port':%d,'metadata':%s"
            .formatted(port, Json.encode(metadata));
    eureka.send(204, "POST", "apps/MY%20APP", EurekaApi.registration("a", members));
    eureka.send(200, "PUT", "apps/MY%20APP/a", "");
    JsonPath listed = eureka.get("apps/my%20app").setRootPath("application.instance[0]");
    assertEquals(
        List.of("MY APP", "my pc", "0.0.0.0"), values(listed, "app", "hostName", "ipAddr"));
    assertEquals(port, listed.getMap("port").get("$"));
    assertEquals(metadata, listed.getMap("metadata"));
    assertEquals(
        List.of("unknown.invalid", "0"),
        values(eureka.rest("GET", "my$20app/instances/a", ""), "address", "port"));
    assertEquals(
        List.of(),
        eureka.api("GET", "/prometheus/sd?namespace=" + eureka.namespace(), "").getList(""));
  }

  @Test
  void removingAnOverrideAsksTheClientForItsStatus() {
    eureka.register("a", "'status':'DOWN'");
    eureka.send(200, "PUT", "apps/CART/a/status?value=UP", "");
    eureka.send(200, "DELETE", "apps/CART/a/status", "");
    assertStatus("UNKNOWN", "UNKNOWN");
    eureka.send(404, "PUT", "apps/CART/a", "");
    eureka.register("a", "'status':'DOWN'");
    assertStatus("DOWN", "UNKNOWN");
  }

  @Test
  void heartbeatsAndStaleRegistrationsChangeNothing() {
    eureka.register("a", "'lastDirtyTimestamp':10");
    long revision = stored().getLong("revision");
    eureka.send(200, "PUT", "apps/CART/a?lastDirtyTimestamp=9", "");
    eureka.send(200, "PUT", "apps/CART/a?lastDirtyTimestamp=10", "");
    eureka.send(404, "PUT", "apps/CART/a?lastDirtyTimestamp=11", "");
    eureka.register("a", "'lastDirtyTimestamp':10");
    eureka.register("a", "'lastDirtyTimestamp':9,'status':'DOWN'");
    assertEquals(revision, stored().getLong("revision"));
  }

  @Test
  void aStartingInstanceIsNeverHealthy() {
    eureka.register("a", "'status':'STARTING'");
    eureka.send(200, "PUT", "apps/CART/a", "");
    assertEquals(stored().getLong("createdRevision"), stored().getLong("revision"));
    eureka.send(200, "PUT", "apps/CART/a/metadata?team=shop", "");
    assertEquals("critical", stored().getString("health"));
    assertStatus("STARTING", "UNKNOWN");
    eureka.send(200, "PUT", "apps/CART/a/status?value=UP", "");
    assertEquals("passing", stored().getString("health"));
    assertStatus("UP", "UP");
    eureka.rest("PUT", "cart/instances/a/lease", "{'status':'fail'}");
    assertStatus("DOWN", "UNKNOWN");
  }

  @Test
  void anOverrideIsADrainThatSurvivesANewLease() {
    eureka.register("a", "");
    eureka.send(200, "PUT", "apps/CART/a/status?value=DOWN", "");
    eureka.register("a", "'leaseInfo':{'durationInSecs':120}");
    assertEquals(List.of("true", "120"), values(stored(), "draining", "ttlSeconds"));
    assertStatus("DOWN", "DOWN");
    eureka.rest("DELETE", "cart/instances/a/drain", "");
    assertStatus("UP", "UNKNOWN");
  }

  @Test
  void drainsAnotherProtocolsInstanceWithoutRewritingIt() {
    eureka.rest(
        "PUT",
        "cart/instances/a",
        "{'address':'127.0.0.2','port':80,'tags':['x'],'ephemeral':false}");
    eureka.send(200, "PUT", "apps/CART/a/status?value=OUT_OF_SERVICE", "");
    assertStatus("OUT_OF_SERVICE", "OUT_OF_SERVICE");
    eureka.send(400, "PUT", "apps/CART/a/metadata?team=shop", "");
    eureka.send(200, "DELETE", "apps/CART/a/status", "");
    assertStatus("UP", "UNKNOWN");
    assertEquals(List.of("[x]", "[:]"), values(stored(), "tags", "metadata"));
  }

  @Test
  void concurrentEditsAreAllKept() {
    eureka.register("a", "");
    String base = "/ns/" + eureka.namespace() + "/eureka/apps/CART/a/";
    Stream.of(
            "metadata?a=1",
            "metadata?b=2",
            "status?value=OUT_OF_SERVICE",
            "metadata?c=3",
            "metadata?d=4")
        .map(edit -> Http.putAsync(base + edit, "Accept", "*/*"))
        .toList()
        .forEach(response -> assertEquals(200, response.join().statusCode()));
    assertEquals(
        Map.of("a", "1", "b", "2", "c", "3", "d", "4"), eureka.instance("a").getMap("metadata"));
    assertStatus("OUT_OF_SERVICE", "OUT_OF_SERVICE");
  }

  @Test
  void anyMetadataSurvivesXml() {
    eureka.register(
        "a",
        "'metadata':{'$':'<&>','@x':'','1 a/b:c_d':'é','metadata':'m','overriddenStatus':'o','😀':'😀'}");
    Map<String, String> metadata = eureka.instance("a").getMap("metadata");
    assertEquals(6, metadata.size());
    String xml = eureka.send(200, "GET", "apps/CART/a", "", "*/*");
    eureka.send(200, "DELETE", "apps/CART/a", "");
    eureka.send(204, "POST", "apps/CART", xml, XML);
    assertEquals(metadata, eureka.instance("a").getMap("metadata"));
  }

  @Test
  void rejectsBadInputNamingTheCause() {
    Map.of(
            "'app':'PAY'",
            "app",
            "'hostName':null",
            "hostName",
            "'port':{'$':'x'}",
            "port",
            "'metadata':{'a':[]}",
            "metadata",
            "'lastDirtyTimestamp':-1",
            "lastDirtyTimestamp")
        .forEach((members, cause) -> {
          String error =
              eureka.send(400, "POST", "apps/CART", EurekaApi.registration("a", members));
          assertTrue(error.contains(cause), error);
        });
    for (String xml :
        List.of(
            "",
            "<instance>",
            "<!DOCTYPE instance [<!ENTITY a 'b'>]><instance/>",
            "<a>".repeat(10_000))) {
      assertTrue(eureka.send(400, "POST", "apps/CART", xml, XML).contains("XML"));
    }
    assertTrue(
        eureka.send(400, "PUT", "apps/CART/a/status?value=ASLEEP", "").contains("OUT_OF_SERVICE"));
    eureka.send(404, "GET", "apps/CART", "");
  }

  private JsonPath stored() {
    return eureka.rest("GET", "cart/instances/a", "");
  }

  private void assertStatus(String status, String override) {
    assertEquals(
        List.of(status, override), values(eureka.instance("a"), "status", "overriddenStatus"));
  }

  private static List<String> values(JsonPath json, String... paths) {
    return Stream.of(paths).map(json::getString).toList();
  }
}
