package dev.muster.store.codec;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a sealed interface as a type number followed by that type's fields. The numbers are
 * permanent. If a type has several rows, all can be read and the last one is written.
 */
final class OneOf<T> implements Wire<T> {

  /** A type with its encoding and its unique, positive number. */
  record Row<T>(int number, Class<T> type, Wire<T> wire) {
    void write(Output out, Object value) {
      out.varint(number);
      wire.write(out, type.cast(value));
    }
  }

  private final String kind;
  private final Class<T> sealed;
  private final Map<Class<?>, Row<? extends T>> byType = new HashMap<>();
  private final @Nullable Row<?>[] byNumber;

  OneOf(String kind, Class<T> sealed, List<Row<? extends T>> rows) {
    this.kind = kind;
    this.sealed = sealed;
    byNumber = new Row<?>[1 + rows.stream().mapToInt(Row::number).max().orElse(0)];
    for (Row<? extends T> row : rows) {
      byType.put(row.type(), row);
      if (byNumber[row.number()] != null) {
        throw new IllegalArgumentException("Duplicate " + kind + " number " + row.number());
      }
      byNumber[row.number()] = row;
    }
  }

  @Override
  public void write(Output out, T value) {
    Row<? extends T> row = byType.get(value.getClass());
    if (row == null) {
      throw new IllegalArgumentException(
          "No encoding is registered for " + kind + " " + value.getClass().getName());
    }
    row.write(out, value);
  }

  @Override
  public T read(Input in) {
    long number = in.varint();
    Row<?> row = number >= 0 && number < byNumber.length ? byNumber[(int) number] : null;
    if (row == null) {
      throw in.unknown(kind, number);
    }
    return sealed.cast(row.wire().read(in));
  }

  /** Returns whether a number is still read but no longer written. */
  boolean isLegacy(int number) {
    Row<?> row = byNumber[number];
    return row != null && byType.get(row.type()) != row;
  }

  Map<Integer, Class<?>> typesByNumber() {
    Map<Integer, Class<?>> numbers = new HashMap<>();
    for (Row<?> row : byNumber) {
      if (row != null) {
        numbers.put(row.number(), row.type());
      }
    }
    return numbers;
  }
}
