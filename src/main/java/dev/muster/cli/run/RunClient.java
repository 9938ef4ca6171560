package dev.muster.cli.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.reader.EffectiveResponse;
import dev.muster.client.Muster;
import dev.muster.client.MusterBuilder;
import dev.muster.client.MusterException;
import dev.muster.client.internal.agent.Agent;
import dev.muster.client.internal.agent.Verdict;
import dev.muster.client.internal.framework.HostName;
import dev.muster.concurrent.Scheduler;
import dev.muster.file.Platform;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The client that represents one start of a program. Each start is a new process to Muster. */
final class RunClient implements AutoCloseable {
  private static final int NAME_PART_CHARS_MAX = 56;

  final ConnectionOptions connection;
  final RunOptions options;
  final Terminal terminal;
  final String instanceId;
  final Agent agent;
  final Agent.Configuration configuration;

  private final ReleasedCache released;
  private final List<Scheduler> jobs = new ArrayList<>();

  /** The kind of error with which each action has last failed. */
  private final Map<String, String> failing = new ConcurrentHashMap<>();

  /** Work that involves Muster, and whose failure must not affect the program. */
  interface Task {
    void run() throws IOException, InterruptedException;
  }

  RunClient(ConnectionOptions connection, RunOptions options, Terminal terminal)
      throws IOException {
    this.connection = connection;
    this.options = options;
    this.terminal = terminal;
    instanceId = namePart(HostName.find()) + "-" + UUID.randomUUID().toString().substring(0, 8);
    released = new ReleasedCache(connection, options);
    MusterBuilder client = Muster.builder().clientName(namePart(options.app) + "@" + instanceId);
    Optional.ofNullable(options.cacheKeyFile).ifPresent(client::cacheKeyFile);
    attempt("use the cache", () -> client.cacheDirectory(createCacheDirectory()));
    agent = connection.openAgent(client, options.reader.labels, terminal::note);
    configuration = options.reader.effective(agent, options.app, options.envFiles, true);
  }

  private static String namePart(String text) {
    return text.substring(0, Math.min(text.length(), NAME_PART_CHARS_MAX))
        .replaceAll("[^\\w.-]", "-");
  }

  /** A directory belongs to one cluster, and follows the credential of one application. */
  private Path createCacheDirectory() throws IOException {
    String owner = List.of(connection.servers(), connection.namespace(), options.app).toString();
    String name = UUID.nameUUIDFromBytes(owner.getBytes(UTF_8)).toString();
    Path directory =
        Files.exists(released.file) ? released.file.resolveSibling(name) : options.cachePath(name);
    Platform.createPrivateDirectory(directory);
    if (!Files.isReadable(directory)) {
      throw new AccessDeniedException(directory.toString());
    }
    return directory;
  }

  /** Returns the last published values that a program has run with. */
  Optional<RunValues> cached() {
    Optional<Agent.Effective> old = released.moveTo(configuration, this::note);
    return configuration
        .cached()
        .or(() -> old)
        .map(version -> RunVariables.of(version, options, connection));
  }

  /** Reads the configuration. Fails if it has no item, as in a cluster that is being set up. */
  RunValues read(boolean isLocal) {
    RunValues values;
    try {
      values = RunVariables.of(configuration.read(isLocal), options, connection);
    } catch (MusterException e) {
      throw e.code().equals(MusterException.UNKNOWN_ITEM) && options.envFiles.isEmpty()
          ? lacksItems()
          : CliException.of(e);
    }
    if (values.response().revisions().isEmpty()) {
      throw lacksItems();
    }
    attempt("delete plain caches", () -> released.deleteExposed(values.response()));
    return values;
  }

  private CliException lacksItems() {
    return new CliException(
        "No item configures '%s' in namespace '%s'. A .env file needs --env-file."
            .formatted(options.app, connection.namespace()),
        404);
  }

  /** Reports on the items of a version, in the background. */
  void report(RunValues values, Map<String, Verdict> verdicts) {
    EffectiveResponse response = values.response();
    response
        .revisions()
        .forEach((item, revision) -> {
          Verdict verdict = verdicts.get(item);
          if (verdict != null) {
            agent.report(response.cluster(), item, revision, verdict);
          }
        });
  }

  void note(String text) {
    if (!Thread.currentThread().isInterrupted()) { // The failure of a stopped job is no news.
      terminal.note(text);
    }
  }

  /** Runs a task, and returns whether it has succeeded. Logs a failure unless it is a repeat. */
  boolean attempt(String action, Task task) {
    try {
      task.run();
      if (failing.remove(action) != null) {
        note("Can " + action + " again.");
      }
      return true;
    } catch (CliException | MusterException | IOException e) {
      CliException failure = CliException.of(e);
      String kind = failure.problem().path("status") + " " + failure.problem().path("code");
      if (!kind.equals(failing.put(action, kind))) {
        note("Cannot " + action + ": " + failure.getMessage());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  /** Repeats a task on its own thread until {@link #stopJobs}. Pauses after a failure. */
  void repeat(String action, Task task) {
    Scheduler job = new Scheduler("muster-run");
    jobs.add(job);
    job.repeat(
        Duration.ofMillis(250),
        () -> {
          if (!attempt(action, task)) {
            LockSupport.parkNanos(
                TimeUnit.MILLISECONDS.toNanos(ThreadLocalRandom.current().nextLong(500, 2_000)));
          }
        });
  }

  /** Ends the repeated tasks, so that none sends a request after a later one of the caller. */
  void stopJobs() throws InterruptedException {
    jobs.forEach(Scheduler::shutdownNow);
    for (Scheduler job : jobs) {
      job.awaitTermination(1, TimeUnit.SECONDS);
    }
  }

  @Override
  public void close() {
    agent.markEnded();
    agent.close();
  }
}
