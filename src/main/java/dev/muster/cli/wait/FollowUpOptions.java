package dev.muster.cli.wait;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.Points;
import java.io.IOException;
import picocli.CommandLine.Option;

/** The options that extend a wait beyond the publication of a change. */
public final class FollowUpOptions {
  @Option(
      names = "--wait-applied",
      description =
          "Wait until every process uses the change. Exits with 3 if one rejects it, if all override it, if restarts stop or are paused, or if no process runs.")
  boolean waitsForUse;

  @Option(
      names = "--wait-bake",
      description =
          "Wait for the publication and the bake time. Exits with 3 unless it passes, which needs a process that uses the change.")
  boolean waitsForBake;

  public boolean isAnySet() {
    return waitsForUse || waitsForBake;
  }

  /** Waits for the change that a revision has published, and returns the exit code. */
  int forRevision(ChangeWait waiter, long revision) {
    int exitCode = waitsForUse ? waiter.adoption().forRevision(revision) : 0;
    return exitCode == 0 && waitsForBake ? waiter.bake().forRevision(revision) : exitCode;
  }

  /** Waits after a write that has changed no item, and returns the exit code. */
  int forNoChange(ChangeWait waiter) {
    return waitsForUse ? waiter.adoption().forAllItems() : 0;
  }

  /** Waits for the change that has published a commit. No bake time is as old as two days. */
  public int forCommit(ConnectionOptions connection, ChangeWait waiter, String id)
      throws IOException {
    String since = Points.resolve("2d");
    ApiClient.Entries timeline =
        connection
            .open()
            .listVisible(
                "changes",
                () -> connection.request("GET", "changes").param("since", since).linearizable());
    for (JsonNode change : timeline.rows()) {
      if (change.path("commits").findValuesAsText("id").contains(id)) {
        return forRevision(waiter, change.path("revision").asLong());
      }
    }
    if (timeline.isFiltered()) {
      throw new CliException(
          "The commit has changed no item that you may read, so its %s is unknown."
              .formatted(waitsForBake ? "bake time" : "use"));
    }
    waiter.note("The commit has changed no item recently, so it has no bake time.");
    return forNoChange(waiter);
  }
}
