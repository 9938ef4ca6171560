package dev.muster.protocol.nacos;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.is;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.service.config.ContentHashService;
import dev.muster.service.watch.WaitingCalls;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.RestAssured;
import io.restassured.path.json.JsonPath;
import jakarta.inject.Inject;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuarkusTest
class NacosHttpTest {
  private static final String CART = "serviceName=cart&ip=127.0.0.1&port=80";

  @Inject WaitingCalls waiting;

  private String namespace;

  @BeforeEach
  void createNamespace() {
    namespace = uniqueNamespace();
  }

  @Test
  void publishesAndReadsWithEveryApiVersion() {
    assertEquals(
        "true", ok("POST", "v1/cs/configs", "dataId=db.yaml&group=pay&content=name:+%E5%90%8D"));
    given().get(Http.itemPath(namespace, "pay/db.yaml")).then().contentType("application/yaml");
    assertEquals("name: 名", ok("GET", "v1/cs/configs?dataId=db.yaml&group=pay&tenant=public", ""));
    assertEquals("name: 名", get("v2/cs/config?dataId=db.yaml&group=pay").getString("data"));
    assertEquals(
        "yaml",
        get("v3/client/cs/config?dataId=db.yaml&groupName=pay").getString("data.contentType"));
    for (int i = 0; i < 2; i++) {
      assertEquals("true", ok("DELETE", "v1/cs/configs?dataId=db.yaml&group=pay", ""));
    }
    given()
        .get(url("v2/cs/config?dataId=db.yaml&group=pay"))
        .then()
        .statusCode(404)
        .body("code", is(20_004));
  }

  @Test
  void anUnsupportedUploadNamesItsCause() {
    var large = send("POST", "v1/cs/configs", "dataId=a&content=" + "x".repeat(2_000_000)).join();
    assertEquals(413, large.statusCode());
    assertEquals("The content is 2000000 bytes, but must be at most 1048576.", large.body());
    given()
        .multiPart("file", "export.zip", new byte[] {'%', 'P', 'K'})
        .post(url("v1/cs/configs?import=true"))
        .then()
        .statusCode(400)
        .body(containsString("/api/v1/namespaces/{namespace}/import"));
    given()
        .multiPart("content", "100%")
        .post(url("v1/cs/configs?dataId=a"))
        .then()
        .statusCode(415)
        .body(containsString("Multipart"));
  }

  @Test
  void typeTextSkipsValidation() {
    String form = "dataId=a.yml&content=name:+@name@";
    assertEquals(422, send("POST", "v1/cs/configs", form + "&type=yaml").join().statusCode());
    ok("POST", "v1/cs/configs", form + "&type=text");
    given()
        .get(url("v1/cs/configs?dataId=a.yml"))
        .then()
        .header("Config-Type", "text")
        .body(is("name: @name@"));
  }

  @Test
  void onlyOneOfSeveralCompareAndSetsWins() {
    Http.put(namespace, "n", "0");
    var writes =
        IntStream.rangeClosed(1, 4)
            .mapToObj(n ->
                send(
                    "POST",
                    "v1/cs/configs",
                    "dataId=n&content=" + n + "&casMd5=" + ContentHashService.md5("0")))
            .toList();
    assertEquals(
        List.of(200, 412, 412, 412),
        writes.stream().map(write -> write.join().statusCode()).sorted().toList());
  }

  @Test
  void aLongPollEndsWhenAnItemIsCreated() {
    Await.until("earlier polls have ended", () -> waiting.count() == 0);
    var poll =
        Http.sendAsync(
            "POST",
            url("v1/cs/configs/listener"),
            "Listening-Configs=a%02DEFAULT_GROUP%02%01b%02G%02%01",
            "Long-Pulling-Timeout",
            "30000");
    Await.until("the poll waits", () -> waiting.count() == 1);
    Http.put(namespace, "G/b", "1");
    assertEquals("b%02G%01", poll.join().body());
  }

