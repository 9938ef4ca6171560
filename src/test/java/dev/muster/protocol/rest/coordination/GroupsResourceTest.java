package dev.muster.protocol.rest.coordination;

import static dev.muster.protocol.rest.discovery.InstancesResourceTest.problem;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.LongPollTestBase;
import dev.muster.protocol.rest.coordination.CoordinationRequests.Client;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.Response;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
class GroupsResourceTest extends LongPollTestBase {
  private String groups;
  private String workers;

  @BeforeEach
  void createNamespace() {
    groups = Http.API + "/namespaces/" + Http.createNamespace() + "/groups";
    workers = groups + "/workers";
  }

  private Response join(Client session, String id, String data) {
    return session
        .request("{\"session\":\"" + session.id() + "\",\"data\":" + data + "}")
        .put(workers + "/members/" + id);
  }

  @Test
  void joinsChangesAndLeaves() {
    given().get(workers).then().statusCode(200).body("members", empty()).header("ETag", "\"0\"");
    Client one = Client.open();
    Response joined = join(one, "w1", "{\"address\":\"10.0.0.1\"}");
    joined.then().statusCode(201).body("id", equalTo("w1")).body("session", equalTo(one.id()));
    join(one, "w1", "{ \"address\" : \"10.0.0.1\" }")
        .then()
        .statusCode(200)
        .body("revision", equalTo(joined.path("revision")));
    given()
        .get(workers + "/members/w1")
        .then()
        .statusCode(200)
        .header("ETag", joined.header("ETag"))
        .body("data.address", equalTo("10.0.0.1"));
    join(one, "w1", "7").then().statusCode(200);
    join(one, "w0", "null").then().statusCode(201);
    given()
        .get(workers)
        .then()
        .statusCode(200)
        .body("total", equalTo(2))
        .body("members.id", contains("w0", "w1"))
        .body("members.data", contains(nullValue(), equalTo(7)));
    given().get(groups).then().body("groups.name", contains("workers"));

    Client two = Client.open();
    problem(join(two, "w1", "1"), 409, "member-taken").body("session", equalTo(one.id()));
    problem(two.request().delete(workers + "/members/w1"), 403, "invalid-secret");
    one.request().delete(workers + "/members/w1").then().statusCode(200).body("id", equalTo("w1"));
    problem(one.request().delete(workers + "/members/w1"), 404, "unknown-member");
    problem(given().get(workers + "/members/w1"), 404, "unknown-member");
    one.end();
    given().get(workers).then().body("members", empty());
    problem(join(one, "w1", "1"), 404, "unknown-session");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1.10",
        "123456789012345678901234567890",
        "0.12345678901234567890123",
        "1E+400",
        "\"ä \\\" \\\\ 𝄞\"",
        "[]",
        "[{},null,true,{\"b\":1,\"a\":2}]"
      })
  void keepsDataAsItWasSent(String data) {
    join(Client.open(), "w1", data).then().statusCode(201);
    String body = given().get(workers + "/members/w1").asString();
    assertTrue(body.contains("\"data\":" + data + ","), body);
  }

  @Test
  void longPollReturnsOnMembershipChange() throws Exception {
    Client one = Client.open();
    CompletableFuture<HttpResponse<String>> poll =
        Http.getAsync(workers, "If-None-Match", "\"0\"", "Prefer", "wait=30");
    awaitWaitingCalls(1);
    join(one, "w1", "1").then().statusCode(201);
    assertTrue(poll.get().body().contains("\"w1\""), poll.get().body());
    String tag = poll.get().headers().firstValue("ETag").orElseThrow();
    poll = Http.getAsync(workers, "If-None-Match", tag, "Prefer", "wait=30");
    awaitWaitingCalls(1);
    one.end();
    assertEquals(200, poll.get().statusCode());
    assertTrue(poll.get().body().contains("\"members\":[]"), poll.get().body());
  }

  @Test
  void streamsMembershipChanges() throws Exception {
    Client one = Client.open();
    try (Socket socket = Http.connect()) {
      Http.write(
          socket, "GET " + workers + " HTTP/1.1\r\nHost: a\r\nAccept: text/event-stream\r\n\r\n");
      Http.readUntil(socket, "event: bookmark");
      join(one, "w1", "\"here\"").then().statusCode(201);
      String joined = Http.readUntil(socket, "\"data\":\"here\"");
      assertTrue(joined.contains("event: joined"), joined);
      join(one, "w1", "\"there\"").then().statusCode(200);
      String changed = Http.readUntil(socket, "\"data\":\"there\"");
      assertTrue(changed.contains("event: changed"), changed);
      one.end();
      String left = Http.readUntil(socket, "\"id\":\"w1\"");
      assertTrue(left.contains("event: left"), left);
    }
  }

  @Test
  void rejectsInvalidRequests() {
    Client one = Client.open();
    String member = workers + "/members/w1";
    problem(one.request("{}").put(member), 400, "missing-field");
    problem(one.request("{\"session\":\"x\"}").put(member), 404, "unknown-session");
    problem(one.request("{\"session\":7}").put(member), 400, "invalid-field");
    problem(one.request("{\"session\":\"1\",\"date\":7}").put(member), 400, "unknown-field");
    problem(join(one, "w1", "\"\\ud800\""), 400, "invalid-field").body("field", equalTo("data"));
    problem(join(one, "w1", "{\"a\":1,\"a\":2}"), 400, "invalid-json");
    problem(join(one, "w1", "\"" + "x".repeat(32 << 10) + "\""), 400, "limit-exceeded")
        .body("limit", equalTo("member.data"));
    problem(join(one, "-w", "1"), 400, "invalid-name");
    problem(one.request().delete(workers + "/members/-w"), 400, "invalid-name");
    problem(given().get(workers + "/members/-w"), 400, "invalid-name");
    problem(given().delete(member), 403, "invalid-secret");
    problem(given().header("Prefer", "wait=99").get(workers), 400, "wait-too-long");
    problem(given().get(Http.API + "/namespaces/nowhere/groups/a"), 404, "unknown-namespace");
  }
}
