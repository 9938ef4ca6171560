package dev.muster.cli.sync;

import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Tells the cluster which revisions of its items the files have. */
final class DeliveryReports {
  private final ApiClient api;
  private final ConnectionOptions connection;
  private final UnaryOperator<ApiRequest> identify;
  private final Consumer<String> notes;

  /** Each item's last reported revision, or 0 after a failure. */
  private final Map<String, Long> applied = new HashMap<>();

  /** The items whose last report was that the application needs a restart. */
  private final Set<String> awaitingRestart = new HashSet<>();

  DeliveryReports(
      ApiClient api,
      ConnectionOptions connection,
      UnaryOperator<ApiRequest> identify,
      Consumer<String> notes) {
    this.api = api;
    this.connection = connection;
    this.identify = identify;
    this.notes = notes;
  }

  /** Reports every item again next time, because the servers belong to another cluster. */
  void reset() {
    applied.replaceAll((item, revision) -> 0L);
  }

  /**
   * Reports the result for each new revision, so that a failure halts its rollout. A failure before
   * the first success is not reported: the application may not have started yet.
   */
  void report(Map<String, Long> revisions, @Nullable String failure, boolean needsRestart) {
    if (failure != null && applied.isEmpty()) {
      return;
    }
    if (!needsRestart) {
      applied.keySet().removeAll(awaitingRestart);
      awaitingRestart.clear();
    }
    try {
      revisions.forEach((item, revision) -> {
        if (!revision.equals(applied.get(item))) {
          api.json(
              identify
                  .apply(connection.itemRequest("PUT", "reports", item))
                  .param("revision", revision)
                  .param("failed", failure)
                  .param("restart", needsRestart ? "true" : null));
          applied.put(item, failure == null ? revision : 0);
          if (needsRestart) {
            awaitingRestart.add(item);
          }
        }
      });
    } catch (CliException e) {
      notes.accept("Cannot report the delivery: " + e.getMessage());
    }
  }
}
