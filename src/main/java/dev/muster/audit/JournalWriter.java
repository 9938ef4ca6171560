package dev.muster.audit;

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
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Appends hash-chained records to the log's files, rotates the files and applies retention. */
final class JournalWriter {
  private static final Logger LOG = Logger.getLogger(JournalWriter.class);

  private final Path directory;
  private final Journal.Retention retention;
  private final LongSupplier clock;

  private @Nullable FileChannel channel;
  private long fileBytes;
  private long fileSinceMillis;
  private Place last;
  private String lastHash;

  /** The number of the checkpointed record, or 0 if it is not known yet. */
  private volatile long checkpointedNumber;

  /** The newest record that is fsynced. */
  private volatile Head forced;

  /** Opens the log for appending after its last complete record. */
  JournalWriter(Path directory, String node, Journal.Retention retention, LongSupplier clock)
      throws IOException {
    this.directory = directory;
    this.retention = retention;
    this.clock = clock;
    Files.createDirectories(directory);
    JournalEnd end = JournalEnd.mend(directory, node);
    JournalFile file = end.file();
    if (file != null) {
      FileChannel begun = FileChannel.open(file.path(), StandardOpenOption.WRITE);
      begun.force(false);
      channel = begun;
      fileBytes = begun.size();
      fileSinceMillis = file.sinceMillis();
    }
    last = end.last();
    lastHash = end.hash();
    forced = new Head(last.number(), lastHash);
  }

  Head forced() {
    return forced;
  }

  /** Returns the newest record, whose number is 0 if the log is empty. */
  synchronized Head newest() {
    return new Head(last.number(), lastHash);
  }

  /** The files and the newest record at one moment. */
  record Extent(List<JournalFile> files, Head newest) {}

  synchronized Extent extent() throws IOException {
    return new Extent(JournalFile.list(directory), newest());
  }

  void remembered(long number) {
    checkpointedNumber = number;
  }

  /** Writes all entries or none. Returns their lines, including any record of deleted files. */
  synchronized List<String> write(List<Attempt> attempts) throws IOException {
    long atMillis = Math.max(last.atMillis(), clock.getAsLong()); // The clock can go backwards.
    long next = last.number() + 1;
    FileChannel file = channel;
    List<JournalFile> outlived = List.of();
    List<Attempt> all = new ArrayList<>(attempts.size() + 1);
    if (file == null || isFull(atMillis)) {
      List<JournalFile> files = JournalFile.list(directory);
      int forgotten = Math.min(outlived(files, atMillis), beforeRemembered(files));
      if (forgotten > 0) {
        outlived = files.subList(0, forgotten);
        all.add(forgetting(files.get(forgotten).first()));
      }
      file = begin(JournalFile.in(directory, next, atMillis));
    }
    all.addAll(attempts);

    Place place = last;
    String hash = lastHash;
    List<String> lines = new ArrayList<>(all.size());
    for (Attempt attempt : all) {
      place = new Place(atMillis, place.node(), place.number() + 1);
      String line = Line.write(place, attempt, hash);
      hash = Line.hash(line);
      lines.add(line);
    }
    append(file, String.join("\n", lines) + "\n");
    last = place;
    lastHash = hash;
    if (!outlived.isEmpty()) {
      delete(outlived, file);
    }
    return lines;
  }

  private void append(FileChannel file, String text) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    try {
      while (bytes.hasRemaining()) {
        file.write(bytes, fileBytes + bytes.position());
      }
    } catch (IOException failed) {
      file.truncate(fileBytes); // Removes the partial line.
      throw failed;
    }
    fileBytes += bytes.position();
  }

  private boolean isFull(long nowMillis) {
    long millis = nowMillis - fileSinceMillis;
    return fileBytes >= AuditLimits.FILE_BYTES_MAX
        || (fileBytes > 0 && millis >= retention.time().toMillis() / AuditLimits.FILES_MIN);
  }

  private FileChannel begin(JournalFile file) throws IOException {
    close();
    FileChannel begun =
        FileChannel.open(file.path(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    channel = begun;
    try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
      names.force(true); // Without this, a power failure can lose even a file that was fsynced.
    }
    fileBytes = 0;
    fileSinceMillis = file.sinceMillis();
    return begun;
  }

  /** Counts the oldest files that exceed the retention time or size. */
  private int outlived(List<JournalFile> files, long nowMillis) throws IOException {
    long bytes = 0;
    long endMillis = nowMillis; // A file ends where the next one starts.
    for (int i = files.size() - 1; i >= 0; i--) {
      bytes += Files.size(files.get(i).path());
      if (bytes > retention.bytes() || endMillis < nowMillis - retention.time().toMillis()) {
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
  private int beforeRemembered(List<JournalFile> files) {
    int before = 0;
    while (before + 1 < files.size() && files.get(before + 1).first() <= checkpointedNumber) {
      before++;
    }
    return before;
  }

  /** Returns the entry written before a deletion, which distinguishes retention from tampering. */
  private static Attempt forgetting(long before) {
    return Attempt.byNode(Line.FORGET, Map.of(Line.BEFORE, Long.toString(before)));
  }

  private void delete(List<JournalFile> files, FileChannel recorded) {
    try {
      recorded.force(false);
      for (JournalFile file : files) {
        Files.deleteIfExists(file.path());
      }
    } catch (IOException failed) { // The next rotation tries again.
      LOG.warnf(failed, "Cannot delete old audit log files in %s", directory);
    }
  }

  /** Fsyncs the current file without blocking writers. */
  void force() throws IOException {
    FileChannel file;
    Head newest;
    synchronized (this) {
      file = channel;
      newest = newest();
    }
    if (file == null || newest.equals(forced)) {
      return;
    }
    try {
      file.force(false);
    } catch (ClosedChannelException over) {
      return; // Rotation fsynced and closed the file. The next call updates the position.
    }
    forced = newest;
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
