package dev.muster.examples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** A JVM that can be killed and started again, with its own home and log. */
final class Program {
  final String name;
  final Path home;

  /** Returns what the program serves. */
  final Callable<String> output;

  private final ProcessBuilder builder;
  private final Path log;
  private int skippedChars;
  private @Nullable Process process;

  Program(String name, Path home, List<String> arguments, Callable<String> output)
      throws IOException {
    this.name = name;
    this.home = Files.createDirectories(home);
    this.output = output;
    this.log = home.resolve("log");
    List<String> command = new ArrayList<>(arguments);
    command.addAll(0, List.of(tool("java"), "-Xmx256m", "-XX:TieredStopAtLevel=1"));
    builder =
        new ProcessBuilder(command)
            .directory(home.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().put("HOME", home.toString());
    builder.environment().remove("XDG_CACHE_HOME");
  }

  /** Returns the path of one of the JDK's programs. */
  static String tool(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }

  void start() throws IOException {
    process = builder.start();
  }

  /** Returns what the program has logged since {@link #skipLog}. */
  String log() throws IOException {
    return Files.readString(log).substring(skippedChars);
  }

  void skipLog() throws IOException {
    skippedChars += log().length();
  }

  /** Kills the program and its children, as the end of a container does. */
  void kill() {
    if (process != null) {
      List<ProcessHandle> children = process.descendants().toList();
      process.destroyForcibly().onExit().join();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
