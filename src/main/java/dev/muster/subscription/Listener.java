package dev.muster.subscription;

import org.jspecify.annotations.Nullable;

/**
 * One request that follows configuration, from when it comes until it is forgotten. What it follows
 * and what its client has stays as it came: the next request says it anew.
 */
final class Listener {
  final ClientIdentity identity;
  final Kind kind;
  final String query;
  final Followed followed;
  private final long toldBefore;
  private volatile long told = Slot.NONE;
  private volatile boolean connected = true;
  private volatile long heardAt;

  /**
   * @param before the client's last request of the kind, which this one takes the place of
   */
  Listener(
      ClientIdentity identity,
      Kind kind,
      String query,
      Followed followed,
      @Nullable Listener before,
      long now) {
    this.identity = identity;
    this.kind = kind;
    this.query = query;
    this.followed = followed;
    this.toldBefore = before == null ? Slot.NONE : before.told();
    this.heardAt = now;
  }

  void told(long revision) {
    told = revision;
  }

  /** It is over; whether its client is expected back: it was answered, and asks again. */
  boolean leaves(long now) {
    connected = false;
    heardAt = now;
    return kind == Kind.POLL && told != Slot.NONE;
  }

  boolean isConnected() {
    return connected;
  }

  long heardAt() {
    return heardAt;
  }

  private long told() {
    return Math.max(told, toldBefore);
  }

  boolean isMany() {
    return !(followed instanceof Followed.One);
  }

  boolean isPrefix() {
    return followed instanceof Followed.One one && one.isPrefix();
  }

  /**
   * Whether it has all that there is, for certain: one for many waits only while nothing differs.
   */
  boolean hasAll() {
    return isMany() && connected && told == Slot.NONE;
  }

  /** The revision that it has of something: what it said, or what a stream was sent. */
  long has(int index) {
    return Standing.has(kind, followed.revision(index), told());
  }

  /**
   * Whether it has something older than what is there.
   *
   * @param current the revision of what is there; 0 if it is gone
   * @param present where that was looked at: the client may have newer already
   */
  boolean isBehind(int index, long current, Present present) {
    if (hasAll()) {
      return false;
    }
    long has = has(index);
    boolean saysWhatItHas =
        kind == Kind.POLL && !isPrefix() && followed.revision(index) != Followed.UNSAID;
    // What was deleted is no newer revision, but it is another.
    boolean isOther = saysWhatItHas ? has != current && has <= present.newest() : has < current;
    return isOther && (isPrefix() || !present.isOfRollout(followed.path(index), has));
  }

  Standing standing(int index, long now, String node) {
    return new Standing(
        identity,
        kind,
        query,
        followed.revision(index),
        told(),
        connected,
        Math.max(0, now - heardAt),
        node);
  }
}
