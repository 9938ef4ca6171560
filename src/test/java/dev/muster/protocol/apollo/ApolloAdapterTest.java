package dev.muster.protocol.apollo;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.RestAssured;
import io.restassured.path.json.JsonPath;
import io.restassured.response.Response;
import jakarta.inject.Inject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
class ApolloAdapterTest {
  private static final String ITEM = "cart/application.properties";
  private static final String CONFIGS = "configs/cart/eu/application";

  @Inject ApolloConfig config;

  private String namespace;

  @BeforeEach
  void createNamespace() {
    namespace = Http.createNamespace();
  }

  @ParameterizedTest
  @CsvSource({"eu, fra, eu", "us, fra, fra", "default, fra, fra", "us, sfo, default"})
  void takesTheFirstClusterWithoutMerging(String cluster, String dataCenter, String expected) {
    put(ITEM, "default=1");
    put("cart/eu/application.properties", "eu=1");
    put("cart/fra/application.properties", "fra=1");
    get("configs/cart/" + cluster + "/application?dataCenter=" + dataCenter)
        .then()
        .body("cluster", equalTo(expected))
        .body("configurations", equalTo(Map.of(expected, "1")));
  }

  @Test
  void servesAnImportedExportWithItsPublicNamespaces() throws IOException {
    importExport(
        Map.of(
            "infra+OPS.db.appnamespace.metadata", "{\"isPublic\":true}",
            "infra+private.appnamespace.metadata", "{\"isPublic\":false}",
            "ops/infra/PRO/infra+default+private.properties", "a=1",
            "ops/infra/PRO/infra+default+OPS.db.properties", "host=main\npool=1",
            "ops/infra/PRO/infra+eu+OPS.db.properties", "host=eu\npool=2",
            "shop/cart/PRO/cart+default+OPS.db.properties", "pool=9"));
    assertEquals(
        Map.of("host", "eu", "pool", "9"), get("configs/cart/eu/OPS.db").path("configurations"));
    assertEquals(
        Map.of("host", "main", "pool", "1"),
        get("configs/other/us/OPS.db.properties").path("configurations"));
    get("configs/infra/eu/private").then().statusCode(200);
    get("configs/cart/eu/private").then().statusCode(404);
  }

  @Test
  void aNamespaceThatWasNeverReleasedFallsBack() throws IOException {
    importExport(
        Map.of(
            "ops/cart/PRO/cart+default+application.properties", "[{\"key\":\"a\",\"value\":\"5\"}]",
            "ops/cart/PRO/cart+eu+application.properties", "[]",
            "infra+log.yml.appnamespace.metadata", "{\"isPublic\":true}",
            "ops/infra/PRO/infra+default+log.yml", "level: info",
            "ops/infra/PRO/infra+eu+log.yml", "",
            "ops/cart/PRO/cart+default+log.yml", ""));
    assertEquals(Map.of("a", "5"), get(CONFIGS).path("configurations"));
    assertEquals("level: info", get("configs/cart/eu/log.yml").path("configurations.content"));
  }

  @Test
  void namesIgnoreCaseUnlessTheExactOneExists() throws Exception {
    put(ITEM, "a=default");
    put("cart/EU/application.properties", "a=upper");
    put("cart/East/application.properties", "a=east");
    put("apollo-public/OPS.db.properties.owner", "infra");
    put("infra/OPS.db.properties", "a=public");
    get("configs/CART/eAST/Application")
        .then()
        .body("cluster", equalTo("East"), "configurations.a", equalTo("east"));
    assertEquals("public", get("configs/cart/DEFAULT/ops.DB").path("configurations.a"));
    assertEquals("default", get("configs/cart/eas/application").path("configurations.a"));

    put("cart/eu/application.properties", "a=exact");
    assertEquals("exact", get(CONFIGS).path("configurations.a"));
    long before = poll(-1).get();
    given()
        .delete(Http.itemPath(namespace, "cart/eu/application.properties"))
        .then()
        .statusCode(200);
    assertTrue(poll(before).get() > before);
    assertEquals("upper", get(CONFIGS).path("configurations.a"));
  }

  @Test
  void servesTheFirstVersionOfTheLongPoll() {
    long revision = put(ITEM, "a=1");
    assertEquals(
        revision, get("notifications?appId=cart&cluster=eu").jsonPath().getLong("notificationId"));
  }

  @Test
  void deletingAClusterItemNotifiesEvenIfTheFallbackHasTheSameRevision() throws Exception {
    importExport(
        Map.of(
            "cart/PRO/cart+default+application.properties",
            "a=default",
            "cart/PRO/cart+eu+application.properties",
            "a=eu"));
    String conditional = CONFIGS + "?releaseKey=" + get(CONFIGS).path("releaseKey");
    get(conditional).then().statusCode(304);
    long before = poll(-1).get();
    var poll = poll(before);
    given()
        .delete(Http.itemPath(namespace, "cart/eu/application.properties"))
        .then()
        .statusCode(200);
    assertTrue(poll.get() > before);
    assertEquals("default", get(conditional).path("configurations.a"));
  }

