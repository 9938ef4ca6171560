package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.codec.Texts;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class GroupTest extends SessionFixture {
  private static String member(String id, long joined, String data) {
    return "{\"id\":\"%s\",\"session\":\"a1\",\"data\":%s,\"joinedRevision\":%d}"
        .formatted(id, data, joined);
  }

  private static FakeServer.Response group(long revision, String next, String... members) {
    return FakeServer.json(
        200,
        revision,
        "{\"name\":\"workers\",\"members\":[%s]%s}".formatted(String.join(",", members), next));
  }

  @Test
  void joinsUpdatesAndLeaves() {
    Session session = open();
    server.enqueue(ok());
    Membership membership = session.join("workers", "w 1", "{\"shards\":[1,2]}");
    server.enqueue(ok());
    membership.say("null");
    server.enqueue(ok());
    membership.close();
    membership.close();
    String path = "/api/v1/namespaces/shop/groups/workers/members/w%201 ";
    assertEquals(
        List.of(
            "PUT " + path + "{\"session\":\"a1\",\"data\":{\"shards\":[1,2]}}",
            "PUT " + path + "{\"session\":\"a1\",\"data\":null}",
            "DELETE " + path),
        server.requests().stream()
            .skip(1)
            .map(request -> request.method() + " " + request.path() + " " + request.body())
            .toList());
    assertEquals("s3", server.requests().get(1).header("Muster-Session-Secret"));
    assertThrows(IllegalStateException.class, () -> membership.say("1"));
  }

  @Test
  void rejectsTakenIdAndInvalidJson() {
    Session session = open();
    server.enqueue(rejected("member-taken"));
    assertEquals(
        MusterException.MEMBER_TAKEN,
        assertThrows(MusterException.class, () -> session.join("workers", "w1", "1")).code());
    for (String wrong : List.of("", "{", "1,\"x\":2", "1}")) {
      assertThrows(IllegalArgumentException.class, () -> session.join("workers", "w1", wrong));
    }
    assertEquals(2, server.requests().size());
  }

  @Test
  void leavesAfterJoinWithUnknownOutcome() throws Exception {
    Session session = open();
    CompletableFuture<?> joining =
        CompletableFuture.supplyAsync(() -> session.join("workers", "w1", "1"), threads);
    awaitRequests("PUT", "members", 1);
    Await.until(
        "the call is waiting",
        () -> timer.delays().contains(Limits.OPERATION_TIMEOUT_MILLIS_DEFAULT));
    timer.advance(Limits.OPERATION_TIMEOUT_MILLIS_DEFAULT);
    ExecutionException failure = assertThrows(ExecutionException.class, joining::get);
    assertEquals(MusterException.UNAVAILABLE, ((MusterException) failure.getCause()).code());
    assertEquals(List.of(), requests("DELETE", "members"), "the leave must not overtake the join");
    Await.until(
        "the leave follows the join",
        () -> {
          server.tryRespondTo(request -> request.path().contains("members"), ok());
          timer.advance(10);
          return !requests("DELETE", "members").isEmpty();
        });
  }

  @Test
  void aGroupIsReadInPages() {
    server.enqueue(
        group(40, ",\"next\":\"c/1\"", member("w1", 30, "\"x\"")),
        group(40, "", member("w2", 20, "{\"a\":[1,null]}")));
    Group group = client.group("workers");
    assertEquals(
        List.of(
            new Member("w1", "a1", "\"x\"", 30), new Member("w2", "a1", "{\"a\":[1,null]}", 20)),
        group.members());
    assertEquals("w2", group.oldest().orElseThrow().id());
    assertEquals(40, group.revision());
    assertTrue(server.requests().get(1).path().endsWith("/groups/workers?limit=1000&cursor=c%2F1"));
  }

  @Test
  void rejectsMalformedMembers() {
    for (String wrong : List.of("null", "1", "[]")) {
      byte[] response = Texts.utf8("{\"members\":[" + wrong + "]}");
      ResourceSnapshot snapshot = new ResourceSnapshot("", 40, 40, "application/json", response);
      assertEquals(
          MusterException.INVALID_ANSWER,
          assertThrows(MusterException.class, () -> Group.members(snapshot)).code());
    }
  }

  @Test
  void watchesMembers() throws Exception {
    List<String> events = new CopyOnWriteArrayList<>();
    GroupWatch watch =
        client.watchGroup(
            "workers",
            new GroupListener() {
              @Override
              public void changed(Group group) {
                events.add(group.members().stream().map(Member::id).toList().toString());
              }

              @Override
              public void staleness(Group group) {
                events.add("stale " + group.isStale());
              }
            });
    assertTrue(watch.group().isStale());
    server.enqueue(group(0, ""));
    Await.until("an empty group", () -> events.equals(List.of("[]")));
    server.awaitRequest(1);
    server.enqueue(group(41, "", member("w1", 41, "1")));
    Await.until("a member joined", () -> events.equals(List.of("[]", "[w1]")));
    assertEquals(1, watch.group().members().size());
    server.awaitRequest(2);
    server.enqueue(FakeServer.problem(503, "unavailable", ""));
    Await.until("the outage is detected", () -> events.equals(List.of("[]", "[w1]", "stale true")));
    watch.close();
  }
}
