package dev.muster.cli.wait;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.output.Terminal;
import dev.muster.error.SuggestedCommand;
import org.jspecify.annotations.Nullable;

/** Follows a published change through its bake time, and prints the verdict. */
record BakeWait(
    ConnectionOptions connection,
    Terminal terminal,
    ChangeWait waiter,
    @Nullable ProgressScreen screen) {

  /** Waits for the change that a revision has published, and returns the exit code. */
  int forRevision(long revision) {
    String state = "none";
    while (true) {
      JsonNode page =
          ApiClient.json(
              waiter.read(() ->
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
        waiter.note(text);
        terminal.result(change, "");
        boolean hasPassed = state.equals("none") ? isExempt(change) : state.equals("passed");
        return outcome.equals("published") && hasPassed ? 0 : ExitCodes.CHECK_FAILED;
      }
    }
  }

  /**
   * Returns whether a change has no bake time on purpose: it is a rollback, or it has declined the
   * namespace's. Otherwise the wait would pass a change that nothing has watched.
   */
  private boolean isExempt(JsonNode change) {
    if (change.path("rollback").asBoolean()
        || ApiClient.json(waiter.read(() -> connection.request("GET")))
            .path("rollout")
            .has("bake")) {
      return true;
    }
    String namespace = connection.namespace();
    waiter.note(
        "The namespace has no bake time, so nothing has watched the change. Set one with %s, or use --wait-applied."
            .formatted(
                SuggestedCommand.in(namespace, "namespace set " + namespace + " --bake 10m")));
    return false;
  }
}
