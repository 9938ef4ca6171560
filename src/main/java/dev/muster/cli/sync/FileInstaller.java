package dev.muster.cli.sync;

import dev.muster.cli.api.ApiClient;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.sync.SyncSource.Snapshot;
import dev.muster.file.StagedFile;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks new files, writes them and runs the reload command. A failure leaves the old files. */
final class FileInstaller {
  private final SyncDirectory files;
  private final @Nullable FileCheck check;
  private final List<String> command;
  private final Duration timeout;
  private final Terminal terminal;

  /** The files that the application is assumed to have started with. */
  private Map<String, byte[]> initialFiles = Map.of();

  FileInstaller(
      SyncDirectory files,
      @Nullable FileCheck check,
      List<String> command,
      Duration timeout,
      Terminal terminal) {
    this.files = files;
    this.check = check;
    this.command = command;
    this.timeout = timeout;
    this.terminal = terminal;
  }

  /** Returns whether no file has ever been installed in the directory. */
  boolean isUnused() {
    return files.isUnused();
  }

  /** Returns whether installing these files would change one or run the command. */
  boolean needsUpdate(Map<String, byte[]> contents) throws IOException {
    return files.isReloadPending() || differ(contents, files.read(contents.keySet()));
  }

  /** Returns whether the files have changed without a command that tells the application. */
  boolean needsRestart(Map<String, byte[]> contents) {
    return command.isEmpty() && differ(contents, initialFiles);
  }

  /** Installs a snapshot's files, and returns why the check or the command failed, if so. */
  @Nullable String install(Snapshot snapshot) throws IOException, InterruptedException {
    Map<String, byte[]> contents = snapshot.files();
    Map<String, byte[]> previous = files.read(contents.keySet());
    String rejection = checkChanged(snapshot, previous);
    if (rejection != null) {
      terminal.note(rejection + " No file was changed.");
      return rejection;
    }
    Set<String> changed = files.write(contents);
    if (initialFiles.isEmpty()) {
      initialFiles = previous.isEmpty() ? contents : previous;
    }
    if (!changed.isEmpty()) {
      terminal.result(
          ApiClient.JSON.valueToTree(Map.of("changed", changed)),
          "Updated " + String.join(", ", changed));
    }
    if (!files.isReloadPending()) {
      return null;
    }
    String failure = command.isEmpty() ? null : reload(snapshot.mask());
    if (failure == null) {
      files.markReloaded();
    } else if (previous.isEmpty() || changed.isEmpty()) {
      terminal.note(failure);
    } else {
      files.write(previous);
      terminal.note(failure + " Rolled the files back.");
    }
    return failure;
  }

  private @Nullable String checkChanged(Snapshot snapshot, Map<String, byte[]> previous)
      throws IOException, InterruptedException {
    if (check == null) {
      return null;
    }
    for (var file : snapshot.files().entrySet()) {
      if (Arrays.equals(file.getValue(), previous.get(file.getKey()))) {
        continue;
      }
      try (StagedFile staged = files.stageForCheck(file.getKey(), file.getValue())) {
        UserCommand.Result result = check.of(staged.path()).capture(files.createTemporary());
        if (result.failure() != null) {
          print(result, snapshot.mask());
          return "The check of " + file.getKey() + " " + result.failure() + ".";
        }
      }
    }
    return null;
  }

  /** Runs the reload command. Its output may quote the files, so their secrets are masked. */
  private @Nullable String reload(SecretMask mask) throws IOException, InterruptedException {
    var reload = new UserCommand(command, timeout);
    UserCommand.Result result =
        mask.isEmpty() ? reload.run() : reload.capture(files.createTemporary());
    print(result, mask);
    return result.failure() == null ? null : "The reload command " + result.failure() + ".";
  }

  private void print(UserCommand.Result result, SecretMask mask) {
    if (!result.output().isEmpty()) {
      terminal.note(mask.apply(result.output()));
    }
  }

  private static boolean differ(Map<String, byte[]> files, Map<String, byte[]> others) {
    return !files.keySet().equals(others.keySet())
        || files.keySet().stream()
            .anyMatch(name -> !Arrays.equals(files.get(name), others.get(name)));
  }
}
