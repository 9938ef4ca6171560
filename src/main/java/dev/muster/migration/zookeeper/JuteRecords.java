package dev.muster.migration.zookeeper;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;

/** Decodes Jute, the encoding of ZooKeeper's files and protocol. */
final class JuteRecords {
  /** Far above the default {@code jute.maxbuffer}, so that oversized znodes can be reported. */
  static final int BYTES_MAX = 128 << 20;

  private JuteRecords() {}

  static InputArchive archive(InputStream in) {
    return new BinaryInputArchive(new DataInputStream(in), BYTES_MAX, 0);
  }

  static <R extends Record> R read(R record, InputArchive in) throws IOException {
    record.deserialize(in, "record");
    return record;
  }

  /** Reads a block that is preceded by its length. */
  static byte[] readBlock(DataInputStream in) throws IOException {
    int length = in.readInt();
    if (length <= 0 || length > BYTES_MAX) {
      throw new IOException("invalid block length " + length);
    }
    byte[] block = in.readNBytes(length);
    if (block.length < length) {
      throw new EOFException();
    }
    return block;
  }
}
