package dev.muster.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Checks what a cluster knows about an application of the default namespace.
 *
 * @param headers the names and values to send with each request
 */
record ApplicationStatus(MusterCluster cluster, List<String> headers) {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final MusterClient HTTP = new MusterClient(TIMEOUT);

  /** Waits until every running node lists exactly one process, which has this status. */
  void awaitOneProcess(String application, String protocol, boolean hasInstance, String status) {
    String expected = describe(status, protocol, hasInstance, status);
    String path = "/api/v1/namespaces/default/applications/" + application;
    for (MusterProcess node : cluster.nodes().stream().filter(MusterProcess::isAlive).toList()) {
      var last = new AtomicReference<JsonNode>();
      Await.until(
          TIMEOUT,
          () -> "%s on %s, but got %s".formatted(expected, node.name(), last),
          () -> {
            JsonNode found = HTTP.get(node.uri(), path, headers.toArray(String[]::new)).json();
            last.set(found);
            JsonNode process = found.path("processes").path(0);
            return found.path("processes").size() == 1
                && expected.equals(
                    describe(
                        found.path("status").asText(),
                        process.path("protocol").asText(),
                        process.has("instance"),
                        process.path("status").asText()));
          });
    }
  }

  private static String describe(
      String overall, String protocol, boolean hasInstance, String status) {
    return "%s: one %s process %s an instance is %s"
        .formatted(overall, protocol, hasInstance ? "with" : "without", status);
  }
}
