package dev.muster.cli.sync;

import dev.muster.cli.api.JsonTrees;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.sync.SyncSource.Snapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks new files, writes them and runs the reload command. A failure leaves the old files. */
final class FileInstaller {
  /** Makes the program load its files. */
  interface Reload {
    /** Returns why the program has not loaded them, or null. */
    @Nullable String run(Snapshot snapshot) throws IOException, InterruptedException;
  }

  private final SyncDirectory files;
  private final @Nullable FileCheck check;
  private final @Nullable Reload reload;
  private final Terminal terminal;

  /** The files that the application is assumed to have started with. */
  private Map<String, byte[]> initialFiles = Map.of();

  FileInstaller(
      SyncDirectory files, @Nullable FileCheck check, @Nullable Reload reload, Terminal terminal) {
    this.files = files;
    this.check = check;
    this.reload = reload;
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
    return reload == null && differ(contents, initialFiles);
  }

  /** Records that the application starts with the present files. */
  void markStart() throws IOException {
    initialFiles = files.read(Set.of());
  }

  /** Installs a snapshot's files, and returns why the check or the command failed, if so. */
  @Nullable String install(Snapshot snapshot) throws IOException, InterruptedException {
    Map<String, byte[]> contents = snapshot.files();
    Map<String, byte[]> previous = files.read(contents.keySet());
    String rejection = findPublicSecret(snapshot);
    if (rejection == null && check != null && differ(contents, previous)) {
      rejection = check.run(contents, files, output -> snapshot.mask().print(output, terminal));
    }
    if (rejection != null) {
      terminal.note(rejection + " No file was changed.");
      return rejection;
    }
    Set<String> changed = files.write(contents);
    if (initialFiles.isEmpty()) {
      initialFiles = previous.isEmpty() ? contents : previous;
    }
    if (!changed.isEmpty()) {
      printChanges(changed, contents.keySet());
    }
    if (!files.isReloadPending()) {
      return null;
    }
    String failure = reload == null ? null : reload.run(snapshot);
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

  /** Returns a rejection if a secret would be in a file that everybody can read. */
  private @Nullable String findPublicSecret(Snapshot snapshot) throws IOException {
    for (var file : snapshot.files().entrySet()) {
      if (files.staysPublic(file.getKey()) && snapshot.mask().occursIn(file.getValue())) {
        return ("Every user of this host can read %s, which would contain a secret. Restrict the"
                + " file with chmod, or set --mode.")
            .formatted(file.getKey());
      }
    }
    return null;
  }

  private void printChanges(Set<String> changed, Set<String> remaining) {
    List<String> updated = changed.stream().filter(remaining::contains).toList();
    List<String> deleted = changed.stream().filter(name -> !remaining.contains(name)).toList();
    List<String> parts = new ArrayList<>();
    if (!updated.isEmpty()) {
      parts.add("Updated " + String.join(", ", updated));
    }
    if (!deleted.isEmpty()) {
      parts.add("Deleted " + String.join(", ", deleted));
    }
    var result = JsonTrees.newObject();
    changed.forEach(result.putArray("changed")::add);
    deleted.forEach(result.putArray("deleted")::add);
    terminal.result(result, String.join(". ", parts));
  }

  private static boolean differ(Map<String, byte[]> files, Map<String, byte[]> others) {
    return !files.keySet().equals(others.keySet())
        || files.keySet().stream()
            .anyMatch(name -> !Arrays.equals(files.get(name), others.get(name)));
  }
}
