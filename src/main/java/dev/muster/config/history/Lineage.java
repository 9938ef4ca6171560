package dev.muster.config.history;

import dev.muster.config.history.Releases.Release;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The releases of an item that stand, newest first. A rollback continues with the release that it
 * restored, so the releases in between are rolled back.
 */
public record Lineage(List<Release> releases) {
  /** Returns the lineage of an item as it is now. It ends early if releases have been pruned. */
  public static Lineage of(State state, String namespace, String item) {
    return from(state, namespace, item, Releases.latest(state, namespace, item));
  }

  /** Returns the lineage that an item had with one of its releases. */
  public static Lineage from(State state, String namespace, String item, @Nullable Release head) {
    List<Release> releases = new ArrayList<>();
    for (Release at = head; at != null; at = Releases.find(state, namespace, item, parent(at))) {
      releases.add(at);
    }
    return new Lineage(releases);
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
    for (Release at : releases) {
      if (at.number() > release.number() && parent(at) < release.number()) {
        return at;
      }
    }
    return null;
  }

  /**
   * Returns the newest change that stands after a release and is neither a rollback nor a
   * repetition of it, or null.
   */
  public @Nullable Release changeAfter(Release release) {
    return releases.stream()
        .filter(at -> at.number() > release.number() && !at.isRollback() && !at.repeats(release))
        .findFirst()
        .orElse(null);
  }
}
