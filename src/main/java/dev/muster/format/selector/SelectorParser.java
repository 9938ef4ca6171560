package dev.muster.format.selector;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Parses selectors by recursive descent.
 *
 * <pre>
 * selector    = [ requirement *( ( "," | "and" ) requirement ) ]
 * requirement = [ "!" ] text
 *             | text ( "=" | "==" | "!=" ) text
 *             | text ( "in" | "notin" ) "(" text *( "," text ) ")"
 *             | text ( "&lt;" | "&lt;=" | "&gt;" | "&gt;=" ) ( number | version )
 * text        = word | quoted
 * </pre>
 */
final class SelectorParser {
  /** Longer operators come first, so that {@code >} does not shadow {@code >=}. */
  private static final List<String> COMPARISONS = List.of(">=", "<=", ">", "<");

  private final String text;
  private int position;

  SelectorParser(String text) {
    this.text = text;
  }

  Selector parse() {
    if (text.length() > Selector.LENGTH_MAX) {
      throw new SelectorException(
          Selector.LENGTH_MAX,
          "the expression has %s characters; at most %s are allowed"
              .formatted(text.length(), Selector.LENGTH_MAX));
    }
    List<LabelRequirement> requirements = new ArrayList<>();
    if (atEnd()) {
      return Selector.all();
    }
    do {
      if (requirements.size() == Selector.REQUIREMENTS_MAX) {
        throw new SelectorException(
            position, "more than " + Selector.REQUIREMENTS_MAX + " requirements");
      }
      requirements.add(parseRequirement());
    } while (accept(",") || acceptKeyword("and"));
    if (!atEnd()) {
      throw new SelectorException(
          position,
          "'"
              + text.charAt(position)
              + "' is not expected here; requirements are joined by ',' or 'and'");
    }
    return new Selector(requirements);
  }

  private LabelRequirement parseRequirement() {
    if (accept("!")) {
      return new LabelRequirement.Presence(parseText("the name of a label"), false);
    }
    String label = parseText("the name of a label");
    if (accept("!=")) {
      return new LabelRequirement.Membership(label, singleValue(), false);
    }
    if (accept("==") || accept("=")) {
      return new LabelRequirement.Membership(label, singleValue(), true);
    }
    for (String operator : COMPARISONS) {
      if (accept(operator)) {
        return new LabelRequirement.Comparison(label, operator, parseQuantity());
      }
    }
    if (acceptKeyword("in")) {
      return new LabelRequirement.Membership(label, parseValues(), true);
    }
    if (acceptKeyword("notin")) {
      return new LabelRequirement.Membership(label, parseValues(), false);
    }
    return new LabelRequirement.Presence(label, true);
  }

  private SortedSet<String> singleValue() {
    return new TreeSet<>(List.of(parseText("a value")));
  }

  private SortedSet<String> parseValues() {
    if (!accept("(")) {
      throw new SelectorException(position, "values in parentheses are expected here: (a, b)");
    }
    SortedSet<String> values = new TreeSet<>();
    do {
      if (values.size() == Selector.VALUES_MAX) {
        throw new SelectorException(position, "more than " + Selector.VALUES_MAX + " values");
      }
      values.add(parseText("a value"));
    } while (accept(","));
    if (!accept(")")) {
      throw new SelectorException(position, "expected ')' after the values");
    }
    return values;
  }

  private Quantity parseQuantity() {
    skipSpace();
    int start = position;
    Quantity quantity = Quantity.of(parseText("a number"));
    if (quantity == null) {
      throw new SelectorException(
          start, "expected a decimal number such as -0.5 or a version such as 1.10.2");
    }
    return quantity;
  }

  private String parseText(String expected) {
    skipSpace();
    if (position < text.length()
        && (text.charAt(position) == '"' || text.charAt(position) == '\'')) {
      return parseQuoted();
    }
    int start = position;
    while (position < text.length() && isWordChar(text.charAt(position))) {
      position++;
    }
    if (position == start) {
      throw new SelectorException(
          position, expected + " is expected here; quote text that contains special characters");
    }
    return text.substring(start, position);
  }

  private static boolean isWordChar(char c) {
    return (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || (c >= '0' && c <= '9')
        || "_./@:+-".indexOf(c) >= 0;
  }

  private String parseQuoted() {
    int start = position;
    char quote = text.charAt(position++);
    StringBuilder value = new StringBuilder();
    while (position < text.length()) {
      char c = text.charAt(position++);
      if (c == quote) {
        return value.toString();
      }
      if (c == '\\' && position < text.length()) {
        c = text.charAt(position++);
      }
      value.append(c);
    }
    throw new SelectorException(start, "a quote is opened here and never closed");
  }

  /** Consumes a keyword, unless it is only the prefix of a longer word. */
  private boolean acceptKeyword(String word) {
    skipSpace();
    int end = position + word.length();
    if (text.startsWith(word, position)
        && (end == text.length() || !isWordChar(text.charAt(end)))) {
      position = end;
      return true;
    }
    return false;
  }

  private boolean accept(String operator) {
    skipSpace();
    if (text.startsWith(operator, position)) {
      position += operator.length();
      return true;
    }
    return false;
  }

  private boolean atEnd() {
    skipSpace();
    return position == text.length();
  }

  private void skipSpace() {
    while (position < text.length()
        && (text.charAt(position) == ' ' || text.charAt(position) == '\t')) {
      position++;
    }
  }
}
