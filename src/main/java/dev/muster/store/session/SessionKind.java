package dev.muster.store.session;

import dev.muster.store.core.Session;

/**
 * The kinds of session that the server treats differently. The log has no field for the kind, so it
 * is stored as a prefix of the session's owner. A client can choose any owner, so a kind must never
 * grant a permission.
 */
public enum SessionKind {
  /** A ZooKeeper client's session, whose expiry is rounded up to ZooKeeper's tick. */
  ZOOKEEPER("ZooKeeper client at "),
  /** Any other session. */
  PLAIN("");

  private final String ownerPrefix;

  SessionKind(String ownerPrefix) {
    this.ownerPrefix = ownerPrefix;
  }

  public static SessionKind of(Session session) {
    return session.owner().startsWith(ZOOKEEPER.ownerPrefix) ? ZOOKEEPER : PLAIN;
  }

  /** Returns the owner to store in a client's session of this kind. */
  public String owner(String client) {
    return ownerPrefix + client;
  }
}
