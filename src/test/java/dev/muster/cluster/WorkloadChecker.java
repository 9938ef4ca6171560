package dev.muster.cluster;

import dev.muster.cluster.MusterClient.Response;
import dev.muster.cluster.history.CounterChecker;
import dev.muster.cluster.history.Linearizability;
import dev.muster.cluster.history.MonotonicReadChecker;
import dev.muster.cluster.history.ObservedValue;
import dev.muster.cluster.history.Operation;
import dev.muster.cluster.history.RevisionOrder;
import dev.muster.cluster.history.Timeline;
import dev.muster.cluster.history.WatchHistory;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Checks the observations of a finished {@link Workload} against the server's guarantees. */
public final class WorkloadChecker {
  private final Workload workload;
  private final List<Operation> operations;
  private final Timeline timeline;

  public WorkloadChecker(Workload workload) {
    this.workload = workload;
    this.operations = workload.history.operations();
    List<WatchHistory> watchers =
        workload.watchers.stream().flatMap(watcher -> watcher.watched().stream()).toList();
    this.timeline = new Timeline(operations, watchers);
  }

  /**
   * Returns all violations.
   *
   * @param last the workload's last revision
   */
  public List<String> violations(List<URI> nodes, long last) throws IOException {
    List<String> violations = new ArrayList<>(workload.anomalies);
    violations.addAll(timeline.violations());
    workload.pollers.forEach(poller ->
        violations.addAll(timeline.violationsOfPoller(poller.name(), poller.key(), poller.seen())));
    for (URI node : nodes) {
      Map<String, ObservedValue> end = readFinalState(node, last);
      violations.addAll(timeline.violationsOfFinalState(node.toString(), end));
      ObservedValue counter = end.get(Workload.COUNTER);
      long count = counter == null ? 0 : Long.parseLong(counter.value());
      violations.addAll(CounterChecker.violations(operations, Workload.COUNTER, count));
    }
    violations.addAll(MonotonicReadChecker.violations(workload.reads));
    violations.addAll(RevisionOrder.violations(operations));
    violations.addAll(Linearizability.violations(operations));
    return violations;
  }

  /** Reads the final value of every key from one node. */
  private Map<String, ObservedValue> readFinalState(URI node, long revision) throws IOException {
    MusterClient client = new MusterClient(Duration.ofSeconds(30));
    Set<String> keys =
        operations.stream().map(Operation::key).collect(Collectors.toCollection(TreeSet::new));
    Map<String, ObservedValue> content = new HashMap<>();
    for (String key : keys) {
      Response response =
          client
              .get(
                  node,
                  "/api/v1/namespaces/" + Workload.NAMESPACE + "/configs/" + key,
                  "Muster-Min-Revision",
                  Long.toString(revision))
              .expect(200, 404);
      if (response.status() == 200) {
        content.put(
            key, new ObservedValue(response.modifiedRevision(), key, TaggedValue.value(response)));
      }
    }
    return content;
  }
}
