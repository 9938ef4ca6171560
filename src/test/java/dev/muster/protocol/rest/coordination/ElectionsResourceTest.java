package dev.muster.protocol.rest.coordination;

import static dev.muster.protocol.rest.discovery.InstancesResourceTest.problem;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.coordination.CoordinationRequests.Client;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.Response;
import java.io.IOException;
import java.net.Socket;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
class ElectionsResourceTest {
  private CoordinationRequests requests;
  private Client one;
  private Client two;

  @BeforeEach
  void open() {
    requests = new CoordinationRequests();
    one = Client.open();
    two = Client.open();
  }

  @Test
  void electsNextCandidateWhenLeaderResigns() {
    given().get(requests.election("e")).then().statusCode(200).body("leader", nullValue());
    Response leads =
        one.request("{\"address\":\"10.0.0.1:80\",\"data\":{\"shard\":[1,2]}}")
            .put(requests.candidate("e", one));
    leads.then().statusCode(200).body("leads", equalTo(true));
    int term = leads.path("term");
    two.request("{\"address\":\"10.0.0.2:80\"}")
        .put(requests.candidate("e", two) + "?stay=true")
        .then()
        .statusCode(202)
        .body("leads", equalTo(false))
        .body("position", equalTo(1));
    given()
        .get(requests.election("e"))
        .then()
        .body("leader.session", equalTo(one.id()))
        .body("leader.term", equalTo(term))
        .body("leader.proclamation.address", equalTo("10.0.0.1:80"))
        .body("leader.proclamation.data.shard", contains(1, 2))
        .body("candidates.session", contains(two.id()));

    one.request().delete(requests.candidate("e", one)).then().statusCode(200);
    Response next = given().get(requests.election("e"));
    next.then()
        .body("leader.session", equalTo(two.id()))
        .body("leader.proclamation.address", equalTo("10.0.0.2:80"))
        .body("leader.proclamation.data", nullValue());
    assertTrue(next.<Integer>path("leader.term") > term);
    given().get(requests.base + "/elections").then().body("elections.name", contains("e"));
  }

  @Test
  void proclaimsLatestValueOfCandidate() {
    one.request().put(requests.candidate("e", one)).then().statusCode(200);
    given().get(requests.election("e")).then().body("leader.proclamation", equalTo(Map.of()));
    String candidacy = requests.candidate("e", two) + "?stay=true";
    two.request("{\"address\":\"old:1\"}").put(candidacy).then().statusCode(202);
    two.request("{\"address\":\"new:1\"}").put(candidacy).then().statusCode(202);
    two.request().put(candidacy).then().statusCode(202).body("position", equalTo(1));

    one.request().delete(requests.candidate("e", one)).then().statusCode(200);

    given()
        .get(requests.election("e"))
        .then()
        .body("leader.proclamation.address", equalTo("new:1"));
    two.request("{\"address\":\"old:1\"}").put(candidacy).then().statusCode(200);
    given()
        .get(requests.election("e"))
        .then()
        .body("leader.proclamation.address", equalTo("new:1"));
  }

  @Test
  void onlyTheLeaderProclaims() {
    one.request().put(requests.candidate("e", one)).then().statusCode(200);
    two.request().put(requests.candidate("e", two) + "?stay=true").then().statusCode(202);
    String json = "{\"address\":\"elsewhere:1\"}";
    one.request(json).put(requests.candidate("e", one) + "/proclamation").then().statusCode(200);
    given()
        .get(requests.election("e"))
        .then()
        .body("leader.proclamation", equalTo(Map.of("address", "elsewhere:1")));
    problem(two.request(json).put(requests.candidate("e", two) + "/proclamation"), 409, "not-held");
    problem(
        one.request(json).put(requests.candidate("e", one) + "/proclamation?token=1"),
        412,
        "stale-token");
    problem(
        one.request("{\"data\":\"" + "x".repeat(33_000) + "\"}")
            .put(requests.candidate("e", one) + "/proclamation"),
        400,
        "limit-exceeded");
  }

  @Test
  void streamsLeaderChanges() throws IOException {
    try (Socket socket = Http.connect()) {
      Http.write(
          socket,
          "GET "
              + requests.election("e")
              + " HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\n\r\n");
      Http.readUntil(socket, "\r\n\r\n");
      one.request("{\"address\":\"a:1\"}").put(requests.candidate("e", one)).then().statusCode(200);
      String elected = Http.readUntil(socket, "\"address\":\"a:1\"");
      assertTrue(elected.contains("event: elected"), elected);
      one.request("{\"address\":\"a:2\"}")
          .put(requests.candidate("e", one) + "/proclamation")
          .then()
          .statusCode(200);
      String proclaimed = Http.readUntil(socket, "\"address\":\"a:2\"");
      assertTrue(proclaimed.contains("event: proclaimed"), proclaimed);
      one.end();
      Http.readUntil(socket, "event: gone");
    }
  }
}
