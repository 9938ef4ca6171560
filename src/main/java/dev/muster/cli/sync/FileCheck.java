package dev.muster.cli.sync;

import dev.muster.cli.api.CliException;
import dev.muster.cli.process.ChildProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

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

  /** Returns the command that checks this file. */
  UserCommand of(Path file) {
    return new UserCommand(
        words.stream().map(word -> word.replace(FILE, file.toString())).toList(), timeout);
  }
}
