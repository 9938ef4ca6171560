package dev.muster.protocol.rest.config.effective;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasSize;
import static org.hamcrest.Matchers.nullValue;
import static org.hamcrest.Matchers.startsWith;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.protocol.rest.Http;
import io.quarkus.test.junit.QuarkusTest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests reading effective configurations through the REST API. */
@QuarkusTest
class EffectiveResourceTest extends EffectiveConfigTestBase {
  @Test
  void aClientChoosesItemsAndExtensions() {
    Stream.of("db.yml", "db-prod.yml", "application.yml", "application.yaml")
        .forEach(item -> put(item, "k: 1"));
    get("cart", "?profile=prod&items=db.yml,gone.yml%3F&extensions=yml,yaml")
        .body(
            "layers.item",
            contains("db.yml", "application.yml", "application.yaml", "db-prod.yml"));
    get("cart", "?items=db.yml&extensions=none").body("layers.item", contains("db.yml"));
    get("cart", "?items=gone.yml").statusCode(422).body("code", equalTo("unknown-include"));
    get("cart", "?extensions=a/b").statusCode(400);
  }

  @Test
  void warnsOfAnApplicationWithoutAnItemOfItsOwn() {
    Stream.of("application.yml", "storefront.yml", "team/till/application.yml")
        .forEach(item -> put(item, "k: 1"));
    String warning = "no item of its own";
    get("storefrnt", "").statusCode(200).body("warnings", contains(containsString(warning)));
    get("store", "?as=properties").header("Muster-Warning", containsString(warning));
    for (var response :
        List.of(get("storefront", ""), get("team/till", ""), get("job", "?extensions=none"))) {
      response.statusCode(200).header("Muster-Warning", nullValue()).body("warnings", nullValue());
    }
  }

  @Test
  void springFormHasThePropertySourcesOfConfigServer() {
    put("application.yml", "maxSize: 010\nspring.config.import: shared.yml\nurl: ${host:a}");
    put("shared.yml", "debug: off\nid: 12345678901234567890");
    put("cart/cart-prod.yml", "max-size: 1.10");
    put("cart.json", "{}");
    get("cart", "?as=spring&profile=prod")
        .body("layers.item", contains("application.yml", "shared.yml", "cart/cart-prod.yml"))
        .body("sources.item", contains("application.yml", "shared.yml", "cart/cart-prod.yml"))
        .body("sources[0].values.maxSize", equalTo(8))
        .body("sources[0].values.url", equalTo("${host:a}"))
        .body("sources[1].values.debug", equalTo(false))
        .body("sources[1].values.id", equalTo("12345678901234567890"))
        .body("sources[2].values.'max-size'", equalTo(1.1f));
    put("cart-default.yml", "k: 1");
    get("cart", "?as=spring").body("sources[-1].item", equalTo("cart-default.yml"));
    get("cart", "?as=spring&items=shared.yml").statusCode(400);
    get("c%2A", "?as=spring").statusCode(400);
    preview("cart", "?as=spring", "{\"changes\": [{\"item\": \"a.yml\", \"content\": \"k: 1\"}]}")
        .statusCode(400);
  }

  @Test
  void listsLayersInOrderAndPropertyOrigins() {
    put("application.yaml", "k: 0\nonly: root\n");
    put("checkout/application.properties", "k=1");
    put("application-prod.json", "{\"k\": 2}");
    put("checkout/application-eu.toml", "\nk = 3");
    get("checkout", "?profile=prod,eu")
        .statusCode(200)
        .contentType("application/json")
        .body("namespace", equalTo(namespace))
        .body("app", equalTo("checkout"))
        .body("profiles", contains("prod", "eu"))
        .body(
            "layers.item",
            contains(
                "application.yaml",
                "checkout/application.properties",
                "application-prod.json",
                "checkout/application-eu.toml"))
        .body("layers.why", contains("defaults", "application", "profile prod", "profile eu"))
        .body("layers[3].contentType", equalTo("application/toml"))
        .body("properties.key", contains("k", "only"))
        .body("properties[0].value", equalTo("3"))
        .body("properties[0].kind", equalTo("integer"))
        .body("properties[0].item", equalTo("checkout/application-eu.toml"))
        .body("properties[0].line", equalTo(2))
        .body("properties[0].overrides.value", contains("2", "1", "0"))
        .body("properties[0].overrides[2].item", equalTo("application.yaml"))
        .body("properties[0].raw", nullValue())
        .body("unresolved", empty());
    get("checkout", "?profile=eu,prod").body("properties[0].value", equalTo("2"));
  }

