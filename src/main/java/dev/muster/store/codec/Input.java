package dev.muster.store.codec;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.InvalidPathException;
import dev.muster.store.core.Path;
import dev.muster.version.Version;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@link Output} wrote from a range of an array. Accepts only canonical encodings, and
 * never allocates more than the remaining bytes can fill. Invalid input throws {@link
 * UnreadableException}. Not thread-safe.
 */
final class Input {
  /** The length that encodes {@link Bytes#NONE}. */
  static final long NO_BYTES = -1;

  private final String source;
  private final byte[] buffer;
  private final int start;
  private final int limit;
  private int position;
  private String writer;

  /**
   * The last value read. A publish stores the same content in an item and its release, so both
   * share one copy.
   */
  private Bytes lastBytes = Bytes.EMPTY;

  /**
   * Creates a reader.
   *
   * @param source names the input in error messages, such as "entry 4711"
   * @param writer the version that wrote the input, or empty if it is not known yet
   */
  Input(String source, String writer, byte[] buffer, int offset, int length) {
    this.source = source;
    this.writer = writer;
    this.buffer = buffer;
    this.start = offset;
    this.position = offset;
    this.limit = offset + length;
  }

  void writtenBy(String version) {
    writer = version;
  }

  int remaining() {
    return limit - position;
  }

  int octet() {
    requireBytes(1);
    return buffer[position++] & 0xFF;
  }

  boolean bool() {
    int value = octet();
    if (value > 1) {
      throw damaged("invalid boolean value " + value);
    }
    return value == 1;
  }

  long varint() {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      int next = octet();
      value |= (long) (next & 0x7F) << shift;
      if (next < 0x80) {
        if ((next == 0 && shift > 0) || (shift == 63 && next > 1)) {
          break;
        }
        return value;
      }
    }
    throw damaged("a number is not in its shortest form");
  }

  long zigzag() {
    long value = varint();
    return (value >>> 1) ^ -(value & 1);
  }

  int zigzagInt() {
    long value = zigzag();
    if (value != (int) value) {
      throw damaged("the number " + value + " does not fit in 32 bits");
    }
    return (int) value;
  }

  long fixed() {
    requireBytes(Long.BYTES);
    long value = 0;
    for (int i = 0; i < Long.BYTES; i++) {
      value = (value << 8) | (buffer[position++] & 0xFF);
    }
    return value;
  }

  /** Reads an element count. Each element takes at least one byte, which bounds the count. */
  int count() {
    long count = varint();
    if (count < 0 || count > remaining()) {
      throw damaged(
          "a length or count is "
              + Long.toUnsignedString(count)
              + ", but only "
              + remaining()
              + " bytes remain");
    }
    return (int) count;
  }

  Bytes bytes() {
    int start = position;
    if (varint() == NO_BYTES) {
      return Bytes.NONE;
    }
    position = start;
    int length = count();
    byte[] previous = lastBytes.array();
    if (!Arrays.equals(previous, 0, previous.length, buffer, position, position + length)) {
      lastBytes = Bytes.copyOf(buffer, position, length);
    }
    position += length;
    return lastBytes;
  }

  String text() {
    int length = count();
    String value = text(position, position + length);
    position += length;
    return value;
  }

  private String text(int from, int to) {
    String value = Utf8.decode(buffer, from, to - from);
    if (value == null) {
      throw damaged("a string is not valid UTF-8");
    }
    return value;
  }

  /** Reads a path. It is an equal one that was read earlier, or at least shares its parent. */
  Path path(Interner<Path> paths, Interner<Path> parents) {
    int length = count();
    int from = position;
    position += length;
    try {
      return paths.get(buffer, from, position, () -> path(from, position, parents));
    } catch (InvalidPathException invalid) {
      throw damaged(String.valueOf(invalid.getMessage()), invalid);
    }
  }

  private Path path(int from, int to, Interner<Path> parents) {
    int slash = lastSlash(from, to);
    return slash <= from || buffer[slash - 1] == '/'
        ? Path.trusted(text(from, to))
        : parents
            .get(buffer, from, slash, () -> Path.trusted(text(from, slash)))
            .trustedChild(text(slash + 1, to));
  }

  private int lastSlash(int from, int to) {
    int index = to - 1;
    while (index >= from && buffer[index] != '/') {
      index--;
    }
    return index;
  }

  /** Reads a map of strings, or returns an equal one that was read earlier. */
  <T> T textMap(Wire<T> wire, Interner<T> known) {
    int from = position;
    for (long texts = 2L * count(); texts > 0; texts--) {
      int length = count();
      position += length;
    }
    return known.get(
        buffer,
        from,
        position,
        () -> {
          position = from;
          return wire.read(this);
        });
  }

  void expectEnd() {
    if (position != limit) {
      throw damaged(remaining() + " unexpected trailing bytes");
    }
  }

  private void requireBytes(int bytes) {
    if (remaining() < bytes) {
      throw damaged("unexpected end of data");
    }
  }

  /** Returns the error for a type number that this version does not know. */
  UnreadableException unknown(String kind, long number) {
    String message = source + " contains " + kind + " number " + Long.toUnsignedString(number);
    return new UnreadableException(
        writer.equals(Version.CURRENT)
            ? message
                + ", which is unknown to the version that wrote it (Muster "
                + writer
                + "): the data is damaged"
            : message
                + ", written by Muster "
                + writer
                + "; this is Muster "
                + Version.CURRENT
                + ": upgrade this node");
  }

  UnreadableException damaged(String problem) {
    return damaged(problem, null);
  }

  UnreadableException damaged(String problem, @Nullable Throwable cause) {
    return new UnreadableException(
        source
            + (writer.isEmpty() ? "" : ", written by Muster " + writer + ",")
            + " is damaged at byte "
            + (position - start)
            + ": "
            + problem,
        cause);
  }
}
