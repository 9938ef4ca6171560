package dev.muster.cli.config;

import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The user's editor. As in Git, its variable is a shell command, which may have arguments. */
record Editor(String command) {
  private static final boolean IS_WINDOWS = File.separatorChar == '\\';

  static Editor of(ConnectionOptions connection) {
    return new Editor(
        Stream.of("VISUAL", "EDITOR")
            .flatMap(name -> connection.variable(name).stream())
            .filter(value -> !value.isBlank())
            .findFirst()
            .orElse(IS_WINDOWS ? "notepad" : "vi"));
  }

  /** Opens a file, and waits for the editor. Fails unless it exits with 0. */
  void edit(Path file) throws IOException, InterruptedException {
    int exitCode = launcher(file).inheritIO().start().waitFor();
    if (exitCode != 0) {
      throw new CliException(
          "The editor '%s' exited with %d, so nothing was written. VISUAL or EDITOR selects another."
              .formatted(command, exitCode));
    }
  }

  private ProcessBuilder launcher(Path file) {
    if (!IS_WINDOWS) {
      return new ProcessBuilder("/bin/sh", "-c", command + " \"$1\"", "sh", file.toString());
    }
    // Java would escape the quotes in an argument, which cmd does not undo.
    var builder = new ProcessBuilder("cmd", "/c", "%MUSTER_EDIT_COMMAND%");
    builder.environment().put("MUSTER_EDIT_COMMAND", command + " \"" + file + "\"");
    return builder;
  }
}
