package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.MusterClient.Response;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes one key without conditions, through all nodes and several protocols at once. */
@Tag("release")
class BusyKeyIT {
  private static final String NAMESPACE = "/api/v1/namespaces/busy";
  private static final String ITEM = NAMESPACE + "/configs/app/a.properties";
  private static final String KEY = "/v1/kv/app/a.properties?ns=busy";
  private static final int WRITERS = 12;
  private static final int WRITES = 40;

  @TempDir private static Path data;
  private static MusterCluster cluster;
  private static final MusterClient CLIENT = new MusterClient(Duration.ofSeconds(60));

  private interface Write {
    Response send(URI node, int serial) throws IOException;
  }

  private static final Write REST =
      (node, n) ->
          CLIENT.put(node, ITEM + "?description=d" + n, "a=" + n, "Content-Type", "text/plain");
  private static final Write CONSUL = (node, n) -> CLIENT.put(node, KEY + "&flags=" + n, "a=" + n);

  @BeforeAll
  static void start() throws IOException {
    cluster = new MusterCluster(3, data, Path.of("target", "cluster-logs", "BusyKeyIT")).start();
    assertEquals(201, CLIENT.put(cluster.leader().uri(), NAMESPACE, "").status());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void everyPutSucceedsAndBecomesARelease() throws Exception {
    long before = REST.send(cluster.leader().uri(), 0).json().path("release").asLong();

    assertEquals(List.of(), failures(REST, CONSUL));

    assertEquals(
        before + WRITERS * WRITES + 1,
        REST.send(cluster.leader().uri(), 0).json().path("release").asLong());
  }

  @Test
  void putsAndDeletionsSucceed() throws Exception {
    List<Response> failures =
        failures(
            REST,
            CONSUL,
            (node, n) -> CLIENT.delete(node, KEY),
            (node, n) -> CLIENT.delete(node, ITEM));

    // REST reports that another writer has already deleted the item.
    assertEquals(List.of(), failures.stream().filter(each -> each.status() != 404).toList());
  }

  @Test
  void propertyEditsSucceedAndNoneIsLost() throws Exception {
    String item = "/edited.properties";
    URI leader = cluster.leader().uri();
    CLIENT.put(leader, NAMESPACE + "/configs" + item, "");

    assertEquals(
        List.of(),
        failures(
            (node, n) -> CLIENT.put(node, NAMESPACE + "/properties" + item + "?key=k" + n, "1")));

    assertEquals(
        WRITERS * WRITES,
        CLIENT
            .get(leader, NAMESPACE + "/configs" + item + "?consistency=linearizable")
            .text()
            .lines()
            .count());
  }

  /** Runs each kind of write on each node, and returns the responses that are not a success. */
  private static List<Response> failures(Write... kinds) throws Exception {
    List<Response> failures = new CopyOnWriteArrayList<>();
    List<Callable<Void>> writers = new ArrayList<>();
    for (int i = 0; i < WRITERS; i++) {
      URI node = cluster.uris().get(i % 3);
      Write kind = kinds[i % kinds.length];
      int first = i * WRITES + 1;
      writers.add(() -> {
        for (int serial = first; serial < first + WRITES; serial++) {
          Response response = kind.send(node, serial);
          if (response.status() >= 300) {
            failures.add(response);
          }
        }
        return null;
      });
    }
    ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
    try {
      for (Future<Void> writer : threads.invokeAll(writers)) {
        writer.get();
      }
    } finally {
      threads.shutdownNow();
    }
    return failures;
  }
}
