package dev.muster.store.raft.log;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Marks a truncation in progress, so that a restart finishes it and deleted entries never reappear.
 * The file has the magic (8 bytes), version (4), index (8) and CRC (4).
 */
final class TruncationMarker {
  static final int FORMAT_VERSION = 1;
  static final long NONE = Long.MAX_VALUE;

  private static final String NAME = "truncation";
  private static final long MAGIC = 0x4D5553545452554EL; // MUSTTRUN
  private static final int CRC_AT = 20;
  private static final int BYTES = 24;

  private TruncationMarker() {}

  static void begin(LogDirectory directory, long fromIndex) throws IOException {
    ByteBuffer marker = ByteBuffer.allocate(BYTES);
    marker.putLong(MAGIC).putInt(FORMAT_VERSION).putLong(fromIndex);
    directory.writeAtomically(
        directory.file(NAME), marker.putInt(Checksum.of(marker, 0, CRC_AT)).flip());
  }

  static void end(LogDirectory directory) throws IOException {
    directory.delete(directory.file(NAME));
  }

  /** Returns the first index of an unfinished truncation, or {@link #NONE}. */
  static long pending(LogDirectory directory) throws IOException {
    Path file = directory.file(NAME);
    if (!Files.exists(file)) {
      return NONE;
    }
    try (LogFile in = LogFile.open(file)) {
      ByteBuffer marker = in.read(0, BYTES);
      if (marker.getLong(0) == MAGIC && marker.getInt(8) > FORMAT_VERSION) {
        throw DamagedLogException.newerFormat(file, marker.getInt(8), FORMAT_VERSION);
      }
      if (marker.getLong(0) != MAGIC || marker.getInt(CRC_AT) != Checksum.of(marker, 0, CRC_AT)) {
        throw DamagedLogException.in(file, "the truncation marker is damaged");
      }
      return marker.getLong(12);
    } catch (EOFException e) {
      throw DamagedLogException.in(file, "the truncation marker is incomplete");
    }
  }
}
