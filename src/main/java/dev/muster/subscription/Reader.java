package dev.muster.subscription;

import dev.muster.subscription.ClientSummary.TargetType;

/**
 * The latest read of one target by a client that does not confirm revisions, such as those of
 * Eureka and Spring Cloud Config. No drain waits for it: that takes an {@link InstanceCache}.
 */
final class Reader extends ClientWatch {
  /** Requests that are closer together belong to one round, even if they go to different nodes. */
  private static final long MOVED_IDLE_MILLIS_MIN = 5_000;

  /** A client that has waited once is listed as polling. */
  private WatchKind kind = WatchKind.READ;

  /** Whether the client has since read from another node, and so may have a newer revision. */
  private boolean hasMoved;

  private Reader(Client client, Key key) {
    super(client, key);
  }

  /** Registers a request, unless a new reader would exceed a limit. */
  static Subscription read(Client client, ClientIdentity caller, Key key, WatchKind kind) {
    Reader reader = (Reader) client.find(key);
    if (key.role() == Role.READER && (reader == null || reader.isBetweenRounds())) {
      client.table.addArrival(client);
    }
    if (reader == null) {
      if (client.count(key.role()) >= SubscriberLimits.READS_PER_CLIENT_MAX
          || key.path().length() > SubscriberLimits.READ_PATH_LENGTH_MAX) {
        return Subscription.NONE;
      }
      reader = new Reader(client, key);
    }
    reader.kind = kind == WatchKind.POLL ? kind : reader.kind;
    return reader.open(caller);
  }

  private boolean isBetweenRounds() {
    return !isOpen() && client.table.nowMillis() - lastSeenMillis >= MOVED_IDLE_MILLIS_MIN;
  }

  @Override
  void markSent(long revision) {
    sent = revision;
    hasMoved = false;
  }

  @Override
  void moved() {
    hasMoved |= isBetweenRounds();
  }

  @Override
  long expiresAtMillis() {
    return lastSeenMillis
        + (identity.protocol().equals(Protocols.SPRING)
            ? SubscriberLimits.READ_ONCE_RETENTION_MILLIS
            : SubscriberLimits.READ_RETENTION_MILLIS);
  }

  @Override
  WatchState state() {
    var target = new WatchTargets.Single(key.path(), NONE, key.type() == TargetType.PREFIX);
    // A waiting request would have returned if its target had changed.
    return state(kind, target, sent, isOpen() || hasMoved);
  }
}
