package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A child process started from the PATH, with its output captured in a log file. */
record Program(Process process, Path log) implements AutoCloseable {

  static Program start(Map<String, String> environment, List<String> command) {
    Path log = Servers.newDirectory(command.get(0)).resolve("output");
    var builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.startsWith("CONSUL_") || name.startsWith("TF_"));
    builder.environment().putAll(environment);
    builder.environment().put("CHECKPOINT_DISABLE", "1");
    try {
      Process process = builder.start();
      Guardian.guard(process);
      return new Program(process, log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits for the program to succeed, and returns its output. */
  String finish() {
    try {
      assertEquals(0, awaitExit(), this::output);
      return output();
    } finally {
      close();
    }
  }

  int awaitExit() {
    Await.until(Servers.TIMEOUT, () -> "the program exits: " + output(), () -> !process.isAlive());
    return process.exitValue();
  }

  void awaitOutput(String text) {
    Await.until(
        Servers.TIMEOUT, () -> "'" + text + "' in: " + output(), () -> output().contains(text));
  }

  /** Returns standard output and standard error so far, stripped. */
  String output() {
    try {
      return Files.readString(log).strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    List<ProcessHandle> children = process.descendants().toList();
    process.destroyForcibly();
    children.forEach(ProcessHandle::destroyForcibly);
  }
}
