package dev.muster.cluster;

import dev.muster.cluster.MusterClient.Response;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Publishes items while many clients watch them on three nodes with batch polls, long polls and
 * streams. Midway a follower is paused; its clients move to other nodes and return as soon as it
 * resumes. No client may receive an older value than it has, and all must end with each item's last
 * value.
 */
public final class Delivery {
  private static final String API = "/api/v1";
  private static final String ITEMS = API + "/namespaces/delivery/configs/";
  private static final int FOLDERS = 10;
  private static final int BATCH_ITEMS = 20;
  private static final int PUBLISHERS = 4;
  private static final Duration DELIVERED_WITHIN = Duration.ofSeconds(60);

  private final MusterCluster cluster;
  private final Size size;
  private final DeliveryLog recorder = new DeliveryLog();
  private final MusterClient client = new MusterClient(Duration.ofSeconds(5));
  private final List<String> items = new ArrayList<>();
  private final List<Subscriber> subscribers = new ArrayList<>();
  private final Map<String, Long> lastRevisions = new ConcurrentHashMap<>();
  private final AtomicInteger published = new AtomicInteger();
  private volatile MusterProcess paused;

  public record Size(int clients, int publishes, int perSecond) {}

  public record Report(Collection<String> violations, String latencies) {}

  public Delivery(MusterCluster cluster, Size size) {
    this.cluster = cluster;
    this.size = size;
    for (int i = 0; i < FOLDERS * FOLDERS; i++) {
      items.add("f" + i % FOLDERS + "/item-" + i);
    }
  }

  /** Runs the scenario. The cluster must be ready. */
  public Report run() throws Exception {
    client.putJson(cluster.uris().get(0), API + "/namespaces/delivery", Map.of()).expect(201);
    Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    try {
      HttpClient http =
          vertx.createHttpClient(
              new HttpClientOptions()
                  .setMaxPoolSize(size.clients * 2)
                  .setConnectTimeout(2_000)
                  .setKeepAliveTimeout(60));
      subscribe(new Subscriber.SharedContext(vertx, http, cluster.uris(), recorder, API));
      runOnEventLoop(vertx, () -> subscribers.forEach(Subscriber::requestChanges));
      publishDuringFollowerPause(vertx);
      Await.until(
          DELIVERED_WITHIN,
          () -> "every client has the last value of each item; " + missingUpdates(),
          () -> missingUpdates().isEmpty());
      runOnEventLoop(vertx, () -> subscribers.forEach(Subscriber::stop));
    } catch (AssertionError lost) {
      recorder.addViolation(lost.getMessage());
    } finally {
      vertx.close().toCompletionStage().toCompletableFuture().get(30, TimeUnit.SECONDS);
    }
    return new Report(recorder.violations(), recorder.latencies());
  }

  private List<String> missingUpdates() {
    return subscribers.stream()
        .flatMap(each -> each.missingUpdates(lastRevisions).stream())
        .limit(20)
        .toList();
  }

  /** Creates the clients: 40% use batch polls, 30% long polls and 30% streams. */
  private void subscribe(Subscriber.SharedContext shared) {
    Random random = new Random(size.clients);
    for (int i = 0; i < size.clients; i++) {
      int home = i % 3;
      boolean rotatesNodes = i % 2 == 0;
      int kind = i % 10;
      if (kind < 4) {
        List<String> batch = new ArrayList<>();
        for (int j = 0;
            j < BATCH_ITEMS - kind;
            j +=
                1) { // Batches are above or below the size up to which the server watches each item
          // separately.
          batch.add(items.get((i * 7 + j * (kind + 1)) % items.size()));
        }
        List<String> distinct = batch.stream().distinct().limit(kind < 2 ? 99 : 10).toList();
        subscribers.add(new BatchSubscriber(shared, "batch-" + i, home, rotatesNodes, distinct));
      } else if (kind < 7) {
        String item = items.get(random.nextInt(items.size()));
        subscribers.add(new PollSubscriber(shared, "poll-" + i, home, rotatesNodes, item));
      } else {
        String folder = "f" + random.nextInt(FOLDERS);
        List<String> folderItems =
            items.stream().filter(item -> item.startsWith(folder + "/")).toList();
        subscribers.add(new StreamSubscriber(shared, "stream-" + i, home, folder, folderItems));
      }
    }
  }

