package dev.muster.protocol.rest.coordination;

import static dev.muster.protocol.rest.discovery.InstancesResourceTest.problem;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.LongPollTestBase;
import dev.muster.protocol.rest.coordination.CoordinationRequests.Client;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.path.json.JsonPath;
import io.restassured.response.Response;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
class DoubleBarriersResourceTest extends LongPollTestBase {
  private String barriers;
  private String barrierPath;

  @BeforeEach
  void createNamespace() {
    barriers = Http.API + "/namespaces/" + Http.createNamespace() + "/double-barriers";
    barrierPath = barriers + "/start";
  }

  private String member(Client session) {
    return barrierPath + "/members/" + session.id();
  }

  private Response enter(Client session, int members) {
    return session.request("{\"members\":" + members + "}").put(member(session));
  }

  private CompletableFuture<HttpResponse<String>> enterAsync(Client session, int members) {
    return session.sendAsync("PUT", member(session), "{\"members\":" + members + "}", 30);
  }

  private CompletableFuture<HttpResponse<String>> leaveAsync(Client session) {
    return session.sendAsync("DELETE", member(session), "", 30);
  }

  @Test
  void membersEnterAndLeaveTogether() throws Exception {
    List<Client> sessions = new ArrayList<>();
    List<CompletableFuture<HttpResponse<String>>> entering = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      sessions.add(Client.open());
      entering.add(enterAsync(sessions.get(i), 5));
    }
    awaitWaitingCalls(4);
    given()
        .get(barrierPath)
        .then()
        .statusCode(200)
        .body("open", equalTo(false))
        .body("needed", equalTo(5))
        .body("round", nullValue())
        .body("members.inside", contains(false, false, false, false));
    assertTrue(entering.stream().noneMatch(CompletableFuture::isDone));
    sessions.add(Client.open());
    entering.add(enterAsync(sessions.get(4), 5));
    for (CompletableFuture<HttpResponse<String>> each : entering) {
      assertEquals(200, each.get().statusCode(), each.get().body());
      JsonPath body = JsonPath.from(each.get().body());
      assertTrue(body.getBoolean("open") && body.getBoolean("entered"), each.get().body());
      assertEquals(5, body.getInt("members"));
    }
    given()
        .get(barriers)
        .then()
        .body("doubleBarriers.name", contains("start"))
        .body("doubleBarriers.open", contains(true));

    List<CompletableFuture<HttpResponse<String>>> leaving = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      leaving.add(leaveAsync(sessions.get(i)));
    }
    awaitWaitingCalls(4);
    assertTrue(leaving.stream().noneMatch(CompletableFuture::isDone));
    sessions.get(4).end(); // Ending the session counts as leaving.
    for (CompletableFuture<HttpResponse<String>> each : leaving) {
      assertEquals(200, each.get().statusCode(), each.get().body());
      assertTrue(each.get().body().contains("\"remaining\":0"), each.get().body());
    }
    given().get(barrierPath).then().body("open", equalTo(false)).body("members", empty());
  }

  @Test
  void reportsStatusWithoutWaiting() {
    Client one = Client.open();
    Client two = Client.open();
    enter(one, 2)
        .then()
        .statusCode(202)
        .body("entered", equalTo(true))
        .body("open", equalTo(false))
        .body("members", equalTo(1))
        .body("needed", equalTo(2));
    Response opened = enter(two, 2);
    opened.then().statusCode(200).body("open", equalTo(true)).body("members", equalTo(2));
    enter(one, 2).then().statusCode(200).body("round", equalTo(opened.path("round")));
    one.request()
        .delete(member(one))
        .then()
        .statusCode(200)
        .body("left", equalTo(true))
        .body("remaining", equalTo(1))
        .body("round", equalTo(opened.path("round")));
    two.request().delete(member(two)).then().body("remaining", equalTo(0));
    one.request()
        .delete(member(one) + "?round=" + opened.path("round"))
        .then()
        .statusCode(200)
        .body("remaining", equalTo(0));
  }

  @Test
  void admitsLateMemberWhenLastSessionOfRoundEnds() throws Exception {
    Client one = Client.open();
    enter(one, 1).then().statusCode(200);
    Client two = Client.open();
    CompletableFuture<HttpResponse<String>> late = enterAsync(two, 1);
    awaitWaitingCalls(1);
    assertFalse(late.isDone());
    one.end();
    assertEquals(200, late.get().statusCode(), late.get().body());
    assertTrue(late.get().body().contains("\"open\":true"), late.get().body());
  }

  @Test
  void failsWaitWhenSessionEnds() throws Exception {
    Client one = Client.open();
    CompletableFuture<HttpResponse<String>> waiting = enterAsync(one, 2);
    awaitWaitingCalls(1);
    one.end();
    assertEquals(404, waiting.get().statusCode());
    assertTrue(waiting.get().body().contains("\"unknown-session\""), waiting.get().body());
  }

  @Test
  void failsWaitWhenMemberLeaves() throws Exception {
    Client one = Client.open();
    CompletableFuture<HttpResponse<String>> waiting = enterAsync(one, 2);
    awaitWaitingCalls(1);
    one.request().delete(member(one)).then().statusCode(200).body("remaining", equalTo(0));
    assertEquals(409, waiting.get().statusCode());
    assertTrue(waiting.get().body().contains("\"not-held\""), waiting.get().body());
  }

  @Test
  void remainsMemberAfterTimeout() throws Exception {
    Client one = Client.open();
    HttpResponse<String> response = one.sendAsync("PUT", member(one), "{\"members\":2}", 1).get();
    assertEquals(202, response.statusCode(), response.body());
    given().get(barrierPath).then().body("members.session", contains(one.id()));
  }

  @Test
  void rejectsInvalidRequests() {
    Client one = Client.open();
    Client two = Client.open();
    enter(one, 2).then().statusCode(202);
    problem(enter(two, 3), 409, "members-differ").body("needed", equalTo(2));
    problem(enter(two, 0), 400, "invalid-members");
    problem(enter(two, 1_001), 400, "invalid-members").body("max", equalTo(1_000));
    problem(two.request("{}").put(member(two)), 400, "missing-field");
    problem(two.request("{\"members\":\"2\"}").put(member(two)), 400, "invalid-field");
    problem(one.request("{\"members\":2}").put(member(two)), 403, "invalid-secret");
    problem(one.request().delete(member(two)), 403, "invalid-secret");
    problem(one.request().delete(barrierPath + "/members/1"), 404, "unknown-session");
    problem(
        two.request("{\"members\":2}").header("Prefer", "wait=61").put(member(two)),
        400,
        "wait-too-long");
    problem(
        two.request("{\"members\":2}").put(barriers + "/+/members/" + two.id()),
        400,
        "invalid-name");
  }
}
