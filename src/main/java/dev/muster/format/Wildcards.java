package dev.muster.format;

/** Matches patterns in which {@code *} stands for any text, including slashes. */
public final class Wildcards {
  private Wildcards() {}

  /**
   * Returns whether the whole text matches. The part between two asterisks is matched at its first
   * occurrence. That needs no backtracking, so no pattern can make the match slow.
   */
  public static boolean matches(String pattern, String text) {
    String[] parts = pattern.split("\\*", -1);
    if (parts.length == 1 || !text.startsWith(parts[0])) {
      return pattern.equals(text);
    }
    int end = parts[0].length();
    for (int i = 1; i < parts.length - 1; i++) {
      int start = text.indexOf(parts[i], end);
      if (start < 0) {
        return false;
      }
      end = start + parts[i].length();
    }
    return text.substring(end).endsWith(parts[parts.length - 1]);
  }
}
