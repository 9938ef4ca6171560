package dev.muster.store.raft.log;

import dev.muster.store.raft.log.RecordFormat.RecordView;
import dev.muster.store.raft.log.RecordFormat.SegmentHeader;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jgroups.protocols.raft.LogEntry;

/** A preallocated file of consecutive records ({@link RecordFormat}). Not thread-safe. */
final class Segment implements Closeable {
  private static final String PREFIX = "segment-";
  private static final String SUFFIX = ".log";

  private final LogFile file;
  private final SegmentHeader header;
  private int[] positions;
  private int count;
  private int end;
  private int lastCrc;
  private long lastTerm;
  private boolean scanned;
  private String problem = "";

  private Segment(LogFile file, SegmentHeader header) {
    this.file = file;
    this.header = header;
    this.positions = new int[64];
    this.end = RecordFormat.SEGMENT_HEADER_BYTES;
    this.lastCrc = header.seed();
  }

  static Path path(LogDirectory directory, long firstIndex) {
    return directory.file(PREFIX + String.format(Locale.ROOT, "%020d", firstIndex) + SUFFIX);
  }

  static List<Path> list(LogDirectory directory) throws IOException {
    return directory.list(PREFIX, SUFFIX);
  }

  /** Creates an empty segment durably. */
  static Segment create(LogDirectory directory, long firstIndex, int seed, long capacity)
      throws IOException {
    Path path = path(directory, firstIndex);
    Path staged = directory.staged(path);
    try (LogFile out = LogFile.create(staged)) {
      LogDirectory.zero(out, 0, capacity);
      out.write(RecordFormat.segmentHeader(firstIndex, seed, capacity), 0);
      directory.fsync(out);
    }
    directory.publish(staged, path);
    return new Segment(LogFile.open(path), new SegmentHeader(seed, firstIndex, capacity));
  }

  /** Opens a segment and verifies its header; {@link #load} reads the records. */
  static Segment open(Path path) throws IOException {
    LogFile file = LogFile.open(path);
    try {
      ByteBuffer bytes = file.read(0, RecordFormat.SEGMENT_HEADER_BYTES);
      return new Segment(file, SegmentHeader.read(path, bytes));
    } catch (EOFException e) {
      file.close();
      throw DamagedLogException.at(path, 0, 0, "the file ends within its header");
    } catch (RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /** Verifies and indexes the records below {@code limitIndex}, without changing the file. */
  SegmentScan.ScanResult load(long limitIndex) throws IOException {
    long size = Math.min(file.size(), header.capacity());
    SegmentScan scan =
        new SegmentScan(
            file.read(0, Math.toIntExact(size)), header.firstIndex(), header.seed(), limitIndex);
    SegmentScan.ScanResult result = scan.run();
    positions = scan.positions;
    count = scan.count;
    end = scan.offset;
    lastCrc = scan.crc;
    lastTerm = scan.lastTerm;
    problem = scan.problem;
    scanned = true;
    return result;
  }

  boolean isScanned() {
    return scanned;
  }

  /** Describes the damage that {@link #load} found at {@link #end()}, or is empty. */
  String problem() {
    return problem;
  }

  boolean fits(long bytes) {
    return end + bytes <= header.capacity();
  }

  long bytesLeft() {
    return header.capacity() - end;
  }

  /** Registers a record that was written at {@link #end()}. */
  void addRecord(long bytes, int crc, long term) {
    if (count == positions.length) {
      positions = Arrays.copyOf(positions, count * 2);
    }
    positions[count++] = end;
    end += Math.toIntExact(bytes);
    lastCrc = crc;
    lastTerm = term;
  }

  LogEntry read(long index) throws IOException {
    int slot = Math.toIntExact(index - header.firstIndex());
    int from = positions[slot];
    int to = slot + 1 < count ? positions[slot + 1] : end;
    RecordView view = new RecordView(file.read(from, to - from), 0);
    if (!view.isIntact() || view.index() != index) {
      throw DamagedLogException.at(
          path(), from, index, "the record was corrupted after the node started");
    }
    return view.entry();
  }

  /** Zeroes the file from this entry on. Atomic only together with {@link TruncationMarker}. */
  void truncate(LogDirectory directory, long fromIndex) throws IOException {
    int keep = Math.toIntExact(fromIndex - header.firstIndex());
    if (keep < count) {
      end = positions[keep];
      count = keep;
    }
    LogDirectory.zero(file, end, header.capacity());
    directory.fsync(file);
    lastCrc = header.seed();
    lastTerm = 0;
    if (count > 0) {
      int from = positions[count - 1];
      RecordView last = new RecordView(file.read(from, end - from), 0);
      lastCrc = last.crc();
      lastTerm = last.term();
    }
  }

  Path path() {
    return file.path();
  }

  LogFile file() {
    return file;
  }

  int seed() {
    return header.seed();
  }

  long capacity() {
    return header.capacity();
  }

  long firstIndex() {
    return header.firstIndex();
  }

  /** Returns the last entry's index, or {@code firstIndex() - 1} if the segment is empty. */
  long lastIndex() {
    return header.firstIndex() + count - 1;
  }

  /** Returns the last entry's term, or 0 if the segment is empty. */
  long lastTerm() {
    return lastTerm;
  }

  int lastCrc() {
    return lastCrc;
  }

  int end() {
    return end;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
