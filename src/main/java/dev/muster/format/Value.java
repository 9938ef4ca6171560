package dev.muster.format;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A node of a parsed document, with its source position. {@code equals} includes positions, while
 * {@link Values#contentEquals} compares only content.
 */
public sealed interface Value {
  Span span();

  enum ScalarType {
    STRING,
    INTEGER,
    /** A number with a fraction or an exponent, an infinity or NaN. */
    DECIMAL,
    BOOLEAN,
    NULL,
    /** TOML's dates and times. */
    DATE_TIME,
    /**
     * A HOCON substitution that its own file does not resolve, written as {@code ${key:default}}.
     */
    REFERENCE
  }

  /**
   * A leaf value.
   *
   * @param text the canonical text: an unescaped string, a decimal integer, {@code true} or {@code
   *     false}, or empty for null
   */
  record Scalar(ScalarType type, String text, Span span) implements Value {
    @Override
    public String toString() {
      return text;
    }
  }

  /**
   * An ordered list.
   *
   * @param flow whether it is written in brackets
   */
  record Sequence(List<Value> items, boolean flow, Span span) implements Value {
    public Sequence {
      items = List.copyOf(items);
    }
  }

  /**
   * An ordered map.
   *
   * @param flow whether it is written in braces
   */
  record Mapping(Map<String, Member> members, boolean flow, Span span) implements Value {
    public Mapping {
      members = Collections.unmodifiableMap(new LinkedHashMap<>(members));
    }

    /** Returns the value of a member that must exist. */
    public Value get(String name) {
      return Objects.requireNonNull(members.get(name), name).value();
    }
  }

  /**
   * An entry of a mapping.
   *
   * @param name the position of its key
   */
  record Member(Span name, Value value) {}
}
