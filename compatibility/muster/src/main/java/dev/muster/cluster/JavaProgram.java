package dev.muster.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A main class of this class path in a process of its own. */
final class JavaProgram implements AutoCloseable {
  private final Process process;

  /** Starts it and returns at once. What it prints is added to {@code target/NAME.log}. */
  JavaProgram(String name, List<String> options, Class<?> main, String... arguments)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-XX:TieredStopAtLevel=1"); // it starts sooner, and is not there for long
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:MetaspaceSize=256m"));
    command.addAll(options);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(List.of(arguments));
    Path log = Files.createDirectories(Path.of("target")).resolve(name + ".log");
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    Guardian.guard(process);
  }

  /** kill -9, and waits until the process is gone. */
  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
