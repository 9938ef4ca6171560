package dev.muster.protocol.rest.config;

import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.protocol.http.MediaTypes;
import dev.muster.protocol.rest.Http;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.ValidatableResponse;
import io.restassured.specification.RequestSpecification;
import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests charsets, byte order marks and multi-document files in every API that reads content. */
@QuarkusTest
class FileFormatsTest {
  private static final String LATIN = "text/plain;charset=ISO-8859-1";
  private static final String PROFILES =
      """
      host: db
      pool: 1 # default
      ---
      spring.config.activate.on-profile: dev
      pool: 2
      ---
      spring.config.activate.on-profile: prod
      pool: 3
      """;

  private String api;

  @BeforeEach
  void createNamespace() {
    api = Http.API + "/namespaces/" + Http.createNamespace();
  }

  @ParameterizedTest
  @CsvSource({"ISO-8859-1, false, Málaga", "GBK, false, 成都", "UTF-8, true, Łódź"})
  void preservesTheEncoding(String charsetName, boolean bom, String city) {
    Charset charset = Charset.forName(charsetName);
    String type = "text/plain;charset=" + charsetName;
    String text = (bom ? "\uFEFF" : "") + "city=" + city + "\r\n";
    send(type, text.getBytes(charset)).put(api + "/configs/a.properties").then().statusCode(201);
    get("/properties/a.properties?key=city").body("value", equalTo(city));
    given()
        .queryParam("searchContent", city)
        .get(api + "/configs")
        .then()
        .body("items.name", contains("a.properties"));

    send(type, city.getBytes(charset))
        .put(api + "/properties/a.properties?key=home")
        .then()
        .statusCode(200);
    get("/diff/a.properties")
        .body("unified", containsString("+home=" + city))
        .body("keys.after.value", contains(city));

    byte[] export = get("/export").extract().asByteArray();
    createNamespace();
    send("application/zip", export).post(api + "/import").then().statusCode(200);
    assertArrayEquals(
        (text + "home=" + city + "\r\n").getBytes(charset),
        get("/configs/a.properties").header("Content-Type", type).extract().asByteArray());
  }

  @Test
  void refusesInvalidBytesUntilTheirCharsetIsNamed() {
    byte[] gbk = "city=上海".getBytes(Charset.forName("GBK"));
    String item = api + "/configs/a.properties";
    String binary = "application/octet-stream";
    send(binary, gbk).put(item).then().statusCode(422).body("detail", containsString("'charset'"));
    send(binary, gbk).put(item + "?charset=nope").then().body("parameter", equalTo("charset"));
    send(binary, gbk).put(item + "?charset=gbk").then().statusCode(201);
    get("/configs/a.properties").header("Content-Type", "text/x-java-properties; charset=GBK");
    send(binary + "; charset=GBK", gbk).put(item).then().body("result", equalTo("unchanged"));

    send(binary, "city=成都".getBytes(UTF_8)).put(item).then().statusCode(200);
    get("/properties/a.properties?key=city").body("value", equalTo("成都"));
  }

  @Test
  void aWriteThroughConsulIsUtf8UnlessItKeepsTheBytes() {
    byte[] gbk = "city=上海".getBytes(Charset.forName("GBK"));
    send("text/plain; charset=GBK", gbk).put(api + "/configs/a.properties").then().statusCode(201);
    String key = "/ns" + api.substring(api.lastIndexOf('/')) + "/v1/kv/a.properties";
    for (byte[] value : List.of(gbk, "city=上海".getBytes(UTF_8))) {
      send("application/octet-stream", value).put(key + "?flags=1").then().statusCode(200);
      get("/properties/a.properties?key=city").body("value", equalTo("上海"));
    }
  }

  @Test
  void anEditOfUtf8PropertiesKeepsWhatSpringReads() {
    send("text/plain", "greeting=Grüße\n".getBytes(UTF_8)).put(api + "/configs/cart.properties");
    String spring = "/ns" + api.substring(api.lastIndexOf('/')) + "/spring/cart/default";
    String greeting = "propertySources[0].source.greeting";
    String shown = given().get(spring).path(greeting);
    send("text/plain", (shown + "!").getBytes(UTF_8))
        .put(api + "/properties/cart.properties?key=greeting");
    given().get(spring).then().body(greeting, equalTo("Grüße!"));
  }

  @Test
  void validatesContentInADeclaredCharset() {
    requirePoolAndHost();
    put("/configs/app/a.yml", LATIN, "a: [").body("code", equalTo("invalid-content"));
    put("/configs/app/a.yml", LATIN, "a: 1").body("code", equalTo("schema-violation"));
    put("/configs/a.yml", "text/plain;charset=nope", "a: 1")
        .statusCode(422)
        .body("detail", containsString("'nope'"));
    put("/configs/a.properties", LATIN, "a=1").statusCode(201);
    put("/properties/a.properties?key=a", "成都").statusCode(200);
    get("/configs/a.properties").body(equalTo("a=\\u6210\\u90FD"));
    put("/configs/b.yml", LATIN, "a: 1").statusCode(201);
    put("/properties/b.yml?key=a", "成都").body("code", equalTo("inapplicable-change"));
  }

  @Test
  void aByteOrderMarkOverridesTheDeclaredCharset() {
    put("/configs/a.yml", LATIN, "\uFEFFa: é").statusCode(201);
    get("/properties/a.yml?key=a").body("value", equalTo("é"));
  }

