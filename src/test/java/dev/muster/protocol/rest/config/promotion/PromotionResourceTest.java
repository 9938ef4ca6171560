package dev.muster.protocol.rest.config.promotion;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.protocol.rest.Http;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.ValidatableResponse;
import io.restassured.specification.RequestSpecification;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuarkusTest
class PromotionResourceTest {
  private static final String POOL = "[{'name': 'web.yaml', 'keys': ['pool.size']}]";
  private static final String PRODUCTION = "# live\npool:\n  size: 8 # tuned\nurl: prod\nold: 1\n";

  private String staging;
  private String prod;

  @BeforeEach
  void createNamespaces() {
    staging = Http.createNamespace();
    prod = Http.createNamespace();
    Http.put(staging, "web.yaml?owner=qa", "pool: {size: 16}\nurl: staging\n");
    Http.put(prod, "web.yaml?owner=ops&labels=tier=1", PRODUCTION);
  }

  private ValidatableResponse promote(RequestSpecification request, String query, String items) {
    return request
        .contentType("application/json")
        .body("{\"items\": " + items.replace('\'', '"') + "}")
        .post(api("/promote?from=" + staging + query))
        .then();
  }

  private ValidatableResponse promote(String query, String items) {
    return promote(given(), query, items);
  }

  private String api(String path) {
    return Http.API + "/namespaces/" + prod + path;
  }

  private String content(String item) {
    return given().get(Http.itemPath(prod, item)).asString();
  }

  @Test
  void movesPickedKeysAndLeavesTheRest() {
    String picks = "[{'name': 'web.yaml', 'keys': ['pool.size', 'old']}]";
    promote("", picks)
        .statusCode(200)
        .body("replaced", equalTo(1))
        .body("applications[0].keys.key", contains("old", "pool.size"));
    assertEquals("# live\npool:\n  size: 16 # tuned\nurl: prod\n", content("web.yaml"));
    given()
        .get(api("/metadata/web.yaml"))
        .then()
        .body("owner", equalTo("ops"))
        .body("labels", equalTo(Map.of("tier", "1")));
    promote("", POOL).statusCode(200).body("unchanged", equalTo(1));
  }

  @Test
  void promotesEachKeyInItsOwnDocument() {
    String qa = "#---\nspring.config.activate.on-profile=qa\n";
    Http.put(
        staging, "a.properties", "a=1\n# Head office\ncity=K\\u00f6ln\n" + qa + "a=2\ncity=x\n");
    Http.put(prod, "a.properties", "a=0\n" + qa + "a=0\n");
    promote(
            "",
            "[{'name': 'a.properties', 'keys': ['city'], 'document': '*'},"
                + " {'name': 'a.properties', 'keys': ['a'], 'document': 'qa'}]")
        .statusCode(200);
    assertEquals("a=0\n# Head office\ncity=K\\u00F6ln\n" + qa + "a=2\n", content("a.properties"));
  }

  @Test
  void createsReplacesAndDeletesWholeItems() {
    Http.put(staging, "web+a.yaml?labels=for.zone=a", "a: 1");
    Http.put(staging, "part.properties", "a=1\nb=2\n");
    Http.put(staging, "unpicked.txt", "x");
    Http.put(prod, "gone.txt", "x");
    promote(
            "",
            "[{'name': 'web.yaml'}, {'name': 'web+a.yaml'}, {'name': 'gone.txt'},"
                + " {'name': 'part.properties', 'keys': ['b']}]")
        .statusCode(200)
        .body("steps.action", contains("delete", "create", "create", "replace"));
    assertEquals("pool: {size: 16}\nurl: staging\n", content("web.yaml"));
    assertEquals("b=2\n", content("part.properties"));
    given()
        .get(api("/configs"))
        .then()
        .body("items.name", contains("part.properties", "web+a.yaml", "web.yaml"))
        .body("items[1].labels", equalTo(Map.of("for.zone", "a")))
        .body("items[2].owner", equalTo("ops"));
  }

  @Test
  void warnsIfAVariantTargetsOtherClients() {
    Http.put(staging, "web+a.yaml?labels=for.zone=a", "a: 2");
    Http.put(prod, "web+a.yaml?labels=for.zone=b", "a: 1");
    promote("", "[{'name': 'web+a.yaml'}]").body("warnings[0]", containsString("for.* labels"));
  }

  @Test
  void etagOfADryRunCoversBothNamespaces() {
    for (String changed : new String[] {staging, prod}) {
      String etag = promote("&dryRun=true", POOL).statusCode(200).extract().header("ETag");
      Http.put(changed, "other.txt", "x");
      promote(given().header("If-Match", etag), "", POOL).statusCode(412);
    }
    assertEquals(PRODUCTION, content("web.yaml"));
    String etag = promote("&dryRun=true", POOL).extract().header("ETag");
    promote(given().header("If-Match", etag), "", POOL).statusCode(200);
  }

  @Test
  void goesThroughReviewAndCanary() {
    given().contentType("application/json").body("{\"approvals\": 1}").put(api(""));
    promote("", POOL).statusCode(409).body("code", equalTo("review-needed"));
    promote("&dryRun=true", POOL).statusCode(200).body("blockers.code", contains("review-needed"));
    promote("&steps=10:1h,100", POOL).statusCode(202).body("request", equalTo(1));
    assertEquals(PRODUCTION, content("web.yaml"));
    given()
        .get(api("/change-requests/1"))
        .then()
        .body("changes[0].rollout.steps", equalTo("10:1h,100"))
        .body("applications[0].keys[0].after", equalTo("16"));
  }

  @Test
  void validatesTheResultAgainstTheDestinationsSchema() {
    given()
        .contentType("application/json")
        .body("{\"required\": [\"old\"]}")
        .put(api("/schemas/web.yaml"))
        .then()
        .statusCode(201);
    promote("", "[{'name': 'web.yaml', 'keys': ['old']}]").statusCode(422);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'name': 'typo.yaml'}                    | unknown-item        | neither namespace
          {'name': 'a.txt', 'keys': ['a']}         | unsupported-format  | Promote the whole item
          {'name': 'a.yaml', 'keys': ['b']}        | inapplicable-change | has the key 'b'
          {'name': 'a.yaml', 'keys': []}           | invalid-field       | at least one key
          {'name': 'a.yaml', 'keys': ['a', null]}  | invalid-field       | items[1].keys
          {'name': 'a.yaml', 'key': 'a'}           | unknown-field       | key
          {'name': 'web.yaml'}                     | invalid-field       | not yet listed
          {'name': 'a.yaml', 'document': 'qa'}     | invalid-field       | at least one key
          {'name': 'web.yaml', 'keys': ['url'], 'document': '*'} | invalid-field | not yet listed
          {'keys': ['a']}                          | missing-field       | name
          """)
  void rejectsAnInvalidPickAndWritesNothing(String pick, String code, String detail) {
    Http.put(staging, "a.txt", "a: 1");
    Http.put(staging, "a.yaml", "a: 1");
    promote("", "[{'name': 'web.yaml'}, " + pick + "]")
        .body("code", equalTo(code))
        .body("detail", containsString(detail));
    assertEquals(PRODUCTION, content("web.yaml"));
  }
}
