package dev.muster.cli.lock;

import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.process.ChildProcess;
import dev.muster.cli.process.OrphanGuard;
import dev.muster.client.Held;
import dev.muster.client.Lock;
import dev.muster.client.Muster;
import dev.muster.client.MusterException;
import dev.muster.client.internal.agent.Agent;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "lock",
    description = "Run a command while holding a lock.",
    footer =
        "%nThe command gets MUSTER_FENCING_TOKEN and MUSTER_FENCING_CLUSTER.%nIt is stopped if the lock is lost, and killed if this process is.",
    showEndOfOptionsDelimiterInUsageHelp = true)
public final class LockCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "LOCK")
  String lock = "";

  @Parameters(index = "1..*", arity = "1..*", paramLabel = "COMMAND")
  List<String> command = new ArrayList<>();

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      description = "Exit with 3 after this long. Default: no limit.")
  int waitSeconds = Integer.MAX_VALUE;

  @Option(
      names = "--ttl",
      paramLabel = "SECONDS",
      description = "How long the lock outlives this process. Default: 15.")
  int ttlSeconds = 15;

  private final ConnectionOptions connection;
  private final Terminal terminal;
  private @Nullable ChildProcess child;
  private @Nullable OrphanGuard guard;
  private volatile @Nullable Held held;
  private boolean finished;

  public LockCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (lock.contains(",")) {
      throw new CliException("Name a single lock, without commas.");
    }
    Agent agent = connection.openAgent(Muster.builder(), List.of(), terminal.besideProgram()::note);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> finish(agent)));
    try {
      Lock wanted = agent.client().openSession(Duration.ofSeconds(ttlSeconds)).lock(lock);
      Optional<Held> granted =
          waitSeconds > 0 ? wanted.acquire(Duration.ofSeconds(waitSeconds)) : wanted.tryAcquire();
      if (granted.isPresent()) {
        held = granted.get();
        return run(agent, granted.get());
      }
      terminal.note("Lock '" + lock + "' is held by another session.");
      return ExitCodes.CHECK_FAILED;
    } finally {
      finish(agent);
    }
  }

  private int run(Agent agent, Held granted) throws IOException, InterruptedException {
    BooleanSupplier isValid;
    try {
      isValid = agent.monitor(granted);
    } catch (MusterException e) {
      throw new CliException(
          "Cannot confirm lock '"
              + lock
              + "'. The token needs the lock and read permissions, and the cluster needs a quorum.");
    }
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("MUSTER_FENCING_TOKEN", Long.toString(granted.token()));
    builder.environment().put("MUSTER_FENCING_CLUSTER", granted.fence().cluster());
    ChildProcess process = start(builder);
    while (!process.awaitExit(Duration.ofMillis(100))) {
      if (!isValid.getAsBoolean()) {
        throw new CliException("Lost lock '" + lock + "'. The command was stopped.");
      }
    }
    return process.exitCode();
  }

  private synchronized ChildProcess start(ProcessBuilder builder) throws IOException {
    if (finished) {
      throw new CliException("Interrupted.");
    }
    guard = new OrphanGuard();
    child = new ChildProcess(builder.inheritIO());
    guard.guard(List.of(child.pid()));
    return child;
  }

  /** Stops the command before it releases the lock. Also runs on Ctrl-C and SIGTERM. */
  private synchronized void finish(Agent agent) {
    if (finished) {
      return;
    }
    finished = true;
    if (child != null) {
      // SIGKILL must come before the cluster could reassign the lock.
      child.stop(Duration.ofSeconds(ttlSeconds).dividedBy(5));
    }
    if (guard != null) {
      guard.close();
    }
    // Closing a session that still holds the lock would start the lock delay.
    try (agent) {
      Optional.ofNullable(held).ifPresent(Held::release);
    } catch (MusterException ignored) {
      // The claim is gone already, or will expire with the session.
    }
  }
}
