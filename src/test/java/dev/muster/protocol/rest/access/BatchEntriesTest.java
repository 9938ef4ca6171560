package dev.muster.protocol.rest.access;

import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import dev.muster.service.watch.WaitingCalls;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.path.json.JsonPath;
import io.restassured.response.ValidatableResponse;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that each entry of a batch poll or of a batch of reports has its own permissions. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class BatchEntriesTest extends AccessFixture {
  private static final String API = "/api/v1/";

  private final String namespace = "namespaces/" + uniqueName("batch");

  @Inject WaitingCalls watchers;

  @BeforeEach
  void createNamespace() {
    as(admin).put(API + namespace).then().statusCode(201);
  }

  @Test
  void aForbiddenWatchFailsAloneAndAFilteredListSaysSo() {
    String body =
        Stream.of("services/cart/instances", "services/pay/instances", "effective/pay", "services")
            .map(path -> "{\"path\":\"" + namespace + "/" + path + "\"}")
            .collect(Collectors.joining(",", "{\"watches\":[", "]}"));
    post(tokenWithGrant("read", "/" + namespace + "/services/cart"), "poll", body)
        .statusCode(200)
        .header("Muster-Filtered", "true")
        .body("watches.status", equalTo(List.of(200, 403, 403, 200)));
    post(tokenWithRole(""), "poll", body).statusCode(403);
  }

  @Test
  void aWatchThatLosesItsPermissionWhileItWaitsGetsNoData() throws Exception {
    String role = uniqueName("role");
    String grant =
        "{\"grants\":[{\"verbs\":[\"read\"],\"on\":\"/" + namespace + "/services/%s\"}]}";
    putRole(role, grant.formatted("pay")).then().statusCode(201);
    var waiting =
        Http.postAsync(
            API + "poll",
            "{\"watches\":[{\"path\":\"" + namespace + "/services/pay/instances\",\"etag\":0}]}",
            "Authorization",
            "Bearer " + tokenWithRole(role),
            "Prefer",
            "wait=30");
    Await.until(
        "the watch waits",
        () ->
            as(admin).get(API + namespace + "/services/pay/subscribers").jsonPath().getInt("total")
                == 1);

    putRole(role, grant.formatted("cart")).then().statusCode(200);
    as(admin)
        .contentType("application/json")
        .body("{\"address\":\"127.0.0.1\",\"port\":80}")
        .put(API + namespace + "/services/pay/instances/a")
        .then()
        .statusCode(201);
    assertEquals(403, JsonPath.from(waiting.get().body()).getInt("watches[0].status"));
  }

  @Test
  void aRefusedPollLeavesNoWatchOpen() {
    String service = namespace + "/services/pay";
    String body =
        "{\"items\":[{\"namespace\":\"other\",\"name\":\"a\"}],\"watches\":[{\"path\":\""
            + service
            + "/instances\",\"etag\":0}]}";

    long before = watchers.count();

    // The permitted watch may start while the refusal is being written to the audit log.
    as(tokenWithGrant("read", "/" + service))
        .header("Prefer", "wait=60")
        .contentType("application/json")
        .body(body)
        .post(API + "poll")
        .then()
        .statusCode(403);

    Await.that("the watch ends before its timeout")
        .atMost(Duration.ofSeconds(30))
        .until(() -> watchers.count() <= before);
  }

  @Test
  void aSharedSearchStillChecksEachCallersPermissions() {
    publish("application.yaml");
    publish("cart/application.yaml");
    String body = "{\"watches\":[{\"path\":\"" + namespace + "/effective/cart\"}]}";
    post(admin, "poll", body).body("watches[0].status", equalTo(200));

    post(tokenWithGrant("read", "/" + namespace + "/configs/cart"), "poll", body)
        .body("watches[0].status", equalTo(403));
  }

  @Test
  void aRejectedReportDoesNotAffectTheOthers() {
    long own = publish("cart/a.yaml");
    long other = publish("cart/b.yaml");
    long foreign = publish("pay.yaml");
    String body =
        """
        {"reports":[{"name":"cart/a.yaml","revision":%d},{"name":"cart/b.yaml","revision":%d,"failed":"no"},
                    {"name":"pay.yaml","revision":%d},{"name":"cart/a.yaml","revision":%d}]}
        """
            .formatted(own, other, foreign, foreign);
    String token = tokenWithGrant("read", "/" + namespace + "/configs/cart");
    post(token, namespace + "/reports", body)
        .statusCode(200)
        .body("recorded", equalTo(2))
        .body("rejected.name", equalTo(List.of("pay.yaml", "cart/a.yaml")))
        .body("rejected[0].code", equalTo("not-allowed"));
    assertEquals(List.of("applied"), results("cart/a.yaml"));
    assertEquals(List.of("failed"), results("cart/b.yaml"));
    assertEquals(List.of(), results("pay.yaml"));

    for (String invalid :
        List.of(
            "",
            "null",
            "{\"name\":\"a\",\"revision\":0}",
            "{\"name\":\"a\",\"revision\":1,\"failed\":\"x\",\"restart\":true}")) {
      post(token, namespace + "/reports", "{\"reports\":[" + invalid + "]}")
          .statusCode(400)
          .body("code", equalTo("invalid-field"));
    }
  }

  private long publish(String item) {
    return as(admin)
        .body("a: 1")
        .put(API + namespace + "/configs/" + item)
        .jsonPath()
        .getLong("revision");
  }

  private List<String> results(String item) {
    return as(admin).get(API + namespace + "/reports/" + item).path("reports.result");
  }

  private static ValidatableResponse post(String token, String path, String body) {
    return as(token)
        .header("Muster-Client", "cart-1")
        .contentType("application/json")
        .body(body)
        .post(API + path)
        .then();
  }
}