  @Test
  void rejectsFormUploads() {
    given()
        .multiPart("file", "a: 1")
        .put(api + "/configs/a.yml")
        .then()
        .statusCode(415)
        .body("detail", containsString("--data-binary"));
    given().multiPart("file", "[]").post(api + "/import").then().statusCode(415);
  }

  @Test
  void validatesConfFilesAsHoconOnlyIfLayerOrDeclared() {
    requirePoolAndHost();
    put("/configs/app/redis.conf", "port 6379").statusCode(201);
    get("/configs/app/redis.conf").header("Content-Type", "text/plain");
    put("/configs/redis.conf", "application/hocon", "port 6379").statusCode(422);
    put("/configs/web/application-dev.conf", "text/plain", "port 6379").statusCode(422);
    put("/configs/app/db.conf", "pool = 1").body("code", equalTo("schema-violation"));
    put("/configs/db.conf", "db { pool = 1 }").statusCode(201);
    get("/properties/db.conf?key=db.pool").body("value", equalTo("1"));
  }

  @Test
  void editsTheDocumentOfAProfile() {
    put("/configs/a.yml", PROFILES).statusCode(201);
    get("/properties/a.yml?key=pool&document=*").body("value", equalTo("1"));
    get("/effective/a?profile=dev").body("properties.document", contains("*", "dev"));
    get("/properties/a.yml?key=pool&line=8").body("value", equalTo("3"));
    put("/properties/a.yml?key=host", "db2").statusCode(200);
    given().delete(api + "/properties/a.yml?key=pool&document=prod").then().statusCode(200);
    put("/properties/a.yml?key=debug&document=dev", "true").statusCode(200);
    send(ConfigItemResource.MERGE_PATCH, "{\"pool\": 9}".getBytes(UTF_8))
        .patch(api + "/configs/a.yml?document=dev")
        .then()
        .statusCode(200);
    assertEquals(
        """
        host: db2
        pool: 1 # default
        ---
        spring.config.activate.on-profile: dev
        pool: 9
        debug: true
        ---
        spring.config.activate.on-profile: prod
        """,
        get("/configs/a.yml").extract().asString());
  }

  @Test
  void rejectsEditsThatCouldAffectTheWrongDocument() {
    put("/configs/a.yml", PROFILES).statusCode(201);
    put("/properties/a.yml?key=pool", "5")
        .statusCode(422)
        .body("detail", containsString("'*' (line 1), 'dev' (line 4), 'prod' (line 7)"));
    put("/properties/a.yml?key=new", "5")
        .statusCode(422)
        .body("detail", containsString("Name one with 'document'"));
    put("/properties/a.yml?key=pool&document=qa", "5").statusCode(422);
    get("/properties/a.yml?key=pool&line=3").statusCode(422);
    get("/properties/a.yml?key=pool&line=99").statusCode(422);
    get("/properties/a.yml?key=new").statusCode(404);
    send(ConfigItemResource.MERGE_PATCH, "[]".getBytes(UTF_8))
        .patch(api + "/configs/a.yml?document=*")
        .then()
        .statusCode(422);
  }

  @Test
  void aLineSelectsADocumentOnlyInTheRevisionThatTheCallerHasSeen() {
    String etag = put("/configs/a.yml", PROFILES).extract().header("ETag");
    String path = api + "/properties/a.yml?key=pool&line=5";
    given().delete(path).then().statusCode(400).body("parameter", equalTo("line"));
    given().header("If-Match", "*").delete(path).then().statusCode(400);
    given().header("If-Match", etag).delete(path + "&document=dev").then().statusCode(400);
    given().header("If-Match", etag).delete(path).then().statusCode(200);
    given().header("If-Match", etag).delete(path).then().statusCode(412);
    assertEquals(PROFILES.replace("pool: 2\n", ""), get("/configs/a.yml").extract().asString());
  }

  @Test
  void validatesEachProfileOverTheDefaults() {
    requirePoolAndHost();
    put("/configs/app/a.yml", PROFILES).statusCode(201);
    put("/configs/app/a.yml", PROFILES.replace("2", "many"))
        .statusCode(422)
        .body("problems.line", contains(5));
    put("/configs/app/a.yml", PROFILES.replace("1", "many"))
        .statusCode(422)
        .body("problems.line", contains(2));
    put("/configs/app/a.properties", "host=db\n#---\npool=1").statusCode(201);
  }

  @Test
  void comparesDocumentsOfTheSameProfile() {
    put("/configs/a.yml", PROFILES).statusCode(201);
    put("/configs/a.yml", "spring.profiles: test\n---\n" + PROFILES.replace("2", "7"))
        .statusCode(200);
    get("/diff/a.yml")
        .body("keys.key", contains("pool", "spring.profiles"))
        .body("keys.after.line", contains(7, 1));
  }

  private void requirePoolAndHost() {
    put(
            "/schemas/app?scope=prefix",
            """
            {"required": ["host", "pool"], "properties": {"pool": {"type": "integer"}}}
            """)
        .statusCode(201);
  }

  private ValidatableResponse get(String path) {
    return given().get(api + path).then();
  }

  private ValidatableResponse put(String path, String text) {
    return put(path, MediaTypes.DEFAULT, text);
  }

  private ValidatableResponse put(String path, String type, String text) {
    return send(type, text.getBytes(UTF_8)).put(api + path).then();
  }

  private static RequestSpecification send(String type, byte[] body) {
    return given().config(Http.EXACT_CONTENT_TYPE).contentType(type).body(body);
  }
}
