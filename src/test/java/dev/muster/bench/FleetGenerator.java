package dev.muster.bench;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.bench.SimulatedApplication.Cohort;
import dev.muster.cluster.Guardian;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A process that runs a part of a fleet, because one process may not have the file descriptors for
 * all of it. It reads a command per line, and answers each with its status as JSON.
 */
final class FleetGenerator implements AutoCloseable {
  /** Each application has two connections, and more for a moment when it changes the node. */
  static final int APPLICATIONS_MAX = 5_000;

  /** The fleet starts like a rollout: a few applications of each generator at a time. */
  private static final int STARTING_MAX = 25;

  private static final long START_INTERVAL_MILLIS = 50;
  private static final ObjectMapper JSON = new ObjectMapper();

  enum Command {
    REGISTER,
    WATCH,
    RESET_CONNECTIONS,
    STATUS,
    /** Returns the status, and then resets its events and its longest gap. */
    END_PHASE
  }

  /**
   * The state of some applications.
   *
   * @param polling the watches that have sent a long poll and wait for its response
   * @param revision the oldest revision of the shared item that an application has
   * @param configuredEpochMillis when the last application received a new configuration
   * @param longestGapMillis the longest time between two acknowledged renewals of a lease
   * @param events counts of new connections, failed requests and signs of expiry
   */
  record Status(
      long registered,
      long polling,
      long unsentReports,
      long revision,
      long configuredEpochMillis,
      long longestGapMillis,
      Map<String, Long> events) {
    Status plus(Status other) {
      Map<String, Long> sum = new TreeMap<>(events);
      other.events.forEach((event, count) -> sum.merge(event, count, Long::sum));
      return new Status(
          registered + other.registered,
          polling + other.polling,
          unsentReports + other.unsentReports,
          Math.min(revision, other.revision),
          Math.max(configuredEpochMillis, other.configuredEpochMillis),
          Math.max(longestGapMillis, other.longestGapMillis),
          sum);
    }
  }

  private final Process process;

  /** Starts the process that runs one of several equal parts of a cohort. */
  FleetGenerator(int part, int parts, Cohort cohort, List<URI> nodes) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xms256m"));
    command.add("-Djava.net.preferIPv4Stack=true");
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), getClass().getName()));
    Stream.of(part, parts, cohort.first(), cohort.size())
        .forEach(number -> command.add(number.toString()));
    nodes.forEach(node -> command.add(Integer.toString(node.getPort())));
    process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    Guardian.guard(process);
  }

  /** Sends the command to all generators at once, and returns the status of the whole fleet. */
  static Status send(List<FleetGenerator> generators, Command command) throws IOException {
    for (FleetGenerator generator : generators) {
      generator.process.outputWriter().append(command + "\n").flush();
    }
    List<Status> all = new ArrayList<>();
    for (FleetGenerator generator : generators) {
      String line = generator.process.inputReader().readLine();
      if (line == null) {
        throw new AssertionError("A generator has failed; see its output above");
      }
      all.add(JSON.readValue(line, Status.class));
    }
    return all.stream().reduce(Status::plus).orElseThrow();
  }

  ProcessHandle process() {
    return process.toHandle();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }

  public static void main(String[] arguments) throws IOException {
    int[] numbers = Arrays.stream(arguments).mapToInt(Integer::parseInt).toArray();
    int parts = numbers[1];
    Cohort cohort = new Cohort(numbers[2], numbers[3]);
    List<InetSocketAddress> nodes =
        Arrays.stream(numbers)
            .skip(4)
            .mapToObj(port -> new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
            .toList();
    Part part = new Part();
    for (int i = numbers[0]; i < cohort.size(); i += parts) {
      part.applications.add(
          new SimulatedApplication(part.loop, nodes, cohort.first() + i, cohort, part.events));
    }
    Thread commands =
        new Thread(
            () -> {
              new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                  .lines()
                  .forEach(line -> part.loop.execute(() -> part.answer(Command.valueOf(line))));
              System.exit(0);
            });
    commands.setDaemon(true);
    commands.start();
    part.loop.run();
  }

  /** The applications inside a generator's process. */
  private static final class Part {
    final HttpLoop loop = new HttpLoop();
    final List<SimulatedApplication> applications = new ArrayList<>();
    final Map<String, Long> events = new HashMap<>();

    Part() throws IOException {}

    void answer(Command command) {
      try {
        switch (command) {
          case REGISTER -> roll(SimulatedApplication::register, status -> status.registered == 1);
          case WATCH ->
              roll(
                  SimulatedApplication::watch,
                  status -> status.polling == SimulatedApplication.WATCHES);
          case RESET_CONNECTIONS -> loop.resetConnections();
          case STATUS, END_PHASE -> {}
        }
        Status status =
            applications.stream()
                .map(SimulatedApplication::status)
                .reduce(Status::plus)
                .orElseThrow();
        System.out.println(
            JSON.writeValueAsString(
                status.plus(new Status(0, 0, 0, Long.MAX_VALUE, 0, 0, events))));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      if (command == Command.END_PHASE) {
        events.clear();
        applications.forEach(SimulatedApplication::resetLongestGap);
      }
    }

    /** Starts the applications a few at a time, and pauses while the nodes are overloaded. */
    private void roll(Consumer<SimulatedApplication> start, Predicate<Status> isDone) {
      Deque<SimulatedApplication> pending = new ArrayDeque<>(applications);
      List<SimulatedApplication> starting = new ArrayList<>();
      new Runnable() {
        @Override
        public void run() {
          starting.removeIf(application -> isDone.test(application.status()));
          boolean isOverloaded =
              applications.stream().anyMatch(SimulatedApplication::isRenewalLate);
          while (!isOverloaded && starting.size() < STARTING_MAX && !pending.isEmpty()) {
            starting.add(pending.element());
            start.accept(pending.remove());
          }
          if (!pending.isEmpty()) {
            loop.after(START_INTERVAL_MILLIS, this);
          }
        }
      }.run();
    }
  }
}
