package dev.muster.store.raft.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jboss.logging.Logger;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.jspecify.annotations.Nullable;

/** The log's consecutive segments. Appends go to the last one. Not thread-safe. */
final class Segments implements Closeable {
  private static final int WRITE_BUFFER_BYTES = 1 << 20;
  private static final Logger LOG = Logger.getLogger(Segments.class);

  private final LogDirectory directory;
  private final int segmentBytes;
  private final List<Segment> segments = new ArrayList<>();
  private final EntryCache cache;
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(WRITE_BUFFER_BYTES);
  private final ByteBuffer header = ByteBuffer.allocate(RecordFormat.RECORD_HEADER_BYTES);
  private long bufferPosition;

  /** The index from which {@link #repair} truncates, after a torn append or truncation. */
  private long repairFromIndex = TruncationMarker.NONE;

  private Segments(LogDirectory directory, LogOptions options) {
    this.directory = directory;
    this.segmentBytes = options.segmentBytes();
    this.cache = new EntryCache(options.windowBytes());
  }

  /** Verifies the segments without changing them. Rejects damage that a crash cannot explain. */
  static Segments load(LogDirectory directory, LogOptions options, long commitIndex)
      throws IOException {
    Segments loaded = new Segments(directory, options);
    try {
      loaded.load(commitIndex, TruncationMarker.pending(directory));
      return loaded;
    } catch (IOException | RuntimeException e) {
      loaded.close();
      throw e;
    }
  }

  private void load(long commitIndex, long truncateFrom) throws IOException {
    for (Path path : Segment.list(directory)) {
      Segment segment = Segment.open(path);
      Segment previous = segments.isEmpty() ? null : active();
      segments.add(segment);
      if (previous != null && segment.firstIndex() >= truncateFrom) {
        continue;
      }
      if (previous != null) {
        requireFollows(previous, segment);
      }
      SegmentScan.ScanResult end = segment.load(truncateFrom);
      if (end == SegmentScan.ScanResult.CORRUPT) {
        throw DamagedLogException.at(
            path, segment.end(), segment.lastIndex() + 1, segment.problem());
      }
      if (end == SegmentScan.ScanResult.TORN) {
        repairFromIndex = segment.lastIndex() + 1;
      }
    }
    if (truncateFrom != TruncationMarker.NONE) {
      requireReaches(truncateFrom - 1, "an unfinished truncation keeps the entries up to %d");
      repairFromIndex = truncateFrom;
    }
    requireReaches(commitIndex, "entry %d was committed");
  }

  private static void requireFollows(Segment previous, Segment next) {
    // A segment is created only after the previous one is full and fsynced.
    long expected = previous.lastIndex() + 1;
    if (next.firstIndex() != expected || next.seed() != previous.lastCrc()) {
      throw DamagedLogException.at(
          previous.path(),
          previous.end(),
          expected,
          previous.problem().isEmpty()
              ? "%s does not continue here: entries are missing or replaced"
                  .formatted(next.path().getFileName())
              : previous.problem());
    }
  }

  private void requireReaches(long index, String reason) {
    Segment last = lastScanned();
    if (last != null && last.lastIndex() < index) {
      throw DamagedLogException.at(
          last.path(),
          last.end(),
          last.lastIndex() + 1,
          "the log ends here, but "
              + reason.formatted(index)
              + (last.problem().isEmpty() ? "" : "; " + last.problem()));
    }
  }

  private @Nullable Segment lastScanned() {
    for (int i = segments.size() - 1; i >= 0; i--) {
      if (i == 0 || segments.get(i).isScanned()) {
        return segments.get(i);
      }
    }
    return null;
  }

  /** Truncates a torn tail, or finishes an interrupted truncation, and syncs the rest. */
  void repair() throws IOException {
    if (segments.isEmpty()) {
      return;
    }
    if (repairFromIndex != TruncationMarker.NONE) {
      Segment last = Objects.requireNonNull(lastScanned());
      LOG.warnf(
          "%s: truncating data left by a crash after entry %d (byte %d): %s",
          last.path(),
          last.lastIndex(),
          last.end(),
          last.problem().isEmpty() ? "deleted entries" : last.problem());
      truncate(repairFromIndex);
    }
    TruncationMarker.end(directory);
    Segment last = active();
    long size = last.file().size();
    if (size < last.capacity()) {
      LogDirectory.zero(last.file(), size, last.capacity());
    }
    directory.fsync(last.file());
  }

  /** Returns the last entry's term, or 0 if the last segment is empty. */
  long lastTerm() {
    Segment last = lastScanned();
    return last == null ? 0 : last.lastTerm();
  }

  boolean isEmpty() {
    return segments.isEmpty();
  }

  long firstIndex() {
    return segments.get(0).firstIndex();
  }

  long lastIndex() {
    return active().lastIndex();
  }

  long usedBytes() {
    long bytes = 0;
    for (Segment segment : segments) {
      bytes += segment.end() - RecordFormat.SEGMENT_HEADER_BYTES;
    }
    return bytes;
  }

