package dev.muster.subscription;

import dev.muster.store.memory.Heap;
import dev.muster.subscription.ClientSummary.TargetType;
import org.jspecify.annotations.Nullable;

/**
 * A poll or stream of configuration, however many items it watches. It has at most one open
 * request. A poll that got a response stays until the client's next poll takes it over.
 */
final class Listener extends ClientWatch {
  /** A client that polls again sooner than this cannot have used another node in between. */
  private static final long SAME_NODE_MILLIS = 100;

  private WatchTargets targets;

  /** The newest revision sent in response to the client's earlier polls. */
  private long sentEarlier = NONE;

  /** The list of paths that this listener has charged to the memory budget. */
  private @Nullable Object chargedPaths;

  /** The paths that this listener counts against the limit on those kept between polls. */
  private int idleItems;

  private Listener(Client client, Key key, WatchTargets targets) {
    super(client, key);
    this.targets = targets;
  }

  /** Registers a request, or only counts it if it would exceed a limit. */
  static Subscription listen(
      Client client, ClientIdentity caller, WatchKind kind, String query, WatchTargets targets) {
    ClientTable table = client.table;
    Key key = key(caller, kind, query, targets);
    // The newest idle listener is taken, so that one whose client is gone can grow old and expire.
    Listener previous = client.find(key) instanceof Listener last && !last.isOpen() ? last : null;
    Listener listener = previous == null ? new Listener(client, key, targets) : previous;
    if (!listener.retarget(targets)) {
      if (previous != null) {
        client.remove(previous);
      }
      return table.all(Role.LISTENER).addUntracked();
    }
    if (caller.client() != null
        && (previous == null || table.nowMillis() - previous.lastSeenMillis >= SAME_NODE_MILLIS)) {
      table.addArrival(client);
    }
    return listener.open(caller);
  }

  /** A named client's batch polls replace each other even if their items differ. */
  private static Key key(
      ClientIdentity caller, WatchKind kind, String query, WatchTargets targets) {
    TargetType type = targets.isPrefix() ? TargetType.PREFIX : TargetType.ITEM;
    if (!targets.isBatch()) {
      return new Key(Role.LISTENER, type, targets.path(0), kind, query, null);
    }
    Integer paths = caller.client() == null ? targets.pathsHash() : null;
    return new Key(Role.LISTENER, type, "", kind, query, paths);
  }

  /** Takes a new request's targets. Returns false if their paths do not fit the memory budget. */
  private boolean retarget(WatchTargets next) {
    Object paths = next.sharedPaths();
    if (paths != chargedPaths) {
      long bytes = next.bytes();
      if (bytes > 0 && !Heap.CLIENTS.tryShare(paths, bytes)) {
        return false;
      }
      releasePaths();
      chargedPaths = bytes > 0 ? paths : null;
    }
    setIdleItems(0);
    targets = next;
    sentEarlier = Math.max(sent, sentEarlier);
    sent = NONE;
    return true;
  }

  @Override
  void ended() {
    if (key.kind() != WatchKind.POLL || sent == NONE) {
      client.remove(this);
    } else if (setIdleItems(targets.unsharedPathCount()) > SubscriberLimits.IDLE_ITEMS_MAX) {
      client.remove(this);
      client.table.all(Role.LISTENER).addUntracked().close();
    }
  }

  /** An anonymous listener stays, because its client's address may have others behind it. */
  @Override
  void moved() {
    if (identity.client() != null) {
      client.remove(this);
    }
  }

  @Override
  void removed() {
    setIdleItems(0);
    releasePaths();
  }

  /** Changes this listener's part of the node's idle items, and returns their total. */
  private int setIdleItems(int count) {
    int growth = count - idleItems;
    idleItems = count;
    return client.table.idleItems.addAndGet(growth);
  }

  private void releasePaths() {
    if (chargedPaths != null) {
      Heap.CLIENTS.unshare(chargedPaths);
    }
  }

  @Override
  long expiresAtMillis() {
    return lastSeenMillis + SubscriberLimits.RETENTION_MILLIS;
  }

  @Override
  WatchState state() {
    // A batch poll waits only while all its items are up to date.
    boolean isWaitingBatch = targets.isBatch() && isOpen() && sent == NONE;
    return state(key.kind(), targets, Math.max(sent, sentEarlier), isWaitingBatch);
  }
}
