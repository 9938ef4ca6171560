package dev.muster.config.effective.parse;

import dev.muster.config.effective.layer.ClientSpec;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.StringTokenizer;
import java.util.function.Predicate;

/** Parses Spring's profile expressions, such as {@code prod & !(eu | us)}. */
final class ProfileExpression {
  private static final String OPERATORS = "()&|!";

  /** Bounds the recursion of both parsing and evaluation. */
  private static final int TOKENS_MAX = 256;

  private final Deque<String> tokens = new ArrayDeque<>();

  private ProfileExpression(String text) {
    for (var tokenizer =
            new StringTokenizer(text.replace("&&", "&").replace("||", "|"), OPERATORS, true);
        tokenizer.hasMoreTokens(); ) {
      String token = tokenizer.nextToken().strip();
      if (!token.isEmpty()) {
        tokens.add(token);
      }
    }
    require(tokens.size() <= TOKENS_MAX, "it is too long");
  }

  /**
   * Returns a test of the active profiles.
   *
   * @throws IllegalArgumentException if the expression is malformed
   */
  static Predicate<List<String>> parse(String text) {
    ProfileExpression parser = new ProfileExpression(text);
    Predicate<List<String>> expression = parser.expression();
    require(parser.tokens.isEmpty(), "an operator or an opening parenthesis is missing");
    return expression;
  }

  /** Returns the profiles that a well-formed expression mentions. */
  static List<String> names(String text) {
    return new ProfileExpression(text).tokens.stream().filter(ClientSpec::isProfile).toList();
  }

  private Predicate<List<String>> expression() {
    Predicate<List<String>> result = operand();
    boolean isAnd = "&".equals(tokens.peek());
    while (accept(isAnd ? "&" : "|")) {
      result = isAnd ? result.and(operand()) : result.or(operand());
    }
    require(!accept("&") && !accept("|"), "mixing & and | needs parentheses");
    return result;
  }

  private Predicate<List<String>> operand() {
    if (accept("!")) {
      return operand().negate();
    }
    if (accept("(")) {
      Predicate<List<String>> inner = expression();
      require(accept(")"), "a closing parenthesis is missing");
      return inner;
    }
    require(
        !tokens.isEmpty() && !OPERATORS.contains(tokens.element()), "a profile name is missing");
    String name = tokens.remove();
    return active -> active.contains(name);
  }

  private boolean accept(String token) {
    return token.equals(tokens.peek()) && tokens.remove(token);
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }
}
