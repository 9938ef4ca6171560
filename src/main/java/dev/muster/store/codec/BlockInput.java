package dev.muster.store.codec;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Reads the blocks that {@link BlockOutput} wrote, and verifies their checksums. */
final class BlockInput {
  /**
   * Larger blocks are allocated as their bytes arrive, so a corrupt length cannot fill the heap.
   */
  private static final int BUFFER_BYTES = 128 << 10;

  private final String source;
  private final InputStream in;
  private final CRC32C crc = new CRC32C();
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private long blocks;

  BlockInput(String source, InputStream in) {
    this.source = source;
    this.in = in;
  }

  /**
   * Reads the next block, which is valid until the next call. An empty block marks the end.
   *
   * @throws UnreadableException if the block is corrupt or truncated
   */
  Input next(String writer) throws IOException {
    byte[] frame = in.readNBytes(BlockOutput.FRAME_BYTES);
    if (frame.length < BlockOutput.FRAME_BYTES) {
      throw damaged("unexpected end of data");
    }
    int length = ByteBuffer.wrap(frame).getInt();
    if (length < 0) {
      throw damaged("negative block length");
    }
    byte[] content = buffer;
    int read;
    if (length <= buffer.length) {
      read = in.readNBytes(buffer, 0, length);
    } else {
      content = in.readNBytes(length);
      read = content.length;
    }
    if (read < length) {
      throw damaged("unexpected end of data");
    }
    crc.update(frame, 0, Integer.BYTES);
    crc.update(content, 0, length);
    if ((int) crc.getValue() != ByteBuffer.wrap(frame).getInt(Integer.BYTES)) {
      throw damaged("checksum mismatch");
    }
    blocks++;
    return new Input(source, writer, content, 0, length);
  }

  private UnreadableException damaged(String problem) {
    return new UnreadableException(
        source + " is damaged in block " + (blocks + 1) + ": " + problem);
  }
}
