package dev.muster.audit;

import dev.muster.file.Platform;
import dev.muster.store.replicated.ClusterClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Appends hash-chained records to the log's files, rotates the files and applies retention. */
final class AuditWriter {
  private static final Logger LOG = Logger.getLogger(AuditWriter.class);

  private final Path directory;
  private final AuditLog.Retention retention;
  private final ClusterClock clock;

  private @Nullable FileChannel channel;
  private long fileBytes;
  private long fileSinceMillis;
  private AuditPosition last;
  private String lastHash;

  /** The number of the checkpointed record, or 0 if it is not known yet. */
  private volatile long checkpointedNumber;

  /** The newest record that is fsynced. */
  private volatile ChainHead fsynced;

  /** Opens the log for appending after its last complete record. */
  AuditWriter(Path directory, String node, AuditLog.Retention retention, ClusterClock clock)
      throws IOException {
    this.directory = directory;
    this.retention = retention;
    this.clock = clock;
    Files.createDirectories(directory);
    AuditLogTail tail = AuditLogTail.recover(directory, node);
    AuditFile file = tail.file();
    if (file != null) {
      FileChannel opened = FileChannel.open(file.path(), StandardOpenOption.WRITE);
      opened.force(false);
      channel = opened;
      fileBytes = opened.size();
      fileSinceMillis = file.sinceMillis();
    }
    last = tail.last();
    lastHash = tail.hash();
    fsynced = new ChainHead(last.number(), lastHash);
  }

  ChainHead fsynced() {
    return fsynced;
  }

  /** Returns the newest record, whose number is 0 if the log is empty. */
  synchronized ChainHead newest() {
    return new ChainHead(last.number(), lastHash);
  }

  /** The files and the newest record at one moment. */
  record LogSnapshot(List<AuditFile> files, ChainHead newest) {}

  synchronized LogSnapshot snapshot() throws IOException {
    return new LogSnapshot(AuditFile.list(directory), newest());
  }

  void markCheckpointed(long number) {
    checkpointedNumber = number;
  }

  /** Writes all entries or none. Returns their lines, including any record of deleted files. */
  synchronized List<String> write(List<AuditEntry> entries) throws IOException {
    long atMillis = Math.max(last.atMillis(), clock.millis()); // The clock can go backwards.
    long next = last.number() + 1;
    FileChannel file = channel;
    List<AuditFile> expired = List.of();
    List<AuditEntry> all = new ArrayList<>(entries.size() + 1);
    if (file == null || needsRotation(atMillis)) {
      List<AuditFile> files = AuditFile.list(directory);
      int deletable = Math.min(countExpired(files, atMillis), countBeforeCheckpoint(files));
      if (deletable > 0) {
        expired = files.subList(0, deletable);
        all.add(deletionEntry(files.get(deletable).firstNumber()));
      }
      file = rotate(AuditFile.at(directory, next, atMillis));
    }
    entries.forEach(entry -> all.addAll(entry.split()));

    AuditPosition position = last;
    String hash = lastHash;
    String time = AuditLine.formatTime(atMillis);
    List<String> lines = new ArrayList<>(all.size());
    for (AuditEntry entry : all) {
      position = new AuditPosition(atMillis, position.node(), position.number() + 1);
      String line = AuditLine.encode(position, time, entry, hash);
      hash = AuditLine.hash(line);
      lines.add(line);
    }
    append(file, String.join("\n", lines) + "\n");
    last = position;
    lastHash = hash;
    if (!expired.isEmpty()) {
      delete(expired, file);
    }
    return lines;
  }

  private void append(FileChannel file, String text) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    try {
      while (bytes.hasRemaining()) {
        file.write(bytes, fileBytes + bytes.position());
      }
    } catch (IOException failure) {
      file.truncate(fileBytes); // Removes the partial line.
      throw failure;
    }
    fileBytes += bytes.position();
  }

  private boolean needsRotation(long nowMillis) {
    long millis = nowMillis - fileSinceMillis;
    return fileBytes >= AuditLimits.FILE_BYTES_MAX
        || (fileBytes > 0 && millis >= retention.time().toMillis() / AuditLimits.FILES_MIN);
  }

  private FileChannel rotate(AuditFile file) throws IOException {
    close();
    FileChannel opened =
        FileChannel.open(file.path(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    channel = opened;
    // Without this, a power failure can lose even a file that was fsynced.
    Platform.syncDirectory(directory);
    fileBytes = 0;
    fileSinceMillis = file.sinceMillis();
    return opened;
  }

  /** Counts the oldest files that exceed the retention time or size. */
  private int countExpired(List<AuditFile> files, long nowMillis) throws IOException {
    long bytes = 0;
    long endMillis = nowMillis; // A file ends where the next one starts.
    for (int i = files.size() - 1; i >= 0; i--) {
      bytes += Files.size(files.get(i).path());
      // The log's own times never go back, so they can be ahead of the clock.
      long ageMillis = Math.min(nowMillis - endMillis, clock.ageMillis(endMillis));
      if (bytes > retention.bytes() || ageMillis > retention.time().toMillis()) {
        return i + 1;
      }
      endMillis = files.get(i).sinceMillis();
    }
    return 0;
  }

  /**
   * Counts the files before the one with the checkpointed record. That file is never deleted, so
   * that an attacker cannot pass off the removal of the whole log as retention.
   */
  private int countBeforeCheckpoint(List<AuditFile> files) {
    int before = 0;
    while (before + 1 < files.size() && files.get(before + 1).firstNumber() <= checkpointedNumber) {
      before++;
    }
    return before;
  }

  /** Returns the entry written before a deletion, which distinguishes retention from tampering. */
  private static AuditEntry deletionEntry(long before) {
    return AuditEntry.system(
        AuditLine.DELETION_ACTION, Map.of(AuditLine.BEFORE_FACT, Long.toString(before)));
  }

  private void delete(List<AuditFile> files, FileChannel current) {
    try {
      current.force(false);
      for (AuditFile file : files) {
        Files.deleteIfExists(file.path());
      }
    } catch (IOException failure) { // The next rotation tries again.
      LOG.warnf(failure, "Cannot delete old audit log files in %s", directory);
    }
  }

  /** Fsyncs the current file without blocking writers. */
  void fsync() throws IOException {
    FileChannel file;
    ChainHead newest;
    synchronized (this) {
      file = channel;
      newest = newest();
    }
    if (file == null || newest.equals(fsynced)) {
      return;
    }
    try {
      file.force(false);
    } catch (ClosedChannelException closed) {
      return; // Rotation fsynced and closed the file. The next call updates the position.
    }
    fsynced = newest;
  }

  synchronized void close() throws IOException {
    try (FileChannel file = channel) {
      channel = null;
      if (file != null) {
        file.force(false);
      }
    }
  }
}
