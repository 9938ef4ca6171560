package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.MusterClient.Response;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Overloads small heaps. A node that runs out of memory exits, which fails the test. */
@Tag("release")
class MemoryIT {
  private static final String SHOP = "/api/v1/namespaces/shop";
  private static final String INSTANCE = SHOP + "/services/cart/instances/c1";

  private final MusterClient client = new MusterClient(Duration.ofMinutes(10));
  private final ExecutorService writers = Executors.newFixedThreadPool(50);

  @TempDir Path directory;

  @AfterEach
  void stopWriters() {
    writers.shutdownNow();
  }

  /** G1 is the worst case, because it rounds large arrays up to whole regions. */
  static String[] heap(int mebibytes) {
    return new String[] {
      "-Xmx" + mebibytes + "m",
      "-XX:+UseG1GC",
      "-XX:+ExitOnOutOfMemoryError",
      "-XX:TieredStopAtLevel=1"
    };
  }

  @Test
  void concurrentLargeDocumentsAreShed() throws Exception {
    String yaml =
        IntStream.range(0, 55_000)
            .mapToObj(i -> "key%06d: v%05d\n".formatted(i, i))
            .collect(Collectors.joining());
    try (MusterProcess node = new MusterProcess("n1", directory.resolve("data"), directory)) {
      // The node parses the documents in turn, so a busy machine keeps the last ones waiting long.
      node.set("quarkus.http.idle-timeout", "10M");
      URI uri = node.jvm(heap(256)).start().awaitReady().uri();
      prepare(uri);
      List<Future<Response>> writes =
          IntStream.range(0, 50)
              .mapToObj(i ->
                  writers.submit(
                      () -> client.put(uri, SHOP + "/configs/app" + i + "/application.yaml", yaml)))
              .toList();
      readRenewAndDelete(uri);
      Set<Integer> statuses = new TreeSet<>();
      for (Future<Response> write : writes) {
        statuses.add(write.get().expect(201, 503, 507).status());
      }
      assertTrue(statuses.contains(201), statuses::toString);
      client.send(uri, "POST", SHOP + "/diff/app0/application.yaml", yaml).expect(200);
    }
  }

  @Test
  void theSmallestHeapLimitsTheDataAndCanInstallASnapshot() throws Exception {
    try (MusterCluster cluster =
        new MusterCluster(3, directory.resolve("data"), directory).jvm(heap(512))) {
      MusterProcess small = cluster.nodes().get(0).jvm(heap(256));
      URI large = cluster.nodes().get(1).uri();
      cluster.nodes().forEach(node -> node.set("muster.data.snapshot-log-bytes", "16000000"));
      cluster.start();
      prepare(large);
      Await.until(
          Duration.ofSeconds(30),
          () -> "the capacity is known",
          () ->
              client.get(large, "/api/v1/cluster").json().path("dataCapacityBytes").asLong()
                  == 32 << 20);
      String content = "x".repeat(530_000);
      client.put(large, "/api/v1/tree/churn", content).expect(201);
      int items = 0;
      while (items < 400
          && client.put(large, SHOP + "/configs/" + items, content).expect(201, 507).status()
              == 201) {
        items++;
      }
      assertEquals(31, items);
      readRenewAndDelete(large);

      // The leader compacts its log meanwhile, so the member replaces one full tree with another.
      small.kill();
      cluster.nodes().get(1).awaitReady();
      for (int i = 0; i < 200; i++) {
        client.put(large, "/api/v1/tree/churn", content.substring(4) + i).expect(200);
      }
      client.put(large, SHOP + "/configs/more", content).expect(507);
      small.start().awaitReady();
      assertEquals(
          content.substring(4) + 199,
          client.get(small.uri(), "/api/v1/tree/churn?consistency=linearizable").text());
      assertTrue(small.output().contains("Installed the leader's snapshot"), small::output);
    }
  }

  private void prepare(URI node) throws IOException {
    client.put(node, SHOP, "").expect(201);
    client.put(node, SHOP + "/configs/small", "a").expect(201);
    client
        .putJson(node, INSTANCE, Map.of("address", "10.0.0.1", "port", 80, "ttlSeconds", 600))
        .expect(201);
  }

  private void readRenewAndDelete(URI node) throws IOException {
    client.get(node, SHOP + "/configs/small").expect(200);
    client.putJson(node, INSTANCE + "/lease", Map.of("status", "warn")).expect(200);
    client.delete(node, SHOP + "/configs/small").expect(200);
  }
}