  private void publishDuringFollowerPause(Vertx vertx) throws Exception {
    MusterProcess leader = cluster.leader();
    int follower = cluster.nodes().indexOf(leader) == 0 ? 1 : 0;
    CountDownLatch done = new CountDownLatch(PUBLISHERS);
    AtomicBoolean failed = new AtomicBoolean();
    List<Thread> publishers = new ArrayList<>();
    long start = System.nanoTime();
    for (int i = 0; i < PUBLISHERS; i++) {
      int number = i;
      Thread thread =
          new Thread(
              () -> {
                try {
                  publish(number, start);
                } catch (RuntimeException | Error failure) {
                  recorder.addViolation("a publisher failed: " + failure);
                  failed.set(true);
                } finally {
                  done.countDown();
                }
              },
              "publisher-" + i);
      publishers.add(thread);
      thread.start();
    }
    awaitPublished(size.publishes / 3, failed);
    pause(vertx, follower);
    awaitPublished(size.publishes * 2 / 3, failed);
    resume(vertx, follower);
    for (Thread publisher : publishers) {
      publisher.join();
    }
    done.await();
  }

  private void awaitPublished(int count, AtomicBoolean failed) {
    Await.until(
        Duration.ofSeconds(60 + 4L * size.publishes / size.perSecond),
        () -> count + " were published, not " + published,
        () -> published.get() >= count || failed.get());
  }

  /** Pauses the follower and moves its streams to another node, as a load balancer would. */
  private void pause(Vertx vertx, int follower) {
    paused = cluster.nodes().get(follower);
    paused.pause();
    runOnEventLoop(
        vertx,
        () ->
            subscribers.stream()
                .filter(each -> each instanceof StreamSubscriber && each.home() == follower)
                .forEach(each -> each.moveTo(follower + 1)));
  }

  /** Resumes the follower and moves its clients back before it can catch up. */
  private void resume(Vertx vertx, int follower) {
    cluster.nodes().get(follower).resume();
    paused = null;
    runOnEventLoop(
        vertx,
        () ->
            subscribers.stream()
                .filter(each -> each.home() == follower)
                .forEach(each -> each.moveTo(follower)));
  }

  private static void runOnEventLoop(Vertx vertx, Runnable task) {
    CountDownLatch done = new CountDownLatch(1);
    vertx.runOnContext(ignored -> {
      task.run();
      done.countDown();
    });
    try {
      done.await();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** Publishes increasing sequence numbers to the items that this publisher owns. */
  private void publish(int publisher, long startNanos) {
    Random random = new Random(publisher);
    Map<String, Long> revisions = new ConcurrentHashMap<>();
    int publishCount = size.publishes / PUBLISHERS;
    for (int i = 0; i < publishCount; i++) {
      long dueNanos = startNanos + (long) i * PUBLISHERS * 1_000_000_000L / size.perSecond;
      while (System.nanoTime() < dueNanos) {
        Await.pause();
      }
      // Publish each item once first, so that all of them exist.
      int ownedItems = items.size() / PUBLISHERS;
      int index = i < ownedItems ? i : random.nextInt(ownedItems);
      String item = items.get(index * PUBLISHERS + publisher);
      publish(item, i, revisions, random);
      published.incrementAndGet();
    }
  }

  private void publish(String item, long sequence, Map<String, Long> revisions, Random random) {
    String content = DeliveryLog.content(item, sequence);
    recorder.recordSent(content);
    boolean written = false;
    while (!written) {
      long revision = revisions.getOrDefault(item, 0L);
      try {
        Response response =
            client.put(
                node(random),
                ITEMS + item,
                content,
                "Content-Type",
                "text/plain",
                revision == 0 ? "If-None-Match" : "If-Match",
                revision == 0 ? "*" : "\"" + revision + "\"");
        written = response.status() == 200 || response.status() == 201;
        if (written) {
          revisions.put(item, response.modifiedRevision());
        }
      } catch (IOException unknown) {
        Await.pause();
      }
      if (!written) {
        written = isWritten(item, content, revisions, random);
      }
    }
    lastRevisions.put(item, revisions.get(item));
  }

  /** Checks whether an unacknowledged write was applied. */
  private boolean isWritten(
      String item, String content, Map<String, Long> revisions, Random random) {
    while (true) {
      try {
        Response response = client.get(node(random), ITEMS + item + "?consistency=linearizable");
        if (response.status() == 200) {
          revisions.put(item, response.modifiedRevision());
          return response.text().equals(content);
        }
        if (response.status() == 404) {
          return false;
        }
      } catch (IOException failed) {
        Await.pause();
      }
    }
  }

  /** Returns a random node that is not paused. */
  private URI node(Random random) {
    MusterProcess stopped = paused;
    List<MusterProcess> running = cluster.nodes().stream().filter(node -> node != stopped).toList();
    return running.get(random.nextInt(running.size())).uri();
  }
}
