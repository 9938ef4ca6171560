package dev.muster.subscription;

import dev.muster.subscription.ClientSummary.TargetType;
import org.jspecify.annotations.Nullable;

/**
 * One thing that a client watches or reads, across its requests. A request updates the watch in
 * place. Guarded by the monitor of its {@link Client}.
 */
abstract sealed class ClientWatch permits Subscriber, Listener, Reader, InstanceCache {
  static final long NONE = SubscriberStatus.NONE;

  /**
   * Matches a request with the watch of the client's previous request.
   *
   * @param path empty for a batch of items
   * @param variant whatever else must be equal
   */
  record Key(
      Role role,
      TargetType type,
      String path,
      WatchKind kind,
      String query,
      @Nullable Object variant) {}

  final Client client;
  final Key key;
  ClientIdentity identity;

  /** The revision that the client was sent. */
  long sent = NONE;

  /** The revision of a service that the client has confirmed. */
  long confirmed = NONE;

  /** When a request last arrived or ended. */
  long lastSeenMillis;

  private int openRequests;
  private boolean isAdmitted;

  ClientWatch(Client client, Key key) {
    this.client = client;
    this.key = key;
    this.identity = client.identity;
  }

  /** Returns when the watch expires, unless a request is open or another one arrives. */
  abstract long expiresAtMillis();

  /** Returns a copy that a query can use without the client's monitor. */
  WatchState state() {
    return state(key.kind(), WatchTargets.item(key.path(), confirmed), sent, false);
  }

  final WatchState state(WatchKind kind, WatchTargets targets, long newestSent, boolean isCurrent) {
    long idleMillis = Math.max(0, client.table.nowMillis() - lastSeenMillis);
    return new WatchState(
        key, identity, kind, targets, newestSent, isOpen(), idleMillis, isCurrent);
  }

  /** Checks whether a drain at a revision must wait for the client. */
  boolean mayHoldOlderThan(long revision) {
    return false;
  }

  void markSent(long revision) {
    sent = revision;
  }

  /** Called after a request has ended. */
  void ended() {}

  /** Called after the client's arrival on another node. */
  void moved() {}

  /** Called after the watch has left its client, or was not admitted. */
  void removed() {}

  final boolean isOpen() {
    return openRequests > 0;
  }

  /** Records that the client was heard from. */
  final void touch() {
    lastSeenMillis = client.table.nowMillis();
    client.reorder(this);
  }

  /**
   * Starts a request, which keeps the watch from expiring until the result is closed. The first one
   * adds the watch to its client, or is only counted if the watch would exceed a limit.
   */
  final Subscription open(ClientIdentity caller) {
    if (!isAdmitted) {
      WatchSet full = client.table.admit(this);
      if (full != null) {
        removed();
        return full.addUntracked();
      }
      isAdmitted = true;
      client.add(this);
    }
    identity = caller;
    openRequests++;
    touch();
    return new Request();
  }

  private final class Request implements Subscription {
    private boolean isClosed;

    @Override
    public void markSent(long revision) {
      synchronized (client) {
        ClientWatch.this.markSent(revision);
      }
    }

    @Override
    public void markCurrent(long revision) {
      synchronized (client) {
        confirmed = Math.max(confirmed, revision);
      }
    }

    @Override
    public void close() {
      synchronized (client) {
        if (!isClosed) {
          isClosed = true;
          openRequests--;
          touch();
          ended();
        }
      }
    }
  }
}
