package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.MusterClient.Response;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Many different reads of a large configuration wait or get 503, and do not end a small node. */
@Tag("extended")
class LargeMergesIT {
  private static final String SHOP = "/api/v1/namespaces/shop";
  private static final int KEYS_PER_FILE = 30_000;

  private final MusterClient client = new MusterClient(Duration.ofMinutes(2));

  @ParameterizedTest
  @CsvSource({"1, 60", "6, 8"})
  void aSmallHeapSurvivesConcurrentMerges(int files, int readers, @TempDir Path data)
      throws Exception {
    try (var node =
            new MusterProcess("n1", data, Path.of("target", "cluster-logs", "LargeMergesIT"));
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      node.jvm("-Xmx256m").start().awaitReady();
      client.put(node.uri(), SHOP, null).expect(201);
      List<String> items =
          IntStream.range(0, files).mapToObj(i -> "part" + i + ".properties").toList();
      for (String item : items) {
        client
            .put(node.uri(), SHOP + "/configs/" + item, content(item.substring(0, 5)))
            .expect(201);
      }
      String read = SHOP + "/effective/cart?items=" + String.join(",", items) + "&profile=p";

      List<Future<Response>> responses =
          threads.invokeAll(
              IntStream.range(0, readers)
                  .<Callable<Response>>mapToObj(i -> () -> client.get(node.uri(), read + i))
                  .toList());

      assertTrue(node.isAlive(), node::output);
      for (Future<Response> response : responses) {
        assertTrue(List.of(200, 503).contains(response.get().status()));
      }
      Response alone = client.get(node.uri(), read + "0").expect(200);
      assertEquals(files * KEYS_PER_FILE, alone.json().path("properties").size());
    }
  }

  /** Returns about 1 MB. */
  private static String content(String prefix) {
    return IntStream.range(0, KEYS_PER_FILE)
        .mapToObj(i -> "%s.key%05d=some-value-%05d\n".formatted(prefix, i, i))
        .collect(Collectors.joining());
  }
}
