package dev.muster.store.codec;

import dev.muster.store.core.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * The binary encoding of a type, declared once for both directions. Every value takes at least one
 * byte, so a reader can check a count against the remaining input.
 */
interface Wire<T> {
  void write(Output out, T value);

  /** Reads a value, or throws {@link UnreadableException} if the input is invalid. */
  T read(Input in);

  /** A variable-length number, short if it is near zero. */
  Wire<Long> LONG = of(Output::zigzag, Input::zigzag);

  Wire<Integer> INT = of((out, value) -> out.zigzag(value), Input::zigzagInt);

  /** An eight-byte number, for values such as random ids. */
  Wire<Long> FIXED = of(Output::fixed, Input::fixed);

  Wire<Boolean> BOOL = of((out, value) -> out.octet(value ? 1 : 0), Input::bool);

  Wire<String> TEXT = of(Output::text, Input::text);

  Wire<Bytes> BYTES =
      of(
          (out, value) -> {
            if (value == Bytes.NONE) {
              out.varint(Input.NO_BYTES);
            } else {
              out.bytes(value.array());
            }
          },
          Input::bytes);

  /** Encodes an enum constant by its permanent number. */
  static <E extends Enum<E>> Wire<E> enumeration(
      String kind, E[] constants, ToIntFunction<E> number) {
    return of(
        (out, value) -> out.varint(number.applyAsInt(value)),
        in -> {
          long wanted = in.varint();
          for (E constant : constants) {
            if (number.applyAsInt(constant) == wanted) {
              return constant;
            }
          }
          throw in.unknown(kind, wanted);
        });
  }

  static <T> Wire<List<T>> list(Wire<T> element) {
    return of(
        (out, values) -> {
          out.varint(values.size());
          for (T value : values) {
            element.write(out, value);
          }
        },
        in -> {
          int count = in.count();
          if (count == 0) {
            return List.of();
          }
          if (count == 1) {
            return List.of(element.read(in));
          }
          List<T> values = new ArrayList<>(count);
          for (int i = 0; i < count; i++) {
            values.add(element.read(in));
          }
          return values;
        });
  }

  /** Encodes a map in key order, so that equal maps have equal encodings. */
  static <K extends Comparable<K>, V> Wire<PSortedMap<K, V>> sortedMap(Wire<K> key, Wire<V> value) {
    PSortedMap<K, V> empty = TreePMap.empty();
    return of(
        (out, map) -> {
          out.varint(map.size());
          if (!map.isEmpty()) {
            for (Map.Entry<K, V> entry : map.entrySet()) {
              key.write(out, entry.getKey());
              value.write(out, entry.getValue());
            }
          }
        },
        in -> {
          int count = in.count();
          if (count == 0) {
            return empty; // Millions of nodes share this instance.
          }
          SortedMapBuilder<K, V> builder = new SortedMapBuilder<>(count);
          for (int i = 0; i < count; i++) {
            if (!builder.add(key.read(in), value.read(in))) {
              throw in.damaged("the keys of a map are not in order");
            }
          }
          return builder.toMap();
        });
  }

  /** Encodes a sealed interface, with a numbered row for each type. */
  @SafeVarargs
  @SuppressWarnings("varargs") // The array is only read.
  static <T> OneOf<T> oneOf(String kind, Class<T> sealed, OneOf.Row<? extends T>... rows) {
    return new OneOf<>(kind, sealed, List.of(rows));
  }

  static <T> OneOf.Row<T> row(int number, Class<T> type, Wire<T> wire) {
    return new OneOf.Row<>(number, type, wire);
  }

  /** Encodes a record without fields. It takes no bytes, so use it only inside {@link #oneOf}. */
  static <R> Wire<R> constant(R value) {
    return of((out, same) -> {}, in -> value);
  }

  // The record overloads encode the given fields in order.

  static <R, A> Wire<R> record(Function<A, R> make, Field<R, A> a) {
    return of(a::write, in -> make.apply(a.read(in)));
  }

  static <R, A, B> Wire<R> record(BiFunction<A, B, R> make, Field<R, A> a, Field<R, B> b) {
    return of(
        (out, value) -> {
          a.write(out, value);
          b.write(out, value);
        },
        in -> make.apply(a.read(in), b.read(in)));
  }

  static <R, A, B, C> Wire<R> record(
      Make3<A, B, C, R> make, Field<R, A> a, Field<R, B> b, Field<R, C> c) {
    return of(
        (out, value) -> {
          a.write(out, value);
          b.write(out, value);
          c.write(out, value);
        },
        in -> make.apply(a.read(in), b.read(in), c.read(in)));
  }

  static <R, A, B, C, D> Wire<R> record(
      Make4<A, B, C, D, R> make, Field<R, A> a, Field<R, B> b, Field<R, C> c, Field<R, D> d) {
    return of(
        (out, value) -> {
          a.write(out, value);
          b.write(out, value);
          c.write(out, value);
          d.write(out, value);
        },
        in -> make.apply(a.read(in), b.read(in), c.read(in), d.read(in)));
  }

  static <R, A, B, C, D, E> Wire<R> record(
      Make5<A, B, C, D, E, R> make,
      Field<R, A> a,
      Field<R, B> b,
      Field<R, C> c,
      Field<R, D> d,
      Field<R, E> e) {
    return of(
        (out, value) -> {
          a.write(out, value);
          b.write(out, value);
          c.write(out, value);
          d.write(out, value);
          e.write(out, value);
        },
        in -> make.apply(a.read(in), b.read(in), c.read(in), d.read(in), e.read(in)));
  }

  /** Returns a record field that has this encoding. */
  default <R> Field<R, T> from(Function<R, T> getter) {
    return new Field<>(this, getter);
  }

  record Field<R, A>(Wire<A> wire, Function<R, A> getter) {
    void write(Output out, R value) {
      wire.write(out, getter.apply(value));
    }

    A read(Input in) {
      return wire.read(in);
    }
  }

  interface Make3<A, B, C, R> {
    R apply(A a, B b, C c);
  }

  interface Make4<A, B, C, D, R> {
    R apply(A a, B b, C c, D d);
  }

  interface Make5<A, B, C, D, E, R> {
    R apply(A a, B b, C c, D d, E e);
  }

  static <T> Wire<T> of(BiConsumer<Output, T> writer, Function<Input, T> reader) {
    return new Wire<>() {
      @Override
      public void write(Output out, T value) {
        writer.accept(out, value);
      }

      @Override
      public T read(Input in) {
        return reader.apply(in);
      }
    };
  }
}
