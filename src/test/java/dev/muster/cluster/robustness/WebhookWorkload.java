package dev.muster.cluster.robustness;

import dev.muster.outbox.Receiver;
import dev.muster.outbox.Receiver.Request;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Checks that a webhook gets one event for each publication, in order. A new leader may repeat the
 * last delivery, but only with the same ID and body.
 */
final class WebhookWorkload extends RoundWorkload {
  private static final String NAMESPACE = "/api/v1/namespaces/webhooks";
  private static final String WEBHOOK = NAMESPACE + "/webhooks/a";

  private final Receiver receiver = new Receiver();
  private int published;

  WebhookWorkload(ClusterClient client) {
    super(client);
  }

  @Override
  void prepare() {
    client.send("PUT", NAMESPACE, null).expect(201);
    String webhook = "{\"url\": \"%s\"}".formatted(receiver.url("/"));
    client.send("PUT", WEBHOOK, webhook, ClusterClient.JSON).expect(201);
  }

  /** Waits for the deliveries now and then, so that they cannot fall ever further behind. */
  @Override
  void play(int round) {
    client.send("PUT", NAMESPACE + "/configs/" + round, "a", "If-None-Match", "*").expect(201, 412);
    published = round;
    if (round % 10 == 0) {
      settle();
    }
  }

  @Override
  void settle() {
    ClusterClient.await(
        "no delivery is pending",
        () -> client.read(WEBHOOK).json().path("pending").asInt(-1),
        pending -> pending == 0);
  }

  @Override
  public List<String> violations() {
    List<String> violations = new ArrayList<>();
    Map<String, Request> events = new LinkedHashMap<>();
    for (Request request : receiver.requests()) {
      Request first = events.putIfAbsent(request.id(), request);
      if (first != null && !first.body().equals(request.body())) {
        violations.add(first.body() + " was repeated as " + request.body());
      }
    }
    List<Integer> items =
        events.values().stream().map(each -> each.json().at("/data/items/0/name").asInt()).toList();
    if (!items.equals(IntStream.rangeClosed(1, published).boxed().toList())) {
      violations.add(published + " items were published, and the events name " + items);
    }
    return violations;
  }

  @Override
  public boolean breakGuarantee() {
    client.send("PUT", NAMESPACE + "/configs/1", "again").expect(200);
    return true;
  }

  @Override
  public void close() {
    super.close();
    receiver.close();
  }
}
