package dev.muster.migration.zookeeper;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.compression.DecompressionException;
import io.netty.handler.codec.compression.Snappy;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Reads snappy-java's stream format with Netty's decoder, which needs no native library. */
final class SnappyStream extends InputStream {
  private static final int HEADER_BYTES = 16;

  private final DataInputStream in;
  private final ByteBuf block = Unpooled.buffer(0, JuteRecords.BYTES_MAX);

  SnappyStream(InputStream compressed) throws IOException {
    in = new DataInputStream(compressed);
    in.skipNBytes(HEADER_BYTES);
  }

  /** Returns a block with unread bytes. The format has no end marker, so this fails at the end. */
  private ByteBuf readable() throws IOException {
    try {
      while (!block.isReadable()) {
        new Snappy().decode(Unpooled.wrappedBuffer(JuteRecords.readBlock(in)), block.clear());
      }
      return block;
    } catch (DecompressionException | IndexOutOfBoundsException | IllegalArgumentException e) {
      throw new IOException("invalid Snappy block", e);
    }
  }

  @Override
  public int read() throws IOException {
    return readable().readUnsignedByte();
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    int count = Math.min(length, readable().readableBytes());
    block.readBytes(target, offset, count);
    return count;
  }
}
