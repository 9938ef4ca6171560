package dev.muster.error;

import java.util.regex.Pattern;

/**
 * Words the commands that messages suggest. People paste them into any terminal, so each names its
 * namespace, and a shell takes a name in it as one word.
 */
public final class SuggestedCommand {
  private static final Pattern SPECIAL = Pattern.compile("^=|[ -~&&[^\\w./:@%+,=-]]");

  private SuggestedCommand() {}

  /** Returns a command in quotes, such as {@code 'muster -n shop source sync'}. */
  public static String in(String namespace, String arguments) {
    return "'muster -n " + namespace + " " + arguments + "'";
  }

  /** Escapes a name for the end of a command. A name that looks like an option follows "--". */
  public static String operand(String name) {
    return (name.startsWith("-") ? "-- " : "") + escape(name);
  }

  /** Escapes a text, so that a shell takes it as one word. */
  public static String escape(String word) {
    return SPECIAL.matcher(word).replaceAll("\\\\$0");
  }
}
