package dev.muster.cli.change;

import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.Points;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.plan.AttributionOptions;
import dev.muster.cli.plan.ForceOption;
import dev.muster.cli.plan.PlanOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "rollback",
    description = {
      "Roll back to a point in the timeline, which 'muster changes' shows.",
      "The rollback is complete or refused, and aborts the rollouts of the same applications."
    })
public final class RollbackCommand implements Callable<Integer> {
  @Option(names = "--to", required = true, paramLabel = "POINT", description = Points.HELP)
  String to = "";

  @Option(names = "--app", description = "Only this application's items, including shared ones.")
  @Nullable String app;

  @Option(
      names = "--no-shared",
      description = "With --app, roll back only its own files, and no shared ones.")
  boolean keepsShared;

  @Mixin PlanOptions plan = new PlanOptions();
  @Mixin ForceOption force = new ForceOption();
  @Mixin AttributionOptions attribution = new AttributionOptions();

  private final ConnectionOptions connection;
  private final Terminal terminal;

  public RollbackCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    ApiRequest request =
        connection
            .request("POST", "rollback")
            .param("to", Points.resolve(to))
            .param("app", app)
            .param("shared", keepsShared ? "false" : null);
    return force.run(
        attribution.applyTo(request), each -> plan.runRollback(connection, terminal, each));
  }
}
