package dev.muster.format;

/**
 * A range in a source text.
 *
 * @param start the offset of the first char, or -1 if the parser reports only lines
 * @param end the offset after the last char, or -1
 * @param line 1-based
 * @param column 1-based, in code points; 0 if the parser reports only lines
 */
public record Span(int start, int end, int line, int column) {
  public static Span ofLine(int line, int column) {
    return new Span(-1, -1, line, column);
  }

  public boolean isWithin(Span other) {
    return start >= other.start && end <= other.end;
  }

  public Span withEnd(int newEnd) {
    return new Span(start, newEnd, line, column);
  }
}
