package dev.muster.format;

import dev.muster.format.Value.Mapping;
import dev.muster.format.Value.Member;
import dev.muster.format.Value.Scalar;
import dev.muster.format.Value.ScalarType;
import dev.muster.format.Value.Sequence;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Compares, builds and patches values, ignoring source positions. */
public final class Values {
  private static final Span NO_POSITION = Span.ofLine(0, 0);

  /** Returns whether two values have equal content. The order of mapping members is ignored. */
  public static boolean contentEquals(Value one, Value other) {
    if (one == other) {
      return true;
    }
    if (one instanceof Scalar a && other instanceof Scalar b) {
      return a.type() == b.type() && a.text().equals(b.text());
    }
    if (one instanceof Sequence a && other instanceof Sequence b) {
      return a.items().size() == b.items().size()
          && IntStream.range(0, a.items().size())
              .allMatch(i -> contentEquals(a.items().get(i), b.items().get(i)));
    }
    return one instanceof Mapping a && other instanceof Mapping b && sameMembers(a, b);
  }

  private static boolean sameMembers(Mapping one, Mapping other) {
    return one.members().keySet().equals(other.members().keySet())
        && one.members().entrySet().stream()
            .allMatch(entry -> contentEquals(entry.getValue().value(), other.get(entry.getKey())));
  }

  /** Applies a JSON merge patch (RFC 7396, section 2). */
  public static Value merge(@Nullable Value target, Value patch) {
    if (!(patch instanceof Mapping changes)) {
      return patch;
    }
    Map<String, Member> members =
        target instanceof Mapping mapping
            ? new LinkedHashMap<>(mapping.members())
            : new LinkedHashMap<>();
    changes
        .members()
        .forEach((name, change) -> {
          if (isNull(change.value())) {
            members.remove(name);
          } else {
            Member before = members.get(name);
            Value merged = merge(before == null ? null : before.value(), change.value());
            members.put(name, new Member(NO_POSITION, merged));
          }
        });
    return mapping(members);
  }

  /** Returns whether the value is a mapping or sequence with at least one entry. */
  public static boolean hasChildren(Value value) {
    return (value instanceof Mapping mapping && !mapping.members().isEmpty())
        || (value instanceof Sequence sequence && !sequence.items().isEmpty());
  }

  public static boolean isNull(Value value) {
    return value instanceof Scalar scalar && scalar.type() == ScalarType.NULL;
  }

  public static Scalar scalar(ScalarType type, String text) {
    return new Scalar(type, text, NO_POSITION);
  }

  /** Parses a JSON number, boolean or null. Any other text becomes a string. */
  public static Scalar literal(String text) {
    if (text.equals("true") || text.equals("false")) {
      return scalar(ScalarType.BOOLEAN, text);
    }
    if (text.equals("null")) {
      return scalar(ScalarType.NULL, "");
    }
    Matcher number = NumberLiterals.LITERAL.matcher(text);
    if (!number.matches()) {
      return scalar(ScalarType.STRING, text);
    }
    boolean isInteger = number.group(1).isEmpty();
    return isInteger && !text.equals("-0")
        ? scalar(ScalarType.INTEGER, text)
        : scalar(isInteger ? ScalarType.STRING : ScalarType.DECIMAL, text);
  }

  public static Sequence sequence(List<Value> items) {
    return new Sequence(items, false, NO_POSITION);
  }

  public static Mapping mapping(Map<String, Member> members) {
    return new Mapping(members, false, NO_POSITION);
  }

  /** Returns a copy with one member set. A new member is appended. */
  public static Mapping with(Mapping mapping, String name, Value value) {
    Map<String, Member> members = new LinkedHashMap<>(mapping.members());
    members.put(name, new Member(NO_POSITION, value));
    return mapping(members);
  }

  public static Mapping without(Mapping mapping, String name) {
    Map<String, Member> members = new LinkedHashMap<>(mapping.members());
    members.remove(name);
    return mapping(members);
  }

  /** Returns a copy with one element replaced, or appended if the index equals the size. */
  public static Sequence with(Sequence sequence, int index, Value value) {
    List<Value> items = new ArrayList<>(sequence.items());
    if (index == items.size()) {
      items.add(value);
    } else {
      items.set(index, value);
    }
    return sequence(items);
  }

  private Values() {}
}
