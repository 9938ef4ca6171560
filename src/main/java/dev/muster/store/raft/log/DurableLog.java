package dev.muster.store.raft.log;

import dev.muster.store.raft.spi.Halt;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jboss.logging.Logger;
import org.jgroups.protocols.raft.Log;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.jspecify.annotations.Nullable;

/**
 * The Raft log on disk. Thread-safe. Every change except the commit index is durable when its
 * method returns, and corruption causes a {@link DamagedLogException} at startup.
 *
 * <ul>
 *   <li>Entries are in preallocated segments with chained checksums ({@link RecordFormat}). Startup
 *       truncates a torn tail and rejects any other damage ({@link SegmentScan}).
 *   <li>The term and vote never go back ({@link VoteFile}).
 *   <li>A snapshot takes effect when it is renamed into place ({@link LogFiles}).
 *   <li>An I/O error calls {@link Halt}. Low disk space is detected before a write, and throws
 *       {@link NoSpaceException}.
 * </ul>
 *
 * <p>{@link #firstAppended()} is the newest snapshot's index, or 0, as jgroups-raft expects.
 * Earlier entries stay readable until {@link #compact} deletes them.
 */
public final class DurableLog extends StockLogAdapter {
  /** The result of {@link #termAt} for an entry that is not in the log. */
  public static final long UNKNOWN_TERM = -1;

  private static final Logger LOG = Logger.getLogger(DurableLog.class);

  private volatile long lastAppended;
  private volatile long commitIndex;
  private @Nullable SnapshotSink sink;

  /** For jgroups-raft's {@code log_class} setting, which then calls {@link #init}. */
  public DurableLog() {
    this(LogOptions.defaults());
  }

  private DurableLog(LogOptions options) {
    super(options);
  }

  /**
   * Opens or creates the log in the directory.
   *
   * @throws DamagedLogException if the log is corrupt
   * @throws IllegalStateException if another process uses the directory
   */
  public static DurableLog open(Path directory, LogOptions options) throws IOException {
    DurableLog log = new DurableLog(options);
    log.openFiles(directory);
    return log;
  }

  private synchronized void openFiles(Path directory) throws IOException {
    LogFiles files = LogFiles.open(directory, options);
    setFiles(files);
    lastAppended = files.segments().lastIndex();
    commitIndex = Math.max(files.commit().index(), files.snapshots().newestIndex());
    LOG.infof(
        "%s: entries up to %d, committed at least up to %d, term %d, snapshot at %d",
        directory, lastAppended, commitIndex, files.vote().term(), files.snapshots().newestIndex());
  }

  @Override
  public synchronized void init(String name, @Nullable Map<String, String> args)
      throws IOException {
    if (!isOpen()) {
      openFiles(Path.of(name));
    }
  }

  @Override
  public synchronized void close() {
    if (sink != null) {
      sink.close();
    }
    closeFiles();
  }

  @Override
  public synchronized void delete() throws IOException {
    LogDirectory directory = files().directory();
    close();
    directory.deleteAll();
  }

  @Override
  public long commitIndex() {
    return commitIndex;
  }

  /** Stores the commit index without an fsync, so a power loss may lower it. */
  @Override
  public synchronized Log commitIndex(long index) {
    if (index < commitIndex || index > lastAppended) {
      throw new IllegalArgumentException(
          "The commit index cannot become %d: it is %d, and the last entry is %d"
              .formatted(index, commitIndex, lastAppended));
    }
    if (index > commitIndex) {
      write("storing the commit index", files -> files.commit().write(index));
      commitIndex = index;
    }
    return this;
  }

  @Override
  public long firstAppended() {
    return files().snapshots().newestIndex();
  }

  @Override
  public long lastAppended() {
    return lastAppended;
  }

  /** Returns the index of the oldest stored entry, or the next index if there is none. */
  public synchronized long firstStored() {
    return files().segments().firstIndex();
  }

  /**
   * Appends the entries with one fsync, replacing any entries from this index on.
   *
   * @throws IllegalArgumentException if that would leave a gap or replace a committed entry
   * @throws NoSpaceException before anything is written
   */
  @Override
  public synchronized long append(long index, LogEntries entries) {
    if (index > lastAppended + 1 || index <= commitIndex) {
      throw new IllegalArgumentException(
          "Cannot append at %d: the last entry is %d, the commit index %d"
              .formatted(index, lastAppended, commitIndex));
    }
    if (entries.size() == 0) {
      return lastAppended;
    }
    for (LogEntry entry : entries) {
      if (entry.length() > LogOptions.ENTRY_BYTES_MAX) {
        throw new IllegalArgumentException(
            "The entry has %d bytes; the maximum is %d"
                .formatted(entry.length(), LogOptions.ENTRY_BYTES_MAX));
      }
    }
    write("appending at " + index, files -> files.requireSpaceFor(entries));
    if (index <= lastAppended) {
      deleteAllEntriesStartingFrom(index);
    }
    long term = 0;
    for (LogEntry entry : entries) {
      term = Math.max(term, entry.term());
    }
    if (term > currentTerm()) {
      currentTerm(term);
    }
    write("appending at " + index, files -> files.segments().append(entries));
    lastAppended = index + entries.size() - 1;
    return lastAppended;
  }

