package dev.muster.store.raft.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jboss.logging.Logger;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;

/**
 * The open files of a log. There is no manifest: startup reconciles the newest intact snapshot with
 * the segments.
 *
 * <p>If the log lacks the snapshot's last entry or has it with another term, a crash interrupted a
 * snapshot installation, and the entries are deleted. If the newest snapshot is damaged, the
 * previous one (or none) is used, provided that the log has every later entry. Otherwise startup
 * fails.
 */
record LogFiles(
    LogDirectory directory,
    DirectoryLock lock,
    SpaceGuard space,
    VoteFile vote,
    CommitFile commit,
    SnapshotStore snapshots,
    Segments segments)
    implements Closeable {
  private static final Logger LOG = Logger.getLogger(LogFiles.class);

  static LogFiles open(Path path, LogOptions options) throws IOException {
    LogDirectory directory = new LogDirectory(path, options.fsync(), options.fsyncListener());
    DirectoryLock lock = DirectoryLock.acquire(directory);
    try {
      LogFiles files = open(directory, lock, options);
      files.reconcile();
      return files;
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private static LogFiles open(LogDirectory directory, DirectoryLock lock, LogOptions options)
      throws IOException {
    // A killed process leaves its last write in the page cache. This one will rely on what it
    // reads, so it syncs the directory here, and the vote and the last segment when it opens them.
    directory.fsync();
    for (Path leftover : directory.list("", LogDirectory.STAGED_SUFFIX)) {
      directory.delete(leftover);
    }
    SnapshotStore snapshots = SnapshotStore.open(directory);
    boolean initialized = VoteFile.exists(directory);
    if (!initialized && (snapshots.newestFileIndex() > 0 || !Segment.list(directory).isEmpty())) {
      throw DamagedLogException.in(
          directory.file("vote"), "the log exists, but the term and vote file is missing");
    }
    // The vote file is created last, and marks the directory as initialized.
    CommitFile commit = initialized ? CommitFile.open(directory) : CommitFile.create(directory);
    VoteFile vote = initialized ? VoteFile.open(directory) : VoteFile.create(directory);
    long committed = commit.index();
    // Entries that the snapshot covers need not be in the log.
    long requiredIndex = committed > snapshots.newestIndex() ? committed : 0;
    Segments segments = Segments.load(directory, options, requiredIndex);
    SpaceGuard space =
        new SpaceGuard(directory.path(), options.freeSpace(), options.reserveBytes());
    return new LogFiles(directory, lock, space, vote, commit, snapshots, segments);
  }

  private void reconcile() throws IOException {
    SnapshotFile snapshot = snapshots.newest();
    long snapshotIndex = snapshots.newestIndex();
    if (segments.isEmpty()) {
      if (snapshots.newestDamageError() != null) {
        throw snapshots.newestDamageError();
      }
      if (commit.index() > snapshotIndex) {
        throw DamagedLogException.in(
            Segment.path(directory, snapshotIndex + 1),
            "entries up to %d were committed, but there is no segment".formatted(commit.index()));
      }
      segments.createFirstSegment(snapshotIndex + 1, snapshot == null ? 0 : snapshot.term());
      return;
    }
    DamagedLogException damage = snapshots.newestDamageError();
    boolean covered = segments.firstIndex() <= snapshotIndex + 1;
    if (damage != null && !(covered && segments.lastIndex() >= snapshots.newestFileIndex())) {
      throw damage;
    }
    if (!covered) {
      throw DamagedLogException.in(
          Segment.path(directory, snapshotIndex + 1),
          "the entries from %d to %d are neither in a snapshot nor in the log"
              .formatted(snapshotIndex + 1, segments.firstIndex() - 1));
    }
    if (segments.lastTerm() > vote.term()) {
      throw DamagedLogException.in(
          directory.file("vote"),
          "the stored term %d is older than the last entry's term %d"
              .formatted(vote.term(), segments.lastTerm()));
    }
    segments.repair();
    snapshots.moveDamagedAside();
    if (snapshot != null && !contains(snapshot)) {
      LOG.infof(
          "%s: the log ends before the snapshot or conflicts with it; resetting the log after"
              + " entry %d",
          directory.path(), snapshotIndex);
      restartAfter(snapshot);
    }
  }

  private boolean contains(SnapshotFile snapshot) throws IOException {
    if (segments.firstIndex() == snapshot.index() + 1) {
      return true;
    }
    LogEntry last = segments.read(snapshot.index());
    return last != null && last.term() == snapshot.term();
  }

  /** Deletes all entries, so that the next one follows the snapshot. */
  void restartAfter(SnapshotFile snapshot) throws IOException {
    segments.deleteAll();
    segments.createFirstSegment(snapshot.index() + 1, snapshot.term());
  }

  void requireSpaceFor(LogEntries entries) throws IOException {
    space.require(segments.newBytesFor(entries));
  }

  SnapshotSink beginSnapshot(DurableLog log, long index, long term) throws IOException {
    SnapshotFile newest = snapshots.newest();
    space.require(newest == null ? 0 : newest.size());
    return new SnapshotSink(log, directory, space, snapshots.path(index), index, term);
  }

  @Override
  public void close() {
    for (Closeable file : List.of(segments, vote, commit, lock)) {
      try {
        file.close();
      } catch (IOException e) {
        LOG.warn("Failed to close a log file", e);
      }
    }
  }
}
