package dev.muster.format.parse;

import dev.muster.format.FormatLimits;
import dev.muster.format.SourceText;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Pattern;

/**
 * Pre-checks a HOCON text for includes, unbalanced brackets, deep nesting and unterminated strings.
 * The library's parser has no recursion limit and does not report the positions of these errors.
 */
final class HoconScan {
  static final String NO_INCLUDES = "HOCON includes are not supported. Use muster.include instead.";

  private static final Pattern INCLUDE =
      Pattern.compile("include(?=[ \\t]*(?:[\"\\n\\r]|[ \\t](?:required|file|url|classpath)\\())");

  /**
   * The maximum number of dots in a path: generous for unquoted text, but too few to overflow the
   * stack.
   */
  private static final int DOTS_MAX = 500;

  private static final String ENDS_PATH = "{}[],=:\n\r";

  static void check(SourceText source) {
    String text = source.text();
    Deque<Integer> open = new ArrayDeque<>();
    int dots = 0;
    boolean mayInclude = true;
    int i = 0;
    while (i < text.length()) {
      char c = text.charAt(i);
      if (c == '"') {
        i = skipString(source, i);
        mayInclude = false;
        continue;
      }
      if (c == '#' || text.startsWith("//", i)) {
        i = source.lineEnd(i);
        continue;
      }
      if (mayInclude && c == 'i' && INCLUDE.matcher(text).region(i, text.length()).lookingAt()) {
        throw source.error(i, NO_INCLUDES);
      }
      if (c == '{' || c == '[') {
        open.push(i);
        if (open.size() > FormatLimits.DEPTH_MAX) {
          throw SizeCounter.tooDeep(source.span(i, i));
        }
      } else if (c == '}' || c == ']') {
        char opening = c == '}' ? '{' : '[';
        if (open.isEmpty() || text.charAt(open.pop()) != opening) {
          throw source.error(i, "This '" + c + "' has no matching '" + opening + "'.");
        }
      }
      dots = c == '.' ? dots + 1 : ENDS_PATH.indexOf(c) >= 0 ? 0 : dots;
      if (dots > DOTS_MAX) {
        throw SizeCounter.tooDeep(source.span(i, i));
      }
      boolean separates = c == '{' || c == ',' || c == '\n' || c == '\r';
      mayInclude = separates || (mayInclude && Character.isWhitespace(c));
      i++;
    }
    if (!open.isEmpty()) {
      int last = open.pop();
      throw source.error(last, "This '" + text.charAt(last) + "' is not closed.");
    }
  }

  /** Returns the offset after a string's closing quotes. */
  private static int skipString(SourceText source, int start) {
    String text = source.text();
    if (text.startsWith("\"\"\"", start)) {
      int end = text.indexOf("\"\"\"", start + 3);
      if (end < 0) {
        throw source.error(start, "This string is not closed.");
      }
      end += 3;
      while (end < text.length() && text.charAt(end) == '"') {
        end++; // Extra quotes belong to the string.
      }
      return end;
    }
    int i = start + 1;
    while (i < text.length() && text.charAt(i) != '"' && text.charAt(i) != '\n') {
      i += text.charAt(i) == '\\' ? 2 : 1;
    }
    if (i >= text.length() || text.charAt(i) == '\n') {
      throw source.error(start, "This string is not closed.");
    }
    return i + 1;
  }

  private HoconScan() {}
}
