package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Supervises three processes that allow restarts through the last release's Java client. They
 * append to one log, which therefore has the order of their events. Thread-safe.
 */
final class SupervisedApplication implements AutoCloseable {
  private static final int RESTART_EXIT_CODE = 75;

  private final ReleasedProgram program;
  private final Path log;
  private final Map<String, Process> processes = new HashMap<>();
  private final List<Process> unready = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private boolean holdsSuccessors;
  private boolean isClosed;

  SupervisedApplication(ReleasedProgram program, Path logs) throws IOException {
    this.program = program;
    log = Files.writeString(logs.resolve(name() + ".log"), "");
    for (String id : ReleasedApplication.IDS) {
      start(id);
    }
  }

  String name() {
    return program.application();
  }

  /** Keeps the processes that start from now on unready, until {@link #releaseSuccessors}. */
  synchronized void holdSuccessors() {
    holdsSuccessors = true;
  }

  synchronized void releaseSuccessors() throws IOException {
    holdsSuccessors = false;
    for (Process process : unready) {
      process.getOutputStream().write('\n');
      process.getOutputStream().flush();
    }
    unready.clear();
  }

  private synchronized void start(String id) throws IOException {
    Process process = program.start("RestartingProcess.java", id, Redirect.appendTo(log.toFile()));
    processes.put(id, process);
    process.onExit().thenRun(() -> onExit(id, process.exitValue()));
    unready.add(process);
    if (!holdsSuccessors) {
      releaseSuccessors();
    }
  }

  private synchronized void onExit(String id, int code) {
    if (code != RESTART_EXIT_CODE) {
      failures.add(id + " has exited with " + code);
    } else if (!isClosed) {
      try {
        start(id);
      } catch (IOException e) {
        failures.add(id + " cannot start again: " + e);
      }
    }
  }

  /** Returns the value of every start of each process. The longest history comes last. */
  List<List<String>> startupValues() throws IOException {
    List<String> lines = lines();
    return ReleasedApplication.IDS.stream()
        .map(id -> withoutPrefix(lines, id + " value "))
        .sorted(Comparator.comparingInt(List::size))
        .toList();
  }

  private static List<String> withoutPrefix(List<String> lines, String prefix) {
    return lines.stream()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .toList();
  }

  /**
   * Returns the most processes that were down at one time. A process is down from the start of its
   * drain until it resumes or its successor is ready.
   */
  int mostDown() throws IOException {
    Set<String> down = new HashSet<>();
    int most = 0;
    for (String line : lines()) {
      String id = line.split(" ", 2)[0];
      if (line.equals(id + " traffic off")) {
        down.add(id);
      } else if (line.equals(id + " traffic on")) {
        down.remove(id);
      }
      most = Math.max(most, down.size());
    }
    return most;
  }

  /** Returns the log. Fails if a process has crashed, or could not be started again. */
  private synchronized List<String> lines() throws IOException {
    String output = Files.readString(log);
    assertEquals(List.of(), failures, output);
    return output.lines().toList();
  }

  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
    }
    // This waits without the lock, which onExit needs.
    processes.values().forEach(process -> process.destroyForcibly().onExit().join());
  }
}
