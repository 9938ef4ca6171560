package dev.muster.cli.sync;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.cli.process.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The check or the reload command, which is killed if it outlasts the timeout. */
record UserCommand(List<String> words, Duration timeout) {
  /**
   * How a command has ended.
   *
   * @param failure how it has failed, such as "exited with 1", or null
   * @param output what it has printed, if that was captured
   */
  record Result(@Nullable String failure, String output) {}

  /** Runs the command with this process's standard streams. */
  Result run() throws InterruptedException {
    return new Result(execute(new ProcessBuilder(words).inheritIO()), "");
  }

  /**
   * Runs the command, and captures its output in a file, which is then deleted. A pipe would not
   * do: closing it would kill a daemon that the command has started, at its next message.
   */
  Result capture(Path file) throws IOException, InterruptedException {
    try {
      var builder = new ProcessBuilder(words).inheritIO().redirectErrorStream(true);
      String failure = execute(builder.redirectOutput(file.toFile()));
      return new Result(failure, new String(Files.readAllBytes(file), UTF_8).strip());
    } finally {
      Files.delete(file);
    }
  }

  private @Nullable String execute(ProcessBuilder builder) throws InterruptedException {
    ChildProcess process;
    try {
      process = new ChildProcess(builder);
    } catch (IOException e) {
      return "did not start: " + e.getMessage();
    }
    if (!process.awaitExit(timeout)) {
      process.stop(Duration.ZERO);
      return "did not finish within " + timeout.toSeconds() + " s";
    }
    return process.exitCode() == 0 ? null : "exited with " + process.exitCode();
  }
}
