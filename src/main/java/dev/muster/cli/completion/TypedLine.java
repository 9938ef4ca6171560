package dev.muster.cli.completion;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A command line up to the cursor, split as a shell would. Nothing is expanded but {@code ~/}.
 *
 * @param arguments the finished words after the program's name
 * @param current the word at the cursor, which may be empty
 * @param quote the quote that is open at the cursor, or a space
 * @param isEscaping whether the line ends with a backslash that applies to the next character
 */
record TypedLine(List<String> arguments, String current, char quote, boolean isEscaping) {
  private static final char NO_QUOTE = ' ';
  private static final String ESCAPED_IN_QUOTES = "$`\"\\";
  private static final Pattern SPECIAL = Pattern.compile("[ -~&&[^\\w./%+,-]]");
  private static final Pattern SPECIAL_IN_QUOTES = Pattern.compile("[$`\"\\\\]");

  static TypedLine parse(String line, String home) {
    List<String> words = new ArrayList<>();
    StringBuilder word = new StringBuilder();
    boolean isInWord = false;
    boolean isEscaping = false;
    char quote = NO_QUOTE;
    for (int i = 0; i < line.length(); i++) {
      char next = line.charAt(i);
      boolean isSeparator = !isEscaping && quote == NO_QUOTE && " \t\n".indexOf(next) >= 0;
      if (isSeparator) {
        if (isInWord) {
          words.add(word.toString());
          word.setLength(0);
        }
      } else if (isEscaping) {
        word.append(quote == '"' && ESCAPED_IN_QUOTES.indexOf(next) < 0 ? "\\" : "").append(next);
        isEscaping = false;
      } else if (next == '\\' && quote != '\'') {
        isEscaping = true;
      } else if (quote == NO_QUOTE && (next == '"' || next == '\'')) {
        quote = next;
      } else if (quote != NO_QUOTE && next == quote) {
        quote = NO_QUOTE;
      } else if (!isInWord && line.startsWith("~/", i)) {
        word.append(home);
      } else {
        word.append(next);
      }
      isInWord = !isSeparator;
    }
    return new TypedLine(words.stream().skip(1).toList(), word.toString(), quote, isEscaping);
  }

  /**
   * Returns what to type at the cursor so that bash takes the current word as this text. Returns
   * nothing if the open quote cannot hold the text.
   */
  Optional<String> keysFor(String word) {
    String rest = word.substring(current.length());
    String keys;
    if (quote == NO_QUOTE) {
      keys = SPECIAL.matcher(rest).replaceAll("\\\\$0");
    } else if (rest.contains(quote == '"' ? "!" : "'")) {
      return Optional.empty();
    } else {
      keys = quote == '"' ? SPECIAL_IN_QUOTES.matcher(rest).replaceAll("\\\\$0") : rest;
    }
    // Bash ends a line with a backslash if the candidates differ in an escaped character.
    return isEscaping
        ? Optional.of(keys).filter(text -> text.startsWith("\\")).map(text -> text.substring(1))
        : Optional.of(keys);
  }
}
