package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A run of the {@code consul} program, which must be on the PATH. */
record ConsulCli(Process process, Path log) implements AutoCloseable {

  static ConsulCli start(URI server, String... arguments) {
    Path log = Servers.newDirectory("consul-" + arguments[0]).resolve("output");
    var builder =
        new ProcessBuilder("consul").redirectErrorStream(true).redirectOutput(log.toFile());
    builder.command().addAll(List.of(arguments));
    builder.environment().keySet().removeIf(name -> name.startsWith("CONSUL_"));
    builder.environment().put("CONSUL_HTTP_ADDR", server.getAuthority());
    builder.environment().put("CHECKPOINT_DISABLE", "1");
    try {
      Process process = builder.start();
      Guardian.guard(process);
      return new ConsulCli(process, log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs a command that must succeed, and returns its output. */
  static String run(URI server, String... arguments) {
    try (ConsulCli command = start(server, arguments)) {
      assertEquals(0, command.awaitExit(), command::output);
      return command.output();
    }
  }

  int awaitExit() {
    Await.until(Servers.TIMEOUT, () -> "consul exits: " + output(), () -> !process.isAlive());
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
