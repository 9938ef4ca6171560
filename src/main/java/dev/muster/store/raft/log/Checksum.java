package dev.muster.store.raft.log;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Computes CRC-32C, which processors implement in hardware. */
final class Checksum {
  private Checksum() {}

  static int of(ByteBuffer bytes, int from, int to) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.duplicate().limit(to).position(from));
    return (int) crc.getValue();
  }
}
