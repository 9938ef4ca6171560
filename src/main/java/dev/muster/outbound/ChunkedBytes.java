package dev.muster.outbound;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Downloaded bytes that can be read once. Unlike a growing array, they are not copied as they
 * arrive, and reading frees them. Not thread-safe.
 */
public final class ChunkedBytes extends InputStream {
  /** Small writes share a chunk, so that a server cannot multiply the overhead per byte. */
  private static final int CHUNK_BYTES = 8 << 10;

  private final Deque<byte[]> chunks = new ArrayDeque<>();
  private int written;
  private int consumed;

  /** Reads a stream to its end. */
  public static ChunkedBytes readFrom(InputStream stream) throws IOException {
    var bytes = new ChunkedBytes();
    byte[] next;
    do {
      next = stream.readNBytes(CHUNK_BYTES);
      bytes.append(next);
    } while (next.length == CHUNK_BYTES);
    return bytes;
  }

  void append(byte[] bytes) {
    for (int offset = 0; offset < bytes.length; ) {
      int position = written % CHUNK_BYTES;
      if (position == 0) {
        chunks.add(new byte[CHUNK_BYTES]);
      }
      int count = Math.min(bytes.length - offset, CHUNK_BYTES - position);
      System.arraycopy(bytes, offset, chunks.getLast(), position, count);
      offset += count;
      written += count;
    }
  }

  @Override
  public int available() {
    return written - consumed;
  }

  @Override
  public int read() {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] buffer, int offset, int length) {
    if (available() == 0) {
      return length == 0 ? 0 : -1;
    }
    int position = consumed % CHUNK_BYTES;
    int count = Math.min(Math.min(length, available()), CHUNK_BYTES - position);
    System.arraycopy(chunks.getFirst(), position, buffer, offset, count);
    consumed += count;
    if (position + count == CHUNK_BYTES) {
      chunks.removeFirst();
    }
    return count;
  }

  @Override
  public byte[] readAllBytes() {
    byte[] all = new byte[available()];
    for (int offset = 0; offset < all.length; ) {
      offset += read(all, offset, all.length - offset);
    }
    return all;
  }
}
