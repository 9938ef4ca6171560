package dev.muster.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Three Java clients of the last release, in a JVM of their own. Each registers an instance,
 * watches its own service, and applies and reports the key {@code value} of its configuration.
 */
final class ReleasedApplication implements AutoCloseable {
  static final List<String> IDS = List.of("a", "b", "c");

  private final String name;
  private final Path log;
  private final Process process;

  ReleasedApplication(ReleasedProgram program, Path logs) throws IOException {
    name = program.application();
    log = logs.resolve(name + ".log");
    process = program.start("Application.java", String.join(",", IDS), Redirect.to(log.toFile()));
  }

  String name() {
    return name;
  }

  /** Makes each client report critical health whenever it runs this value. */
  void failWith(String value) throws IOException {
    send(value);
  }

  /** Keeps an unhealthy client unhealthy after it has lost the harmful value. */
  void preventRecovery() throws IOException {
    send("hold");
  }

  void allowRecovery() throws IOException {
    send("release");
  }

  private void send(String line) throws IOException {
    process.getOutputStream().write((line + "\n").getBytes(UTF_8));
    process.getOutputStream().flush();
  }

  /** Returns the values that each client has applied. The longest history comes last. */
  List<List<String>> values() throws IOException {
    return histories("value");
  }

  /** Returns the instance lists that each client has seen, such as "[PASSING, CRITICAL]". */
  List<List<String>> instanceLists() throws IOException {
    return histories("instances");
  }

  private List<List<String>> histories(String kind) throws IOException {
    String output = Files.readString(log);
    assertTrue(process.isAlive(), () -> name + " has exited:\n" + output);
    return IDS.stream()
        .map(id -> history(output, id + " " + kind + " "))
        .sorted(Comparator.comparingInt(List::size))
        .toList();
  }

  /** Returns the rest of each line that has the prefix, without immediate repetitions. */
  private static List<String> history(String output, String prefix) {
    List<String> history = new ArrayList<>();
    String previous = "";
    for (String line : output.lines().toList()) {
      if (line.startsWith(prefix) && !line.equals(previous)) {
        history.add(line.substring(prefix.length()));
        previous = line;
      }
    }
    return history;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
