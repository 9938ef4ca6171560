package dev.muster.protocol.rest.config.transfer;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasItem;
import static org.hamcrest.Matchers.hasSize;
import static org.hamcrest.Matchers.startsWith;

import dev.muster.config.transfer.Zips;
import dev.muster.protocol.rest.Http;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.ValidatableResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Imports exports in the formats of Nacos, Consul and Apollo through the REST API. */
@QuarkusTest
class ForeignExportsTest {
  private static ValidatableResponse importArchive(String namespace, String query, byte[] export) {
    return given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType("application/octet-stream")
        .body(export)
        .post(Http.API + "/namespaces/" + namespace + "/import" + query)
        .then();
  }

  private static void assertItem(String namespace, String item, String type, String content) {
    given()
        .get(Http.itemPath(namespace, item))
        .then()
        .statusCode(200)
        .header("Content-Type", startsWith(type))
        .body(equalTo(content));
  }

  private static void assertOwner(String namespace, String item, String owner) {
    given()
        .get(Http.API + "/namespaces/" + namespace + "/metadata/" + item)
        .then()
        .statusCode(200)
        .body("owner", equalTo(owner));
  }

  @Test
  void importsNacosExport() {
    String namespace = Http.createNamespace();
    byte[] export =
        Zips.of(
            "DEFAULT_GROUP/checkout.yaml",
            "timeout: 5\n",
            "PAYMENT/limits",
            "max=3\n",
            ".metadata.yml",
            """
            metadata:
            - appName: shop
              dataId: checkout.yaml
              desc: what checkout needs
              group: DEFAULT_GROUP
              type: yaml
            - appName: ''
              dataId: limits
              desc: null
              group: PAYMENT
              type: properties
            """);
    importArchive(namespace, "", export)
        .statusCode(200)
        .body("origin", equalTo("Nacos"))
        .body("steps.result", contains("created", "created"));
    assertItem(namespace, "checkout.yaml", "application/yaml", "timeout: 5\n");
    assertItem(namespace, "PAYMENT/limits", "text/x-java-properties", "max=3\n");
    assertOwner(namespace, "checkout.yaml", "shop");
    importArchive(namespace, "", export).statusCode(200).body("unchanged", equalTo(2));
  }

  @Test
  void importsNacos1Export() {
    String namespace = Http.createNamespace();
    importArchive(
            namespace,
            "",
            Zips.of(
                "DEFAULT_GROUP/checkout.properties",
                "timeout=5\n",
                ".meta.yml",
                "DEFAULT_GROUP.checkout~properties.app=shop\r\n"))
        .statusCode(200)
        .body("origin", equalTo("Nacos"))
        .body("created", equalTo(1));
    assertOwner(namespace, "checkout.properties", "shop");
  }

  @Test
  void importsConsulExport() {
    String namespace = Http.createNamespace();
    byte[] export =
        """
        [
        	{
        		"key": "apps/",
        		"flags": 0,
        		"value": ""
        	},
        	{
        		"key": "apps/shop/db.yaml",
        		"flags": 0,
        		"value": "dXJsOiB4Cg=="
        	}
        ]
        """
            .getBytes(StandardCharsets.UTF_8);
    importArchive(namespace, "", export)
        .statusCode(200)
        .body("origin", equalTo("consul kv export"))
        .body("created", equalTo(1))
        .body("skipped.file", contains("apps/"));
    assertItem(namespace, "apps/shop/db.yaml", "application/yaml", "url: x\n");
  }

