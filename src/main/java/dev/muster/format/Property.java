package dev.muster.format;

/**
 * A flattened key and its value.
 *
 * @param key the dotted key, as {@code PropertyView} builds it
 * @param value the value as text; empty for null and for empty collections
 * @param line 1-based; 0 if unknown
 * @param column 1-based; 0 if unknown
 */
public record Property(String key, String value, ValueKind kind, int line, int column) {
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
    return new Property(key, text, ValueKind.STRING, line, column);
  }

  /** Compares the type and value, ignoring the key and source position. */
  public boolean hasSameValue(Property other) {
    return kind == other.kind && value.equals(other.value);
  }
}
