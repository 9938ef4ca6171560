package dev.muster.store.raft.log;

import dev.muster.store.raft.log.RecordFormat.Seen;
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
  enum End {
    /** Only zeros follow the last record, or the file is full. */
    CLEAN,
    /** The last append is incomplete. */
    TORN,
    /** Records that had been fsynced are damaged. */
    BROKEN,
    /** The scan stopped at the limit index. */
    LIMIT
  }

  private final ByteBuffer bytes;
  private final long limitIndex;

  long index;
  int at = RecordFormat.SEGMENT_HEADER_BYTES;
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

  End run() {
    while (index < limitIndex) {
      if (bytes.limit() - at < RecordFormat.RECORD_HEADER_BYTES) {
        return end("the file ends within the header of a record");
      }
      Seen seen = new Seen(bytes, at);
      if (seen.blank()) {
        return end("there are bytes after the last record");
      }
      if (!seen.whole()) {
        return end("record checksum mismatch");
      }
      if (seen.index() != index || seen.previousCrc() != crc) {
        // An intact record in the wrong place is not torn: an earlier record is missing.
        problem = "entry %d does not follow the previous record".formatted(seen.index());
        return End.BROKEN;
      }
      add(seen);
    }
    return End.LIMIT;
  }

  private void add(Seen seen) {
    if (count == positions.length) {
      positions = Arrays.copyOf(positions, count * 2);
    }
    positions[count++] = at;
    lastTerm = seen.term();
    crc = seen.crc();
    at += (int) RecordFormat.recordBytes(seen.length());
    index++;
  }

  private End end(String what) {
    if (zeros(at)) {
      return End.CLEAN;
    }
    problem = what;
    for (int place = at; place <= bytes.limit() - RecordFormat.RECORD_HEADER_BYTES; ) {
      Seen seen = new Seen(bytes, place);
      // Check the index first, because a checksum at every possible offset is too slow.
      long ahead = seen.index() - index;
      if (ahead > 0 && ahead <= bytes.limit() && seen.whole()) {
        if (seen.batchFirst() > index) {
          problem = what + ", and a later append (entry %d) is intact".formatted(seen.index());
          return End.BROKEN;
        }
      }
      place += RecordFormat.ALIGNMENT;
    }
    return End.TORN;
  }

  private boolean zeros(int from) {
    int place = from;
    for (; place <= bytes.limit() - Long.BYTES; place += Long.BYTES) {
      if (bytes.getLong(place) != 0) {
        return false;
      }
    }
    for (; place < bytes.limit(); place++) {
      if (bytes.get(place) != 0) {
        return false;
      }
    }
    return true;
  }
}
