package dev.muster.store.raft.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The snapshot files of a log, named by their index. Only the newest intact one is used. */
final class SnapshotStore {
  private static final String PREFIX = "snapshot-";
  private static final String SUFFIX = ".snap";
  private static final String DAMAGED_SUFFIX = ".damaged";
  private static final Logger LOG = Logger.getLogger(SnapshotStore.class);

  private final LogDirectory directory;
  private volatile @Nullable SnapshotFile newest;

  /** The errors of damaged files that are newer than {@link #newest}. */
  private final List<DamagedLogException> damaged = new ArrayList<>();

  private final List<Path> damagedFiles = new ArrayList<>();

  private SnapshotStore(LogDirectory directory) {
    this.directory = directory;
  }

  /** Finds the newest intact snapshot, without changing any file. */
  static SnapshotStore open(LogDirectory directory) throws IOException {
    SnapshotStore store = new SnapshotStore(directory);
    List<Path> files = directory.list(PREFIX, SUFFIX);
    for (int i = files.size() - 1; i >= 0 && store.newest == null; i--) {
      Path file = files.get(i);
      try {
        SnapshotFile found = SnapshotFile.verify(file);
        if (found.index() != indexInName(file)) {
          throw DamagedLogException.in(
              file, "the file name does not match the snapshot's index " + found.index());
        }
        store.newest = found;
      } catch (DamagedLogException e) {
        if (e.isNewerFormat()) {
          throw e;
        }
        store.damaged.add(e);
        store.damagedFiles.add(file);
      }
    }
    return store;
  }

  @Nullable SnapshotFile newest() {
    return newest;
  }

  long newestIndex() {
    SnapshotFile file = newest;
    return file == null ? 0 : file.index();
  }

  @Nullable DamagedLogException newestDamageError() {
    return damaged.isEmpty() ? null : damaged.get(0);
  }

  /** Returns the index of the newest file, even if it is damaged. */
  long newestFileIndex() {
    return damagedFiles.isEmpty() ? newestIndex() : indexInName(damagedFiles.get(0));
  }

  /** Renames the damaged files for inspection. Call only if the log can replace them. */
  void moveDamagedAside() throws IOException {
    for (int i = 0; i < damagedFiles.size(); i++) {
      Path file = damagedFiles.get(i);
      Path aside = directory.file(file.getFileName() + DAMAGED_SUFFIX);
      Files.move(file, aside, StandardCopyOption.REPLACE_EXISTING);
      LOG.errorf(
          "%s. The log contains all entries after %d, so the node is starting without this"
              + " snapshot, which was renamed to %s",
          damaged.get(i).problem(), newestIndex(), aside.getFileName());
    }
  }

  Path path(long index) {
    return directory.file(PREFIX + String.format(Locale.ROOT, "%020d", index) + SUFFIX);
  }

  void publish(SnapshotFile file) {
    newest = file;
  }

  void deleteOld(Set<Long> inUse) throws IOException {
    long newestIndex = newestIndex();
    for (Path file : directory.list(PREFIX, SUFFIX)) {
      if (indexInName(file) < newestIndex && !inUse.contains(indexInName(file))) {
        directory.delete(file);
      }
    }
  }

  private static long indexInName(Path file) {
    String name = String.valueOf(file.getFileName());
    String digits = name.substring(PREFIX.length(), name.length() - SUFFIX.length());
    try {
      return Long.parseLong(digits);
    } catch (NumberFormatException e) {
      throw DamagedLogException.in(file, "the file name contains no log index");
    }
  }
}
