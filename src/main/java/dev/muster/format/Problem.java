package dev.muster.format;

/**
 * An error in a text, with its position.
 *
 * @param line 1-based; 0 if unknown
 * @param column 1-based, in code points, where a tab counts as one; 0 if unknown
 */
public record Problem(int line, int column, String message) {
  public static Problem at(Span span, String message) {
    return new Problem(span.line(), span.column(), message);
  }

  @Override
  public String toString() {
    if (line == 0) {
      return message;
    }
    return column == 0
        ? "Line " + line + ": " + message
        : "Line " + line + ", column " + column + ": " + message;
  }
}
