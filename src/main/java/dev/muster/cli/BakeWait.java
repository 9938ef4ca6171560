package dev.muster.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Follows a published change through its bake time, and prints the verdict. */
record BakeWait(
    ConnectionOptions connection,
    Terminal terminal,
    ChangeWait waiter,
    @Nullable ProgressScreen screen) {
  static final String OPTION =
      "Wait for the publication and the bake time. Exits with 3 if the change is rolled back, fails or stays unverified.";

  /** Waits for the change that a revision has published, and returns the exit code. */
  int forRevision(long revision) {
    String state = "none";
    while (true) {
      JsonNode page =
          ApiClient.json(
              waiter.read(
                  () ->
                      connection
                          .request("GET", "changes")
                          .param("since", revision - 1)
                          .param("until", revision)));
      JsonNode change = page.at("/changes/0");
      if (change.isMissingNode()) {
        throw new CliException(
            "Revision " + revision + " is not in the timeline that you may read.");
      }
      // A bake time that ends without a record has not been seen to pass.
      state = change.at("/bake/state").asText(state.equals("baking") ? "unverified" : "none");
      String outcome = change.path("outcome").asText();
      String text =
          "Revision %d is %s. Bake time: %s. %s"
              .formatted(revision, outcome, state, change.at("/bake/why").asText())
              .strip();
      boolean isBaking = state.equals("baking");
      if (isBaking && screen != null) {
        screen.updateBake(change.path("bake"));
      } else if (isBaking) {
        waiter.note(text);
      }
      if (!isBaking || !waiter.pause()) {
        if (state.equals("ended")) {
          // Nothing has passed, but a pipeline must go on to restart the processes.
          terminal.warn(text);
        } else {
          waiter.note(text);
        }
        terminal.result(change, "");
        return outcome.equals("published") && Set.of("none", "passed", "ended").contains(state)
            ? 0
            : Cli.EXIT_CHECK_FAILED;
      }
    }
  }

  /** Waits for the change that has published a commit. No bake time is as old as two days. */
  int forCommit(String id) throws IOException {
    String since = ChangesCommand.point("2d");
    ApiClient.Entries timeline =
        connection
            .open()
            .listVisible(
                "changes",
                () -> connection.request("GET", "changes").param("since", since).linearizable());
    for (JsonNode change : timeline.rows()) {
      if (change.path("commits").findValuesAsText("id").contains(id)) {
        return forRevision(change.path("revision").asLong());
      }
    }
    if (timeline.isFiltered()) {
      throw new CliException(
          "The commit has changed no item that you may read, so its bake time is unknown.");
    }
    waiter.note("The commit has changed no item recently, so it has no bake time.");
    return 0;
  }
}
