package dev.muster.format.schema;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.muster.format.FormatException;
import dev.muster.format.FormatLimits;
import dev.muster.format.ParseStrings;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;

/**
 * Compiles regular expressions with RE2, which matches in linear time. The expansion of counted
 * repetitions is bounded before compiling.
 */
public final class Patterns {
  private static final java.util.regex.Pattern REPETITION =
      java.util.regex.Pattern.compile("\\{(\\d{1,9})(?:,(\\d{0,9}))?\\}");

  /** A pattern that is found anywhere in a text unless it has anchors. */
  public record Compiled(Pattern pattern) {
    public boolean matches(String text) {
      return pattern.matcher(text).find();
    }
  }

  public static Compiled compile(String pattern) {
    if (pattern.length() > FormatLimits.PATTERN_CHARS_MAX
        || expandedSize(pattern) > FormatLimits.PATTERN_SIZE_MAX) {
      throw invalidPattern(pattern, "it is too large");
    }
    try {
      return new Compiled(Pattern.compile(pattern));
    } catch (PatternSyntaxException e) {
      throw invalidPattern(
          pattern, e.getDescription() + " (look-around and back references are not supported)");
    }
  }

  private static FormatException invalidPattern(String pattern, String reason) {
    return new FormatException(
        "The pattern '" + ParseStrings.shorten(pattern) + "' is invalid: " + reason + ".");
  }

  /** Returns an upper bound on the pattern's size after expanding each {@code x{n}} to n copies. */
  private static long expandedSize(String pattern) {
    Matcher repetition = REPETITION.matcher(pattern);
    Deque<Long> outer = new ArrayDeque<>();
    long group = 0; // The size of the innermost open group.
    long last = 0; // The size of the element that a repetition would apply to.
    int i = 0;
    while (i < pattern.length()) {
      char c = pattern.charAt(i);
      if (c == '{' && repetition.region(i, pattern.length()).lookingAt()) {
        long times = times(repetition);
        long expanded = Math.min(1L << 40, last * Math.max(1, times));
        group += expanded - last;
        last = expanded;
        i = repetition.end();
        continue;
      }
      if (c == '(') {
        outer.push(group);
        group = 0;
        last = 1;
      } else if (c == ')' && !outer.isEmpty()) {
        last = group + 1;
        group = Math.min(1L << 40, outer.pop() + last);
      } else {
        last = 1;
        group++;
      }
      i += c == '\\' ? 2 : 1;
    }
    while (!outer.isEmpty()) {
      group += outer.pop();
    }
    return group;
  }

  private static long times(Matcher repetition) {
    String max = repetition.group(2);
    return Long.parseLong(max == null || max.isEmpty() ? repetition.group(1) : max);
  }

  private Patterns() {}
}
