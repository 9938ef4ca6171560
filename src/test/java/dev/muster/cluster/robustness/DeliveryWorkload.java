package dev.muster.cluster.robustness;

import dev.muster.cluster.MusterClient.Response;
import dev.muster.cluster.Soak;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * Publishes items while clients watch them with batch polls, long polls and streams. The clients
 * keep moving to other nodes, including those that are paused or catching up. No client may receive
 * an older value than it has, and all must end with each item's last value.
 */
final class DeliveryWorkload extends RoundWorkload {
  private static final String API = "/api/v1";
  private static final String NAMESPACE = API + "/namespaces/delivery";
  private static final int CLIENTS = Soak.times(30, 1_000);
  private static final int FOLDERS = 5;
  private static final int ROUNDS_PER_MOVE = 20;

  /** These are above and below the size up to which the server watches each item separately. */
  private static final List<Integer> BATCH_SIZES = List.of(20, 19, 10, 10);

  private final List<String> items =
      IntStream.range(0, 50).mapToObj(i -> "f" + i % FOLDERS + "/item-" + i).toList();
  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
  private final Context eventLoop = vertx.getOrCreateContext();
  private final DeliveryLog log = new DeliveryLog();
  private final List<Subscriber> subscribers = new ArrayList<>();
  private final Map<String, Long> revisions = new ConcurrentHashMap<>();
  private final Random random = new Random(Soak.SEED);

  DeliveryWorkload(ClusterClient client) {
    super(client);
  }

  @Override
  void prepare() {
    client.send("PUT", NAMESPACE, null).expect(201);
    HttpClient http =
        vertx.createHttpClient(
            new HttpClientOptions()
                .setMaxPoolSize(CLIENTS * 2)
                .setConnectTimeout(2_000)
                .setKeepAliveTimeout(60));
    var shared = new Subscriber.SharedContext(vertx, http, client.nodes(), log, API);
    IntStream.range(0, CLIENTS).forEach(i -> subscribers.add(subscriber(shared, i)));
    eventLoop.runOnContext(_ -> subscribers.forEach(Subscriber::requestChanges));
  }

  /** Of ten clients, four use batch polls, three long polls and three streams. */
  private Subscriber subscriber(Subscriber.SharedContext shared, int number) {
    int home = number % client.nodes().size();
    boolean rotatesNodes = number % 2 == 0;
    int kind = number % 10;
    if (kind < BATCH_SIZES.size()) {
      List<String> batch =
          IntStream.range(0, BATCH_SIZES.get(kind))
              .mapToObj(i -> items.get((number * 7 + i * 3) % items.size()))
              .toList();
      return new BatchSubscriber(shared, "batch-" + number, home, rotatesNodes, batch);
    }
    if (kind < 7) {
      String item = items.get(random.nextInt(items.size()));
      return new PollSubscriber(shared, "poll-" + number, home, rotatesNodes, item);
    }
    String folder = "f" + random.nextInt(FOLDERS);
    List<String> inFolder = items.stream().filter(item -> item.startsWith(folder + "/")).toList();
    return new StreamSubscriber(shared, "stream-" + number, home, folder, inFolder);
  }

  @Override
  void play(int round) {
    publish(items.get(round <= items.size() ? round - 1 : random.nextInt(items.size())), round);
    if (round % ROUNDS_PER_MOVE == 0) {
      int step = round / ROUNDS_PER_MOVE;
      eventLoop.runOnContext(_ -> subscribers.forEach(each -> each.moveTo(each.home() + step)));
    }
  }

  /** The condition makes the write safe to repeat. It fails if an earlier attempt was applied. */
  private void publish(String item, long sequence) {
    String path = NAMESPACE + "/configs/" + item;
    Long revision = revisions.get(item);
    String[] condition =
        revision == null
            ? new String[] {"If-None-Match", "*"}
            : new String[] {"If-Match", "\"" + revision + "\""};
    Response response =
        client
            .send("PUT", path, DeliveryLog.content(item, sequence), condition)
            .expect(200, 201, 412);
    Response written = response.status() == 412 ? client.read(path).expect(200) : response;
    revisions.put(item, written.modifiedRevision());
  }

  @Override
  boolean hasPlayedEnough() {
    return revisions.size() == items.size();
  }

  @Override
  void settle() {
    ClusterClient.await(
        "every client has the last value of each item",
        () ->
            subscribers.stream().flatMap(each -> each.missingUpdates(revisions).stream()).toList(),
        List::isEmpty);
  }

  @Override
  public List<String> violations() {
    return List.copyOf(log.violations());
  }

  @Override
  public boolean breakGuarantee() {
    publish(items.getFirst(), 0);
    return true;
  }

  @Override
  public void close() {
    super.close();
    eventLoop.runOnContext(_ -> {
      subscribers.forEach(Subscriber::stop);
      vertx.close();
    });
  }
}
