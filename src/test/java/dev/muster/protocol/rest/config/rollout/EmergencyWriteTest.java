package dev.muster.protocol.rest.config.rollout;

import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasItem;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.config.transfer.Zips;
import dev.muster.protocol.rest.Http;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.path.json.JsonPath;
import io.restassured.response.ValidatableResponse;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A bad value is in its canary, and the operator writes with {@code steps=none}. */
@QuarkusTest
class EmergencyWriteTest {
  private static final String CANARY = "cart@canary";
  private static final String ITEM = "cart.yml";
  private static final String ADDED = "cart-prod.yml";

  enum Way {
    PUT,
    PATCH,
    PROPERTY,
    IMPORT,
    REQUEST
  }

  private String url;

  @BeforeEach
  void startRollout() {
    String namespace = Http.createNamespace();
    url = Http.API + "/namespaces/" + namespace;
    send("PUT", "/configs/" + ITEM, "application/yaml", "pool: 1".getBytes(UTF_8)).statusCode(201);
    Http.put(namespace, "pay.yml", "fee: 1");
    byte[] files = Zips.of(ITEM, "pool: 0", ADDED, "new: 1");
    send("POST", "/import?steps=1:1h,100", "application/zip", files).statusCode(202);
    given().post(url + "/change-requests/1?action=publish").then().statusCode(200);
    given().post(url + "/rollouts/cart.yml?percent=0&clients=" + CANARY).then().statusCode(200);
    assertEquals("pool: 0", canaryReads(ITEM));
  }

  @ParameterizedTest
  @EnumSource
  void theFixAbortsTheRolloutInTheRevisionThatPublishesIt(Way way) {
    write(way, 2, "steps=none")
        .statusCode(200)
        .body("warnings", hasItem(containsString("aborts the rollout of 'cart.yml'")));

    assertEquals("pool: 2", canaryReads(ITEM));
    assertAborted();
    JsonPath timeline =
        given()
            .get(url + "/changes?limit=1")
            .then()
            .body("changes.outcome", contains("published", "aborted"))
            .body(containsString("with steps=none has ended it"))
            .extract()
            .jsonPath();
    assertEquals(timeline.getLong("changes[0].revision"), timeline.getLong("changes[1].revision"));
  }

  @ParameterizedTest
  @EnumSource
  void thePublishedValueTakesTheBadOneFromTheCanaries(Way way) {
    write(way, 1, "steps=none").statusCode(200);

    assertEquals("pool: 1", canaryReads(ITEM));
    assertAborted();
    given().get(url + "/changes?limit=1").then().body("changes.outcome", contains("aborted"));
  }

  @ParameterizedTest
  @CsvSource({ITEM, ADDED})
  void aDeletionAbortsTheRollout(String item) {
    given().delete(url + "/configs/" + item + "?steps=none").then().statusCode(200);

    given().get(url + "/configs/" + item).then().statusCode(404);
    assertAborted();
  }

  @ParameterizedTest
  @CsvSource({
    "PUT, message=fix",
    "PUT, bake=0s",
    "PROPERTY, message=fix",
    "IMPORT, review=never",
    "REQUEST, message=fix"
  })
  void anyOtherWriteIsRefusedAndToldTheWay(Way way, String query) {
    write(way, 2, query)
        .statusCode(way == Way.IMPORT ? 422 : 409)
        .body(containsString("steps=none"));
    assertEquals("pool: 0", canaryReads(ITEM));
  }

  @ParameterizedTest
  @EnumSource
  void approvalsStillApply(Way way) {
    requireApproval();
    write(way, 2, "steps=none").body("code", equalTo("review-needed"));
    assertEquals("pool: 0", canaryReads(ITEM));
  }

  @ParameterizedTest
  @EnumSource
  void aFreezeStillApplies(Way way) {
    Instant now = Instant.now();
    String from = now.minusSeconds(3_600).toString();
    String until = now.plusSeconds(3_600).toString();
    Map<String, String> freeze = Map.of("from", from, "until", until, "reason", "sale");
    configure(Map.of("freezes", List.of(freeze)));
    write(way, 2, "steps=none").body("code", equalTo("frozen"));
    assertEquals("pool: 0", canaryReads(ITEM));
  }

