package dev.muster.gitsource.git;

import org.jspecify.annotations.Nullable;

/**
 * A commit, with its text shortened for display.
 *
 * @param tree the id of the source's folder, which is the same in commits that do not change it
 * @param author as {@code Name <address>}
 */
public record Commit(String id, String tree, String author, String subject, long timeMillis) {
  public boolean hasFilesOf(@Nullable Commit other) {
    return other != null && tree.equals(other.tree);
  }

  /** Returns a copy whose files differ from those of every fetched commit. */
  public Commit withoutTree() {
    return new Commit(id, "", author, subject, timeMillis);
  }
}
