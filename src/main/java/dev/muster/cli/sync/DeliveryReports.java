package dev.muster.cli.sync;

import dev.muster.client.internal.agent.Agent;
import dev.muster.client.internal.agent.Verdict;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Decides which items answer for the result of an update, and reports that. */
final class DeliveryReports {
  private final Agent agent;

  /** The revisions in the files. */
  private Map<String, Long> installed = Map.of();

  /** The cluster that those revisions belong to. */
  private String cluster = "";

  /** The items that have changed since the files were those that the program started with. */
  private final Set<String> awaitingRestart = new HashSet<>();

  DeliveryReports(Agent agent) {
    this.agent = agent;
  }

  /**
   * Reports a failure for each new revision, which halts its rollout. A failure before the first
   * success is not reported: the application may not have started yet.
   */
  void reportFailure(Map<String, Long> revisions, String reason) {
    if (installed.isEmpty()) {
      return;
    }
    changes(revisions)
        .forEach((item, revision) ->
            agent.report(agent.cluster(), item, revision, Verdict.failed(reason)));
  }

  /** Reports that the files have these revisions. */
  void reportInstalled(Map<String, Long> revisions, boolean needsRestart) {
    if (needsRestart) {
      awaitingRestart.addAll(changes(revisions).keySet());
    } else {
      awaitingRestart.clear();
    }
    installed = revisions;
    cluster = agent.cluster();
    revisions.forEach((item, revision) -> {
      var verdict = Verdict.valid(awaitingRestart.contains(item), false, List.of(), List.of());
      agent.report(cluster, item, revision, verdict);
    });
  }

  private Map<String, Long> changes(Map<String, Long> revisions) {
    Map<String, Long> changes = new HashMap<>(revisions);
    if (cluster.equals(agent.cluster())) {
      installed.forEach(changes::remove);
    }
    return changes;
  }
}
