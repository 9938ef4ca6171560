package dev.muster.protocol.nacos;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.is;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.protocol.rest.Http;
import dev.muster.service.config.ContentHashService;
import dev.muster.service.watch.WaitingCalls;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.path.json.JsonPath;
import jakarta.inject.Inject;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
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
    namespace = Http.namespace();
  }

  @Test
  void publishesAndReadsWithEveryApiVersion() {
    assertEquals(
        "true", ok("POST", "v1/cs/configs", "dataId=db.yaml&group=pay&content=name:+%E5%90%8D"));
    given().get(Http.item(namespace, "pay/db.yaml")).then().contentType("application/yaml");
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
  void onlyOneOfSeveralCompareAndSetsWins() {
    Http.put(namespace, "n", "0");
    var writes =
        IntStream.rangeClosed(1, 4)
            .mapToObj(
                n ->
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
    Http.await("earlier polls have ended", () -> waiting.count() == 0);
    var poll =
        Http.later(
            "POST",
            url("v1/cs/configs/listener"),
            "Listening-Configs=a%02DEFAULT_GROUP%02%01b%02G%02%01",
            "Long-Pulling-Timeout",
            "30000");
    Http.await("the poll waits", () -> waiting.count() == 1);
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

    ok("PUT", "v2/ns/instance", instance + "&enabled=true");
    JsonPath list = get("v3/client/ns/instance/list?serviceName=cart&groupName=G");
    assertEquals(0.5, list.getDouble("data[0].weight"));
    assertEquals(Map.of("a", "1"), list.getMap("data[0].metadata"));
    assertEquals(
        List.of(), get("v1/ns/instance/list?serviceName=G@@cart&clusters=west").getList("hosts"));
    assertEquals(List.of("cart"), get("v1/ns/service/list?groupName=G").getList("doms"));
    assertEquals(0, get("v2/ns/service/list").getInt("data.count"));
  }

  @Test
  void heartbeatsReportOrRegisterUnknownInstances() {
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
  void keepsTheBracketsOfAnIpv6Address() {
    ok("POST", "v1/ns/instance", "serviceName=cart&ip=[::1]&port=80");
    assertEquals("[::1]", get("v1/ns/instance/list?serviceName=cart").getString("hosts[0].ip"));
  }

  @Test
  void aNodeWithoutAuthenticationAcceptsTheOldPassword() {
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
    return Http.later(method, url(path), form, "Content-Type", "application/x-www-form-urlencoded");
  }

  private String url(String path) {
    return "/ns/" + namespace + "/nacos/" + path;
  }
}
