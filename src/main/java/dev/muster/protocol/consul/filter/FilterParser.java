package dev.muster.protocol.consul.filter;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.compat.consul.GoJson;
import dev.muster.error.MusterException;
import dev.muster.format.FormatException;
import dev.muster.format.schema.Patterns;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Parses Consul's filter expressions by recursive descent.
 *
 * <pre>
 * or    = and { "or" and }
 * and   = unary { "and" unary }
 * unary = "not" unary | "(" or ")" | match
 * match = selector ( "==" | "!=" | ["not"] "contains" | ["not"] "matches" ) value
 *       | selector "is" ["not"] "empty"
 *       | value ["not"] "in" selector
 * </pre>
 */
public final class FilterParser {
  private static final int CHARS_MAX = 2_048;
  private static final int DEPTH_MAX = 32;
  private static final int PATTERNS_MAX = 8;
  private static final Pattern TOKEN =
      Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*+\"|`[^`]*`|[\\w/-]+|[=!]=|\\S");
  private static final Pattern WORD = Pattern.compile("[\\w/-]+");

  private final Deque<String> tokens = new ArrayDeque<>();
  private int patternCount;

  private FilterParser(String expression) {
    TOKEN.matcher(expression).results().forEach(token -> tokens.add(token.group()));
  }

  /**
   * Returns a predicate on response objects. An empty expression matches all. The predicate throws
   * {@link MusterException} if a selector does not apply to the object.
   */
  public static Predicate<JsonNode> parse(String expression) {
    if (expression.length() > CHARS_MAX) {
      throw invalid("it is longer than " + CHARS_MAX + " characters");
    }
    if (expression.isBlank()) {
      return json -> true;
    }
    var parser = new FilterParser(expression);
    Predicate<JsonNode> filter = parser.or(0);
    if (!parser.tokens.isEmpty()) {
      throw parser.expected("'and' or 'or'");
    }
    return filter;
  }

  static MusterException invalid(String reason) {
    return MusterException.invalidParameter("filter", "is invalid: " + reason);
  }

  private Predicate<JsonNode> or(int depth) {
    Predicate<JsonNode> result = and(depth);
    while (accept("or")) {
      result = result.or(and(depth));
    }
    return result;
  }

  private Predicate<JsonNode> and(int depth) {
    Predicate<JsonNode> result = unary(depth);
    while (accept("and")) {
      result = result.and(unary(depth));
    }
    return result;
  }

  private Predicate<JsonNode> unary(int depth) {
    if (depth > DEPTH_MAX) {
      throw invalid("it is nested more than " + DEPTH_MAX + " levels deep");
    }
    if (accept("not")) {
      return unary(depth + 1).negate();
    }
    if (!accept("(")) {
      return match();
    }
    Predicate<JsonNode> group = or(depth + 1);
    expect(")");
    return group;
  }

  private FilterMatch match() {
    List<String> left = path();
    if (accept("==")) {
      return new FilterMatch(left, false, FilterMatch.equalTo(value()));
    }
    if (accept("!=")) {
      return new FilterMatch(left, true, FilterMatch.equalTo(value()));
    }
    if (accept("is")) {
      boolean nonEmpty = accept("not");
      expect("empty");
      return new FilterMatch(left, !nonEmpty, FilterMatch::isNotEmpty);
    }
    boolean negated = accept("not");
    if (accept("in")) {
      return new FilterMatch(path(), negated, FilterMatch.containing(String.join(".", left)));
    }
    if (accept("contains")) {
      return new FilterMatch(left, negated, FilterMatch.containing(value()));
    }
    if (accept("matches")) {
      return new FilterMatch(left, negated, FilterMatch.matching(pattern()));
    }
    throw expected("an operator");
  }

  private Patterns.Compiled pattern() {
    if (++patternCount > PATTERNS_MAX) {
      throw invalid("it has more than " + PATTERNS_MAX + " regular expressions");
    }
    try {
      return Patterns.compile(value());
    } catch (FormatException malformed) {
      throw invalid(String.valueOf(malformed.getMessage()));
    }
  }

  /** Parses a value. An unquoted value has the syntax of a selector. */
  private String value() {
    return String.join(".", path());
  }

  private List<String> path() {
    List<String> path = new ArrayList<>(List.of(literal()));
    while (true) {
      if (accept(".")) {
        path.add(literal());
      } else if (accept("[")) {
        path.add(literal());
        expect("]");
      } else {
        return path;
      }
    }
  }

  private String literal() {
    String token = tokens.isEmpty() ? "" : tokens.getFirst();
    if (WORD.matcher(token).matches()) {
      return tokens.pop();
    }
    if (token.length() > 1 && token.startsWith("`")) {
      return tokens.pop().substring(1, token.length() - 1);
    }
    if (token.length() > 1 && token.startsWith("\"")) {
      try {
        return GoJson.decode(tokens.pop().getBytes(StandardCharsets.UTF_8), String.class);
      } catch (MusterException malformed) {
        throw invalid(token + " has an invalid escape sequence");
      }
    }
    throw expected("a selector or a value");
  }

  private boolean accept(String token) {
    boolean found = token.equals(tokens.peek());
    if (found) {
      tokens.pop();
    }
    return found;
  }

  private void expect(String token) {
    if (!accept(token)) {
      throw expected("'" + token + "'");
    }
  }

  private MusterException expected(String expectation) {
    return invalid(
        "expected "
            + expectation
            + " at "
            + (tokens.isEmpty() ? "the end" : "'" + tokens.peek() + "'"));
  }
}
