package dev.muster.config.history;

import org.jspecify.annotations.Nullable;

/** The move of the item or folder {@code from}, with everything below it, to {@code to}. */
public record Renaming(String from, String to) {
  /** Returns whether an item has one of the old names. */
  public boolean moves(String item) {
    return isAtOrUnder(item, from);
  }

  /** Returns whether an item has one of the old or new names. */
  public boolean touches(String item) {
    return moves(item) || isAtOrUnder(item, to);
  }

  /** Returns the new name of an item that this {@link #moves}. */
  public String newName(String item) {
    return to + item.substring(from.length());
  }

  /** Returns the name that any item has after the rename. */
  public String apply(String item) {
    return moves(item) ? newName(item) : item;
  }

  /** Returns the old name of an item that has one of the new names, or else null. */
  @Nullable String oldName(String item) {
    return isAtOrUnder(item, to) ? from + item.substring(to.length()) : null;
  }

  private static boolean isAtOrUnder(String item, String folder) {
    return item.equals(folder) || item.startsWith(folder + '/');
  }
}
