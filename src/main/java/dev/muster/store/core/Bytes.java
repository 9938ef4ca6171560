package dev.muster.store.core;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** An immutable byte string. */
public final class Bytes {
  public static final Bytes EMPTY = new Bytes(new byte[0]);

  /** Absent data. It behaves as empty, but is not equal to {@link #EMPTY}. */
  public static final Bytes NONE = new Bytes(new byte[0]);

  private final byte[] array;

  private Bytes(byte[] array) {
    this.array = array;
  }

  /** Wraps an array without copying it. The caller must not modify it afterwards. */
  public static Bytes wrap(byte[] array) {
    return array.length == 0 ? EMPTY : new Bytes(array);
  }

  public static Bytes copyOf(byte[] array, int offset, int length) {
    return length == 0 ? EMPTY : new Bytes(Arrays.copyOfRange(array, offset, offset + length));
  }

  public static Bytes utf8(String text) {
    return wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  public int length() {
    return array.length;
  }

  public boolean isEmpty() {
    return array.length == 0;
  }

  /**
   * Returns the backing array, so that large contents are sent without a copy. Do not modify it.
   */
  public byte[] array() {
    return array;
  }

  public String utf8() {
    return new String(array, StandardCharsets.UTF_8);
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof Bytes bytes
            && this != NONE
            && bytes != NONE
            && Arrays.equals(array, bytes.array));
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(array);
  }

  @Override
  public String toString() {
    return array.length + " bytes";
  }
}
