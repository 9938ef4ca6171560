package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.MusterClient.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills a node between the batches of an import. */
@Tag("extended")
class InterruptedImportIT {
  private static final String NAMESPACE = "/api/v1/namespaces/shop";
  private static final int ITEMS = 10_000;

  private final MusterClient client = new MusterClient(Duration.ofMinutes(2));

  @TempDir Path data;

  /** Each batch has to be staged in several entries, which leaves time for the kill. */
  private static String consulExport() {
    String value =
        Base64.getEncoder().encodeToString("x".repeat(500).getBytes(StandardCharsets.UTF_8));
    return IntStream.range(0, ITEMS)
        .mapToObj(i -> "{\"key\":\"k%05d\",\"value\":\"%s\"}".formatted(i, value))
        .collect(Collectors.joining(",", "[", "]"));
  }

  private Set<String> outcomes(MusterProcess node) throws IOException {
    JsonNode page = client.get(node.uri(), NAMESPACE + "/changes").expect(200).json();
    return Set.copyOf(page.findValuesAsText("outcome"));
  }

  private List<String> problems(MusterProcess node) throws IOException {
    return client.get(node.uri(), "/api/v1/problems").expect(200).json().findValuesAsText("kind");
  }

  @Test
  void theTimelineAndAProblemSaySoUntilItIsRepeated() throws Exception {
    Path logs = Path.of("target", "cluster-logs", "InterruptedImportIT");
    try (MusterProcess node = new MusterProcess("n1", data, logs)) {
      node.start().awaitReady();
      client.putJson(node.uri(), NAMESPACE, Map.of()).expect(201);
      String export = consulExport();
      FutureTask<Response> upload =
          new FutureTask<>(() -> client.send(node.uri(), "POST", NAMESPACE + "/import", export));
      new Thread(upload).start();
      Await.until(
          "the first batch is published",
          () -> client.get(node.uri(), NAMESPACE + "/configs/k00000").status() == 200);

      node.kill();
      assertThrows(ExecutionException.class, upload::get);
      node.start().awaitReady();

      client.get(node.uri(), NAMESPACE + "/configs/k09999").expect(404);
      assertEquals(Set.of("incomplete"), outcomes(node));
      Await.until(
          Duration.ofMinutes(2),
          () -> "the problem is listed",
          () -> problems(node).contains("change-incomplete"));

      JsonNode repeated =
          client.send(node.uri(), "POST", NAMESPACE + "/import", export).expect(200).json();

      assertTrue(repeated.path("unchanged").asInt() > 0);
      assertEquals(ITEMS, repeated.path("unchanged").asInt() + repeated.path("created").asInt());
      assertEquals(Set.of("published"), outcomes(node));
      assertEquals(-1, problems(node).indexOf("change-incomplete"));
    }
  }
}