  @Test
  void waitsAsAListenerAndIgnoresOtherItems() throws Exception {
    put(ITEM, "a=1");
    var poll = poll(poll(-1).get());
    Await.until(
        "the client is listed",
        () -> given().get(api("listeners/" + ITEM)).asString().contains("\"connected\":true"));
    put("cart/other.properties", "a=1");
    assertEquals(put(ITEM, "a=2"), poll.get());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "infra/db.properties",
        "infra/eu/db.properties",
        "CART/db.properties",
        "apollo-public/db.properties.owner"
      })
  void aWaitingPollSeesChangesInEveryFolderThatItReads(String item) throws Exception {
    put("apollo-public/db.properties.owner", "infra");
    put("infra/db.properties", "a=1");
    put("ops/db.properties", "a=2");
    var poll = poll("db", poll("db", -1).get());
    Await.until(
        "the client is listed",
        () ->
            given()
                .get(api("listeners/infra/db.properties"))
                .asString()
                .contains("\"connected\":true"));
    assertEquals(put(item, "ops"), poll.get());
  }

  @Test
  void notifiesOfANamespaceOnceItExists() throws Exception {
    var poll = poll(-1);
    assertEquals(put(ITEM, "a=1"), poll.get());
  }

  @Test
  void acceptsNotificationIdsAndReleaseKeysOfAnotherServer() throws Exception {
    assertEquals(put(ITEM, "a=1"), poll(Long.MAX_VALUE).get());
    get(CONFIGS + "?releaseKey=20240101120000-0123456789abcdef").then().statusCode(200);
    get(CONFIGS + "?releaseKey=999999999999.0").then().statusCode(200);
  }

  @ParameterizedTest
  @CsvSource({"where, label=beta", "where, ip=192.0.2.7", "clients, cart@192.0.2.7"})
  void notifiesWhenACanaryStartsAndEnds(String parameter, String target) throws Exception {
    put(ITEM, "a=stable");
    String canary = CONFIGS + "?ip=192.0.2.7&label=beta";
    assertEquals("stable", get(canary).path("configurations.a"));
    Await.until(
        "a rollout can name the canary",
        () -> given().get(api("reports/" + ITEM)).asString().contains("cart@192.0.2.7"));
    var started = poll(poll(-1).get());
    given()
        .queryParam(parameter, target)
        .body("a=canary")
        .put(api("rollouts/" + ITEM))
        .then()
        .statusCode(201);
    var ended = poll(started.get());
    assertEquals("canary", get(canary).path("configurations.a"));
    assertEquals("stable", get(CONFIGS + "?ip=192.0.2.8").path("configurations.a"));
    given().delete(api("rollouts/" + ITEM)).then().statusCode(200);
    assertTrue(ended.get() > started.get());
    assertEquals("stable", get(canary).path("configurations.a"));
  }

  @Test
  void servesFilesWithoutInterpretingKeys() {
    String properties = "%prod.a=${b}\nb=茶\nmuster.include=x\n";
    put(ITEM, properties);
    put("cart/log.yml", "level: info # why\n");
    put("cart/empty.properties", "");
    assertEquals(properties, get("configfiles/cart/eu/application").asString());
    assertEquals("茶", get("configfiles/json/cart/eu/application").path("b"));
    assertEquals(
        "level: info # why\n", get("configs/cart/eu/log.yml").path("configurations.content"));
    assertEquals("level: info # why\n", get("configfiles/raw/cart/eu/log.yml").asString());
    assertEquals(Map.of(), get("configs/cart/eu/empty").path("configurations"));
  }

  @Test
  void ignoresSignaturesWithoutAuthentication() {
    put(ITEM, "a=1");
    given().header("Authorization", "Apollo cart:old").get(url(CONFIGS)).then().statusCode(200);
  }

  @Test
  void metaServiceReturnsTheUrlThatTheClientUsed() {
    assertEquals(
        List.of(RestAssured.baseURI + ":" + RestAssured.port + url("")),
        get("services/config").path("homepageUrl"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[", "[]", "{}", "[1]", "[{\"namespaceName\":\"a/b\"}]"})
  void rejectsMalformedPolls(String notifications) {
    given()
        .queryParam("notifications", notifications)
        .get(url("notifications/v2?appId=cart&cluster=eu"))
        .then()
        .statusCode(400)
        .body("message", containsString("parameter"));
  }

  @Test
  void aPollEndsBeforeAProxysDefaultTimeout() {
    assertEquals(Duration.ofSeconds(55), config.pollTimeout());
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 999, 60_001})
  void rejectsAPollTimeoutOutOfRange(long millis) {
    assertThrows(
        ConfigurationException.class,
        () -> ApolloAdapter.checkPollTimeout(Duration.ofMillis(millis)));
  }

  private CompletableFuture<Long> poll(long id) {
    return poll("application", id);
  }

  private CompletableFuture<Long> poll(String name, long id) {
    String watched = "[{\"namespaceName\":\"" + name + "\",\"notificationId\":" + id + "}]";
    return Http.getAsync(
            url("notifications/v2?appId=cart&cluster=eu&notifications=")
                + URLEncoder.encode(watched, StandardCharsets.UTF_8))
        .thenApply(response -> JsonPath.from(response.body()).getLong("[0].notificationId"));
  }

  private void importExport(Map<String, String> files) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var zip = new ZipOutputStream(bytes)) {
      for (var file : files.entrySet()) {
        zip.putNextEntry(new ZipEntry(file.getKey()));
        zip.write(file.getValue().getBytes(StandardCharsets.UTF_8));
      }
    }
    given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType("application/zip")
        .body(bytes.toByteArray())
        .post(api("import"))
        .then()
        .statusCode(200);
  }

  private long put(String item, String content) {
    return Http.put(namespace, item, content);
  }

  private Response get(String path) {
    return given().get(url(path));
  }

  private String url(String path) {
    return "/ns/" + namespace + "/apollo/" + path;
  }

  private String api(String path) {
    return Http.API + "/namespaces/" + namespace + "/" + path;
  }
}
