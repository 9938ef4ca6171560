package dev.muster.cli.change;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.plan.AttributionOptions;
import dev.muster.cli.plan.ForceOption;
import dev.muster.cli.plan.PlanOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "undo",
    description = {
      "Undo a change, weights, settings, a drain or a maintenance that 'muster changes' lists.",
      "It is refused if the same thing has been changed again since."
    })
public final class UndoCommand implements Callable<Integer> {
  @Parameters(paramLabel = "REVISION")
  long revision;

  @Mixin PlanOptions plan = new PlanOptions();
  @Mixin ForceOption force = new ForceOption();
  @Mixin AttributionOptions attribution = new AttributionOptions();

  private final ConnectionOptions connection;
  private final Terminal terminal;

  public UndoCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    if (revision < 1) {
      throw new CliException("The revision must be at least 1.");
    }
    ApiClient api = connection.open();
    ApiRequest read =
        connection.request("GET", "timeline").param("since", revision - 1).param("until", revision);
    JsonNode entry = api.json(read.linearizable()).at("/entries/0");
    if (entry.isMissingNode()) {
      throw new CliException("Revision " + revision + " is not in the timeline that you may read.");
    }
    if (entry.has("change")) {
      ApiRequest request = connection.request("POST", "rollback").param("revision", revision);
      return force.run(attribution.applyTo(request), each -> plan.run(connection, terminal, each));
    }
    if (plan.mayOpenRequest() || plan.hasCanaryOptions()) {
      throw new CliException("Only a change of items can have a review or a canary.");
    }
    String subject =
        (entry.has("service") ? entry.path("service").asText() + ": " : "")
            + ChangesCommand.describe(entry);
    if (plan.dryRun) {
      boolean canUndo = entry.path("mayUndo").asBoolean();
      terminal.result(entry, (canUndo ? "Would undo " : "Cannot undo ") + subject);
      return canUndo ? 0 : ExitCodes.CHECK_FAILED;
    }
    ApiRequest undo = connection.request("POST", "timeline", Long.toString(revision), "undo");
    terminal.result(api.json(attribution.applyTo(undo)), "Undid " + subject);
    return 0;
  }
}
