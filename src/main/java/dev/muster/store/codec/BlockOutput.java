package dev.muster.store.codec;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Writes blocks as length (4 bytes), CRC32C (4 bytes) and content. An empty block marks the end.
 * The checksum is cumulative over all lengths and contents, so it also detects lost, repeated and
 * reordered blocks.
 */
final class BlockOutput implements SnapshotWriter.BlockSink {
  static final int FRAME_BYTES = 8;

  private final OutputStream out;
  private final CRC32C crc = new CRC32C();

  BlockOutput(OutputStream out) {
    this.out = out;
  }

  @Override
  public void accept(byte[] content, int length) throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(FRAME_BYTES).putInt(length);
    crc.update(frame.array(), 0, Integer.BYTES);
    crc.update(content, 0, length);
    out.write(frame.putInt((int) crc.getValue()).array());
    out.write(content, 0, length);
  }

  void end() throws IOException {
    accept(new byte[0], 0);
  }
}
