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
  private int at;

  SelectorParser(String text) {
    this.text = text;
  }

  Selector parse() {
    if (text.length() > Selector.LENGTH_MAX) {
      throw new SelectorException(
          Selector.LENGTH_MAX,
          "the expression has "
              + text.length()
              + " characters; at most "
              + Selector.LENGTH_MAX
              + " are allowed");
    }
    List<Demand> demands = new ArrayList<>();
    if (atEnd()) {
      return Selector.all();
    }
    do {
      if (demands.size() == Selector.DEMANDS_MAX) {
        throw new SelectorException(at, "more than " + Selector.DEMANDS_MAX + " requirements");
      }
      demands.add(demand());
    } while (take(",") || takeWord("and"));
    if (!atEnd()) {
      throw new SelectorException(
          at,
          "'"
              + text.charAt(at)
              + "' is not expected here; requirements are joined by ',' or 'and'");
    }
    return new Selector(demands);
  }

  private Demand demand() {
    if (take("!")) {
      return new Demand.Presence(text("the name of a label"), false);
    }
    String label = text("the name of a label");
    if (take("!=")) {
      return new Demand.Membership(label, singleValue(), false);
    }
    if (take("==") || take("=")) {
      return new Demand.Membership(label, singleValue(), true);
    }
    for (String sign : COMPARISONS) {
      if (take(sign)) {
        return new Demand.Comparison(label, sign, quantity());
      }
    }
    if (takeWord("in")) {
      return new Demand.Membership(label, values(), true);
    }
    if (takeWord("notin")) {
      return new Demand.Membership(label, values(), false);
    }
    return new Demand.Presence(label, true);
  }

  private SortedSet<String> singleValue() {
    return new TreeSet<>(List.of(text("a value")));
  }

  private SortedSet<String> values() {
    if (!take("(")) {
      throw new SelectorException(at, "values in parentheses are expected here: (a, b)");
    }
    SortedSet<String> values = new TreeSet<>();
    do {
      if (values.size() == Selector.VALUES_MAX) {
        throw new SelectorException(at, "more than " + Selector.VALUES_MAX + " values");
      }
      values.add(text("a value"));
    } while (take(","));
    if (!take(")")) {
      throw new SelectorException(at, "expected ')' after the values");
    }
    return values;
  }

  private Quantity quantity() {
    skipSpace();
    int start = at;
    Quantity quantity = Quantity.of(text("a number"));
    if (quantity == null) {
      throw new SelectorException(
          start, "expected a decimal number such as -0.5 or a version such as 1.10.2");
    }
    return quantity;
  }

  private String text(String what) {
    skipSpace();
    if (at < text.length() && (text.charAt(at) == '"' || text.charAt(at) == '\'')) {
      return quoted();
    }
    int start = at;
    while (at < text.length() && isOfWord(text.charAt(at))) {
      at++;
    }
    if (at == start) {
      throw new SelectorException(
          at, what + " is expected here; quote text that contains special characters");
    }
    return text.substring(start, at);
  }

  private static boolean isOfWord(char c) {
    return (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || (c >= '0' && c <= '9')
        || "_./@:+-".indexOf(c) >= 0;
  }

  private String quoted() {
    int start = at;
    char quote = text.charAt(at++);
    StringBuilder value = new StringBuilder();
    while (at < text.length()) {
      char c = text.charAt(at++);
      if (c == quote) {
        return value.toString();
      }
      if (c == '\\' && at < text.length()) {
        c = text.charAt(at++);
      }
      value.append(c);
    }
    throw new SelectorException(start, "a quote is opened here and never closed");
  }

  /** Consumes a keyword, unless it is only the prefix of a longer word. */
  private boolean takeWord(String word) {
    skipSpace();
    int end = at + word.length();
    if (text.startsWith(word, at) && (end == text.length() || !isOfWord(text.charAt(end)))) {
      at = end;
      return true;
    }
    return false;
  }

  private boolean take(String sign) {
    skipSpace();
    if (text.startsWith(sign, at)) {
      at += sign.length();
      return true;
    }
    return false;
  }

  private boolean atEnd() {
    skipSpace();
    return at == text.length();
  }

  private void skipSpace() {
    while (at < text.length() && (text.charAt(at) == ' ' || text.charAt(at) == '\t')) {
      at++;
    }
  }
}
