package dev.muster.config.delivery;

import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.HashMap;
import java.util.Map;

/**
 * What one state serves of an item. It has the one definition of "behind", which the statuses of
 * processes and the lists of reports, listeners and clients all use. Not thread-safe.
 */
public final class ServedItem {
  private final State state;
  private final Path path;
  private final Map<Long, Boolean> behindByRevision = new HashMap<>();

  /** Takes an item's {@link Configs#path}. The item need not exist. */
  public ServedItem(State state, Path path) {
    this.state = state;
    this.path = path;
  }

  /**
   * Checks whether a client with a revision has neither the published content nor the canary. A
   * halted canary is no longer served, and a revision that the history has dropped counts as other
   * content.
   *
   * @param revision 0 if the client has no copy
   */
  public boolean isBehind(long revision) {
    return behindByRevision.computeIfAbsent(revision, held -> !isServed(held));
  }

  private boolean isServed(long revision) {
    if (revision == Configs.revision(state, path)) {
      return true;
    }
    return revision > 0
        && (revision == Rollouts.revision(state, path) || hasPublishedContent(revision));
  }

  /** A client that compares contents does not load a release that repeats what it has. */
  private boolean hasPublishedContent(long revision) {
    Node item = Configs.asItem(state.tree().find(path));
    Releases.Release release =
        Releases.withContentOf(state, path.segment(1), Configs.name(path), revision);
    return item != null
        && release != null
        && !release.isDeletion()
        && release.content().equals(item.data());
  }
}
