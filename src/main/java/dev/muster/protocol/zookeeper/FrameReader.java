package dev.muster.protocol.zookeeper;

import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Splits a connection's input into length-prefixed frames. Not thread-safe. */
final class FrameReader {
  private static final int INITIAL_BYTES = 1 << 10;
  private static final int RETAINED_BYTES_MAX = 4 << 10;

  private final int frameBytesMax;
  private byte[] buffer = new byte[INITIAL_BYTES];
  private int start;
  private int end;

  FrameReader(int frameBytesMax) {
    this.frameBytesMax = frameBytesMax;
  }

  void add(Buffer data) {
    int length = data.length();
    if (end + length > buffer.length) {
      int buffered = end - start;
      byte[] target = buffer;
      int needed = buffered + length;
      if (needed > buffer.length || needed < buffer.length / 4) {
        target = new byte[Math.max(needed + buffered / 2, INITIAL_BYTES)];
      }
      System.arraycopy(buffer, start, target, 0, buffered);
      buffer = target;
      start = 0;
      end = buffered;
    }
    data.getBytes(buffer, end);
    end += length;
  }

  int capacity() {
    return buffer.length;
  }

  /** Peeks at the next four bytes, or returns null if fewer are buffered. */
  byte @Nullable [] peekFourBytes() {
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
    int length = ByteBuffer.wrap(buffer).getInt(start);
    if (length < 0 || length > frameBytesMax) {
      throw new IOException(
          "Invalid frame length " + length + ". The maximum is " + frameBytesMax + " bytes.");
    }
    if (end - start - Integer.BYTES < length) {
      return null;
    }
    ByteArrayInputStream frame = new ByteArrayInputStream(buffer, start + Integer.BYTES, length);
    start += Integer.BYTES + length;
    if (start == end && buffer.length > RETAINED_BYTES_MAX) {
      buffer = new byte[INITIAL_BYTES];
      start = 0;
      end = 0;
    }
    return frame;
  }
}