  @Test
  void anApplicationWithoutItemsHasTheDefaults() {
    get("new", "").statusCode(200).body("layers", empty()).body("properties", empty());
    put("application.yaml", "k: 0");
    get("new", "").body("properties.value", contains("0"));
    get("team/new", "").body("properties.value", contains("0"));
    put("team/new/application.yaml", "k: 1");
    get("team/new", "").body("properties.value", contains("1"));
    given()
        .get(Http.API + "/namespaces/none/effective/x")
        .then()
        .statusCode(404)
        .body("code", equalTo("unknown-namespace"));
  }

  @Test
  void variantsApplyByLabels() {
    put("application.yaml", "k: 0");
    putLabelled("application+a.yaml", "k: 1", Map.of("for.zone", "a"));
    putLabelled("application+gold.yaml", "k: 2", Map.of("for.zone", "a", "for.tier", "gold"));
    putLabelled("application+none.yaml", "k: 3", Map.of());
    get("x", "?labels=zone=a")
        .body("labels", equalTo(Map.of("zone", "a")))
        .body("properties[0].value", equalTo("1"))
        .body("layers[1].why", equalTo("labels zone=a"))
        .body("ignored.item", contains("application+none.yaml", "application+gold.yaml"))
        .body("ignored[0].reason", startsWith("The variant has no conditions"))
        .body("ignored[1].reason", containsString("has no label tier"));
    get("x", "?labels=tier=gold,zone=a").body("properties[0].value", equalTo("2"));
    get("x", "?labels=zone=b").body("properties[0].value", equalTo("0"));
    get("x", "").body("properties[0].value", equalTo("0"));
  }

  @Test
  void itemsIncludeOthers() {
    put("shared/db.yaml", "db:\n  url: one\n  user: shared\n");
    put("shared/more.yaml", "db.url: two");
    put(
        "checkout/application.yaml",
        "muster:\n  include: [shared/db.yaml, shared/more.yaml, 'shared/none.yaml?']\ndb.user: own\n");
    get("checkout", "")
        .body(
            "layers.item",
            contains("shared/db.yaml", "shared/more.yaml", "checkout/application.yaml"))
        .body("layers[0].why", equalTo("include of checkout/application.yaml line 2"))
        .body("properties.key", contains("db.url", "db.user"))
        .body("properties.value", contains("two", "own"));
    given().delete(Http.itemPath(namespace, "shared/more.yaml?allow=break")).then().statusCode(200);
    get("checkout", "")
        .statusCode(422)
        .body("code", equalTo("unknown-include"))
        .body("item", equalTo("checkout/application.yaml"))
        .body("line", equalTo(2))
        .body("include", equalTo("shared/more.yaml"));
    put("shared/more.yaml", "muster.include: checkout/application.yaml");
    get("checkout", "")
        .statusCode(422)
        .body("code", equalTo("reference-cycle"))
        .body(
            "cycle",
            contains("checkout/application.yaml", "shared/more.yaml", "checkout/application.yaml"));
  }

  @Test
  void unreadableLayerIsAnError() {
    put("application.yaml", "a: 1\n---\n- 1\n");
    get("x", "")
        .statusCode(422)
        .header("Muster-Revision", org.hamcrest.Matchers.notNullValue())
        .body("code", equalTo("unreadable-layer"))
        .body("item", equalTo("application.yaml"))
        .body("line", equalTo(3));
  }

  // References

  @Test
  void referencesAreResolvedAcrossItems() {
    put("application.yaml", "host: db1\nurl: jdbc:${host}:${port:5432}/${HOME}\n");
    put("x/application.properties", "host=db2");
    get("x", "")
        .body("properties[1].value", equalTo("jdbc:db2:5432/${HOME}"))
        .body("properties[1].raw", equalTo("jdbc:${host}:${port:5432}/${HOME}"))
        .body("properties[1].references", contains("host", "port", "HOME"))
        .body("unresolved", hasSize(1))
        .body("unresolved[0].key", equalTo("url"))
        .body("unresolved[0].reference", equalTo("${HOME}"))
        .body("unresolved[0].line", equalTo(2));
    get("x", "?resolve=false")
        .body("properties[1].value", equalTo("jdbc:${host}:${port:5432}/${HOME}"))
        .body("unresolved", empty());
    put("x/application.properties?allow=break", "host=${url}");
    get("x", "")
        .statusCode(422)
        .body("code", equalTo("reference-cycle"))
        .body("detail", containsString("host -> url -> host"))
        .body("cycle", contains("host", "url", "host"))
        .body("places.item", contains("x/application.properties", "application.yaml"));
    get("x", "?resolve=false").statusCode(200);
  }