  /** Returns the disk space that the entries need beyond what is preallocated. */
  long newBytesFor(LogEntries entries) {
    long bytes = 0;
    for (LogEntry entry : entries) {
      bytes += RecordFormat.recordBytes(RecordFormat.payloadBytes(entry));
    }
    return bytes <= active().bytesLeft() ? 0 : bytes + segmentBytes;
  }

  /** Writes the entries with one fsync, plus one for each segment that fills up. */
  void append(LogEntries entries) throws IOException {
    long index = lastIndex() + 1;
    int positionInBatch = 0;
    Segment active = active();
    bufferPosition = active.end();
    buffer.clear();
    for (LogEntry entry : entries) {
      int payload = RecordFormat.payloadBytes(entry);
      long bytes = RecordFormat.recordBytes(payload);
      if (!active.fits(bytes)) {
        flush(active);
        if (positionInBatch > 0) {
          directory.fsync(active.file());
        }
        active = roll(bytes);
        bufferPosition = active.end();
      }
      int crc =
          RecordFormat.writeRecordHeader(
              header, active.lastCrc(), index++, positionInBatch++, entry);
      put(active, header.array(), 0, RecordFormat.RECORD_HEADER_BYTES);
      if (payload > 0) {
        put(active, entry.command(), entry.offset(), payload);
      }
      put(active, PADDING, 0, (int) (bytes - RecordFormat.RECORD_HEADER_BYTES - payload));
      active.addRecord(bytes, crc, entry.term());
    }
    flush(active);
    directory.fsync(active.file());
    for (LogEntry entry : entries) {
      cache.add(index++ - entries.size(), entry);
    }
  }

  private static final byte[] PADDING = new byte[RecordFormat.ALIGNMENT];

  private void put(Segment active, byte[] bytes, int offset, int length) throws IOException {
    for (int from = offset; from < offset + length; ) {
      if (!buffer.hasRemaining()) {
        flush(active);
      }
      int part = Math.min(buffer.remaining(), offset + length - from);
      buffer.put(bytes, from, part);
      from += part;
    }
  }

  private void flush(Segment active) throws IOException {
    buffer.flip();
    if (buffer.hasRemaining()) {
      active.file().write(buffer, bufferPosition);
      bufferPosition += buffer.remaining();
    }
    buffer.clear();
  }

  private Segment roll(long recordBytes) throws IOException {
    Segment full = active();
    long first = full.lastIndex() + 1;
    if (first == full.firstIndex()) {
      // The segment is empty but too small, so a larger one replaces it.
      segments.remove(segments.size() - 1);
      full.close();
    }
    long capacity = Math.max(segmentBytes, RecordFormat.SEGMENT_HEADER_BYTES + recordBytes);
    Segment next = Segment.create(directory, first, full.lastCrc(), capacity);
    segments.add(next);
    return next;
  }

  void createFirstSegment(long firstIndex, long previousTerm) throws IOException {
    ByteBuffer origin =
        ByteBuffer.allocate(2 * Long.BYTES).putLong(firstIndex).putLong(previousTerm);
    int seed = Checksum.of(origin, 0, 2 * Long.BYTES);
    segments.add(Segment.create(directory, firstIndex, seed, segmentBytes));
  }

  @Nullable LogEntry read(long index) throws IOException {
    LogEntry cached = cache.get(index);
    if (cached != null) {
      return cached;
    }
    Segment segment = find(index);
    return segment == null ? null : segment.read(index);
  }

  private @Nullable Segment find(long index) {
    int low = 0;
    int high = segments.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      Segment segment = segments.get(middle);
      if (index < segment.firstIndex()) {
        high = middle - 1;
      } else if (index > segment.lastIndex()) {
        low = middle + 1;
      } else {
        return segment;
      }
    }
    return null;
  }

  /** Deletes the entries from this index on, atomically. */
  void truncateFrom(long index) throws IOException {
    TruncationMarker.begin(directory, index);
    truncate(index);
    TruncationMarker.end(directory);
  }

  private void truncate(long index) throws IOException {
    cache.dropFrom(index);
    while (segments.size() > 1 && active().firstIndex() >= index) {
      deleteLast();
    }
    active().truncate(directory, index);
  }

  /** Deletes all segments, newest first, so that a crash leaves no gap. */
  void deleteAll() throws IOException {
    cache.dropFrom(0);
    while (!segments.isEmpty()) {
      deleteLast();
    }
  }

  private void deleteLast() throws IOException {
    Segment last = segments.remove(segments.size() - 1);
    last.close();
    directory.delete(last.path());
  }

  /** Deletes the segments that end at or before this index, except the active one. */
  void deleteUpTo(long index) throws IOException {
    while (segments.size() > 1 && segments.get(0).lastIndex() <= index) {
      Segment oldest = segments.remove(0);
      oldest.close();
      directory.delete(oldest.path());
    }
  }

  private Segment active() {
    return segments.get(segments.size() - 1);
  }

  @Override
  public void close() throws IOException {
    for (Segment segment : segments) {
      segment.close();
    }
  }
}
