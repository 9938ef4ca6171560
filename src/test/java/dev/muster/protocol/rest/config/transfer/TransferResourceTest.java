package dev.muster.protocol.rest.config.transfer;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasSize;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.transfer.TransferLimits;
import dev.muster.config.transfer.Zips;
import dev.muster.protocol.rest.Http;
import dev.muster.service.RequestLimits;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.ValidatableResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

@QuarkusTest
class TransferResourceTest {

  private static String url(String namespace, String path) {
    return Http.API + "/namespaces/" + namespace + "/" + path;
  }

  private static ValidatableResponse importArchive(String namespace, String query, byte[] archive) {
    return given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType("application/octet-stream")
        .body(archive)
        .post(url(namespace, "import") + query)
        .then();
  }

  private static byte[] export(String namespace) {
    return given()
        .get(url(namespace, "export"))
        .then()
        .statusCode(200)
        .contentType("application/zip")
        .extract()
        .asByteArray();
  }

  @Test
  void exportAndImportRoundTrip() {
    String from = Http.createNamespace();
    given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType("application/yaml")
        .queryParam("labels", "zone=eu")
        .queryParam("owner", "ann")
        .body("a: 1")
        .put(Http.itemPath(from, "x/application.yaml"))
        .then()
        .statusCode(201);
    Http.put(from, "x", "text");
    byte[] archive = export(from);
    String to = Http.createNamespace();
    importArchive(to, "?author=bob", archive)
        .statusCode(200)
        .body("created", equalTo(2))
        .body("steps.name", contains("x", "x/application.yaml"))
        .body("steps.result", contains("created", "created"));
    given()
        .get(url(to, "metadata/x/application.yaml"))
        .then()
        .body("owner", equalTo("ann"))
        .body("labels.zone", equalTo("eu"));
    given()
        .get(url(to, "history/x"))
        .then()
        .body("releases[0].author", equalTo("bob"))
        .body("releases[0].message", containsString("from namespace " + from));
    importArchive(to, "", archive)
        .body("unchanged", equalTo(2))
        .body("created", equalTo(0))
        .body("steps.result", contains(nullValue(), nullValue()));
    assertArrayEquals(archive, export(from));
  }

  @Test
  void dryRunReportsChangesWithoutWriting() {
    String namespace = Http.createNamespace();
    Http.put(namespace, "same", "s");
    Http.put(namespace, "other", "old\n");
    Http.put(namespace, "gone", "g");
    byte[] archive = Zips.of("same", "s", "other", "new\n", "added", "a");
    ValidatableResponse dry =
        importArchive(namespace, "?dryRun=true&diff=true&mode=mirror", archive)
            .statusCode(200)
            .body("dryRun", equalTo(true))
            .body("steps.name", contains("added", "gone", "other", "same"))
            .body("steps.action", contains("create", "delete", "replace", "unchanged"))
            .body("steps[2].unified", containsString("-old\n+new\n"));
    given().get(Http.itemPath(namespace, "added")).then().statusCode(404);
    given().get(Http.itemPath(namespace, "gone")).then().statusCode(200);
    String etag = dry.extract().header("ETag");
    Http.put(namespace, "elsewhere", "e");
    given()
        .header("If-Match", etag)
        .contentType("application/octet-stream")
        .body(archive)
        .post(url(namespace, "import?mode=mirror"))
        .then()
        .statusCode(412)
        .body("code", equalTo("revision-conflict"));
    importArchive(namespace, "?mode=mirror", archive).statusCode(200).body("deleted", equalTo(2));
    given().get(Http.itemPath(namespace, "gone")).then().statusCode(404);
    given().get(Http.itemPath(namespace, "other")).then().body(equalTo("new\n"));
  }

  @Test
  void invalidArchiveWritesNothing() {
    String namespace = Http.createNamespace();
    importArchive(
            namespace,
            "",
            Zips.of("good.yaml", "a: 1", "bad.json", "{\"a\":1,\"a\":2}", "c.yaml", "["))
        .statusCode(422)
        .body("code", equalTo("invalid-archive"))
        .body("problems.file", contains("bad.json", "c.yaml"));
    importArchive(namespace, "", Zips.of("good.yaml", "a: 1", "a//b", "", "../x", ""))
        .statusCode(422)
        .body("problems.file", contains("../x", "a//b"));
    given().get(Http.itemPath(namespace, "good.yaml")).then().statusCode(404);
    importArchive(namespace, "", "no archive".getBytes(StandardCharsets.UTF_8))
        .statusCode(422)
        .body("code", equalTo("invalid-archive"));
    importArchive(namespace, "?format=tar", new byte[0])
        .statusCode(400)
        .body("code", equalTo("invalid-parameter"));
    importArchive(namespace, "?mode=replace", new byte[0]).statusCode(400);
    importArchive("nowhere", "", Zips.of("a", "b"))
        .statusCode(404)
        .body("code", equalTo("unknown-namespace"));
  }

  @Test
  void importsManyItemsIntoFolder() {
    String namespace = Http.createNamespace();
    String[] files = new String[600];
    for (int i = 0; i < files.length; i += 2) {
      files[i] = "%03d.txt".formatted(i / 2);
      files[i + 1] = "x".repeat(10_000);
    }
    importArchive(namespace, "?under=a/b", Zips.of(files))
        .statusCode(200)
        .body("created", equalTo(300));
    given().get(Http.itemPath(namespace, "a/b/299.txt")).then().statusCode(200);
    Http.put(namespace, "beside", "b");
    importArchive(namespace, "?under=a/b&mode=mirror&allow=delete", Zips.of("one", "1"))
        .statusCode(200)
        .body("deleted", equalTo(300))
        .body("created", equalTo(1));
    given().get(Http.itemPath(namespace, "beside")).then().statusCode(200);
  }

