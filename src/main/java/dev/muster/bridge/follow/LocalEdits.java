package dev.muster.bridge.follow;

import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Configs;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the items that have been edited on Muster since they last matched their keys.
 *
 * <p>The {@link FollowRecord} has a mark for each followed item, with the item's {@link #version}
 * at such a match. The item is unedited if it still has that version, or if the bridge wrote its
 * latest release.
 *
 * @param pending the items in the backlog, which only a region has
 */
record LocalEdits(
    State state, FollowPlan.Target target, Map<String, Long> marks, Set<String> pending) {
  static LocalEdits ofServer(State state, FollowPlan.Target target) {
    return new LocalEdits(
        state, target, FollowRecord.find(state, target.recordId()).marks(), Set.of());
  }

  static LocalEdits ofRegion(State state, FollowPlan.Target target) {
    FollowRecord record = FollowRecord.find(state, target.recordId());
    Set<String> pending = target.backlogUpdate(state).applyTo(record.backlog()).items();
    return new LocalEdits(state, target, record.marks(), pending);
  }

  boolean isEdited(String item) {
    long version = version(item);
    Long mark = marks.get(item);
    boolean isAtMark = mark != null && mark == version;
    boolean hasNeverExisted = version == 0 && (mark == null || mark <= 0);
    return !isAtMark
        && !hasNeverExisted
        && !isWrittenByBridge(item, version)
        && !isRolledBack(item);
  }

  /**
   * Returns whether the latest change of an item is the rollback of a region's change. That is not
   * an edit: the backlog keeps the item as it is, but only until the region changes it.
   */
  private boolean isRolledBack(String item) {
    Release latest = pending.contains(item) ? latestRelease(item) : null;
    return latest != null && latest.isRollback() && latest.revision() == Math.abs(version(item));
  }

  /** Returns whether this bridge published the release that gave an item its version. */
  private boolean isWrittenByBridge(String item, long version) {
    Release latest = latestRelease(item);
    return latest != null
        && latest.revision() == Math.abs(version)
        && latest.publication().author().equals(target.author());
  }

  /**
   * Returns the revision that last changed an item. The result is negative if that change was a
   * deletion, and 0 if the item neither exists nor has a history.
   */
  long version(String item) {
    Node node = Configs.find(state, target.namespace(), item);
    if (node != null) {
      return node.stat().modifiedRevision();
    }
    Release deletion = latestRelease(item);
    return deletion == null ? 0 : -deletion.revision();
  }

  private @Nullable Release latestRelease(String item) {
    return Releases.at(state, target.namespace(), item, Long.MAX_VALUE);
  }
}
