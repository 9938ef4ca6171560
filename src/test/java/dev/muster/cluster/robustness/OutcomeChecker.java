package dev.muster.cluster.robustness;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Checks that work takes effect exactly once. A workload waits for each effect, and the checker
 * reads them all again after the last fault, by when a new leader could have repeated or lost one.
 */
final class OutcomeChecker {
  private final ClusterClient client;
  private final List<Outcome> outcomes = new ArrayList<>();

  private record Outcome(String path, Function<JsonNode, Object> field, Object expected) {}

  OutcomeChecker(ClusterClient client) {
    this.client = client;
  }

  /** Waits until a field of a response has this value, which it must then keep. */
  void awaitForGood(String path, Function<JsonNode, Object> field, Object expected) {
    Outcome outcome = new Outcome(path, field, expected);
    ClusterClient.await(path + " gives " + expected, () -> read(outcome), expected::equals);
    outcomes.add(outcome);
  }

  /** Waits until an item has this many releases, and requires that it gets no more. */
  void awaitReleases(String namespace, String item, int count) {
    awaitForGood(namespace + "/history/" + item, json -> json.path("releases").size(), count);
  }

  List<String> violations() {
    List<String> violations = new ArrayList<>();
    for (Outcome outcome : outcomes) {
      Object actual = read(outcome);
      if (!outcome.expected.equals(actual)) {
        violations.add("%s gave %s, and now %s".formatted(outcome.path, outcome.expected, actual));
      }
    }
    return violations;
  }

  private Object read(Outcome outcome) {
    return outcome.field.apply(client.read(outcome.path).json());
  }
}