  @Test
  void anArchiveMayBeLargerThanAnyOtherBody() throws IOException {
    String namespace = Http.createNamespace();
    Random random = new Random(1);
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < 1_000_000; i++) {
      text.append((char) ('!' + random.nextInt(90)));
    }
    byte[] archive = Zips.of("a.txt", text.toString(), "b.txt", text.reverse().toString());
    assertTrue(archive.length > RequestLimits.BODY_BYTES_MAX);
    importArchive(namespace, "", archive).statusCode(200).body("created", equalTo(2));
    String response =
        Http.sendRaw(
            "POST "
                + url(namespace, "import")
                + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: "
                + (TransferLimits.ARCHIVE_BYTES_MAX + 1)
                + "\r\n\r\n");
    assertTrue(response.startsWith("HTTP/1.1 413"), response);
    assertTrue(response.contains("\"code\":\"body-too-large\""), response);
  }

  @Test
  void copiesItemsBetweenNamespaces() {
    String dev = Http.createNamespace();
    String prod = Http.createNamespace();
    Http.put(dev, "a/x", "new");
    Http.put(dev, "b", "b");
    Http.put(prod, "a/x", "old");
    Http.put(prod, "a/gone", "g");
    String etag =
        given()
            .post(url(prod, "copy?from=" + dev + "&prefix=a/&mode=mirror&dryRun=true"))
            .then()
            .statusCode(200)
            .body("steps.action", contains("delete", "replace"))
            .extract()
            .header("ETag");
    given()
        .header("If-Match", etag)
        .post(url(prod, "copy?from=" + dev + "&prefix=a/&mode=mirror"))
        .then()
        .statusCode(200)
        .body("steps.result", contains("deleted", "replaced"));
    given().get(Http.itemPath(prod, "a/x")).then().body(equalTo("new"));
    given().get(Http.itemPath(prod, "b")).then().statusCode(404);
    given()
        .get(url(prod, "history/a/x"))
        .then()
        .body("releases[0].message", equalTo("from namespace " + dev));
    given()
        .post(url(prod, "copy?from=" + dev + "&prefix=none/"))
        .then()
        .statusCode(200)
        .body("warnings", contains(containsString("has the prefix 'none/'")));
    given().post(url(prod, "copy?from=" + prod)).then().statusCode(400);
    given().post(url(prod, "copy")).then().statusCode(400);
    given()
        .post(url(prod, "copy?from=nowhere"))
        .then()
        .statusCode(404)
        .body("code", equalTo("unknown-namespace"));
  }

  @Test
  void exportsEmptyNamespace() {
    String namespace = Http.createNamespace();
    byte[] archive = export(namespace);
    importArchive(Http.createNamespace(), "", archive).statusCode(200).body("steps", hasSize(0));
    assertEquals('P', archive[0]);
  }

  @Test
  void importsARepeatedPropertyWithAWarning() {
    String namespace = Http.createNamespace();
    for (String query : new String[] {"?dryRun=true", ""}) {
      importArchive(namespace, query, Zips.of("shop.properties", "pool=1\npool=3"))
          .statusCode(200)
          .body("warnings", contains(containsString("'pool' overrides")));
    }
  }

  @Test
  void keepsInvalidFilesOnRequest() {
    String namespace = Http.createNamespace();
    String template = "{\"timeout\": ${timeout}}";
    byte[] archive =
        Zips.of(
            "shop.yml", "timeout: 5", "shop/client.json", template, "map.png", "x".repeat(2 << 20));
    importArchive(namespace, "", archive)
        .statusCode(422)
        .body(
            "problems.message",
            contains(containsString("invalid=keep"), containsString("invalid=keep")));
    importArchive(namespace, "?invalid=keep", archive)
        .statusCode(200)
        .body("steps.name", contains("shop.yml", "shop/client.json"))
        .body("skipped.file", contains("map.png"))
        .body("warnings", contains(containsString("map.png"), containsString("client.json")));
    importArchive(namespace, "?invalid=keep&mode=mirror", archive).body("unchanged", equalTo(2));
    assertEquals(template, given().get(Http.itemPath(namespace, "shop/client.json")).asString());
    assertEquals(
        "{\"timeout\": 5}",
        given().get("/ns/" + namespace + "/spring/shop/prod/main/client.json").asString());
    importArchive(Http.createNamespace(), "", export(namespace))
        .statusCode(200)
        .body("created", equalTo(2));
  }

  @Test
  void anInvalidFileNeverReplacesOrDeletesAValidItem() {
    String namespace = Http.createNamespace();
    Http.put(namespace, "shop.yml", "timeout: 5");
    for (String content : new String[] {"timeout: [", "#".repeat(2 << 20)}) {
      importArchive(namespace, "?invalid=keep&mode=mirror", Zips.of("shop.yml", content))
          .statusCode(422)
          .body("problems.file", contains("shop.yml"));
    }
    assertEquals("timeout: 5", given().get(Http.itemPath(namespace, "shop.yml")).asString());
  }

  @Test
  void keepingAnInvalidLayerDoesNotBypassASchema() {
    String namespace = Http.createNamespace();
    given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType("application/schema+json")
        .body("{\"type\": \"object\"}")
        .put(url(namespace, "schemas/shop?scope=prefix"))
        .then()
        .statusCode(201);
    importArchive(namespace, "?invalid=keep", Zips.of("shop/shop.yml", "[a]: b")).statusCode(422);
  }
}
