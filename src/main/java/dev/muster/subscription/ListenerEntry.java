package dev.muster.subscription;

import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One request that watches configuration. Its targets and the client's revisions never change: the
 * client's next request replaces the entry. Scans read it without a lock.
 */
final class ListenerEntry {
  private static final long NONE = SubscriberStatus.NONE;

  final ClientIdentity identity;
  final WatchKind kind;
  final String query;
  final WatchTargets targets;
  final AtomicBoolean connected = new AtomicBoolean(true);
  volatile long sent = NONE;
  volatile long lastSeenMillis;

  /** The newest revision sent in response to the requests that this one replaces. */
  private final long sentEarlier;

  ListenerEntry(
      ClientIdentity identity,
      WatchKind kind,
      String query,
      WatchTargets targets,
      @Nullable ListenerEntry previous,
      long nowMillis) {
    this.identity = identity;
    this.kind = kind;
    this.query = query;
    this.targets = targets;
    this.sentEarlier = previous == null ? NONE : previous.newestSent();
    this.lastSeenMillis = nowMillis;
  }

  private long newestSent() {
    return Math.max(sent, sentEarlier);
  }

  /** Checks for a waiting batch poll, which waits only while all its items are up to date. */
  boolean isWaitingBatch() {
    return targets.isBatch() && connected.get() && sent == NONE;
  }

  long heldRevision(int index) {
    return SubscriberStatus.heldRevision(kind, targets.revision(index), newestSent());
  }

  /** Checks whether the client's copy of a target is neither the current one nor the canary. */
  boolean isBehind(int index, long current, RevisionView view) {
    if (isWaitingBatch()) {
      return false;
    }
    long held = heldRevision(index);
    boolean isPrefix = targets.isPrefix();
    boolean comparesExactly =
        kind == WatchKind.POLL
            && !isPrefix
            && targets.revision(index) != WatchTargets.UNKNOWN_REVISION;
    // An exact revision also reveals a deletion, where the current revision is 0. A client that is
    // ahead of this node's state is not behind.
    boolean differs =
        comparesExactly ? held != current && held <= view.state().revision() : held < current;
    return differs && (isPrefix || !view.isCanary(targets.path(index), held));
  }

  SubscriberStatus status(int index, RevisionView view) {
    long confirmed = targets.revision(index);
    long idleMillis = Math.max(0, view.nowMillis() - lastSeenMillis);
    return new SubscriberStatus(
        identity, kind, query, confirmed, newestSent(), connected.get(), idleMillis, view.node());
  }
}
