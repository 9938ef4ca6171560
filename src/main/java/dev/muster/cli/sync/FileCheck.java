package dev.muster.cli.sync;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.cli.api.CliException;
import dev.muster.cli.process.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The command of {@code --check}, which can reject a file before it replaces the old one. */
final class FileCheck {
  private static final String FILE = "{}";

  private final List<String> words;
  private final Duration timeout;

  /** Fails unless the command exists and gets the new file, because it could pass otherwise. */
  FileCheck(String command, Duration timeout) {
    if (!command.contains(FILE)) {
      throw new CliException(
          "--check runs before the file is replaced, so it must name the new file with {}, as in"
              + " 'nginx -t -c {}'. To check the installed files, put the check into the reload"
              + " command: -- sh -c 'nginx -t && nginx -s reload'");
    }
    if (command.chars().anyMatch(character -> "\"'`$|&;<>".indexOf(character) >= 0)) {
      throw new CliException(
          "--check is split at spaces and runs without a shell. Put the command into a script.");
    }
    this.words = List.of(command.strip().split("\\s+", -1));
    this.timeout = timeout;
    ChildProcess.requireExecutable(words.get(0));
  }

  /**
   * Checks a file, and returns how the command has failed, such as "exited with 1", or null.
   *
   * @param failedOutput gets what a failed command has printed, which may quote the file
   */
  @Nullable String run(Path file, Consumer<String> failedOutput)
      throws IOException, InterruptedException {
    // The name is that of a leftover, which the next start deletes if this process is killed.
    Path output = Files.createTempFile(file.getParent(), file.getFileName().toString(), ".tmp");
    try {
      String failure = execute(file, output);
      if (failure != null && Files.size(output) > 0) {
        failedOutput.accept(new String(Files.readAllBytes(output), UTF_8).strip());
      }
      return failure;
    } finally {
      Files.delete(output);
    }
  }

  private @Nullable String execute(Path file, Path output)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(words.stream().map(word -> word.replace(FILE, file.toString())).toList())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().waitFor();
      return "did not finish within " + timeout.toSeconds() + " s";
    }
    return process.exitValue() == 0 ? null : "exited with " + process.exitValue();
  }
}
