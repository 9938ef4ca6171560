package dev.muster.protocol.zookeeper;

import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Splits a connection's input into length-prefixed frames. Not thread-safe. */
final class FrameReader {
  private static final int KEPT_BYTES = 64 << 10;

  private final int bytesMax;
  private byte[] buffer = new byte[1 << 10];
  private int start;
  private int end;

  /**
   * @param bytesMax the maximum frame length
   */
  FrameReader(int bytesMax) {
    this.bytesMax = bytesMax;
  }

  void add(Buffer arrived) {
    int length = arrived.length();
    if (end + length > buffer.length) {
      int waiting = end - start;
      byte[] roomy = buffer;
      if (waiting + length > buffer.length || buffer.length > KEPT_BYTES) {
        roomy = new byte[Math.max(Integer.highestOneBit(waiting + length) << 1, 1 << 10)];
      }
      System.arraycopy(buffer, start, roomy, 0, waiting);
      buffer = roomy;
      start = 0;
      end = waiting;
    }
    arrived.getBytes(buffer, end);
    end += length;
  }

  /** Peeks at the next four bytes, or returns null if fewer are buffered. */
  byte @Nullable [] firstFour() {
    return end - start < Integer.BYTES
        ? null
        : Arrays.copyOfRange(buffer, start, start + Integer.BYTES);
  }

  /**
   * Returns the next frame, valid until the next {@link #add}, or null if it is incomplete.
   *
   * @throws IOException if its length is out of range
   */
  @Nullable ByteArrayInputStream next() throws IOException {
    if (end - start < Integer.BYTES) {
      return null;
    }
    int length = 0;
    for (int i = 0; i < Integer.BYTES; i++) {
      length = (length << 8) | (buffer[start + i] & 0xFF);
    }
    if (length < 0 || length > bytesMax) {
      throw new IOException(
          "Invalid frame length " + length + ". The maximum is " + bytesMax + " bytes.");
    }
    if (end - start - Integer.BYTES < length) {
      return null;
    }
    ByteArrayInputStream frame = new ByteArrayInputStream(buffer, start + Integer.BYTES, length);
    start += Integer.BYTES + length;
    return frame;
  }
}
