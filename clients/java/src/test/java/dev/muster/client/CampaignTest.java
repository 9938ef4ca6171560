package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CampaignTest extends SessionFixture implements CandidateListener {
  private static final String ELECTION = "/api/v1/namespaces/shop/elections/scheduler";

  private final List<String> events = new CopyOnWriteArrayList<>();
  private Session session;

  @Override
  public void elected(Held leadership) {
    events.add("elected " + leadership.token());
  }

  @Override
  public void lost() {
    events.add("lost");
  }

  @BeforeEach
  void openSession() {
    session = open();
  }

  private static FakeServer.Response leads(long term) {
    return FakeServer.json(200, term, "{\"leads\":true,\"term\":" + term + "}");
  }

  private static FakeServer.Response election(long revision, String session, long term) {
    return FakeServer.json(
        200,
        revision,
        ("{\"name\":\"scheduler\",\"leader\":{\"session\":\"%s\",\"owner\":\"me\",\"term\":%d,"
                + "\"proclamation\":{\"address\":\"a:1\",\"data\":[1,\"x\"]}}}")
            .formatted(session, term));
  }

  private Campaign campaign() {
    return session.campaign("scheduler", Proclamation.of("a:1"), this);
  }

  private Campaign elected(long term) throws InterruptedException {
    server.enqueue(leads(term));
    Campaign campaign = campaign();
    awaitRequests("GET", "elections", 1);
    respond("GET", "elections", election(term, "a1", term));
    awaitRequests("GET", "elections", 2);
    return campaign;
  }

  @Test
  void campaignsUntilElected() throws Exception {
    Campaign campaign = campaign();
    FakeServer.Request request = server.awaitRequest(1);
    assertEquals(ELECTION + "/candidates/a1?stay=true", request.path());
    assertEquals("{\"address\":\"a:1\"}", request.body());
    timer.jump(30_000 - 20_000);
    server.enqueue(FakeServer.json(202, 20, "{\"leads\":false,\"position\":1}"));
    awaitRequests("PUT", "candidates", 2);
    assertTrue(campaign.leadership().isEmpty());
    server.enqueue(leads(21));
    Await.until("elected", () -> events.equals(List.of("elected 21")));
    assertEquals(
        "shop/elections/scheduler=21", campaign.leadership().orElseThrow().fence().value());
    assertThrows(IllegalStateException.class, this::campaign);
  }

  @Test
  void rejoinsAfterForcedResignation() throws Exception {
    Campaign campaign = elected(21);
    Held first = campaign.leadership().orElseThrow();
    respond("GET", "elections", election(22, "b2", 22));
    Await.until("lost", () -> events.equals(List.of("elected 21", "lost")));
    assertFalse(first.isHeld());
    awaitRequests("PUT", "candidates", 2);
    respond("PUT", "candidates", leads(23));
    Await.until("re-elected", () -> events.equals(List.of("elected 21", "lost", "elected 23")));
  }

  @Test
  void ignoresLeaderFromBeforeItsTerm() throws Exception {
    server.enqueue(leads(21));
    campaign();
    awaitRequests("GET", "elections", 1);
    respond("GET", "elections", election(20, "b2", 19));
    awaitRequests("GET", "elections", 2);
    respond("GET", "elections", election(21, "a1", 21));
    awaitRequests("GET", "elections", 3);
    assertEquals(List.of("elected 21"), events);
  }

  @Test
  void resigningGoesToTheEndOfTheQueue() throws Exception {
    Campaign campaign = elected(21);
    CompletableFuture<?> resigning = CompletableFuture.runAsync(campaign::resign, threads);
    awaitRequests("DELETE", "candidates/a1?token=21", 1);
    assertEquals(
        1,
        requests("PUT", "candidates").size(),
        "must not rejoin before the resignation is acknowledged");
    respond("DELETE", "candidates", ok());
    resigning.get();
    awaitRequests("PUT", "candidates", 2);
    Await.until("lost", () -> events.equals(List.of("elected 21", "lost")));
  }

  @Test
  void closingResignsOrLeavesTheQueue() throws Exception {
    Campaign leading = elected(21);
    leading.close();
    awaitRequests("DELETE", "candidates/a1?token=21", 1);
    respond("DELETE", "candidates", ok());
    Await.until("lost", () -> events.equals(List.of("elected 21", "lost")));
    assertEquals(1, requests("PUT", "candidates").size());

    Campaign waiting = campaign();
    awaitRequests("PUT", "candidates", 2);
    waiting.close();
    awaitRequests("DELETE", "candidates", 2);
    assertEquals(ELECTION + "/candidates/a1", requests("DELETE", "candidates").get(1).path());
  }

  @Test
  void losesLeadershipWithSession() throws Exception {
    Campaign campaign = elected(21);
    server.always(FakeServer.hangUp());
    timer.advance(TTL_MILLIS);
    assertTrue(campaign.leadership().isEmpty());
    Await.until("lost", () -> events.equals(List.of("elected 21", "lost")));
    assertEquals(MusterException.UNKNOWN_SESSION, campaign.failure().orElseThrow().code());
    int requestCount = requests("PUT", "candidates").size();
    timer.advance(60_000);
    assertEquals(requestCount, requests("PUT", "candidates").size());
  }

  @Test
  void publishesProclamationOnceElected() throws Exception {
    Campaign campaign = campaign();
    awaitRequests("PUT", "candidates", 1);
    campaign.proclaim(Proclamation.of("a:2").withText("later"));
    respond("PUT", "candidates", leads(21));
    awaitRequests("PUT", "proclamation", 1);
    FakeServer.Request first = requests("PUT", "proclamation").get(0);
    assertTrue(first.path().endsWith("/candidates/a1/proclamation?token=21"), first.path());
    assertEquals("{\"address\":\"a:2\",\"data\":\"later\"}", first.body());
    campaign.proclaim(Proclamation.none().withJson("{\"n\": [1, 2.5, null, true]}"));
    assertEquals(1, requests("PUT", "proclamation").size(), "proclamations must be sequential");
    respond("PUT", "proclamation", ok());
    awaitRequests("PUT", "proclamation", 2);
    assertEquals(
        "{\"data\":{\"n\":[1,2.5,null,true]}}", requests("PUT", "proclamation").get(1).body());
  }

  @Test
  void reportsAndRetriesRejection() throws Exception {
    server.enqueue(FakeServer.problem(404, "unknown-namespace", ""));
    Campaign campaign = campaign();
    Await.until("the rejection", () -> campaign.failure().isPresent());
    assertEquals("unknown-namespace", campaign.failure().orElseThrow().code());
    Await.until("a retry is scheduled", () -> timer.delays().contains(51L));
    server.enqueue(leads(21));
    timer.advance(51);
    Await.until("elected", () -> events.equals(List.of("elected 21")));
    assertTrue(campaign.failure().isEmpty());
  }

  @Test
  void watchReportsEachLeader() throws Exception {
    List<String> leaders = new CopyOnWriteArrayList<>();
    LeaderWatch watch =
        client.leaderOf(
            "scheduler",
            leader ->
                leaders.add(
                    leader.map(l -> l.session() + "@" + l.term() + l.proclamation()).orElse("-")));
    assertTrue(watch.isStale());
    respond(
        "GET",
        "elections",
        FakeServer.json(200, 0, "{\"name\":\"scheduler\"}").with("Muster-Revision", "5"));
    Await.until("no leader", () -> leaders.equals(List.of("-")));
    awaitRequests("GET", "elections", 2);
    assertEquals("\"0\"", requests("GET", "elections").get(1).header("If-None-Match"));
    respond("GET", "elections", election(21, "b2", 21));
    String first = "b2@21{\"address\":\"a:1\",\"data\":[1,\"x\"]}";
    Await.until("a leader", () -> leaders.equals(List.of("-", first)));
    awaitRequests("GET", "elections", 3);
    respond("GET", "elections", election(22, "b2", 21)); // Another candidate joined.
    awaitRequests("GET", "elections", 4);
    respond("GET", "elections", election(23, "c3", 23));
    Await.until("the next leader", () -> leaders.size() == 3);
    Leader leader = watch.leader().orElseThrow();
    assertEquals("c3", leader.session());
    assertEquals("me", leader.owner());
    assertEquals(Optional.of("[1,\"x\"]"), leader.proclamation().data());
    assertFalse(watch.isStale());
    watch.close();
  }

  @Test
  void validatesProclamations() {
    for (String json : List.of("", "{", "1,\"a\":2", "x")) {
      assertThrows(IllegalArgumentException.class, () -> Proclamation.none().withJson(json));
    }
    assertEquals(Optional.of("x\"y"), Proclamation.none().withText("x\"y").text());
    assertEquals(Proclamation.of("a"), Proclamation.of("a"));
  }
}
