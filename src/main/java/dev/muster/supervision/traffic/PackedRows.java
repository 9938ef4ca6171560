package dev.muster.supervision.traffic;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Rows of up to 16 numbers, most of which are small or zero. A row has two bytes that mark its
 * non-zero columns, followed by those as zigzag varints, as in Protocol Buffers. Not thread-safe.
 */
final class PackedRows {
  private static final int GROWTH_BYTES = 64;

  private final int columns;
  private byte[] bytes = new byte[GROWTH_BYTES];
  private int length;

  PackedRows(int columns) {
    this.columns = columns;
  }

  /** Returns the length of a number's varint, which is 1 for zero. */
  static int varintBytes(long number) {
    return (Long.SIZE + 6 - Long.numberOfLeadingZeros(zigzag(number) | 1)) / 7;
  }

  void add(long[] row) {
    int marks = 0;
    for (int i = 0; i < columns; i++) {
      marks |= row[i] == 0 ? 0 : 1 << i;
    }
    put(marks >> Byte.SIZE);
    put(marks);
    for (long number : row) {
      for (long rest = zigzag(number); rest != 0; rest >>>= 7) {
        put(rest >>> 7 == 0 ? rest : rest | 0x80);
      }
    }
  }

  int bytes() {
    return length;
  }

  void clear() {
    length = 0;
  }

  List<long[]> toList() {
    List<long[]> rows = new ArrayList<>();
    ByteBuffer in = ByteBuffer.wrap(bytes, 0, length);
    while (in.hasRemaining()) {
      int marks = in.getShort();
      long[] row = new long[columns];
      for (int i = 0; i < columns; i++) {
        row[i] = (marks & (1 << i)) == 0 ? 0 : readNumber(in);
      }
      rows.add(row);
    }
    return rows;
  }

  private void put(long lowByte) {
    if (length == bytes.length) {
      bytes = Arrays.copyOf(bytes, length + Math.max(GROWTH_BYTES, length / 8));
    }
    bytes[length++] = (byte) lowByte;
  }

  private static long zigzag(long number) {
    return (number << 1) ^ (number >> 63);
  }

  private static long readNumber(ByteBuffer in) {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = in.get();
      value |= (next & 0x7FL) << shift;
      if (next >= 0) {
        return (value >>> 1) ^ -(value & 1);
      }
    }
  }
}
