package dev.muster.subscription;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * One node's view of a subscriber or listener.
 *
 * @param query distinguishes a client's subscriptions to the same path
 * @param confirmed the revision that the client confirmed, or {@link #NONE}
 * @param sent the newest revision sent to the client, or {@link #NONE}
 * @param connected whether the client has an open request
 * @param idleMillis the time since a request of the client last arrived or ended
 */
public record SubscriberStatus(
    ClientIdentity identity,
    WatchKind kind,
    String query,
    long confirmed,
    long sent,
    boolean connected,
    long idleMillis,
    String node) {
  static final long NONE = -1;

  static final Comparator<SubscriberStatus> BY_CLIENT =
      Comparator.comparing((SubscriberStatus status) -> String.valueOf(status.identity.client()))
          .thenComparing(status -> status.identity.address());

  static final Comparator<SubscriberStatus> OLDEST_FIRST =
      Comparator.comparingLong(SubscriberStatus::confirmed).thenComparing(BY_CLIENT);

  /** Identifies a named client's subscription on every node. */
  record Key(String client, WatchKind kind, String query) {}

  /** Returns null for an anonymous client, which cannot be recognized on another node. */
  @Nullable Key key() {
    String client = identity.client();
    return client == null ? null : new Key(client, kind, query);
  }

  long heldRevision() {
    return heldRevision(kind, confirmed, sent);
  }

  /** Returns the revision that a poll confirmed, or else the newest that the client was sent. */
  static long heldRevision(WatchKind kind, long confirmed, long sent) {
    return kind == WatchKind.STREAM || confirmed < 0 ? Math.max(confirmed, sent) : confirmed;
  }

  /** Returns the more recent of two statuses of a client. An open request takes precedence. */
  SubscriberStatus newer(SubscriberStatus other) {
    boolean isNewer = connected == other.connected ? idleMillis <= other.idleMillis : connected;
    return isNewer ? this : other;
  }
}
