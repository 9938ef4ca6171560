package dev.muster.migration.zookeeper;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.zip.Adler32;

/**
 * Reads a {@code log.ZXID} file: a header, records, and preallocated zeros. A record is a checksum,
 * a length, a transaction and a terminator.
 *
 * <p>A crash can leave the last record incomplete. This server never acknowledged it, so it is
 * skipped with a warning. Any other damage is an error.
 */
final class TransactionLogFile {
  private static final long MAGIC_AND_FORMAT = 0x5a4b4c47_00000002L; // ZKLG, 2
  private static final int FILE_HEADER_BYTES = 16;
  private static final int RECORD_HEADER_BYTES = 12;
  private static final int TERMINATOR = 'B';

  private TransactionLogFile() {}

  interface Handler {
    void accept(byte[] transaction) throws IOException;
  }

  static void read(Path file, Handler handler, Consumer<String> warnings) throws IOException {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      long magic = readPadded(in, FILE_HEADER_BYTES).getLong();
      if (magic != MAGIC_AND_FORMAT && (magic != 0 || !onlyZerosRemain(in))) {
        throw corrupt(file, 0);
      }
      for (long offset = FILE_HEADER_BYTES; ; ) {
        ByteBuffer header = readPadded(in, RECORD_HEADER_BYTES);
        long checksum = header.getLong();
        int length = header.getInt();
        if (checksum >>> Integer.SIZE != 0 || length < 0 || length > JuteRecords.BYTES_MAX) {
          throw corrupt(file, offset);
        }
        byte[] body = in.readNBytes(length);
        int terminator = in.read();
        if (terminator <= 0 && onlyZerosRemain(in) && !containsCompleteRecord(body, checksum)) {
          if (checksum != 0 || length != 0) {
            warnings.accept(
                "Skipped the incomplete last record of %s at byte %d.".formatted(file, offset));
          }
          return;
        }
        var actual = new Adler32();
        actual.update(body);
        if (terminator != TERMINATOR || actual.getValue() != checksum) {
          throw corrupt(file, offset);
        }
        try {
          handler.accept(body);
        } catch (EOFException e) {
          throw new IOException(
              "The record at byte %d of %s is not in the format of ZooKeeper 3.4 to 3.9."
                  .formatted(offset, file),
              e);
        }
        offset += RECORD_HEADER_BYTES + length + 1L;
      }
    }
  }

  /** Treats the end of the file like preallocated space. */
  private static ByteBuffer readPadded(InputStream in, int length) throws IOException {
    return ByteBuffer.wrap(Arrays.copyOf(in.readNBytes(length), length));
  }

  /**
   * Returns whether a complete record ends inside the body. That reveals a corrupt length, which
   * would make all later records look like one incomplete record.
   */
  private static boolean containsCompleteRecord(byte[] body, long checksum) {
    var prefix = new Adler32();
    for (byte next : body) {
      if (next == TERMINATOR && prefix.getValue() == checksum) {
        return true;
      }
      prefix.update(next);
    }
    return false;
  }

  private static boolean onlyZerosRemain(InputStream in) throws IOException {
    byte[] zeros = new byte[64 << 10];
    byte[] buffer = new byte[zeros.length];
    while (in.read(buffer) >= 0) {
      if (!Arrays.equals(buffer, zeros)) {
        return false;
      }
    }
    return true;
  }

  private static IOException corrupt(Path file, long offset) {
    return new IOException(
        "%s is corrupt at byte %d. Use another server's directory.".formatted(file, offset));
  }
}
