package dev.muster.store.raft.log;

import dev.muster.store.raft.log.RecordFormat.RecordView;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Scans a segment to find where its valid records end, and why.
 *
 * <p>A crash can tear only the last append, because all earlier ones were fsynced. Its pages may be
 * written in any order, so intact records can follow a torn one. If one of them belongs to a later
 * append, the bad record had been fsynced and the log is corrupt. Otherwise it counts as torn.
 *
 * <p>Bit rot in the last append looks like a torn write. It is detected only if the stored commit
 * index covers the entry, and after a power loss that index may be seconds old. A cluster still has
 * the entry on other members, but a single node can lose its last append this way.
 */
final class SegmentScan {
  enum ScanResult {
    /** Only zeros follow the last record, or the file is full. */
    CLEAN,
    /** The last append is incomplete. */
    TORN,
    /** Records that had been fsynced are damaged. */
    CORRUPT,
    /** The scan stopped at the limit index. */
    LIMIT
  }

  private final ByteBuffer bytes;
  private final long limitIndex;

  long index;
  int offset = RecordFormat.SEGMENT_HEADER_BYTES;
  int crc;
  int[] positions = new int[64];
  int count;
  long lastTerm;
  String problem = "";

  SegmentScan(ByteBuffer bytes, long firstIndex, int seed, long limitIndex) {
    this.bytes = bytes;
    this.index = firstIndex;
    this.crc = seed;
    this.limitIndex = limitIndex;
  }

  ScanResult run() {
    while (index < limitIndex) {
      if (bytes.limit() - offset < RecordFormat.RECORD_HEADER_BYTES) {
        return classifyEnd("the file ends within the header of a record");
      }
      RecordView view = new RecordView(bytes, offset);
      if (view.isBlank()) {
        return classifyEnd("there are bytes after the last record");
      }
      if (!view.isIntact()) {
        return classifyEnd("record checksum mismatch");
      }
      if (view.index() != index || view.previousCrc() != crc) {
        // An intact record in the wrong place is not torn: an earlier record is missing.
        problem = "entry %d does not follow the previous record".formatted(view.index());
        return ScanResult.CORRUPT;
      }
      add(view);
    }
    return ScanResult.LIMIT;
  }

  private void add(RecordView view) {
    if (count == positions.length) {
      positions = Arrays.copyOf(positions, count * 2);
    }
    positions[count++] = offset;
    lastTerm = view.term();
    crc = view.crc();
    offset += (int) RecordFormat.recordBytes(view.length());
    index++;
  }

  private ScanResult classifyEnd(String description) {
    if (isZeroFrom(offset)) {
      return ScanResult.CLEAN;
    }
    problem = description;
    for (int position = offset; position <= bytes.limit() - RecordFormat.RECORD_HEADER_BYTES; ) {
      RecordView view = new RecordView(bytes, position);
      // Check the index first, because a checksum at every possible offset is too slow.
      long ahead = view.index() - index;
      if (ahead > 0 && ahead <= bytes.limit() && view.isIntact()) {
        if (view.firstIndexOfBatch() > index) {
          problem =
              description + ", and a later append (entry %d) is intact".formatted(view.index());
          return ScanResult.CORRUPT;
        }
      }
      position += RecordFormat.ALIGNMENT;
    }
    return ScanResult.TORN;
  }

  private boolean isZeroFrom(int from) {
    int position = from;
    for (; position <= bytes.limit() - Long.BYTES; position += Long.BYTES) {
      if (bytes.getLong(position) != 0) {
        return false;
      }
    }
    for (; position < bytes.limit(); position++) {
      if (bytes.get(position) != 0) {
        return false;
      }
    }
    return true;
  }
}
