package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.FakeServer.Response;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which server and cluster the client uses when a server is cut off or belongs to another. */
class ServerChoiceTest {
  private final FakeServer first = new FakeServer();
  private final FakeServer second = new FakeServer();
  private final ManualTimer timer = new ManualTimer();
  private final Muster client =
      Muster.builder()
          .server(first.uri())
          .server(second.uri())
          .withoutDeliveryReports()
          .with(timer, new FixedRandom(0))
          .build();

  @AfterEach
  void close() {
    client.close();
    first.close();
    second.close();
  }

  private static Response item(String cluster, long revision, String content) {
    return FakeServer.item(revision, content).with("Muster-Cluster", cluster);
  }

  private static Response refusal(String cluster) {
    return FakeServer.problem(412, "wrong-cluster", "").with("Muster-Cluster", cluster);
  }

  private static Response cutOff(Response response) {
    return response.with("Muster-Cut-Off", "true");
  }

  private void startInEast() {
    first.enqueue(item("east", 7, "seven"));
    assertEquals("east", client.get("a").cluster());
  }

  @Test
  void aPollLeavesACutOffServerWithoutDelay() throws Exception {
    List<String> seen = new CopyOnWriteArrayList<>();
    first.enqueue(
        FakeServer.batch(7, FakeServer.changed("a", 7, "seven")).with("Muster-Cluster", "east"));
    client.listen("a", config -> seen.add(config.text() + " " + config.isStale()));
    assertEquals("east", first.awaitRequest(1).header("Muster-Cluster"));
    Await.until("the first value", () -> seen.size() == 1);

    first.enqueue(cutOff(FakeServer.batch(7)));
    assertEquals("wait=0", second.awaitRequest(0).header("Prefer"));
    second.enqueue(FakeServer.batch(8, FakeServer.changed("a", 8, "eight")));

    Await.until("the new value", () -> seen.equals(List.of("seven false", "eight false")));
    assertEquals("wait=30", second.awaitRequest(1).header("Prefer"));
  }

  @Test
  void theNewestOfCutOffServersIsServedAsStale() {
    first.enqueue(cutOff(item("east", 7, "seven")));
    second.always(cutOff(item("east", 8, "eight")));

    assertEquals("default/a@8 (stale)", client.get("a").toString());
    assertTrue(client.get("a").isStale());
    assertEquals(1, first.requests().size(), "the next read does not search again");
  }

  @Test
  void staysWhileAServerOfItsClusterWorks() {
    startInEast();
    first.always(refusal("west"));
    second.enqueue(item("east", 8, "eight"));

    assertEquals("eight", client.get("a").text());
    assertEquals("7", second.requests().get(0).header("Muster-Min-Revision"));
  }

  @Test
  void forgetsItsRevisionInAnotherCluster() {
    startInEast();
    first.enqueue(cutOff(item("east", 7, "seven")));
    second.enqueue(refusal("west"), item("west", 3, "three"));

    assertEquals("three", client.get("a").text());
    assertEquals("0", second.requests().get(1).header("Muster-Min-Revision"));
  }

  @Test
  void doesNotFollowACutOffServerOfAnotherCluster() {
    startInEast();
    first.enqueue(cutOff(item("east", 7, "seven")));
    second.enqueue(cutOff(refusal("west")));

    assertEquals("default/a@7 (stale)", client.get("a").toString());
  }

  @Test
  void aRevisionWithoutAnIdentityDoesNotLockTheClientOut() {
    first.enqueue(FakeServer.item(7, "without an identity"));
    assertEquals("", client.get("a").cluster());
    Response behind =
        FakeServer.problem(503, "revision-not-reached", "").with("Muster-Cluster", "west");
    first.enqueue(behind);
    second.enqueue(behind, item("west", 3, "three"));

    assertEquals("three", client.get("a").text());
    assertNull(first.requests().get(1).header("Muster-Cluster"));
  }

  @Test
  void aConditionalWriteIsNotRepeatedInAnotherCluster() {
    startInEast();
    first.always(refusal("west"));
    second.always(refusal("west"));

    var failure =
        assertThrows(
            MusterException.class,
            () -> client.put("a", "x", "text/plain", Precondition.ifRevision(7)));
    assertEquals(MusterException.WRONG_CLUSTER, failure.code());
    assertEquals(1, second.requests().size());
  }
}
