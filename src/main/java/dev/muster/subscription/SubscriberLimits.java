package dev.muster.subscription;

/** The limits on tracking subscribers and listeners. All counts are per node. */
public final class SubscriberLimits {
  public static final int CLIENT_LENGTH_MAX = 128;

  /** A longer address, user agent or query is truncated and ends in a hash. */
  public static final int TEXT_LENGTH_MAX = 128;

  static final int PER_SERVICE_MAX = 20_000;
  static final int PER_NODE_MAX = 100_000;
  static final int LISTENERS_MAX = 100_000;
  static final int DRAIN_CHECKS_MAX = 256;

  /** How long a disconnected client is retained. This is longer than any poll waits. */
  static final long RETENTION_MILLIS = 65_000;

  /** The subscribers listed in one response. Those beyond the limit are only counted. */
  static final int LISTED_MAX = 1_000;

  /** The unconfirmed subscribers listed in the response to a drain check. */
  static final int UNCONFIRMED_LISTED_MAX = 256;

  /** The item paths retained between polls. Lists that clients share are not counted. */
  static final int IDLE_ITEMS_MAX = 1_000_000;

  /** The newly arrived clients announced to other nodes each second. */
  static final int ARRIVALS_MAX = 10_000;

  /** The watches listed for one client. */
  static final int CLIENT_SAMPLE_MAX = 20;

  /** The recent reads that are retained, one per client and target. Less on a small heap. */
  static final int READS_MAX = 100_000;

  static final int READS_PER_CLIENT_MAX = 1_000;

  /** The recent plain lookups, one per client and service. Less on a small heap. */
  static final int LOOKUPS_MAX = 20_000;

  /** A read of a longer path is not retained. */
  static final int READ_PATH_LENGTH_MAX = 512;

  /** How long a read is retained. Clients repeat theirs about every 30 seconds. */
  static final long READ_RETENTION_MILLIS = 5 * 60_000;

  /** The same for a client that reads only at startup. Its delivery records last as long. */
  static final long READ_ONCE_RETENTION_MILLIS = 24 * 60 * 60_000;

  /**
   * The memory charged for a subscriber or listener: about 700 bytes with its client, plus strings.
   */
  static final long ENTRY_BYTES = 1 << 10;

  private SubscriberLimits() {}
}
