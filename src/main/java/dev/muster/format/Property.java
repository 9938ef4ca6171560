package dev.muster.format;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A flattened key and its value.
 *
 * @param key the dotted key, as {@code PropertyView} builds it
 * @param value the value as text; empty for null and for empty collections
 * @param line 1-based; 0 if unknown
 * @param column 1-based; 0 if unknown
 * @param path the key's segments if one is a name with dots; null if splitting the key gives them
 */
public record Property(
    String key, String value, ValueKind kind, int line, int column, @Nullable List<String> path) {
  public Property(String key, String value, ValueKind kind, int line, int column) {
    this(key, value, kind, line, column, null);
  }

  /** The type of a value in its source format. */
  public enum ValueKind {
    STRING,
    INTEGER,
    DECIMAL,
    BOOLEAN,
    NULL,
    DATE_TIME,
    REFERENCE,
    EMPTY_MAPPING,
    EMPTY_SEQUENCE;

    /**
     * Returns the type of a JSON number or boolean literal, or {@link #STRING} for any other text.
     */
    public static ValueKind ofLiteral(String text) {
      return switch (Values.literal(text).type()) {
        case INTEGER -> INTEGER;
        case DECIMAL -> DECIMAL;
        case BOOLEAN -> BOOLEAN;
        default -> STRING;
      };
    }
  }

  /** Returns a copy with a string value. */
  public Property withText(String text) {
    return withValue(text, ValueKind.STRING);
  }

  public Property withValue(String text, ValueKind type) {
    return new Property(key, text, type, line, column, path);
  }

  /** Compares the type and value, ignoring the key and source position. */
  public boolean hasSameValue(Property other) {
    return kind == other.kind && value.equals(other.value);
  }
}
