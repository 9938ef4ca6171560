package dev.muster.service.search;

/** A line of text, split around a match. A long line is shortened and marked with an ellipsis. */
public record Excerpt(String before, String match, String after) {
  private static final int BEFORE_CHARS_MAX = 40;
  private static final int AFTER_CHARS_MAX = 160;

  static Excerpt of(String line, int start, int end) {
    int from = boundary(line, Math.max(0, start - BEFORE_CHARS_MAX));
    int to = boundary(line, Math.min(line.length(), end + AFTER_CHARS_MAX));
    return new Excerpt(
        (from > 0 ? "…" : "") + line.substring(from, start).stripLeading(),
        line.substring(start, end),
        line.substring(end, Math.max(end, to)) + (to < line.length() ? "…" : ""));
  }

  /** Moves an offset out of the middle of a surrogate pair. */
  private static int boundary(String text, int offset) {
    return offset > 0 && offset < text.length() && Character.isLowSurrogate(text.charAt(offset))
        ? offset - 1
        : offset;
  }
}
