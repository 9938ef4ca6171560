package dev.muster.bridge.engine;

/** Matches the patterns in a bridge's settings, in which {@code *} stands for any text. */
final class Globs {
  private Globs() {}

  /**
   * Returns whether a name matches a pattern. The text between two asterisks is matched at its
   * first occurrence. That needs no backtracking, so no pattern can make the match slow.
   */
  static boolean matches(String glob, String name) {
    String[] parts = glob.split("\\*", -1);
    if (parts.length == 1 || !name.startsWith(parts[0])) {
      return glob.equals(name);
    }
    int from = parts[0].length();
    for (int i = 1; i < parts.length - 1; i++) {
      int found = name.indexOf(parts[i], from);
      if (found < 0) {
        return false;
      }
      from = found + parts[i].length();
    }
    return name.substring(from).endsWith(parts[parts.length - 1]);
  }
}