  @Test
  void rejectsExcessiveExpansion() {
    StringBuilder doubling = new StringBuilder("a0: " + "x".repeat(50) + "\n");
    for (int i = 1; i < 40; i++) {
      doubling.append("a%d: '${a%d}${a%d}'%n".formatted(i, i - 1, i - 1));
    }
    put("application.yaml", doubling.toString());
    get("x", "").statusCode(422).body("code", equalTo("effective-too-large"));
    get("x", "?as=yaml").statusCode(422);
  }

  @Test
  void anItemWithAMisspelledExtensionIsReportedAsNoLayer() {
    String warning =
        "application.hocon is not a layer of any application. Rename it to application.conf.";
    assertEquals(
        List.of(warning),
        given()
            .contentType("application/hocon")
            .body("a: 1".getBytes(StandardCharsets.UTF_8))
            .put(Http.itemPath(namespace, "application.hocon"))
            .path("warnings"));
    assertEquals(List.of(warning), get("cart", "").extract().path("ignored.reason"));
  }

  @Test
  void theCaseOfAnExtensionDoesNotMatter() {
    put("pay.YAML", "a: 2");
    put("pay.yaml", "a: 1");
    put("pay.Properties", "b=1");
    put("pay-prod.YML", "c: 1");
    for (String query : List.of("?profile=prod", "?profile=prod&as=spring")) {
      get("pay", query)
          .body("layers.item", contains("pay.YAML", "pay.yaml", "pay.Properties", "pay-prod.YML"));
    }
    get("pay", "?extensions=PROPERTIES").body("layers.item", contains("pay.Properties"));
    put("till.YAML", "a: 1");
    given()
        .get(Http.API + "/namespaces/" + namespace + "/applications/till")
        .then()
        .statusCode(200);
  }

  // Output formats

  @Test
  void theTypedFormKeepsNumbersAndBooleans() {
    put(
        "x.yaml",
        "{debug: false, a: True, b: [1, .5, +01.e3, -.5], pin: 007, c: '1', d: {e: '${debug}'}}");
    assertEquals(
        """
        {"a":true,"b":[1,0.5,1.0e3,-0.5],"c":"1","d":{"e":false},"debug":false,"pin":"007"}\
        """,
        get("x", "?as=typed")
            .contentType("application/json")
            .extract()
            .asString()
            .replaceAll("\\s", ""));
  }

  @Test
  void theTypedFormKeepsNamesWithDots() {
    put(
        "application.json",
        """
        {"shop.example": 1, "shop": 2, "hosts": {"a.b": {"port": 1, "ids": [{"c.d": 1}]}}}\
        """);
    put("x.yaml", "{server.port: 1, 'y.z': 1, '%default': {'p.q': 1}, '%prod': {'r.s': 1}}");
    put("x-prod.properties", "hosts.a.b.port=2\nhosts.a.b.name=n\nhosts.e.f=g");
    assertEquals(
        """
        {"hosts":{"a.b":{"ids":[{"c.d":1}],"name":"n","port":2},"e":{"f":"g"}},\
        "r.s":1,"server":{"port":1},"shop":2,"shop.example":1,"y.z":1}\
        """,
        get("x", "?as=typed&profile=prod").extract().asString().replaceAll("\\s", ""));
  }

  @Test
  void aPropertiesValueTakesTheTypeThatItOverrides() {
    put("application.yaml", "{open: true, n: 1, d: 1, pin: 1, off: true, s: a, r: 1}");
    put("x.properties", "open=maybe\nn=2\nd=2.5\npin=007\noff=0\ns=true\nr=${none:3}\nz=4");
    put("x-prod.properties", "open=false\ncopy=${open}");
    assertEquals(
        """
        {"copy":false,"d":2.5,"n":2,"off":"0","open":false,"pin":"007","r":3,"s":"true","z":"4"}\
        """,
        get("x", "?as=typed&profile=prod").extract().asString().replaceAll("\\s", ""));
  }

