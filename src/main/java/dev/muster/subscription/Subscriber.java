package dev.muster.subscription;

import org.jspecify.annotations.Nullable;

/**
 * A client's subscription to a service. A drain waits until the client has confirmed the change
 * with a later request. Sending confirms nothing, because the response may be lost.
 */
final class Subscriber extends ClientWatch {
  private long firstSent = NONE;

  /** Whether the client has said that it no longer uses the service. */
  private boolean hasLeft;

  private Subscriber(Client client, Key key) {
    super(client, key);
  }

  /** Registers a request, or only counts it if a new subscriber would exceed a limit. */
  static Subscription subscribe(Client client, ClientIdentity caller, Key key, long revision) {
    Subscriber previous = previous(client, key, revision);
    Subscriber subscriber = previous == null ? new Subscriber(client, key) : previous;
    subscriber.hasLeft = false;
    // A request without a revision confirms nothing: the previous response may have been lost.
    if (revision != NONE) {
      subscriber.confirmed = revision;
    }
    Subscription request = subscriber.open(caller);
    if (revision != NONE) {
      InstanceCache.removeSubscribed(client, caller, key.path());
    }
    return request;
  }

  private static @Nullable Subscriber previous(Client client, Key key, long revision) {
    if (client.identity.client() != null) {
      return (Subscriber) client.find(key);
    }
    IdleSubscribers idle = client.idleSubscribers.get(key);
    return idle == null || revision == NONE ? null : idle.take(revision);
  }

  /** A client that has never confirmed cannot have data older than its first response. */
  @Override
  boolean mayHoldOlderThan(long revision) {
    if (hasLeft) {
      return false;
    }
    if (confirmed != NONE) {
      return confirmed < revision;
    }
    return firstSent == NONE ? isOpen() : firstSent < revision;
  }

  @Override
  void markSent(long revision) {
    firstSent = firstSent == NONE ? revision : firstSent;
    sent = Math.max(sent, revision);
  }

  /** Stops drains from waiting for the client, until its next request. */
  void leave() {
    hasLeft = true;
    client.reorder(this);
  }

  @Override
  void ended() {
    if (identity.client() == null) {
      client.idleSubscribers.computeIfAbsent(key, absent -> new IdleSubscribers()).add(this);
    }
  }

  @Override
  void removed() {
    hasLeft = true;
  }

  @Override
  long expiresAtMillis() {
    boolean hasNoData = hasLeft || (confirmed == NONE && sent == NONE);
    return lastSeenMillis + (hasNoData ? 0 : SubscriberLimits.RETENTION_MILLIS);
  }
}
