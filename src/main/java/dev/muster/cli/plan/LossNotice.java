package dev.muster.cli.plan;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import dev.muster.service.config.LossWarnings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Tells a person at a terminal which keys running applications are about to lose, in time to
 * cancel. It pauses instead of asking, because standard input may be the content, and a script must
 * not hang. A user who passes {@code --allow} has read a refusal, and gets no pause.
 */
public final class LossNotice {
  private static final int PAUSE_SECONDS = 5;

  private LossNotice() {}

  /**
   * Shows the notice for a rollback that deletes items, which may have gone back too far. Other
   * rollbacks do not pause: they are urgent, and routinely remove the keys that a bad change added.
   */
  static void showForRollback(ApiClient api, Terminal terminal, ApiRequest dryRun) {
    show(api, terminal, dryRun, plan -> plan.path("deleted").asInt() > 0);
  }

  /** Shows the notice for one item, given as an entry of a change request. */
  public static void show(ConnectionOptions connection, Terminal terminal, JsonNode change)
      throws IOException {
    ApiRequest dryRun = connection.request("POST", "change-requests").param("dryRun", true);
    show(connection.open(), terminal, dryRun.json(Map.of("changes", List.of(change))));
  }

  /** Sends the dry run of a write, and pauses if it loses keys. Does nothing without a terminal. */
  public static void show(ApiClient api, Terminal terminal, ApiRequest dryRun) {
    show(api, terminal, dryRun, plan -> true);
  }

  private static void show(
      ApiClient api, Terminal terminal, ApiRequest dryRun, Predicate<JsonNode> deservesPause) {
    if (!terminal.isAttended()) {
      return;
    }
    JsonNode plan;
    try {
      plan = api.json(dryRun);
    } catch (CliException refused) {
      return; // The write reports its own errors and losses, and needs fewer permissions.
    }
    List<String> losses =
        plan.path("warnings")
            .valueStream()
            .map(JsonNode::asText)
            .filter(warning -> warning.startsWith(LossWarnings.PREFIX))
            .toList();
    if (losses.isEmpty() || !deservesPause.test(plan)) {
      return;
    }
    losses.forEach(terminal::warn);
    terminal.note("Continuing in " + PAUSE_SECONDS + " s. Press Ctrl+C to cancel.");
    try {
      TimeUnit.SECONDS.sleep(PAUSE_SECONDS);
    } catch (InterruptedException cancelled) {
      Thread.currentThread().interrupt();
      throw new CliException("Cancelled. Nothing was written.");
    }
  }
}
