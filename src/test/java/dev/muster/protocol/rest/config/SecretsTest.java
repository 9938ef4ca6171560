package dev.muster.protocol.rest.config;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.endsWith;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasItems;
import static org.hamcrest.Matchers.hasSize;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.notNullValue;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import dev.muster.config.transfer.Zips;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.http.ContentType;
import io.restassured.response.Response;
import io.restassured.response.ValidatableResponse;
import io.restassured.specification.RequestSpecification;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests every endpoint that can return a secret, with and without the reveal permission. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class SecretsTest {
  private static final String API = Http.API;
  private static final AtomicInteger NAMES = new AtomicInteger();
  private static final String CONTENT = "db:\n  password: hunter2\n";

  @ConfigProperty(name = "muster.data.dir")
  Path data;

  private String admin;
  private String reader;
  private String app;
  private String writer;
  private String shop;
  private String item;

  @BeforeEach
  void publish() throws IOException {
    Path file = data.resolve("admin-token");
    Await.until("the admin token exists", () -> Files.exists(file));
    admin = Files.readString(file).trim();
    Await.until("the token works", () -> as(admin).get(API + "/access/me").statusCode() == 200);
    String name = "secrets-" + NAMES.incrementAndGet();
    shop = API + "/namespaces/" + name;
    item = shop + "/configs/db.yaml";
    reader = token(name + "-reader", "\"read\"");
    app = token(name + "-app", "\"read\",\"reveal\"");
    writer = token(name + "-writer", "\"read\",\"publish\"");
    as(admin).put(shop).then().statusCode(201);
    as(writer).body(CONTENT).put(item + "?secret=true").then().statusCode(201);
    as(writer)
        .body("muster.include: db.yaml\nurl: x-${db.password}")
        .put(shop + "/configs/web/application.yaml")
        .then()
        .statusCode(201);
  }

  private static RequestSpecification as(String token) {
    return given().config(Http.EXACT_CONTENT_TYPE).header("Authorization", "Bearer " + token);
  }

  private String token(String name, String verbs) {
    return token(name, verbs, "/namespaces");
  }

  private String token(String name, String verbs, String on) {
    json("{\"grants\":[{\"verbs\":[" + verbs + "],\"on\":\"" + on + "\"}]}")
        .put(API + "/access/roles/" + name)
        .then()
        .statusCode(201);
    return json("{\"name\":\"" + name + "\",\"roles\":[\"" + name + "\"]}")
        .post(API + "/access/tokens")
        .then()
        .statusCode(201)
        .extract()
        .path("token");
  }

  private RequestSpecification json(String body) {
    return as(admin).contentType(ContentType.JSON).body(body);
  }

  private static void assertRequiresReveal(ValidatableResponse response) {
    response
        .statusCode(403)
        .body("code", equalTo("not-allowed"))
        .body("detail", containsString("reveal"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/configs/db.yaml",
        "/configs/db.yaml?release=1",
        "/properties/db.yaml?key=db.password",
        "/diff/db.yaml?from=0&to=1",
        "/effective/web",
        "/effective/web?as=properties",
        "/effective/web?as=yaml",
        "/effective/web?as=flat",
      })
  void readingRequiresRevealPermission(String path) {
    Response response = as(app).get(shop + path);
    response
        .then()
        .statusCode(200)
        .header("Cache-Control", "no-store")
        .body(containsString("hunter2"));
    assertRequiresReveal(as(reader).get(shop + path).then());
    String etag = response.header("ETag");
    if (etag != null) { // A conditional read must not confirm a cached copy either.
      assertRequiresReveal(as(reader).header("If-None-Match", etag).get(shop + path).then());
    }
  }

  @Test
  void aMaskedConfigurationHasNoSecretValueAndIsNoReveal() {
    as(writer).body("a: hunter3\nb: hunter${hunter4}").put(item).then().statusCode(200);
    as(writer)
        .body("muster.include: db.yaml\na: plain\nurl: x-${b}\nnested: ${${b}}")
        .put(shop + "/configs/web/application.yaml");
    String effective = shop + "/effective/web?masked=";
    // The audit log outlives a run of the tests, so the caller's name must be new.
    String who = "masked-" + System.nanoTime();
    app = token(who, "\"read\",\"reveal\"");
    String reveals = API + "/audit?action=secret.reveal&who=" + who;

    for (int i = 0; i < 2; i++) { // The second read gets the shared view.
      as(app)
          .get(effective + true)
          .then()
          .body(not(containsString("hunter")))
          .body("properties.key", hasItems("a", "b", "url"))
          .body("properties.find { it.key == 'url' }.raw", equalTo("x-${b}"));
    }
    as(admin).get(reveals).then().body("records", hasSize(0));
    // Either read could have compared the secret's mask with that of a guess.
    as(admin).get(reveals.replace("reveal", "inspect")).then().body("records", hasSize(2));

    String url = "properties.find { it.key == 'url' }.value";
    String mask = as(app).get(effective + true).path(url);
    as(app).get(effective + "true&profile=dev").then().body(url, equalTo(mask));
    as(writer).body("a: hunter3\nb: hunter5").put(item).then().statusCode(200);
    as(app).get(effective + true).then().body(url, not(equalTo(mask)));

    as(app).get(effective + false).then().body(containsString("hunter3"));
    as(admin).get(reveals).then().body("records", hasSize(1));
    assertRequiresReveal(as(reader).get(effective + true).then());
    as(app).get(effective + "true&as=flat").then().statusCode(400);
  }

  @Test
  void auditsRevealsByUsers() {
    String jane = "jane-" + System.nanoTime();
    String user = "{\"roles\":[\"admin\"],\"password\":\"correct horse battery\"}";
    json(user).put(API + "/access/users/" + jane).then().statusCode(201);
    String session =
        given()
            .contentType(ContentType.JSON)
            .body("{\"name\":\"%s\",\"password\":\"correct horse battery\"}".formatted(jane))
            .post(API + "/access/session")
            .then()
            .statusCode(200)
            .extract()
            .cookie(Authenticator.COOKIE);
    for (String path : List.of("/configs/web/application.yaml", "/configs/db.yaml")) {
      given().cookie(Authenticator.COOKIE, session).get(shop + path).then().statusCode(200);
    }
    as(app).get(item).then().statusCode(200);
    as(admin)
        .queryParam("who", jane)
        .queryParam("action", "secret.reveal")
        .get(API + "/audit")
        .then()
        .body("records", hasSize(1))
        .body("records[0].subject", endsWith("/configs/db.yaml"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/configs?content=true",
        "/metadata/db.yaml",
        "/history/db.yaml",
      })
  void listsShowSecretFlagButNoContent(String path) {
    for (String token : new String[] {app, reader}) {
      String response = as(token).get(shop + path).then().statusCode(200).extract().asString();
      assertEquals(true, response.contains("\"secret\":true"), response);
      assertEquals(false, response.contains("hunter2"), response);
    }
  }

  @Test
  void effectiveConfigurationReportsWithheldLayers() {
    as(app)
        .get(shop + "/effective/web")
        .then()
        .body("properties.find { it.key == 'url' }.value", equalTo("x-hunter2"))
        .body("properties.secret", contains(true, true))
        .body("layers.secret", contains(true, null));
    as(reader)
        .get(shop + "/effective/web?partial=true")
        .then()
        .statusCode(200)
        .body("ignored.item", equalTo(List.of("db.yaml")))
        .body("ignored.withheld", contains(true))
        .body("properties", hasSize(1));
    as(reader).get(shop + "/keys?key=db.password").then().body("definitions", hasSize(0));
  }

  private void overrideDevelopmentPassword() {
    as(writer).body("password: dev-only").put(shop + "/configs/pay.yaml").then().statusCode(201);
    as(writer)
        .body("password: hunter2")
        .put(shop + "/configs/pay-prod.yaml?secret=true")
        .then()
        .statusCode(201);
  }

  @Test
  void noFormServesTheValueThatASecretOverrides() {
    overrideDevelopmentPassword();
    String path = shop + "/effective/pay?profile=prod";
    for (String form : List.of("json", "properties", "yaml", "flat", "typed", "env", "spring")) {
      as(reader).get(path + "&as=" + form).then().statusCode(403);
      as(reader)
          .get(path + "&partial=true&as=" + form)
          .then()
          .statusCode(form.equals("json") ? 200 : 400);
    }
    for (String option : List.of("asApplication=true", "canaries=true", "resolve=false")) {
      as(reader).get(path + "&" + option).then().statusCode(403);
    }
    as(reader).header("Prefer", "return=minimal").get(path).then().statusCode(403);
    as(reader)
        .contentType("application/json")
        .body("{\"watches\":[{\"path\":\"%s\"}]}".formatted(path.substring(API.length() + 1)))
        .post(API + "/poll")
        .then()
        .body("watches.status", contains(403));
    as(reader).get(shop + "/effective/pay").then().body("properties.value", contains("dev-only"));

    for (String token : List.of(reader, app)) {
      as(token)
          .get(shop + "/keys?key=password")
          .then()
          .body("affected.find { it.app == 'pay' && !it.profile }.value", equalTo("dev-only"))
          .body("affected.find { it.profile == 'prod' }.value", equalTo(null))
          .body("affected.find { it.profile == 'prod' }.problem", containsString("pay-prod.yaml"));
    }
  }

  @Test
  void aPreviewIsWholeOnBothSides() {
    overrideDevelopmentPassword();
    String path = shop + "/effective/pay?profile=prod&diff=true";
    String edit = "{\"changes\":[{\"item\":\"pay.yaml\",\"content\":\"password: other\"}]}";
    as(reader).contentType("application/json").body(edit).post(path).then().statusCode(403);
    as(reader)
        .contentType("application/json")
        .body(edit)
        .post(path + "&partial=true")
        .then()
        .body("ignored.withheld", contains(true));
    as(reader)
        .contentType("application/json")
        .body("{\"changes\":[{\"item\":\"pay-prod.yaml\",\"delete\":true}]}")
        .post(path)
        .then()
        .body("changes", equalTo(null))
        .body("problemBefore", containsString("pay-prod.yaml"));
  }

  @Test
  void effectiveConfigurationNeedsReadOnEachLayerOnly() {
    String narrow =
        token("narrow-" + NAMES.get(), "\"read\"", shop.substring(API.length()) + "/configs/web");
    as(narrow).get(shop + "/effective/web").then().statusCode(403); // The layer includes db.yaml.
    as(writer).body("k: 1").put(shop + "/configs/web/application.yaml").then().statusCode(200);
    as(writer).body("k: 2").put(shop + "/configs/application+a.yaml").then().statusCode(201);
    as(writer).body("k: 3").put(shop + "/configs/other.yaml").then().statusCode(201);
    as(reader).get(shop + "/effective/web").then().body("ignored", hasSize(1));
    as(narrow)
        .get(shop + "/effective/web")
        .then()
        .body("properties.value", contains("1"))
        .body("ignored", hasSize(0));
    as(narrow).get(shop + "/effective/other").then().statusCode(403);
    as(narrow).get(shop + "/effective/web?items=other.yaml").then().statusCode(403);
  }

  @ParameterizedTest
  @CsvSource({"/configs/cart.yaml, false, 403", "/configs, false, 403", "/configs, true, 200"})
  void reportsCanaryWithUnreadableIncludeAsFailed(String readable, boolean partial, int status) {
    String client =
        token("client-" + NAMES.get(), "\"read\"", shop.substring(API.length()) + readable);
    as(writer).body("k: 1").put(shop + "/configs/cart.yaml").then().statusCode(201);
    as(writer)
        .body("muster.include: db.yaml")
        .put(shop + "/rollouts/cart.yaml?percent=100")
        .then()
        .statusCode(201);
    as(client)
        .header("Muster-Client", "cart-1")
        .get(shop + "/effective/cart?partial=" + partial)
        .then()
        .statusCode(status);
    Await.until(
        "the failure is recorded",
        () ->
            as(admin)
                .get(shop + "/reports/cart.yaml?failed=true")
                .asString()
                .contains("not-allowed"));
  }

  @Test
  void treeApiHidesDataKeysAndSecrets() {
    String name = shop.substring(shop.lastIndexOf('/') + 1);
    as(admin).get(API + "/tree/muster/secrets/" + name + "/000000001").then().statusCode(403);
    json("{\"changes\":[{\"item\":\"db.yaml\",\"content\":\"db: 2\"}]}")
        .post(shop + "/change-requests")
        .then()
        .statusCode(201);
    as(writer).body("db: 3").put(shop + "/rollouts/db.yaml?percent=5").then().statusCode(201);
    for (String branch :
        List.of("config", "history", "muster/rollouts", "muster/change-requests")) {
      String node = firstLeaf(API + "/tree/" + branch + "/" + name);
      assertRequiresReveal(as(admin).get(node).then());
      Response stat = as(admin).get(node + "?stat=true");
      stat.then().statusCode(200).body("attributes.secret", equalTo("true"));
      assertRequiresReveal(as(admin).header("If-None-Match", stat.header("ETag")).get(node).then());
    }
  }

  @Test
  void treeReturnsEmptyAttributesForUsers() {
    String user = "/access/users/tree-" + System.nanoTime();
    json("{\"roles\":[\"admin\"],\"password\":\"correct horse battery\"}")
        .put(API + user)
        .then()
        .statusCode(201);
    as(admin)
        .get(API + "/tree/muster" + user + "?stat=true")
        .then()
        .body("attributes", equalTo(Map.of()));
  }

  private String firstLeaf(String node) {
    List<String> children = as(admin).get(node + "?children=true").path("children.name");
    return children.isEmpty() ? node : firstLeaf(node + "/" + children.get(0));
  }

  @Test
  void pollsRequireRevealPermission() throws Exception {
    String etag = as(app).get(item).header("ETag");
    var appPoll = longPoll(app, etag);
    var readerPoll = longPoll(reader, etag);
    as(writer).body("db: 2").put(item).then().statusCode(200);
    assertEquals("db: 2", appPoll.get(40, TimeUnit.SECONDS).body());
    assertEquals(403, readerPoll.get(40, TimeUnit.SECONDS).statusCode());

    String items = "{\"items\":[{\"namespace\":\"%s\",\"name\":\"db.yaml\"}],\"content\":%b}";
    String name = shop.substring(shop.lastIndexOf('/') + 1);
    poll(app, items.formatted(name, true)).body("changed[0].content", equalTo("db: 2"));
    assertRequiresReveal(poll(reader, items.formatted(name, true)));
    poll(reader, items.formatted(name, false))
        .statusCode(200)
        .body("changed[0].revision", notNullValue())
        .body("changed[0].content", nullValue());
  }

  private CompletableFuture<HttpResponse<String>> longPoll(String token, String etag) {
    return Http.getAsync(
        item, "Authorization", "Bearer " + token, "If-None-Match", etag, "Prefer", "wait=30");
  }

  private static ValidatableResponse poll(String token, String body) {
    return as(token).contentType(ContentType.JSON).body(body).post(API + "/poll").then();
  }

  @Test
  void partialEditRequiresRevealButReplacementDoesNot() {
    String password = shop + "/properties/db.yaml?key=db.password";
    assertRequiresReveal(as(writer).contentType("text/plain").body("x").put(password).then());
    assertRequiresReveal(as(writer).body("db: 1").post(shop + "/diff/db.yaml").then());
    as(admin).contentType("text/plain").body("hunter3").put(password).then().statusCode(200);
    as(app).get(item).then().body(equalTo(CONTENT.replace('2', '3')));
    as(writer).post(shop + "/history/db.yaml?rollback=1").then().statusCode(200);
    as(app).get(item).then().body(equalTo(CONTENT));
    as(admin).body(CONTENT).put(item).then().body("result", equalTo("unchanged"));
    as(writer).body(CONTENT).put(item).then().body("result", equalTo("replaced"));
  }

  @Test
  void rolloutContentRequiresRevealPermission() {
    String rollout = shop + "/rollouts/db.yaml";
    as(writer).body("db: new").put(rollout + "?percent=100").then().statusCode(201);
    as(app).get(rollout).then().body("content", equalTo("db: new"));
    as(reader)
        .get(rollout)
        .then()
        .statusCode(200)
        .body("content", nullValue())
        .body("contentBase64", nullValue());
    as(app).get(item).then().body(equalTo("db: new"));
  }

  @Test
  void copySkipsSecrets() {
    String other = shop + "-copy";
    as(admin).put(other).then().statusCode(201);
    String from = shop.substring(shop.lastIndexOf('/') + 1);
    as(admin)
        .post(other + "/copy?allow=secret&from=" + from)
        .then()
        .statusCode(200)
        .body("created", equalTo(1))
        .body("skipped[0].file", endsWith("db.yaml"));
  }

  @Test
  void importsEncryptedNacosItemsAsSecrets() {
    as(writer).body("old: 1").put(shop + "/configs/cipher-aes-db.yaml").then().statusCode(201);
    as(admin)
        .contentType("application/zip")
        .body(Zips.of("DEFAULT_GROUP/cipher-aes-db.yaml", CONTENT))
        .post(shop + "/import?diff=true")
        .then()
        .statusCode(200)
        .body("warnings[0]", containsString("earlier releases"))
        .body("steps[0].secret", equalTo(true))
        .body("steps[0].unified", equalTo(null));
    as(reader).get(shop + "/configs/cipher-aes-db.yaml").then().statusCode(403);
    assertEquals(CONTENT, as(app).get(shop + "/configs/cipher-aes-db.yaml").asString());
  }
}
