package dev.muster.format;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * A text with a line index, which maps offsets to lines and columns. Not thread-safe, because it
 * caches the last column.
 */
public final class SourceText {
  private final String text;
  private final int[] lineStarts;

  /** True if the text has no surrogate pairs, so that a column is a difference of offsets. */
  private final boolean hasNoSurrogates;

  // The last column is cached because parsers move forward and lines can be very long.
  private int lastOffset;
  private int lastColumn = 1;

  public SourceText(String text) {
    this.text = text;
    this.lineStarts = lineStarts(text);
    this.hasNoSurrogates = text.codePointCount(0, text.length()) == text.length();
  }

  /** Decodes UTF-8 strictly and skips a leading byte order mark. */
  public static SourceText decode(byte[] bytes) {
    checkSize(bytes);
    SourceText source =
        new SourceText(TextEncoding.withoutBom(TextEncoding.decode(bytes, StandardCharsets.UTF_8)));
    int mark = source.text.indexOf(TextEncoding.BOM);
    if (mark >= 0) {
      throw source.error(mark, "A byte order mark (U+FEFF) is only allowed at the start.");
    }
    return source;
  }

  public static void checkSize(byte[] content) {
    if (content.length > FormatLimits.CONTENT_BYTES_MAX) {
      throw new FormatException(
          "The content has %s bytes; the limit is %s."
              .formatted(content.length, FormatLimits.CONTENT_BYTES_MAX));
    }
  }

  private static int[] lineStarts(String text) {
    IntStream.Builder starts = IntStream.builder().add(0);
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      boolean endsLine =
          c == '\n' || (c == '\r' && (i + 1 == text.length() || text.charAt(i + 1) != '\n'));
      if (endsLine) {
        starts.add(i + 1);
      }
    }
    return starts.build().toArray();
  }

  public String text() {
    return text;
  }

  public boolean isBlank() {
    return text.chars().allMatch(c -> c == ' ' || c == '\t' || c == '\n' || c == '\r');
  }

  public int nextLineStart(int offset) {
    return lineStart(lineOf(offset) + 1);
  }

  public int lineOf(int offset) {
    int found = Arrays.binarySearch(lineStarts, offset);
    return found >= 0 ? found + 1 : -found - 1;
  }

  int columnOf(int offset) {
    int start = lineStarts[lineOf(offset) - 1];
    if (hasNoSurrogates) {
      return offset - start + 1;
    }
    boolean canResume = lastOffset >= start && lastOffset <= offset;
    int from = canResume ? lastOffset : start;
    lastColumn = (canResume ? lastColumn : 1) + text.codePointCount(from, offset);
    lastOffset = offset;
    return lastColumn;
  }

  /** Returns the offset of a 1-based line, or the text's length for a line past the end. */
  public int lineStart(int line) {
    return line > lineStarts.length ? text.length() : lineStarts[line - 1];
  }

  /** Returns the offset of the next line terminator, or the text's length. */
  public int lineEnd(int offset) {
    int end = offset;
    while (end < text.length() && text.charAt(end) != '\n' && text.charAt(end) != '\r') {
      end++;
    }
    return end;
  }

  /** Returns the first line's terminator, or a line feed if there is none. */
  public String lineTerminator() {
    int first = lineEnd(0);
    if (text.startsWith("\r\n", first)) {
      return "\r\n";
    }
    return text.startsWith("\r", first) ? "\r" : "\n";
  }

  public Span span(int start, int end) {
    return new Span(start, end, lineOf(start), columnOf(start));
  }

  public FormatException error(int offset, String message) {
    return new FormatException(problem(offset, message));
  }

  public Problem problem(int offset, String message) {
    int clamped = Math.max(0, Math.min(offset, text.length()));
    return new Problem(lineOf(clamped), columnOf(clamped), message);
  }
}
