package dev.muster.gitsource;

import dev.muster.format.FormatException;
import dev.muster.format.TextEncoding;
import dev.muster.gitsource.git.Exclusions;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Optional;

/**
 * A source's {@code charset} setting: the charsets of its text files that are not valid UTF-8. Each
 * rule has a pattern of {@code .gitignore}, a space and a charset, as in {@code *.properties GBK}.
 */
public final class SourceCharsets {
  private record Rule(Exclusions files, Charset charset) {}

  private final List<Rule> rules;

  /**
   * Parses the rules.
   *
   * @throws IllegalArgumentException if one is malformed, or its charset is not supported
   */
  public SourceCharsets(List<String> rules) {
    this.rules = rules.stream().map(SourceCharsets::parse).toList();
  }

  private static Rule parse(String text) {
    String rule = text.strip();
    int space = rule.lastIndexOf(' ');
    SourceSettings.require(
        space > 0 && !rule.startsWith("!"),
        "needs a pattern and a charset in each entry, such as '*.properties ISO-8859-1'");
    try {
      return new Rule(
          new Exclusions(List.of(rule.substring(0, space).strip())),
          TextEncoding.forName(rule.substring(space + 1)));
    } catch (FormatException unsupported) {
      throw new IllegalArgumentException(unsupported.problems().get(0).message(), unsupported);
    }
  }

  /** Returns the rule for exactly one file. */
  public static String rule(String path, Charset charset) {
    // JGit trims a space at the end of a pattern, even an escaped one.
    String pattern = path.replaceAll("[\\\\*?\\[]", "\\\\$0").replaceFirst(" $", "?");
    return "/" + pattern + " " + charset.name();
  }

  /**
   * Returns the charset of the last rule that matches a file.
   *
   * @param path the name of its item, without the source's {@code into}
   */
  public Optional<Charset> of(String path) {
    for (int i = rules.size() - 1; i >= 0; i--) {
      if (rules.get(i).files().contains(path)) {
        return Optional.of(rules.get(i).charset());
      }
    }
    return Optional.empty();
  }
}