  @Test
  void theEnvFormNeedsAPrefixForAReservedVariable() {
    put("x.yaml", "path: /uploads");
    assertEquals("A_PATH=/uploads\n", get("x", "?as=env&envPrefix=A_").extract().asString());
    assertEquals("B_PATH=/uploads\n", get("x", "?as=env&envPrefix=B_").extract().asString());
    get("x", "?as=env").statusCode(400).body("parameter", equalTo("as"));
    get("x", "?as=env&envPrefix=1").statusCode(400).body("parameter", equalTo("envPrefix"));
    get("x", "?envPrefix=A_").statusCode(400).body("parameter", equalTo("envPrefix"));
  }

  @Test
  void theEnvFormRejectsKeysWithTheSameVariable() {
    put("x.yaml", "{db: {pool-size: 5, name: a b}}");
    assertEquals("DB_NAME='a b'\nDB_POOL_SIZE=5\n", get("x", "?as=env").extract().asString());
    put("application.yaml", "DB_NAME: c");
    get("x", "?as=env").statusCode(400).body("detail", containsString("'DB_NAME' and 'db.name'"));
  }

  @ParameterizedTest
  @CsvSource({
    "properties, text/x-java-properties",
    "yaml, application/yaml",
    "flat, application/json"
  })
  void plainFormatsAreDeterministic(String as, String type) {
    put("application.yaml", "b: {c: größer, a: [1, x]}\na: '8080'\nn: 5\n");
    byte[] first = get("x", "?as=" + as).statusCode(200).contentType(type).extract().asByteArray();
    put("other", "x"); // Invalidates the cached response.
    assertArrayEquals(first, get("x", "?as=" + as).extract().asByteArray());
    String expected =
        switch (as) {
          case "properties" -> "a=8080\nb.a[0]=1\nb.a[1]=x\nb.c=gr\\u00F6\\u00DFer\nn=5\n";
          case "yaml" -> "a: \"8080\"\nb:\n  a:\n    - 1\n    - x\n  c: \"größer\"\n\"n\": 5\n";
          default ->
              """
              {
                "a": "8080",
                "b.a[0]": "1",
                "b.a[1]": "x",
                "b.c": "größer",
                "n": "5"
              }
              """;
        };
    assertEquals(expected, new String(first, java.nio.charset.StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "?profile=a,a", "?profile=a,,b", "?profile=a/b", "?profile=a%2Bb", "?labels=zone",
        "?labels=zone=a,zone=b", "?labels==a", "?as=xml", "?resolve=maybe", "?diff=true"
      })
  void rejectsMalformedQueries(String query) {
    get("x", query).statusCode(400);
  }

  @Test
  void rejectsTooManyProfilesAndLabels() {
    StringBuilder profiles = new StringBuilder("p");
    StringBuilder labels = new StringBuilder("l=1");
    for (int i = 0; i < 40; i++) {
      profiles.append(",p").append(i);
      labels.append(",l").append(i).append("=1");
    }
    get("x", "?profile=" + profiles).statusCode(400).body("parameter", equalTo("profile"));
    get("x", "?labels=" + labels).statusCode(400).body("parameter", equalTo("labels"));
  }

  @Test
  void showsWhatTheApplicationGets() {
    put("till.properties", "spring.application.name=till\nv=Zürich");
    put("till.json", "{\"unread\": 1}");
    put("cart.properties", "v=Zürich");

    get("till", "?as=flat").body("v", equalTo("Zürich"), "unread", equalTo("1"));
    get("till", "?as=flat&asApplication=true").body("v", equalTo("Zürich"), "unread", nullValue());
    put("application.yml", "a: 1");
    put("till.yml", "a: 2\n---\nspring.config.activate.on-profile: prod\na: 3");
    put("till-prod.yml", "a: 4");
    get("till", "?profile=prod&asApplication=true")
        .body(
            "layers.why",
            equalTo(
                List.of("defaults", "application", "profile prod", "application", "profile prod")));
    get("cart", "?as=flat&asApplication=true").body("v", equalTo("Zürich"));
    get("cart", "?items=db.yaml&asApplication=true").statusCode(400);
  }
}
