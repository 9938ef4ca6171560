package dev.muster.config.transfer.archive;

import static dev.muster.config.transfer.archive.ZipReader.damaged;

import dev.muster.config.transfer.TransferException;
import dev.muster.config.transfer.TransferLimits;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Checks a zip archive's central directory before commons-compress loads it. The library creates
 * objects for any number of entries and extra fields, stops silently at a damaged entry, and does
 * not return the archive's comment.
 */
final class ZipDirectory {
  static final int END_BYTES = 22;
  private static final int END_SIGNATURE = 0x06054B50;
  private static final int COMMENT_BYTES_MAX = 0xFFFF;
  private static final int ZIP64_LOCATOR_SIGNATURE = 0x07064B50;
  private static final int ZIP64_LOCATOR_BYTES = 20;
  private static final int ENTRY_SIGNATURE = 0x02014B50;
  private static final int ENTRY_BYTES = 46;

  private ZipDirectory() {}

  /**
   * Returns the offset of the archive's comment, which follows the directory's end record.
   *
   * @throws TransferException if the directory is incomplete or exceeds a limit
   * @throws IndexOutOfBoundsException if an offset points outside the archive
   */
  static int check(byte[] bytes) {
    ByteBuffer zip = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    int end = findEndRecord(zip);
    int length = zip.getInt(end + 12);
    int begin = zip.getInt(end + 16);
    int entries = zip.getChar(end + 10); // A char is an unsigned 16-bit number.
    if (entries > TransferLimits.FILES_MAX) {
      throw new TransferException(
          "The archive has more than " + TransferLimits.FILES_MAX + " files.");
    }
    // The library must start at the same offset, or it would read entries that were not checked.
    boolean isZip64 =
        end > ZIP64_LOCATOR_BYTES
            && zip.getInt(end - ZIP64_LOCATOR_BYTES) == ZIP64_LOCATOR_SIGNATURE;
    if (begin != (isZip64 ? zip.getLong(zip.getInt(end - 12) + 48) : (long) end - length)) {
      throw damaged("its directory has an invalid offset");
    }
    int entry = begin;
    int extrasBytes = 0;
    for (; zip.getInt(entry) == ENTRY_SIGNATURE; entries--) {
      int extraBytes = zip.getChar(entry + 30) + zip.getChar(entry + 32);
      extrasBytes += extraBytes;
      if (extraBytes > TransferLimits.ZIP_EXTRA_BYTES_MAX
          || extrasBytes > TransferLimits.ZIP_EXTRAS_BYTES_MAX) {
        throw new TransferException("The extra fields and comments of the files are too large.");
      }
      entry += ENTRY_BYTES + zip.getChar(entry + 28) + extraBytes;
    }
    if (entries != 0 || entry != begin + length || (length == 0 && begin > 0)) {
      throw damaged("its directory is incomplete");
    }
    return end + END_BYTES;
  }

  /** Finds the end record. The comment that follows it may contain the same signature. */
  private static int findEndRecord(ByteBuffer zip) {
    int last = zip.limit() - END_BYTES;
    for (int end = last; end >= Math.max(0, last - COMMENT_BYTES_MAX); end--) {
      if (zip.getInt(end) == END_SIGNATURE && end + zip.getChar(end + 20) == last) {
        return end;
      }
    }
    throw damaged("its end is missing");
  }
}
