package dev.muster.subscription;

import dev.muster.subscription.ClientSummary.TargetType;

/**
 * An immutable copy of a {@link ClientWatch}. Every listing is computed from such copies, so that
 * it holds no lock while it works.
 *
 * @param targets the watched paths, each with the revision that the client has confirmed
 * @param isCurrent whether the client counts as up to date, whatever its revisions are
 */
record WatchState(
    ClientWatch.Key key,
    ClientIdentity identity,
    WatchKind kind,
    WatchTargets targets,
    long sent,
    boolean connected,
    long idleMillis,
    boolean isCurrent) {

  Role role() {
    return key.role();
  }

  TargetType type() {
    return key.type();
  }

  /** Returns the client's revision of a target, or 0 if it has none. */
  long heldRevision(int index) {
    return Math.max(0, SubscriberStatus.heldRevision(kind, targets.revision(index), sent));
  }

  /** Checks whether the client lacks what this node serves of a target at its current revision. */
  boolean isBehind(int index, long current, RevisionView view) {
    long held = heldRevision(index);
    if (isCurrent || held == current) {
      return false;
    }
    if (type() != TargetType.ITEM) {
      return held < current;
    }
    // A poll names the item's own revision, which also reveals a deletion or an ended canary. Other
    // clients were up to date as of their revision, and so is one that is ahead of this node.
    boolean isExact =
        kind == WatchKind.POLL && targets.revision(index) != WatchTargets.UNKNOWN_REVISION;
    return held <= (isExact ? view.state().revision() : current)
        && view.isBehind(targets.path(index), held);
  }

  SubscriberStatus status(int index, String node) {
    return new SubscriberStatus(
        identity, kind, key.query(), targets.revision(index), sent, connected, idleMillis, node);
  }
}
