package dev.muster.client.internal.codec;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A strict JSON (RFC 8259) parser for Muster's responses. Objects become maps, arrays become lists,
 * integers become {@code Long} and other numbers {@code Double}. It exists so that the client has
 * no dependencies.
 */
public final class Json {
  public static final int DEPTH_MAX = 32;

  /** The depth of an object in an array of the outermost object. */
  private static final int ENTRY_DEPTH = 3;

  private final String text;
  private final @Nullable String verbatimMember;
  private int position;

  private Json(String text, @Nullable String verbatimMember) {
    this.text = text;
    this.verbatimMember = verbatimMember;
  }

  /** The input is not valid JSON or does not have the expected structure. */
  public static final class MalformedException extends Exception {
    private static final long serialVersionUID = 1L;

    public MalformedException(String message) {
      super(message);
    }
  }

  /** Parses one object, and rejects trailing content. */
  public static Map<String, @Nullable Object> object(byte[] utf8) throws MalformedException {
    return envelope(utf8, null);
  }

  /**
   * Like {@link #object}, for an object whose arrays have entries that enclose other documents.
   *
   * @param verbatimMember the member of those entries that becomes a string with its JSON text
   */
  public static Map<String, @Nullable Object> envelope(byte[] utf8, @Nullable String verbatimMember)
      throws MalformedException {
    String text;
    try {
      text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(utf8)).toString();
    } catch (CharacterCodingException e) {
      throw new MalformedException("not UTF-8");
    }
    Json json = new Json(text, verbatimMember);
    json.skipWhitespace();
    Map<String, @Nullable Object> object = json.object(1);
    json.skipWhitespace();
    if (json.position < text.length()) {
      throw json.malformed("trailing content");
    }
    return object;
  }

  /**
   * Parses any JSON value.
   *
   * @throws IllegalArgumentException if the input is not valid JSON
   */
  public static @Nullable Object value(String json) {
    Json reader = new Json(json, null);
    try {
      reader.skipWhitespace();
      Object value = reader.value(1);
      reader.skipWhitespace();
      if (reader.position < json.length()) {
        throw reader.malformed("trailing content");
      }
      return value;
    } catch (MalformedException e) {
      throw new IllegalArgumentException("not a JSON value: " + e.getMessage(), e);
    }
  }

  /** Returns a nested object as a map with string keys. */
  public static Map<String, @Nullable Object> members(Map<?, ?> parsed) {
    Map<String, @Nullable Object> members = new LinkedHashMap<>();
    parsed.forEach((name, value) -> members.put(String.valueOf(name), value));
    return members;
  }

  /** Returns the text as a quoted JSON string. */
  public static String quote(String text) {
    StringBuilder out = new StringBuilder(text.length() + 2).append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        out.append('\\').append(c);
      } else if (c < ' ') {
        out.append(String.format("\\u%04x", (int) c));
      } else {
        out.append(c);
      }
    }
    return out.append('"').toString();
  }

  /** Serializes a parsed value. Fractional numbers have {@code double} precision. */
  public static String serialize(@Nullable Object value) {
    if (value instanceof String text) {
      return quote(text);
    }
    if (value instanceof Map<?, ?> object) {
      return object.entrySet().stream()
          .map(
              member -> quote(String.valueOf(member.getKey())) + ":" + serialize(member.getValue()))
          .collect(Collectors.joining(",", "{", "}"));
    }
    if (value instanceof List<?> array) {
      return array.stream().map(Json::serialize).collect(Collectors.joining(",", "[", "]"));
    }
    return String.valueOf(value);
  }

  private @Nullable Object value(int depth) throws MalformedException {
    if (depth > DEPTH_MAX) {
      throw malformed("nested more than " + DEPTH_MAX + " deep");
    }
    return switch (peek()) {
      case '{' -> object(depth);
      case '[' -> array(depth);
      case '"' -> string();
      case 't' -> literal("true", true);
      case 'f' -> literal("false", false);
      case 'n' -> literal("null", null);
      default -> number();
    };
  }

  private Map<String, @Nullable Object> object(int depth) throws MalformedException {
    expect('{');
    Map<String, @Nullable Object> members = new LinkedHashMap<>();
    skipWhitespace();
    if (skip('}')) {
      return members;
    }
    do {
      skipWhitespace();
      String name = string();
      skipWhitespace();
      expect(':');
      skipWhitespace();
      members.put(
          name,
          depth == ENTRY_DEPTH && name.equals(verbatimMember) ? verbatimValue() : value(depth + 1));
      skipWhitespace();
    } while (skip(','));
    expect('}');
    return members;
  }

  private String verbatimValue() throws MalformedException {
    Json enclosed = new Json(text, null);
    enclosed.position = position;
    enclosed.value(1);
    String value = text.substring(position, enclosed.position);
    position = enclosed.position;
    return value;
  }

  private List<@Nullable Object> array(int depth) throws MalformedException {
    expect('[');
    List<@Nullable Object> elements = new ArrayList<>();
    skipWhitespace();
    if (skip(']')) {
      return elements;
    }
    do {
      skipWhitespace();
      elements.add(value(depth + 1));
      skipWhitespace();
    } while (skip(','));
    expect(']');
    return elements;
  }

  private String string() throws MalformedException {
    expect('"');
    int start = position;
    while (peek() != '"' && peek() != '\\' && peek() >= ' ') {
      position++;
    }
    if (peek() == '"') { // Fast path for strings without escapes.
      return text.substring(start, position++);
    }
    StringBuilder out = new StringBuilder(text.substring(start, position));
    while (true) {
      char c = next();
      if (c == '"') {
        return out.toString();
      }
      if (c < ' ') {
        throw malformed("a control character in a string");
      }
      out.append(c == '\\' ? readEscape() : c);
    }
  }

  private char readEscape() throws MalformedException {
    char c = next();
    return switch (c) {
      case '"', '\\', '/' -> c;
      case 'b' -> '\b';
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'u' -> {
        int code = 0;
        for (int i = 0; i < 4; i++) {
          int digit = Character.digit(next(), 16);
          if (digit < 0) {
            throw malformed("\\u without four hexadecimal digits");
          }
          code = code * 16 + digit;
        }
        yield (char) code;
      }
      default -> throw malformed("an unknown escape");
    };
  }

  private Object number() throws MalformedException {
    int start = position;
    skip('-');
    boolean zero = peek() == '0';
    int digits = skipDigits();
    boolean isInteger = true;
    if (digits == 0 || (zero && digits > 1)) {
      throw malformed("expected a value");
    }
    if (skip('.')) {
      isInteger = false;
      if (skipDigits() == 0) {
        throw malformed("no digits after the point");
      }
    }
    if (skip('e') || skip('E')) {
      isInteger = false;
      if (!skip('+')) {
        skip('-');
      }
      if (skipDigits() == 0) {
        throw malformed("no exponent");
      }
    }
    String number = text.substring(start, position);
    try {
      if (isInteger) {
        return Long.valueOf(number);
      }
    } catch (NumberFormatException e) {
      // Integers beyond 64 bits are parsed as doubles.
    }
    return Double.valueOf(number);
  }

  private int skipDigits() {
    int start = position;
    while (position < text.length()
        && text.charAt(position) >= '0'
        && text.charAt(position) <= '9') {
      position++;
    }
    return position - start;
  }

  private @Nullable Object literal(String word, @Nullable Object value) throws MalformedException {
    if (!text.startsWith(word, position)) {
      throw malformed("expected a value");
    }
    position += word.length();
    return value;
  }

  private void skipWhitespace() {
    while (position < text.length() && " \t\r\n".indexOf(text.charAt(position)) >= 0) {
      position++;
    }
  }

  private char peek() throws MalformedException {
    if (position >= text.length()) {
      throw malformed("unexpected end of input");
    }
    return text.charAt(position);
  }

  private char next() throws MalformedException {
    char c = peek();
    position++;
    return c;
  }

  private boolean skip(char c) {
    boolean matches = position < text.length() && text.charAt(position) == c;
    if (matches) {
      position++;
    }
    return matches;
  }

  private void expect(char c) throws MalformedException {
    if (next() != c) {
      position--;
      throw malformed("'" + c + "' expected");
    }
  }

  private MalformedException malformed(String problem) {
    return new MalformedException("malformed JSON at character " + position + ": " + problem);
  }
}