  @Test
  void keepsNacosFieldsAndShowsDisabledInstancesWithWeightZero() {
    String instance = CART + "&groupName=G&clusterName=east";
    String rest = Http.API + "/namespaces/" + namespace + "/services/G@@cart/instances";
    ok("POST", "v1/ns/instance", instance + "&weight=0.5&metadata={\"a\":\"1\",\"IPv6\":null}");
    ok("PUT", "v1/ns/instance", instance + "&enabled=false");
    given()
        .get(rest)
        .then()
        .body("instances[0].weight", is(0), "instances[0].id", is("127.0.0.1:80@east"));
    assertEquals(List.of(), get("v1/ns/instance/list?serviceName=G@@cart").getList("hosts"));

    ok("PUT", "v2/ns/instance", instance + "&enabled=true&weight=0.5");
    JsonPath list = get("v3/client/ns/instance/list?serviceName=cart&groupName=G");
    assertEquals(0.5, list.getDouble("data[0].weight"));
    assertEquals(Map.of("a", "1"), list.getMap("data[0].metadata"));
    assertEquals(
        List.of(), get("v1/ns/instance/list?serviceName=G@@cart&clusters=west").getList("hosts"));
    assertEquals(List.of("cart"), get("v1/ns/service/list?groupName=G").getList("doms"));
    assertEquals(0, get("v2/ns/service/list").getInt("data.count"));
  }

  @Test
  void anOperatorsUpdateOutlivesRegistrationsAndIsAudited() {
    ok("POST", "v1/ns/instance", CART);
    ok("PUT", "v1/ns/instance", CART + "&enabled=false");
    ok("POST", "v1/ns/instance", CART);
    assertEquals(List.of(), hosts().getList("hosts"));
    ok("DELETE", "v1/ns/instance?" + CART, "");
    ok("POST", "v1/ns/instance", CART);
    assertEquals(List.of(), hosts().getList("hosts"));
    ok("PUT", "v1/ns/instance", CART + "&enabled=true");
    assertEquals(List.of(80), hosts().getList("hosts.port"));
    assertEquals(List.of("false", "true"), auditedEnabled(namespace));
  }

  @Test
  void auditsRegistrationsThatDisableOrEnable() {
    for (String enabled : List.of("true", "false", "true", "true")) {
      ok("POST", "v1/ns/instance", CART + "&enabled=" + enabled);
    }
    assertEquals(List.of("false", "true"), auditedEnabled(namespace));
  }

  @Test
  void mergesUpdatedMetadataWithTheRegisteredEntries() {
    String registration = CART + "&weight=3&metadata=zone=a,version=1";
    ok("POST", "v1/ns/instance", registration);
    ok("PUT", "v1/ns/instance", CART + "&weight=2&metadata=zone=b,x=1");
    ok("POST", "v1/ns/instance", registration);
    assertEquals(Map.of("zone", "b", "version", "1", "x", "1"), metadata());
    given()
        .get(Http.API + "/namespaces/" + namespace + "/services/cart/instances")
        .then()
        .body("instances[0].zone", is("b"), "instances[0].version", is("1"));

    ok("PATCH", "v1/ns/instance", CART + "&metadata=y=1");
    assertEquals(Map.of("zone", "a", "version", "1", "y", "1"), metadata());
    assertEquals(2, hosts().getDouble("hosts[0].weight"));

    String batch = "serviceName=cart&metadata=y=2,version=2";
    assertEquals(
        List.of("127.0.0.1:80:unknown:DEFAULT:ephemeral"),
        JsonPath.from(ok("PUT", "v1/ns/instance/metadata/batch", batch)).getList("updated"));
    assertEquals(Map.of("zone", "a", "version", "2", "y", "2"), metadata());
    ok(
        "DELETE",
        "v1/ns/instance/metadata/batch",
        batch + "&instances=[{\"ip\":\"127.0.0.1\",\"port\":80}]");
    assertEquals(Map.of("zone", "a", "version", "1"), metadata());
  }

  @Test
  void identifiesAnInstanceByItsAddressAndPortInAnyCluster() {
    ok("POST", "v1/ns/instance", CART + "80&clusterName=east");
    ok("POST", "v1/ns/instance", CART + "&clusterName=west");
    ok("POST", "v1/ns/instance", CART + "&clusterName=east&weight=5&healthy=false");
    String beat = "serviceName=cart&beat={\"ip\":\"127.0.0.1\",\"port\":80}";
    assertEquals(10_200, code("PUT", "v1/ns/instance/beat", beat));
    assertEquals(List.of(1f, 5f), hosts().getList("hosts.weight"));
    assertEquals(List.of(true, true), hosts().getList("hosts.healthy"));
    ok("DELETE", "v1/ns/instance?" + CART, "");
    assertEquals(List.of(8080), hosts().getList("hosts.port"));
  }

