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

/** Adds lines to the files of a journal, each with the hash of the one before. */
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

  /** The newest record that the cluster remembers; 0 if that is not known. */
  private volatile long remembered;

  /** The newest record that outlives a power failure. */
  private volatile Head forced;

  /** Goes on where the journal ended. */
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

  /** The newest record; number 0 if there is none yet. */
  synchronized Head newest() {
    return new Head(last.number(), lastHash);
  }

  /**
   * A journal at one moment.
   *
   * @param newest the last record of the last file then; number 0 if there is none yet
   */
  record Extent(List<JournalFile> files, Head newest) {}

  synchronized Extent extent() throws IOException {
    return new Extent(JournalFile.list(directory), newest());
  }

  void remembered(long number) {
    remembered = number;
  }

  /** Writes all of them or none, and returns their lines, with those that it adds itself. */
  synchronized List<String> write(List<Attempt> attempts) throws IOException {
    long atMillis = Math.max(last.atMillis(), clock.getAsLong()); // the clock may go back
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
      file.truncate(fileBytes); // no half of a line stays before the next one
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
      names.force(true); // else a power failure takes the file, whatever of it was forced
    }
    fileBytes = 0;
    fileSinceMillis = file.sinceMillis();
    return begun;
  }

  // ---- forgetting

  /** How many files, the oldest first, had their time, or have no room beside those after them. */
  private int outlived(List<JournalFile> files, long nowMillis) throws IOException {
    long bytes = 0;
    long endMillis = nowMillis; // of a file: where the next one begins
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
   * How many files, the oldest first, are older than what the cluster remembers. That stays: who
   * removes all could else say that it was forgotten.
   */
  private int beforeRemembered(List<JournalFile> files) {
    int before = 0;
    while (before + 1 < files.size() && files.get(before + 1).first() <= remembered) {
      before++;
    }
    return before;
  }

  /** Recorded first: else nobody could tell it from a file that somebody took away. */
  private static Attempt forgetting(long before) {
    return Attempt.byNode(Line.FORGET, Map.of(Line.BEFORE, Long.toString(before)));
  }

  private void delete(List<JournalFile> files, FileChannel recorded) {
    try {
      recorded.force(false);
      for (JournalFile file : files) {
        Files.deleteIfExists(file.path());
      }
    } catch (IOException failed) { // tried again with the next file
      LOG.warnf(failed, "Cannot delete old audit log files in %s", directory);
    }
  }

  /** Sees to it that what was written outlives a power failure. Others can write meanwhile. */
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
      return; // it was forced before it was closed; the next time tells how far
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
