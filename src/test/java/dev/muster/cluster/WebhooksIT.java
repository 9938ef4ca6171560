package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.outbox.Receiver;
import dev.muster.outbox.Receiver.Request;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills the leader while one delivery is in flight and others are queued behind it. */
@Tag("extended")
class WebhooksIT {
  private static final String SHOP = "/api/v1/namespaces/shop";
  private static final String WEBHOOK = SHOP + "/webhooks/a";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int EVENTS = 12;

  private final MusterClient client = new MusterClient(Duration.ofSeconds(20));

  @TempDir private Path data;

  @Test
  void newLeaderDeliversEveryPendingEventInOrder() throws Exception {
    Path logs = Path.of("target", "cluster-logs", "WebhooksIT");
    try (Receiver receiver = new Receiver();
        MusterCluster cluster = new MusterCluster(3, data, logs)) {
      cluster.nodes().forEach(node -> node.set("muster.outbound.allow", "127.0.0.1/32"));
      MusterProcess leader = cluster.start().leader();
      assertEquals(201, client.put(leader.uri(), SHOP, "").status());
      Await.until(
          TIMEOUT,
          () -> "the cluster accepts webhooks",
          () ->
              client.putJson(leader.uri(), WEBHOOK, Map.of("url", receiver.url("/"))).status()
                  < 300);
      receiver.respondWith(Receiver.HANG);
      for (int i = 0; i < EVENTS; i++) {
        MusterProcess node = cluster.nodes().get(i % 3);
        assertEquals(i, pending(node));
        assertEquals(201, client.put(node.uri(), SHOP + "/configs/" + i, "x").status());
      }
      Request interrupted = receiver.await(1).get(0);

      leader.kill();
      receiver.respondWith(200);
      MusterProcess survivor =
          cluster.nodes().stream().filter(MusterProcess::isAlive).findFirst().orElseThrow();
      Await.until(TIMEOUT, () -> "the queue is empty", () -> pending(survivor) == 0);

      List<Request> accepted =
          receiver.requests().stream().filter(request -> request.status() == 200).toList();
      assertEquals(
          IntStream.range(0, EVENTS).boxed().toList(),
          accepted.stream()
              .map(r -> r.json().at("/data/items/0/name").asInt())
              .distinct()
              .toList());
      assertEquals(EVENTS, accepted.stream().map(Request::id).distinct().count());
      assertEquals(interrupted.id(), accepted.get(0).id());
      assertEquals(interrupted.body(), accepted.get(0).body());
    }
  }

  private int pending(MusterProcess node) throws IOException {
    String query = WEBHOOK + "?consistency=linearizable";
    return client.get(node.uri(), query).json().path("pending").asInt(-1);
  }
}