  /** Returns whether the log is healthy and has enough free space for an append. */
  public boolean isWritable() {
    return isUsable() && read("measuring free space", files -> files.space().hasReserve());
  }

  /** Returns the entry or null. The snapshot's last entry always exists, but may lack a command. */
  @Override
  public synchronized @Nullable LogEntry get(long index) {
    LogEntry stored = readEntry(index);
    SnapshotFile snapshot = newestSnapshot();
    return stored == null && snapshot != null && snapshot.index() == index
        ? new LogEntry(snapshot.term(), null)
        : stored;
  }

  /** Returns the entry's term, 0 for index 0, or {@link #UNKNOWN_TERM}. */
  @Override
  public long termAt(long index) {
    if (index == 0) {
      return 0;
    }
    LogEntry entry = get(index);
    return entry == null ? UNKNOWN_TERM : entry.term();
  }

  /** Atomically deletes the entries from this index on, which must not be committed. */
  @Override
  public synchronized void deleteAllEntriesStartingFrom(long index) {
    if (index <= commitIndex) {
      throw new IllegalArgumentException(
          "Entry %d is committed (up to %d) and cannot be deleted".formatted(index, commitIndex));
    }
    if (index <= lastAppended) {
      write("deleting from " + index, files -> files.segments().truncateFrom(index));
      lastAppended = index - 1;
    }
  }

  /** Returns the size of the entries on disk, excluding preallocated space. */
  @Override
  public synchronized long sizeInBytes() {
    return files().segments().usedBytes();
  }

  /**
   * Starts a snapshot that includes the entries up to this index.
   *
   * @throws NoSpaceException if the disk is too full
   * @throws IllegalArgumentException if an existing snapshot is at least as new
   * @throws IllegalStateException if another snapshot is being written
   */
  @Override
  public synchronized SnapshotSink beginSnapshot(long index, long term) {
    if (sink != null) {
      throw new IllegalStateException(
          "A snapshot of entry %d is already being written".formatted(sink.index()));
    }
    if (index <= firstAppended()) {
      throw new IllegalArgumentException(
          "A snapshot of entry %d already exists, so entry %d is too old"
              .formatted(firstAppended(), index));
    }
    SnapshotSink started =
        read("starting a snapshot", files -> files.beginSnapshot(this, index, term));
    sink = started;
    return started;
  }

  @Override
  @Nullable SnapshotFile newestSnapshot() {
    return files().snapshots().newest();
  }

  public Optional<SnapshotFile> snapshot() {
    return Optional.ofNullable(newestSnapshot());
  }

  /** Implements {@link SnapshotSink#commit}. Does not hold the lock during the fsync. */
  void commitSnapshot(SnapshotSink written) {
    long index = written.index();
    if (index > commitIndex || termAt(index) != written.term()) {
      throw new IllegalArgumentException(
          "Entry %d of term %d is not committed here (commit index %d); a received snapshot"
                  .formatted(index, written.term(), commitIndex)
              + " must be installed instead");
    }
    SnapshotFile file = finish(written);
    synchronized (this) {
      files().snapshots().publish(file);
    }
  }

  /**
   * Installs a received snapshot, atomically. Keeps the log if it has the snapshot's last entry
   * with the same term, and otherwise deletes all entries.
   *
   * @throws IllegalArgumentException if all of the snapshot's entries are already committed
   */
  @Override
  public synchronized void installSnapshot(SnapshotSink received) {
    long index = received.index();
    if (index <= commitIndex) {
      throw new IllegalArgumentException(
          "The snapshot of entry %d is stale: entries up to %d are committed here"
              .formatted(index, commitIndex));
    }
    if (received.term() > currentTerm()) {
      currentTerm(received.term());
    }
    boolean contained = termAt(index) == received.term();
    SnapshotFile file = finish(received);
    write(
        "installing the snapshot of " + index,
        files -> {
          files.snapshots().publish(file);
          if (!contained) {
            files.restartAfter(file);
            lastAppended = index;
          }
          files.commit().write(index);
        });
    commitIndex = index;
  }

  private SnapshotFile finish(SnapshotSink written) {
    SnapshotFile file = read("committing the snapshot", files -> written.finish());
    synchronized (this) {
      sink = null;
    }
    return file;
  }

  synchronized void discard(SnapshotSink unfinished) {
    sink = null;
    if (isUsable()) {
      write("discarding a snapshot", files -> unfinished.delete());
    }
  }

  /** Deletes older snapshots, and the segments covered by both this index and the snapshot. */
  @Override
  public void compact(long index) {
    compact(index, Set.of());
  }

  /** Compacts the log, but keeps the snapshots with these indexes and the entries after them. */
  public synchronized void compact(long index, Set<Long> snapshotsInUse) {
    long upTo = snapshotsInUse.stream().reduce(index, Math::min);
    write(
        "compacting",
        files -> {
          files.segments().deleteUpTo(Math.min(upTo, files.snapshots().newestIndex()));
          files.snapshots().deleteOld(snapshotsInUse);
        });
  }

  public long snapshotBytes() {
    return snapshot().map(SnapshotFile::size).orElse(0L);
  }

  @Override
  public String toString() {
    return "DurableLog[last=%d, commit=%d]".formatted(lastAppended, commitIndex);
  }
}