  @Test
  void importsApolloExport() {
    String namespace = Http.createNamespace();
    byte[] export =
        Zips.of(
            "apollo/shop/app.metadata",
            "{\"name\":\"shop\",\"appId\":\"shop\",\"ownerName\":\"apollo\"}",
            "apollo/shop/DEV/default.cluster.metadata",
            "{\"name\":\"default\",\"appId\":\"shop\"}",
            "apollo/shop/DEV/shop+default+application.properties",
            "[{\"id\":0,\"namespaceId\":0,\"key\":\"timeout\",\"type\":0,\"value\":\"5\",\"lineNum\":2},"
                + "{\"id\":0,\"namespaceId\":0,\"key\":\"\",\"value\":\"\",\"comment\":\"# seconds\",\"lineNum\":1}]",
            "apollo/shop/DEV/shop+default+logging.yml",
            "[{\"id\":0,\"namespaceId\":0,\"key\":\"content\",\"value\":\"level: info\\n\",\"lineNum\":1}]",
            "apollo/shop/PRO/shop+default+application.properties",
            "[{\"id\":0,\"namespaceId\":0,\"key\":\"timeout\",\"value\":\"9\",\"lineNum\":1}]",
            "shop+application.appnamespace.metadata",
            "{\"name\":\"application\",\"appId\":\"shop\",\"format\":\"properties\"}");
    importArchive(namespace, "", export).statusCode(422).body("code", equalTo("invalid-archive"));
    importArchive(namespace, "?environment=DEV", export)
        .statusCode(200)
        .body("origin", equalTo("Apollo, DEV"))
        .body("created", equalTo(2))
        .body("skipped", hasSize(4));
    String properties = "shop/application.properties";
    assertItem(namespace, properties, "text/x-java-properties", "# seconds\ntimeout=5\n");
    assertItem(namespace, "shop/logging.yml", "application/yaml", "level: info\n");
  }

  /** An archive cannot bypass request validation, and the error names every invalid item. */
  @Test
  void validatesArchiveMetadataLikeRequests() {
    String namespace = Http.createNamespace();
    String items =
        """
        {"muster":1,"items":[
          {"name":"a","file":"f","contentType":"a/b\\r\\nX: y"},
          {"name":"b","file":"f","contentType":"ä"},
          {"name":"c","file":"f","contentType":"text/plain","labels":{"zone":"no blank"}},
          {"name":"d","file":"f","contentType":"text/plain","owner":"\\u0000"},
          {"name":"e","file":"f","contentType":"text/plain","description":"%s"},
          {"name":"f","file":"f","contentType":"%s"},
          {"name":"good","file":"f","contentType":"text/plain"}]}
        """
            .formatted("x".repeat(2_000), "a/" + "b".repeat(300));
    importArchive(namespace, "", Zips.of("muster.json", items, "f", ""))
        .statusCode(422)
        .body("code", equalTo("invalid-archive"))
        .body("problems.file", contains("a", "b", "c", "d", "e", "f"))
        .body(
            "problems[0].message", startsWith("contentType: The content type must be a media type"))
        .body("problems[2].message", startsWith("labels.zone: A label value must be"));
    given().get(Http.itemPath(namespace, "good")).then().statusCode(404);
    importArchive(namespace, "", Zips.of("muster.json", "{\"muster\":1,\"items\":[null]}"))
        .statusCode(422)
        .body("problems.message", hasItem("items[0] must be a JSON object."));
    importArchive(
            namespace,
            "",
            Zips.of(
                "G/a",
                "",
                ".metadata.yml",
                "metadata:\n- {dataId: a, group: G, desc: \"bell \\a\", type: text}\n"))
        .statusCode(422)
        .body("code", equalTo("invalid-archive"))
        .body("problems.file", contains("G/a"))
        .body("problems[0].message", startsWith("description: "));
  }

  @Test
  void reportsEveryBadEntryAndWritesNothing() {
    String namespace = Http.createNamespace();
    // This server has no master key, so it cannot store the secret.
    importArchive(
            namespace,
            "?format=nacos",
            Zips.of(
                "stray",
                "",
                "G/../up.yml",
                "",
                "G/broken.json",
                "{",
                "G/cipher-aes-db.yml",
                "a: 1",
                "G/good.yml",
                "a: 1"))
        .statusCode(422)
        .body(
            "problems.file",
            contains("stray", "G/../up.yml", "G/broken.json", "G/cipher-aes-db.yml"))
        .body("problems[3].message", containsString("muster.secrets.key-file"));
    given()
        .get(Http.API + "/namespaces/" + namespace + "/configs")
        .then()
        .body("items", hasSize(0));
  }

