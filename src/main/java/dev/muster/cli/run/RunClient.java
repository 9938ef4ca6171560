package dev.muster.cli.run;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.reader.EffectiveResponse;
import dev.muster.concurrent.Scheduler;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The client that represents one start of a program. Each start is a new process to Muster. */
final class RunClient {
  /** Lets a heartbeat try the other nodes before its lease expires. */
  static final Duration TIMEOUT = Duration.ofSeconds(4);

  private static final Duration CONFIG_TIMEOUT = Duration.ofSeconds(10);
  private static final int NAME_PART_CHARS_MAX = 56;
  private static final String HOST = hostName();

  final ApiClient api;
  final ConnectionOptions connection;
  final RunOptions options;
  final Terminal terminal;
  final String run = UUID.randomUUID().toString().substring(0, 8);
  final String instanceId = namePart(HOST) + "-" + run;

  final String name;

  private final List<Scheduler> jobs = new ArrayList<>();
  private final Set<String> failing = ConcurrentHashMap.newKeySet();

  /** Work that involves Muster, and whose failure must not affect the program. */
  interface Task {
    void run() throws IOException, InterruptedException;
  }

  RunClient(ApiClient api, ConnectionOptions connection, RunOptions options, Terminal terminal) {
    this.api = api;
    this.connection = connection;
    this.options = options;
    this.terminal = terminal;
    this.name = namePart(options.app) + "@" + instanceId;
  }

  private static String hostName() {
    try {
      // On Linux, this avoids a DNS lookup.
      Path kernel = Path.of("/proc/sys/kernel/hostname");
      String host =
          Files.exists(kernel)
              ? Files.readAllLines(kernel).get(0)
              : InetAddress.getLocalHost().getHostName();
      return host.matches("\\p{Alnum}.*") ? host : "run";
    } catch (IOException unknown) {
      return "run";
    }
  }

  private static String namePart(String text) {
    return text.substring(0, Math.min(text.length(), NAME_PART_CHARS_MAX))
        .replaceAll("[^\\w.-]", "-");
  }

  ApiRequest request(String method, String... segments) {
    return options.reader.identify(connection.request(method, segments), name).timeout(TIMEOUT);
  }

  ApiRequest effective() {
    return options
        .reader
        .effective(connection, options.app, name)
        .param("envFiles", options.envFiles.isEmpty() ? null : String.join(",", options.envFiles))
        .timeout(CONFIG_TIMEOUT);
  }

  /** Reads the configuration. Fails if it has no item, as in a cluster that is being set up. */
  RunValues read(ApiRequest request) {
    var response = EffectiveResponse.of(api.send(request));
    if (response.revisions().isEmpty()) {
      throw new CliException(
          "No item configures '%s' in namespace '%s'. A .env file needs --env-file."
              .formatted(options.app, connection.namespace()),
          404);
    }
    return RunVariables.of(response, options, connection);
  }

  /** Sends reports on a version, unless its revisions belong to an earlier cluster. */
  void report(RunValues values, List<RunReport> reports) {
    if (reports.isEmpty() || !values.response().cluster().equals(api.cluster())) {
      return;
    }
    JsonNode rejected =
        api.json(
                request("POST", "reports").timeout(CONFIG_TIMEOUT).json(Map.of("reports", reports)))
            .path("rejected");
    if (!rejected.isEmpty()) {
      throw new CliException(rejected.get(0));
    }
  }

  /** Writes a line that stands out from the program's own output. */
  void note(String text) {
    terminal.note("muster: " + text);
  }

  /** Runs a task, and returns whether it has succeeded. Logs the first of a series of failures. */
  boolean attempt(String action, Task task) {
    try {
      task.run();
      if (failing.remove(action)) {
        note("Can " + action + " again.");
      }
      return true;
    } catch (CliException | IOException e) {
      if (!Thread.currentThread().isInterrupted() && failing.add(action)) {
        note("Cannot " + action + ": " + CliException.of(e).getMessage());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  /** Repeats a task on its own thread until {@link #close}, with a longer pause after a failure. */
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
  void close() throws InterruptedException {
    jobs.forEach(Scheduler::shutdownNow);
    for (Scheduler job : jobs) {
      job.awaitTermination(1, TimeUnit.SECONDS);
    }
  }
}
