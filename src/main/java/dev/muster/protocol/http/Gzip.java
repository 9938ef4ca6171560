package dev.muster.protocol.http;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import dev.muster.service.Workers;
import io.smallrye.mutiny.Uni;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32;
import java.util.zip.Deflater;

/**
 * Writes gzip streams (RFC 1952). Each part becomes deflate blocks that end at a byte boundary, so
 * different responses can share a compressed part. Small parts are stored.
 */
public final class Gzip {
  private static final byte[] HEADER = {0x1f, (byte) 0x8b, 8, 0, 0, 0, 0, 0, 0, -1};
  private static final short EMPTY_FINAL_BLOCK = 3;

  private Gzip() {}

  static byte[] of(byte[] plain) {
    return HttpResult.wrap(assemble(List.of(plain), Gzip::deflated).toArray(byte[][]::new))
        .getBytes();
  }

  /** Returns the pieces of a stream whose parts are cached. A worker handles a large one. */
  public static Uni<List<byte[]>> ofParts(List<byte[]> parts) {
    UnaryOperator<byte[]> cached =
        part -> GzipCache.PARTS.compress(part, () -> deflated(part), Runnable::run).join();
    return Workers.run(size(parts) > Workers.INLINE_BYTES_MAX, () -> assemble(parts, cached));
  }

  private static int size(List<byte[]> parts) {
    int size = 0;
    for (byte[] part : parts) {
      size += part.length;
    }
    return size;
  }

  private static List<byte[]> assemble(List<byte[]> parts, UnaryOperator<byte[]> deflate) {
    List<byte[]> pieces = new ArrayList<>(List.of(HEADER));
    CRC32 checksum = new CRC32();
    for (byte[] part : parts) {
      checksum.update(part);
      pieces.add(part.length < ContentEncoding.BYTES_MIN ? stored(part) : deflate.apply(part));
    }
    ByteBuffer end = ByteBuffer.allocate(10).order(LITTLE_ENDIAN).putShort(EMPTY_FINAL_BLOCK);
    pieces.add(end.putInt((int) checksum.getValue()).putInt(size(parts)).array());
    return pieces;
  }

  private static byte[] stored(byte[] part) {
    ByteBuffer block = ByteBuffer.allocate(5 + part.length).order(LITTLE_ENDIAN).put((byte) 0);
    return block.putShort((short) part.length).putShort((short) ~part.length).put(part).array();
  }

  /** Compresses faster than the default level, for slightly more bytes. */
  private static byte[] deflated(byte[] part) {
    Deflater deflater = new Deflater(Deflater.BEST_SPEED + 3, true);
    deflater.setInput(part);
    byte[] blocks = new byte[part.length + part.length / 4]; // More than deflate's worst case.
    int length = deflater.deflate(blocks, 0, blocks.length, Deflater.SYNC_FLUSH);
    deflater.end();
    return Arrays.copyOf(blocks, length);
  }
}
