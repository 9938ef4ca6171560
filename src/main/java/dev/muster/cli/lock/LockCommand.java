package dev.muster.cli.lock;

import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.process.ChildProcess;
import dev.muster.cli.process.OrphanGuard;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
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
  private boolean finished;

  public LockCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {

    LockLease lease = new LockLease(connection, lock, Duration.ofSeconds(ttlSeconds));
    Runtime.getRuntime().addShutdownHook(new Thread(() -> finish(lease)));
    try {
      if (lease.acquire(waitSeconds)) {
        return run(lease);
      }
      terminal.note("Lock '" + lock + "' is held by another session.");
      return ExitCodes.CHECK_FAILED;
    } finally {
      finish(lease);
    }
  }

  private int run(LockLease lease) throws IOException, InterruptedException {

    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("MUSTER_FENCING_TOKEN", Long.toString(lease.token()));
    builder.environment().put("MUSTER_FENCING_CLUSTER", lease.cluster());
    ChildProcess process = start(builder);
    while (!process.awaitExit(Duration.ofMillis(100))) {
      if (!lease.isValid()) {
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
  private synchronized void finish(LockLease lease) {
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
    lease.close();
  }
}
