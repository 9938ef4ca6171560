package dev.muster.format.parse;

import dev.muster.format.FormatException;
import dev.muster.format.FormatLimits;
import dev.muster.format.ParseStrings;
import dev.muster.format.Problem;
import dev.muster.format.SourceText;
import dev.muster.format.Span;
import dev.muster.format.Value;
import dev.muster.format.Value.Mapping;
import dev.muster.format.Value.Member;
import dev.muster.format.Value.Scalar;
import dev.muster.format.Value.ScalarType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Parses properties like {@link java.util.Properties#load(java.io.Reader)}, but records positions.
 * The last definition of a key in a document wins. Keys stay flat: {@code server.port} is one name.
 *
 * <p>Documents are split as in Spring Boot: at an unindented {@code #---} or {@code !---}, unless
 * the previous line is a comment with the same prefix or a comment comes before the next property.
 */
public final class PropertiesReader {
  /**
   * A parsed property and its position.
   *
   * @param keySpan the position of the key, including escapes
   * @param valueStart the offset at which the raw value starts, or would start
   * @param valueEnd the offset at which the entry ends, before the line terminator
   * @param separated whether {@code =} or {@code :} follows the key
   * @param bare whether nothing follows the key
   */
  public record Entry(
      String key,
      String value,
      Span keySpan,
      int valueStart,
      int valueEnd,
      boolean separated,
      boolean bare) {}

  /** The entries of each non-empty document, and a warning for each repeated key. */
  private record Parsed(List<List<Entry>> documents, List<Problem> repeatedKeys) {}

  private static final Pattern SEPARATOR = Pattern.compile("[#!]---[ \\t\\f]*");

  private final SourceText source;
  private final String text;

  /** The current logical line. {@code offsets} holds the source offset of each of its chars. */
  private final StringBuilder line = new StringBuilder();

  private int[] offsets = new int[128];
  private int lineStart;
  private int next;

  /** Whether a separator precedes the current logical line. */
  private boolean startsDocument;

  /** The last line where a comment disabled a separator, or 0. */
  private int ignoredSeparatorLine;

  private PropertiesReader(SourceText source) {
    this.source = source;
    this.text = source.text();
  }

  static List<Value> read(SourceText source) {
    return allEntries(source).stream().map(document -> mapping(source, document)).toList();
  }

  private static Value mapping(SourceText source, List<Entry> entries) {
    Map<String, Member> members = new LinkedHashMap<>();
    Span documentSpan = entries.get(0).keySpan();
    for (Entry entry : entries) {
      Span value = source.span(entry.valueStart(), entry.valueEnd());
      members.put(
          entry.key(),
          new Member(entry.keySpan(), new Scalar(ScalarType.STRING, entry.value(), value)));
      documentSpan = documentSpan.withEnd(entry.valueEnd());
    }
    return new Mapping(members, false, documentSpan);
  }

  /**
   * Returns the entries of each non-empty document, including those that a later one overrides, or
   * throws all problems found.
   */
  public static List<List<Entry>> allEntries(SourceText source) {
    return parse(source).documents();
  }

  /**
   * Returns a warning for each key that is repeated within a document, up to the limit on problems.
   */
  public static List<Problem> repeatedKeys(SourceText source) {
    return ParseLimit.call(source, () -> parse(source).repeatedKeys());
  }

  private static Parsed parse(SourceText source) {
    PropertiesReader reader = new PropertiesReader(source);
    SizeCounter count = new SizeCounter();
    List<List<Entry>> documents = new ArrayList<>();
    Map<String, Entry> defined = new HashMap<>();
    List<Problem> repeatedKeys = new ArrayList<>();
    List<Problem> problems = new ArrayList<>();
    while (reader.advance() && problems.size() < FormatLimits.PROBLEMS_MAX) {
      if (reader.startsDocument || documents.isEmpty()) {
        documents.add(new ArrayList<>());
        defined = new HashMap<>();
      }
      try {
        Entry entry = reader.parseEntry();
        count.add(1, 1, entry.keySpan());
        documents.get(documents.size() - 1).add(entry);
        Entry earlier = defined.put(entry.key(), entry);
        if (earlier != null && repeatedKeys.size() < FormatLimits.PROBLEMS_MAX) {
          repeatedKeys.add(reader.repeatedKeyWarning(entry, earlier));
        }
      } catch (FormatException e) {
        problems.addAll(e.problems());
      }
    }
    if (!problems.isEmpty()) {
      throw new FormatException(problems);
    }
    return new Parsed(documents, repeatedKeys);
  }

  public static int countDocuments(SourceText source) {
    PropertiesReader reader = new PropertiesReader(source);
    int documents = 0;
    while (reader.advance()) {
      if (reader.startsDocument || documents == 0) {
        documents++;
      }
    }
    return documents;
  }

  private Problem repeatedKeyWarning(Entry entry, Entry earlier) {
    String message =
        "Key '%s' overrides its definition on line %d."
            .formatted(ParseStrings.shorten(entry.key()), earlier.keySpan().line());
    return Problem.at(
        entry.keySpan(),
        ignoredSeparatorLine < earlier.keySpan().line()
            ? message
            : "%s The document separator near line %d is ignored because it is next to a comment."
                .formatted(message, ignoredSeparatorLine));
  }

  /** Reads the next logical line that is neither blank nor a comment. Returns false at the end. */
  private boolean advance() {
    startsDocument = false;
    char commentPrefix = 0;
    while (next < text.length()) {
      int start = skipWhitespace(text, next);
      char first = start < text.length() ? text.charAt(start) : '\n';
      if (first == '#' || first == '!') {
        boolean separator = SEPARATOR.matcher(text).region(next, source.lineEnd(start)).matches();
        if (separator && first != commentPrefix) {
          startsDocument = true;
        } else {
          if (separator || startsDocument) {
            ignoredSeparatorLine = source.lineOf(start);
          }
          startsDocument = false;
          commentPrefix = first;
        }
        next = source.nextLineStart(start);
      } else if (isLineBreak(first)) {
        commentPrefix = 0;
        next = source.nextLineStart(start);
      } else if (readLogicalLine(start)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Reads a logical line. Returns false for a lone backslash, after which the JDK also starts a new
   * line.
   */
  private boolean readLogicalLine(int start) {
    line.setLength(0);
    lineStart = start;
    int i = start;
    while (i < text.length() && !isLineBreak(text.charAt(i))) {
      if (text.charAt(i) != '\\') {
        append(i++);
      } else if (i + 1 == text.length()) {
        i++; // A trailing backslash at the end of the file is ignored.
      } else if (isLineBreak(text.charAt(i + 1))) {
        int after = text.startsWith("\r\n", i + 1) ? i + 3 : i + 2;
        if (line.isEmpty()) {
          next = after;
          return false;
        }
        i = skipWhitespace(text, after);
      } else {
        append(i++);
        append(i++);
      }
    }
    next = i;
    return true;
  }

  private void append(int offset) {
    if (line.length() == offsets.length) {
      offsets = Arrays.copyOf(offsets, offsets.length * 2);
    }
    offsets[line.length()] = offset;
    line.append(text.charAt(offset));
  }

  private Entry parseEntry() {
    int keyEnd = 0;
    while (keyEnd < line.length() && !endsKey(line.charAt(keyEnd))) {
      keyEnd += line.charAt(keyEnd) == '\\' ? 2 : 1;
    }
    keyEnd = Math.min(keyEnd, line.length());
    int value = skipWhitespace(line, keyEnd);
    boolean separated =
        value < line.length() && (line.charAt(value) == '=' || line.charAt(value) == ':');
    if (separated) {
      value = skipWhitespace(line, value + 1);
    }
    Span keySpan = source.span(lineStart, keyEnd < line.length() ? offsets[keyEnd] : next);
    String key = unescape(0, keyEnd);
    String unescaped = unescape(value, line.length());
    int valueStart = value < line.length() ? offsets[value] : next;
    return new Entry(key, unescaped, keySpan, valueStart, next, separated, keyEnd == line.length());
  }

  private String unescape(int from, int to) {
    StringBuilder out = new StringBuilder(to - from);
    int i = from;
    while (i < to) {
      char c = line.charAt(i);
      if (c != '\\' || i + 1 == to) {
        if (c != '\\') {
          out.append(c);
        }
        i++;
        continue;
      }
      char escaped = line.charAt(i + 1);
      if (escaped == 'u') {
        out.append(parseUnicodeEscape(i, to));
        i += 6;
      } else {
        out.append(
            switch (escaped) {
              case 't' -> '\t';
              case 'n' -> '\n';
              case 'r' -> '\r';
              case 'f' -> '\f';
              default -> escaped;
            });
        i += 2;
      }
    }
    String result = out.toString();
    ParseStrings.requirePairedSurrogates(
        result, source.span(from < line.length() ? offsets[from] : next, next));
    return result;
  }

  private char parseUnicodeEscape(int backslash, int to) {
    int code = 0;
    for (int i = backslash + 2; i < backslash + 6; i++) {
      int digit = i < to ? Character.digit(line.charAt(i), 16) : -1;
      if (digit < 0 || line.charAt(i) > 'f') {
        throw source.error(
            offsets[backslash], "The escape \\u needs four hexadecimal digits after it.");
      }
      code = code * 16 + digit;
    }
    return (char) code;
  }

  private static boolean endsKey(char c) {
    return c == '=' || c == ':' || isWhitespace(c);
  }

  private static int skipWhitespace(CharSequence text, int from) {
    int i = from;
    while (i < text.length() && isWhitespace(text.charAt(i))) {
      i++;
    }
    return i;
  }

  private static boolean isWhitespace(char c) {
    return c == ' ' || c == '\t' || c == '\f';
  }

  private static boolean isLineBreak(char c) {
    return c == '\n' || c == '\r';
  }
}
