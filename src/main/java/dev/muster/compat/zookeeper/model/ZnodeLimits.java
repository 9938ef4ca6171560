package dev.muster.compat.zookeeper.model;

/** The limits that apply to znodes in addition to those of the tree. */
public final class ZnodeLimits {
  /** How long a client that is ahead of this node waits for it to catch up. */
  public static final long CATCH_UP_MILLIS_MAX = 2_000;

  /** The limit per connection, applied separately to data watches and child watches. */
  public static final int WATCHED_PATHS_MAX = 500_000;

  /** More rules would not fit in a node's attributes. */
  static final int ACL_RULES_MAX = 512;

  /** A client's ACL identities are replicated with each of its writes. */
  static final int CREDENTIALS_MAX = 32;

  static final int CREDENTIAL_BYTES_MAX = 512;
  static final int INSTANCE_BYTES_MAX = 16 << 10;

  /** ZooKeeper stores a TTL in 40 bits. */
  public static final long TTL_MILLIS_MAX = (1L << 40) - 1;

  private ZnodeLimits() {}
}
