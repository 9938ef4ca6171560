package dev.muster.gitsource.git;

import java.util.List;
import org.eclipse.jgit.ignore.FastIgnoreRule;

/** The patterns of the files that a source leaves out, in the syntax of {@code .gitignore}. */
public final class Exclusions {
  public static final Exclusions NONE = new Exclusions(List.of());

  private final List<FastIgnoreRule> rules;

  /**
   * Parses patterns.
   *
   * @throws IllegalArgumentException if one of them is blank, a comment or malformed
   */
  public Exclusions(List<String> patterns) {
    rules = patterns.stream().map(Exclusions::parse).toList();
  }

  private static FastIgnoreRule parse(String pattern) {
    var rule = new FastIgnoreRule(pattern);
    if (rule.isEmpty()) {
      throw new IllegalArgumentException("'" + pattern + "' is not a pattern of .gitignore");
    }
    return rule;
  }

  /** Returns whether a file is left out. The last pattern that matches it or a folder decides. */
  public boolean contains(String path) {
    for (int i = rules.size() - 1; i >= 0; i--) {
      if (rules.get(i).isMatch(path, false)) {
        return rules.get(i).getResult();
      }
    }
    return false;
  }

  boolean isEmpty() {
    return rules.isEmpty();
  }

  @Override
  public String toString() {
    return rules.toString();
  }
}
