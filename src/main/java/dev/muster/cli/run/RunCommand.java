package dev.muster.cli.run;

import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.reader.ApplicationTypo;
import dev.muster.cli.sync.ProgramFiles;
import dev.muster.client.MusterException;
import dev.muster.concurrent.ExponentialBackoff;
import dev.muster.config.effective.layer.LayerName;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Chooses the values for each start of a program: the served ones, or else the last that ran. */
@Command(
    name = "run",
    description = "Run a program with its configuration in environment variables and files.",
    showEndOfOptionsDelimiterInUsageHelp = true)
public final class RunCommand implements Callable<Integer> {
  @Mixin final RunOptions options = new RunOptions();

  private final ConnectionOptions connection;
  private final Terminal terminal;

  /** The variables with which starts have failed since the last permit, and how. */
  private final Map<Map<String, String>, RunFailure> failures = new HashMap<>();

  /** The last values that ran. */
  private @Nullable RunValues proven;

  public RunCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    options.validate();
    Terminal log = terminal.besideProgram();
    try (var signals = new RunSignals(options.forwardsSighup, log)) {
      OptionalInt exitCode = OptionalInt.empty();
      for (boolean isSuccessor = false; exitCode.isEmpty(); isSuccessor = true) {
        try (var client = new RunClient(connection, options, log)) {
          if (!isSuccessor) {
            proven = client.cached().filter(values -> values.problem() == null).orElse(null);
            checkPort(client, signals);
          }
          exitCode = runOnce(client, read(client, isSuccessor), signals);
        }
      }
      return exitCode.getAsInt();
    }
  }

  /**
   * Fails if the program of a killed wrapper may still have the port. This precedes the first read,
   * so no change is blamed. Where programs end with their wrappers, the other process may well be a
   * proxy, and causes only a warning.
   */
  private void checkPort(RunClient client, RunSignals signals) throws InterruptedException {
    if (new RunHealth(client).passesWithoutProgram()) {
      String problem =
          "Another process already answers the health check of "
              + (options.port == null ? options.health : "port " + options.port);
      if (!signals.preventsOrphans()) {
        throw new CliException(problem + ". Stop it first.");
      }
      client.note("Warning: " + problem + ".");
    }
  }

  /**
   * Reads the values for a start, or returns null to use the last that ran. Without those, it waits
   * through an outage.
   *
   * @param isSuccessor whether the program was stopped for this start, so that no error may keep it
   *     down
   */
  private @Nullable RunValues read(RunClient client, boolean isSuccessor)
      throws InterruptedException {
    for (int attempt = 0; ; attempt++) {
      try {
        // A node without a quorum can still serve its last state.
        RunValues values = client.read(attempt > 0);
        if (!isSuccessor) {
          ApplicationTypo.check(
              client.agent, options.app, options.reader, values.response().revisions().keySet());
        }
        return values;
      } catch (CliException | MusterException failure) {
        CliException e = CliException.of(failure);
        boolean isOutage = e.isTransient() || e.hasStatus(500);
        // An election must not turn a permitted restart into one on the old values.
        boolean triesAgain = isSuccessor && isOutage && attempt == 0;
        if (proven != null && !triesAgain && (isSuccessor || isOutage || e.isLikeEmptyCluster())) {
          client.note("Starting with the last values that ran. " + e.getMessage());
          return null;
        } else if (!isOutage) {
          throw e;
        }
        client.note("Waiting for the configuration: " + e.getMessage());
        Thread.sleep(ExponentialBackoff.pauseMillis(attempt + 1, 1_000, 16_000));
      }
    }
  }

  /** Runs the program, and returns its exit code unless it is to be started again. */
  private OptionalInt runOnce(RunClient client, @Nullable RunValues served, RunSignals signals)
      throws IOException, InterruptedException {
    RunValues values = choose(client, served);
    announce(client, values);
    var files = new ProgramFiles(client.agent, options.files, signals::forward, client.terminal);
    files.prepare(
        new ProgramFiles.Application(
            options.app, options.reader, options.envFiles, connection::referencedVariable));
    boolean hasFallback = options.restarts && proven != null && !values.hasVariablesOf(proven);
    var watch =
        new RunWatch(
            client, values, served, served == null ? null : failures.get(served.variables()));
    RunProcess.Outcome outcome =
        new RunProcess(client, watch, files, hasFallback, ran -> remember(client, ran))
            .run(signals);
    RunFailure failure = outcome.failure();
    if (failure != null) {
      client.note(failure.reason());
      failures.put(values.variables(), failure);
      if (values == served) {
        reportFailure(client, values, failure);
      }
    } else if (outcome.isRestart()) {
      client.note("Restarting the program.");
      failures.clear();
    }
    return (failure == null ? outcome.isRestart() : hasFallback)
        ? OptionalInt.empty()
        : OptionalInt.of(outcome.exitCode());
  }

  /** Names the items in use, and warns if all are shared. */
  private void announce(RunClient client, RunValues values) {
    Set<String> items = values.response().revisions().keySet();
    client.note("Using " + String.join(", ", items) + ".");
    if (options.envFiles.isEmpty()
        && items.stream().noneMatch(item -> LayerName.isNamedAfter(item, options.app))) {
      client.note(
          "Warning: '" + options.app + "' has no item of its own. Check --app, or add --env-file.");
    }
  }

  private RunValues choose(RunClient client, @Nullable RunValues served) {
    if (served == null) {
      return Objects.requireNonNull(proven);
    }
    RunFailure earlier = failures.get(served.variables());
    String problem =
        served.problem() == null && earlier != null ? earlier.reason() : served.problem();
    if (problem == null) {
      return served;
    } else if (proven == null || !options.restarts) {
      reportFailure(client, served, RunFailure.UNUSABLE);
      throw new CliException(problem);
    }
    client.note(
        "Starting with the last values that ran. "
            + Objects.toString(served.problem(), "The new ones have failed."));
    return proven;
  }

  private void reportFailure(RunClient client, RunValues values, RunFailure failure) {
    client.report(values, RunReport.ofFailure(values, proven, failure));
  }

  /** A canary stays out of the cache, where it would outlast its rollout and reach other copies. */
  private void remember(RunClient client, RunValues values) {
    if (values != proven && !values.response().isCanary()) {
      client.configuration.cache(values.version());
    }
    proven = values;
  }
}
