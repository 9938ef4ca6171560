package dev.muster.config.restart;

import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Content;
import dev.muster.config.rollout.Rollout;
import dev.muster.store.core.State;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Recognizes rollbacks, and writes of the values from before an item's last change. */
public final class Undos {
  /** As for a Git revert. Processes may depend on a value that has been in use for longer. */
  private static final long REVERT_MILLIS_MAX = TimeUnit.DAYS.toMillis(1);

  /** The releases that are searched for earlier reverts. */
  private static final int REVERTS_MAX = 8;

  private Undos() {}

  /** Returns whether an item's latest release is an undo. */
  public static boolean isUndo(State state, String namespace, String item) {
    List<Release> all = releases(state, namespace, item);
    return !all.isEmpty()
        && (all.get(0).isRollback() || isRevert(new ValueDigest(state, namespace, item), all));
  }

  /** Returns whether a canary would be an undo if it were published. */
  public static boolean isUndo(State state, String namespace, Rollout canary) {
    return !canary.isDeletion()
        && undoes(
            new ValueDigest(state, namespace, canary.item()),
            Content.of(canary.content()),
            canary.content().stat().modifiedMillis(),
            releases(state, namespace, canary.item()));
  }

  private static boolean isRevert(ValueDigest digest, List<Release> newestFirst) {
    Release newest = newestFirst.get(0);
    return !newest.isDeletion()
        && undoes(
            digest,
            newest.itemContent(),
            newest.millis(),
            newestFirst.subList(1, newestFirst.size()));
  }

  /**
   * Returns whether content has the values from before the first of some releases, and that one is
   * a recent change. To repeat a change that was itself undone is no undo.
   */
  private static boolean undoes(
      ValueDigest digest, Content content, long millis, List<Release> earlier) {
    if (earlier.size() < 2 || earlier.get(0).isRollback() || earlier.get(1).isDeletion()) {
      return false;
    }
    Release undone = earlier.get(0);
    String values = digest.of(content);
    return millis - undone.millis() <= REVERT_MILLIS_MAX
        && values.equals(digest.of(earlier.get(1).itemContent()))
        && (undone.isDeletion() || !values.equals(digest.of(undone.itemContent())))
        && !isRevert(digest, earlier);
  }

  private static List<Release> releases(State state, String namespace, String item) {
    return Releases.newestFirst(state, namespace, item).limit(REVERTS_MAX).toList();
  }
}