  @Test
  void setsTheHealthOfAPersistentInstance() {
    // The server probes a persistent instance, so this one has the server's own port.
    String cart = "serviceName=cart&ephemeral=false&ip=127.0.0.1&port=" + RestAssured.port;
    ok("POST", "v1/ns/instance", cart + "&weight=4");
    ok("PUT", "v1/ns/health/instance", cart + "&healthy=false");
    assertEquals(List.of(false), hosts().getList("hosts.healthy"));
    ok("PUT", "v1/ns/health/instance", cart + "&healthy=true");
    assertEquals(List.of(4f), hosts().getList("hosts.findAll { it.healthy }.weight"));
    ok("DELETE", "v1/ns/instance?" + cart, "");
  }

  @Test
  void heartbeatRegistersUnknownInstanceOnlyWithPayload() {
    assertEquals(20_404, code("PUT", "v1/ns/instance/beat", CART));
    assertEquals(21_003, code("POST", "v3/client/ns/instance", CART + "&heartBeat=true"));
    assertEquals(
        10_200,
        code(
            "PUT",
            "v1/ns/instance/beat",
            "serviceName=cart&beat={\"ip\":\"127.0.0.1\",\"port\":80}"));
    assertEquals(0, code("POST", "v3/client/ns/instance", CART + "&heartBeat=true"));
    assertEquals("ok", ok("DELETE", "v1/ns/instance?" + CART, ""));
    assertEquals(20_404, code("PUT", "v1/ns/instance/beat", CART));
  }

  @Test
  void acceptsUnusualNamesAndLargeMetadata() {
    String service = "_providers:a.B:*:x/y," + "z".repeat(400);
    String methods = "method,".repeat(2_000);
    ok(
        "POST",
        "v1/ns/instance",
        "ip=0.0.0.0&port=0&clusterName=a%2Bb&serviceName="
            + service
            + "&metadata={\"methods\":\""
            + methods
            + "\"}");
    JsonPath host = get("v1/ns/instance/list?serviceName=" + service).setRootPath("hosts[0]");
    assertEquals(
        List.of("0.0.0.0", "0", "a+b", methods),
        Stream.of("ip", "port", "clusterName", "metadata.methods").map(host::getString).toList());
    assertEquals(List.of(service), get("v1/ns/service/list").getList("doms"));
  }

  @Test
  void aMissingNamespaceIsEmptyUntilAWriteCreatesIt() {
    String tenant = "tenant=" + namespace + "-new";
    assertEquals(List.of(), get("v1/ns/instance/list?serviceName=cart&" + tenant).getList("hosts"));
    assertEquals(0, get("v1/ns/service/list?" + tenant).getInt("count"));
    assertEquals(0, get("v1/cs/configs?search=blur&" + tenant).getInt("totalCount"));
    assertEquals("true", ok("DELETE", "v1/cs/configs?dataId=a&" + tenant, ""));
    given().get(Http.API + "/namespaces/" + namespace + "-new").then().statusCode(404);

    ok("POST", "v1/cs/configs", "dataId=a&content=1&" + tenant);
    assertEquals("1", ok("GET", "v1/cs/configs?dataId=a&" + tenant, ""));
    assertEquals(
        List.of(1),
        get("v1/console/namespaces")
            .getList("data.findAll { it.namespace == '" + namespace + "-new' }.configCount"));
    ok("POST", "v1/ns/instance", CART + "&" + tenant + "2");
    assertEquals(1, get("v1/ns/service/list?" + tenant + "2").getInt("count"));
  }

  @Test
  void searchesConfigurations() {
    List.of("a.txt", "G/aba.txt", "G/b.txt", "H/a.txt")
        .forEach(item -> Http.put(namespace, item, item));
    JsonPath page = get("v1/cs/configs?search=blur&dataId=&group=&pageNo=2&pageSize=3");
    assertEquals(List.of(4, 2), List.of(page.getInt("totalCount"), page.getInt("pagesAvailable")));
    assertEquals(List.of("DEFAULT_GROUP"), page.getList("pageItems.group"));
    assertEquals(List.of("G/aba.txt"), search("blur&dataId=a*b*.txt"));
    assertEquals(List.of("G/aba.txt", "G/b.txt"), search("accurate&group=G"));
    assertEquals(List.of(), search("accurate&dataId=a*"));
    assertEquals(List.of(), search("blur&dataId=b.txt*.txt"));
    assertEquals(
        "H/a.txt", get("v1/cs/configs?show=all&dataId=a.txt&group=H").getString("content"));
  }

