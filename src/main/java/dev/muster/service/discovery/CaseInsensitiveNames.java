package dev.muster.service.discovery;

import dev.muster.store.core.Node;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds child names case-insensitively, without scanning all children. */
final class CaseInsensitiveNames {
  private CaseInsensitiveNames() {}

  /** Returns the names of a node's children that differ from the text at most in case. */
  static List<String> find(@Nullable Node parent, String text) {
    if (parent == null) {
      return List.of();
    }
    List<String> prefixes = List.of("");
    for (int i = 0; i < text.length() && !prefixes.isEmpty(); i++) {
      char upper = Character.toUpperCase(text.charAt(i));
      char lower = Character.toLowerCase(text.charAt(i));
      List<String> longer = new ArrayList<>();
      for (String prefix : prefixes) {
        for (String candidate :
            upper == lower ? List.of(prefix + lower) : List.of(prefix + upper, prefix + lower)) {
          String next = parent.children().ceilingKey(candidate);
          if (next != null && next.startsWith(candidate)) {
            longer.add(candidate);
          }
        }
      }
      prefixes = longer;
    }
    return prefixes.stream().filter(parent.children()::containsKey).toList();
  }
}
