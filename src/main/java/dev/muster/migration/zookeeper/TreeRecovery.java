package dev.muster.migration.zookeeper;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a server's tree from its newest intact snapshot and its logs, without writing to them.
 */
final class TreeRecovery {
  private static final Pattern SNAPSHOT =
      Pattern.compile("snapshot\\.([0-7]?[0-9a-f]{1,15})(?:\\.gz|\\.snappy)?");
  private static final Pattern LOG = Pattern.compile("log\\.([0-7]?[0-9a-f]{1,15})");
  private static final long FIRST_STANDALONE_ZXID = 1;
  private static final long FIRST_ENSEMBLE_ZXID = 0x1_0000_0001L;

  private TreeRecovery() {}

  static LogReplay recover(
      Path dataDirectory, @Nullable Path logDirectory, Consumer<String> warnings)
      throws IOException {
    NavigableMap<Long, Path> snapshots = list(dataDirectory, SNAPSHOT);
    Path logsDirectory = Objects.requireNonNullElse(logDirectory, dataDirectory);
    NavigableMap<Long, Path> logs = list(logsDirectory, LOG);
    if (logs.isEmpty()) {
      throw new IOException(
          logsDirectory
              + " has no ZooKeeper transaction logs. If zoo.cfg sets dataLogDir, pass it as --log-dir.");
    }
    LogReplay replay = loadSnapshot(snapshots, warnings);
    if (replay == null) {
      // ZooKeeper 3.4 starts without a snapshot.
      if (logs.firstKey() != FIRST_STANDALONE_ZXID && logs.firstKey() != FIRST_ENSEMBLE_ZXID) {
        throw new IOException(
            dataDirectory
                + " has no intact snapshot, and the logs do not start at the first transaction.");
      }
      replay = new LogReplay(new SourceTree(), 0);
    }
    long snapshotZxid = replay.zxid();
    long requiredZxid = highestZxid(replay.tree(), snapshots.keySet());
    long firstLog = Objects.requireNonNullElse(logs.floorKey(snapshotZxid + 1), logs.firstKey());
    for (Path log : logs.tailMap(firstLog).values()) {
      TransactionLogFile.read(log, replay::accept, warnings);
    }
    if (replay.zxid() < requiredZxid) {
      throw new IOException(
          "The logs end at 0x%x, but a snapshot has changes up to 0x%x. A log is missing or truncated."
              .formatted(replay.zxid(), requiredZxid));
    }
    if (replay.zxid() == snapshotZxid) {
      warnings.accept(
          "No transaction follows the snapshot. Check that "
              + logsDirectory
              + " has the current logs.");
    }
    if (replay.hasDigestMismatch()) {
      throw new IOException(
          "The tree does not match ZooKeeper's last digest, so a log is missing or this server has"
              + " diverged. Convert another server's directory. If this one is running and its data"
              + " is right, you can instead let it write a new snapshot.");
    }
    return replay;
  }

  /**
   * Returns the highest zxid that appears in the tree or in the name of any snapshot, even a
   * damaged one.
   */
  private static long highestZxid(SourceTree tree, Set<Long> snapshotZxids) {
    return Stream.concat(
            snapshotZxids.stream(), tree.znodes().values().stream().map(SourceTree.Znode::lastZxid))
        .filter(zxid -> LogReplay.counter(zxid) != 0) // Elections are not logged.
        .reduce(0L, Math::max);
  }

  private static @Nullable LogReplay loadSnapshot(
      NavigableMap<Long, Path> snapshots, Consumer<String> warnings) throws FileSystemException {
    for (var snapshot : snapshots.descendingMap().entrySet()) {
      try {
        return new LogReplay(SnapshotFile.read(snapshot.getValue()), snapshot.getKey());
      } catch (FileSystemException inaccessible) {
        throw inaccessible;
      } catch (IOException damaged) {
        warnings.accept(
            "Skipped the damaged snapshot %s: %s."
                .formatted(snapshot.getValue(), damaged.getMessage()));
      }
    }
    return null;
  }

  /** Returns the matching files by the zxid in their names. */
  private static NavigableMap<Long, Path> list(Path directory, Pattern names) throws IOException {
    if (Files.isRegularFile(directory)) {
      throw new IOException(directory + " is not a directory.");
    }
    Path versioned = directory.resolve("version-2");
    NavigableMap<Long, Path> found = new TreeMap<>();
    try (var files =
        Files.newDirectoryStream(Files.isDirectory(versioned) ? versioned : directory)) {
      for (Path file : files) {
        Matcher name = names.matcher(file.getFileName().toString());
        if (name.matches()) {
          found.put(Long.parseLong(name.group(1), 16), file);
        }
      }
    }
    return found;
  }
}
