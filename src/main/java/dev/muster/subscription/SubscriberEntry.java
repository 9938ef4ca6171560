package dev.muster.subscription;

/** One subscriber of a service, across its requests. Guarded by its {@link SubscriberTable}. */
final class SubscriberEntry {
  private static final long NONE = SubscriberStatus.NONE;

  final ClientIdentity identity;
  final WatchKind kind;
  final String query;
  long confirmed = NONE;
  long firstSent = NONE;
  long sent = NONE;
  int openRequests;
  long lastSeenMillis;

  /** Whether the client has said that it no longer uses the service. */
  boolean hasLeft;

  SubscriberEntry(ClientIdentity identity, WatchKind kind, String query) {
    this.identity = identity;
    this.kind = kind;
    this.query = query;
  }

  /**
   * Checks whether the client may still use data older than a revision. A client that has never
   * confirmed cannot have data older than the first response that it was sent.
   */
  boolean mayHoldOlderThan(long revision) {
    if (hasLeft) {
      return false;
    }
    if (confirmed != NONE) {
      return confirmed < revision;
    }
    return firstSent == NONE ? openRequests > 0 : firstSent < revision;
  }

  boolean isExpired(long nowMillis) {
    boolean hasNoData = hasLeft || (confirmed == NONE && sent == NONE);
    return openRequests == 0
        && (hasNoData || nowMillis - lastSeenMillis >= SubscriberLimits.RETENTION_MILLIS);
  }

  SubscriberStatus status(long nowMillis, String node) {
    long idleMillis = Math.max(0, nowMillis - lastSeenMillis);
    return new SubscriberStatus(
        identity, kind, query, confirmed, sent, openRequests > 0, idleMillis, node);
  }
}