  @Test
  void definesAServiceWithAProtectionThreshold() {
    String cart = "v1/ns/service?serviceName=cart";
    given().get(url(cart)).then().statusCode(400);
    ok("POST", cart, "metadata=team=shop&protectThreshold=0.5");
    given().post(url(cart)).then().statusCode(400);
    ok("POST", "v1/ns/instance", CART + "&clusterName=east");
    ok("POST", "v1/ns/instance", CART + "80&healthy=false");
    assertEquals(List.of(true, true), hosts().getList("hosts.healthy"));
    ok("PUT", cart, "metadata=team=pay&protectThreshold=0.4");
    assertEquals(List.of(false, true), hosts().getList("hosts.healthy"));
    assertEquals(Map.of("team", "pay"), get(cart).getMap("metadata"));
    assertEquals(List.of("DEFAULT", "east"), get(cart).getList("clusters.name"));
    assertEquals(
        List.of(2),
        get("v1/ns/catalog/services?serviceNameParam=ar").getList("serviceList.ipCount"));
    assertEquals(
        List.of(80),
        get("v1/ns/catalog/instances?serviceName=cart&clusterName=east").getList("list.port"));
    assertEquals(
        List.of(false),
        get("v1/ns/catalog/services?withInstances=true")
            .getList("[0].clusterMap.DEFAULT.hosts.valid"));
    given().delete(url(cart)).then().statusCode(400);
  }

  @Test
  void respondsToHealthProbes() {
    assertEquals("OK", ok("GET", "v1/console/health/readiness", ""));
    assertEquals("ok", get("v2/console/health/liveness").getString("data"));
  }

  @Test
  void keepsTheBracketsOfAnIpv6Address() {
    ok("POST", "v1/ns/instance", "serviceName=cart&ip=[::1]&port=80");
    assertEquals("[::1]", get("v1/ns/instance/list?serviceName=cart").getString("hosts[0].ip"));
  }

  @Test
  void loginAcceptsAnyPasswordWhenAuthenticationIsOff() {
    String token =
        JsonPath.from(ok("POST", "v1/auth/login", "username=nacos&password=nacos"))
            .getString("accessToken");
    assertEquals(0, get("v1/ns/service/list?accessToken=" + token).getInt("count"));
  }

  @ParameterizedTest
  @CsvSource({"weight,NaN", "weight,-1", "ephemeral,maybe", "metadata,x"})
  void namesAnInvalidParameter(String name, String value) {
    given()
        .post(url("v1/ns/instance?" + CART + "&" + name + "=" + value))
        .then()
        .statusCode(400)
        .body(containsString(name));
  }

  /** Creates a namespace with a random name, because audit records of earlier runs remain. */
  static String uniqueNamespace() {
    String name = "nacos-" + UUID.randomUUID();
    given().put(Http.API + "/namespaces/" + name).then().statusCode(201);
    return name;
  }

  /** Returns the values of {@code enabled} in the audit log, oldest first. */
  static List<String> auditedEnabled(String namespace) {
    List<String> values =
        new ArrayList<>(
            given()
                .get(Http.API + "/audit?subject=namespaces/" + namespace + "/services/cart")
                .jsonPath()
                .getList("records.facts.enabled", String.class));
    Collections.reverse(values);
    return values;
  }

  private List<String> search(String query) {
    return get("v1/cs/configs?search=" + query).getList("pageItems.content");
  }

  private JsonPath hosts() {
    return get("v1/ns/instance/list?serviceName=cart");
  }

  private Map<String, String> metadata() {
    return hosts().getMap("hosts[0].metadata");
  }

  private int code(String method, String path, String form) {
    return JsonPath.from(ok(method, path, form)).getInt("code");
  }

  private JsonPath get(String path) {
    return JsonPath.from(ok("GET", path, ""));
  }

  private String ok(String method, String path, String form) {
    var response = send(method, path, form).join();
    assertEquals(200, response.statusCode(), response.body());
    return response.body();
  }

  private CompletableFuture<HttpResponse<String>> send(String method, String path, String form) {
    return Http.sendAsync(
        method, url(path), form, "Content-Type", "application/x-www-form-urlencoded");
  }

  private String url(String path) {
    return "/ns/" + namespace + "/nacos/" + path;
  }
}