  @Test
  void aDryRunAnOpenRequestAndAnotherItemLeaveTheRollout() {
    write(Way.IMPORT, 2, "steps=none&dryRun=true")
        .statusCode(200)
        .body("steps.abortsRollout", contains(true))
        .body("warnings", hasItem(containsString("aborts the rollout")));
    write(Way.IMPORT, 2, "steps=none&review=always").statusCode(202);
    send("PUT", "/configs/pay.yml?steps=none", "application/yaml", "fee: 2".getBytes(UTF_8))
        .statusCode(200);
    assertEquals("pool: 0", canaryReads(ITEM));
  }

  @Test
  void aMirrorAbortsTheRolloutOfAnItemThatOnlyCanariesHave() {
    send("POST", "/import?steps=1:1h,100", "application/zip", Zips.of("till.yml", "a: 1"))
        .statusCode(202);
    publish(2).statusCode(200);
    byte[] files = Zips.of(ITEM, "pool: 1", "pay.yml", "fee: 1");
    send("POST", "/import?mode=mirror&steps=none", "application/zip", files).statusCode(200);

    given().get(url + "/rollouts").then().body("rollouts.size()", equalTo(0));
  }

  @Test
  void anApprovedRequestAbortsTheRollout() {
    requireApproval();
    write(Way.IMPORT, 2, "steps=none&review=auto&author=ann").statusCode(202);
    given()
        .post(url + "/change-requests/2?action=approve&version=1&author=bob")
        .then()
        .statusCode(200);

    publish(2).statusCode(200);
    assertEquals("pool: 2", canaryReads(ITEM));
    assertAborted();
  }

  @Test
  void aRolloutThatIsNewerThanARequestBlocksIt() {
    given().delete(url + "/rollouts/" + ITEM).then().statusCode(200);
    int earlier = propose(2, true);
    publish(1).statusCode(200);

    publish(earlier).statusCode(409).body("code", equalTo("rollout-under-way"));
  }

  private void requireApproval() {
    configure(Map.of("approvals", 1));
  }

  private void configure(Map<String, Object> settings) {
    given().contentType("application/json").body(settings).put(url).then().statusCode(200);
  }

  private void assertAborted() {
    given().get(url + "/rollouts/" + ITEM).then().statusCode(404);
    given().header("Muster-Client", CANARY).get(url + "/configs/" + ADDED).then().statusCode(404);
    given().get(url + "/change-requests/1").then().body("request.outcome", equalTo("aborted"));
  }

  private String canaryReads(String item) {
    return given().header("Muster-Client", CANARY).get(url + "/configs/" + item).asString().strip();
  }

  private ValidatableResponse write(Way way, int pool, String query) {
    String path = ITEM + "?" + query;
    return switch (way) {
      case PUT ->
          send("PUT", "/configs/" + path, "application/yaml", ("pool: " + pool).getBytes(UTF_8));
      case PATCH ->
          send(
              "PATCH",
              "/configs/" + path,
              "application/merge-patch+json",
              ("{\"pool\": " + pool + "}").getBytes(UTF_8));
      case PROPERTY ->
          send(
              "PUT",
              "/properties/" + path + "&key=pool",
              "text/plain",
              Integer.toString(pool).getBytes(UTF_8));
      case IMPORT ->
          send("POST", "/import?" + query, "application/zip", Zips.of(ITEM, "pool: " + pool));
      case REQUEST -> publish(propose(pool, query.equals("steps=none")));
    };
  }

  private int propose(int pool, boolean hasNoSteps) {
    Map<String, Object> change = new HashMap<>(Map.of("item", ITEM, "content", "pool: " + pool));
    if (hasNoSteps) {
      change.put("rollout", Map.of("steps", "none"));
    }
    return given()
        .contentType("application/json")
        .body(Map.of("changes", List.of(change)))
        .post(url + "/change-requests?author=ann")
        .then()
        .statusCode(201)
        .extract()
        .path("number");
  }

  private ValidatableResponse publish(int request) {
    return given().post(url + "/change-requests/" + request + "?action=publish").then();
  }

  private ValidatableResponse send(String method, String path, String type, byte[] body) {
    return given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType(type)
        .body(body)
        .request(method, url + path)
        .then();
  }
}