  @Test
  void importsEmptyItemsAndMultilineDescriptions() {
    String namespace = Http.createNamespace();
    String api = Http.API + "/namespaces/" + namespace;
    importArchive(
            namespace,
            "",
            Zips.of(
                "G/a.json",
                "",
                "G/b.xml",
                "\n",
                ".metadata.yml",
                "metadata: [{group: G, dataId: a.json, desc: \"one\\r\\ntwo\"}]"))
        .statusCode(200)
        .body("created", equalTo(2))
        .body("warnings", contains(containsString("'G/'")));
    given().get(api + "/metadata/G/a.json").then().body("description", equalTo("one\r\ntwo"));
    given().body("1").put(api + "/properties/G/a.json?key=a").then().statusCode(200);
    assertItem(namespace, "G/a.json", "application/json", "{\n  \"a\": 1\n}\n");
    given().post(api + "/history/G/a.json?rollback=1&allow=empty").then().statusCode(200);
    assertItem(namespace, "G/a.json", "application/json", "");
  }

  @Test
  void importsOneFolderOfARepository() {
    String namespace = Http.createNamespace();
    byte[] zip =
        Zips.of("./repo-main/pom.xml", "<a/>", "./repo-main/config/proxy.conf", "listen 80;");
    importArchive(namespace, "?dryRun=true", zip)
        .body("warnings", contains(containsString("repo-main/")));
    importArchive(namespace, "?root=missing", zip).statusCode(422);
    importArchive(namespace, "?root=repo-main/config", zip)
        .body("steps.name", contains("proxy.conf"));
    assertItem(namespace, "proxy.conf", "text/plain", "listen 80;");
  }

  @Test
  void appliesTheCharsetOnlyToFilesThatAreNotUtf8() {
    String namespace = Http.createNamespace();
    byte[] export =
"""
[{"key": "latin.properties", "value": "YT3p"}, {"key": "utf.properties", "value": "YT3DqQ=="}]
"""
            .getBytes(StandardCharsets.UTF_8);
    importArchive(namespace, "", export)
        .statusCode(422)
        .body("problems.file", contains("latin.properties"))
        .body("problems[0].message", containsString("charset"));
    importArchive(namespace, "?charset=nope", export)
        .statusCode(400)
        .body("parameter", equalTo("charset"));
    importArchive(namespace, "?charset=latin1", export).statusCode(200);
    for (String item : List.of("latin.properties", "utf.properties")) {
      given()
          .get(Http.API + "/namespaces/" + namespace + "/properties/" + item + "?key=a")
          .then()
          .body("value", equalTo("é"));
    }
  }

  @Test
  void aConsulKeyKeepsItsFlagsAndItsItemsOtherLabels() {
    String namespace = Http.createNamespace();
    given().body("1").put(Http.itemPath(namespace, "a") + "?labels=zone=eu").then().statusCode(201);
    for (String flags : List.of("42", "18446744073709551615", "0")) {
      byte[] export =
          ("[{\"key\": \"a\", \"value\": \"MQ==\", \"flags\": " + flags + "}]")
              .getBytes(StandardCharsets.UTF_8);
      importArchive(namespace, "", export).body("replaced", equalTo(1));
      importArchive(namespace, "", export).body("unchanged", equalTo(1));
      given()
          .get("/ns/" + namespace + "/v1/kv/a")
          .then()
          .body(containsString("\"Flags\":" + flags + ","));
    }
    given()
        .get(Http.API + "/namespaces/" + namespace + "/metadata/a")
        .then()
        .body("labels", equalTo(Map.of("zone", "eu")));
  }
}
