package dev.muster.cli.sync;

import dev.muster.client.internal.agent.Agent;
import dev.muster.client.internal.agent.Verdict;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Decides which items answer for the result of an update, and reports that. Thread-safe. */
final class DeliveryReports {
  private final Agent agent;
  private final boolean startsProgram;
  private boolean isUp;

  /** The revisions in the files. */
  private Map<String, Long> installed = Map.of();

  /** Those of them that have not been reported, because the program is still starting. */
  private Map<String, Long> unsent = new HashMap<>();

  /** The cluster that those revisions belong to. */
  private String installedFrom = "";

  /** The items that have changed since the files were those that the program started with. */
  private final Set<String> awaitingRestart = new HashSet<>();

  /**
   * Creates the reports.
   *
   * @param startsProgram whether this process starts the program. Successes then wait for {@link
   *     #markUp}. Otherwise failures wait for the first success, since the program may not run yet
   */
  DeliveryReports(Agent agent, boolean startsProgram) {
    this.agent = agent;
    this.startsProgram = startsProgram;
    this.isUp = !startsProgram;
  }

  /** Reports a failure for each new revision, which halts its rollout. */
  synchronized void reportFailure(String cluster, Map<String, Long> revisions, String reason) {
    if (installed.isEmpty() && !startsProgram) {
      return;
    }
    unsent.keySet().removeAll(changes(cluster, revisions).keySet());
    changes(cluster, revisions)
        .forEach((item, revision) -> agent.report(cluster, item, revision, Verdict.failed(reason)));
  }

  /** Reports that the files have these revisions. */
  synchronized void reportInstalled(
      String cluster, Map<String, Long> revisions, boolean needsRestart) {
    if (needsRestart) {
      awaitingRestart.addAll(changes(cluster, revisions).keySet());
    } else {
      awaitingRestart.clear();
    }
    installed = revisions;
    installedFrom = cluster;
    unsent = new HashMap<>(revisions);
    if (isUp) {
      send();
    }
  }

  synchronized void markUp() {
    isUp = true;
    send();
  }

  private void send() {
    unsent.forEach((item, revision) -> {
      var verdict = Verdict.valid(awaitingRestart.contains(item), false, List.of(), List.of());
      agent.report(installedFrom, item, revision, verdict);
    });
    unsent.clear();
  }

  private Map<String, Long> changes(String cluster, Map<String, Long> revisions) {
    Map<String, Long> changes = new HashMap<>(revisions);
    if (cluster.equals(installedFrom)) {
      installed.forEach(changes::remove);
    }
    return changes;
  }
}
