package dev.muster.config.history;

import dev.muster.config.history.Releases.Release;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The releases of an item that stand, newest first. A rollback continues with the release that it
 * restored, so the releases in between are rolled back. A rename among them stands if the rollback
 * has only restored the content.
 */
public record Lineage(List<Release> releases) {
  /** Returns the lineage of an item as it is now. It ends early if releases have been pruned. */
  public static Lineage of(State state, String namespace, String item) {
    List<Release> standing = new ArrayList<>();
    long next = Long.MAX_VALUE;
    for (Release at : Releases.newestFirst(state, namespace, item).toList()) {
      if (at.number() <= next || (at.otherName() != null && keepsName(standing.getLast()))) {
        standing.add(at);
        next = Math.min(next, parent(at));
      }
    }
    return new Lineage(standing);
  }

  private static boolean keepsName(Release release) {
    return !release.isRollback() || (!release.isDeletion() && release.otherName() == null);
  }

  /** Returns the number of the release that stands before this one, or 0. */
  private static long parent(Release release) {
    if (!release.isRollback()) {
      return release.number() - 1;
    }
    // An item whose history was evicted starts again at 1, below an origin in an open request.
    long restored = release.isDeletion() ? release.origin() - 1 : release.origin();
    return Math.min(restored, release.number() - 1);
  }

  /** Returns whether a release of this item has not been rolled back. */
  public boolean includes(Release release) {
    return undoneBy(release) == null;
  }

  /** Returns the rollback that undid a release, or null if the release stands. */
  public @Nullable Release undoneBy(Release release) {
    if (releases.stream().anyMatch(at -> at.number() == release.number())) {
      return null;
    }
    for (Release at : releases) {
      if (at.number() > release.number() && parent(at) < release.number()) {
        return at;
      }
    }
    return null;
  }

  /**
   * Returns the newest change that stands after a release and neither repeats it nor rolls back to
   * it or to a later one, or null.
   */
  public @Nullable Release changeAfter(Release release) {
    return releases.stream()
        .filter(at -> at.number() > release.number() && at.origin() < release.number())
        .filter(at -> !at.repeats(release))
        .findFirst()
        .orElse(null);
  }
}
