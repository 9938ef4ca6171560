package dev.muster.protocol.zookeeper;

/** The fixed limits of connections. {@link ZooKeeperSettings} has the configurable ones. */
public final class ZooKeeperLimits {
  public static final int TICK_MILLIS_MIN = 100;
  public static final int TICK_MILLIS_MAX = 60_000;
  public static final int FRAME_BYTES_MIN = 1 << 10;

  /** What a transaction of the core can hold, roughly. */
  public static final int FRAME_BYTES_MAX = 2 << 20;

  public static final int SESSION_TICKS_MIN = 2;
  public static final int SESSION_TICKS_MAX = 20;

  /** Requests of one connection that wait for their answers; no more are read then. */
  public static final int OUTSTANDING_MAX = 1_000;

  /** Answers that the socket does not take yet; no more requests are read then. */
  public static final int UNSENT_BYTES_MAX = 4 << 20;

  /** What one request of several reads may be answered with, which can be a node's data each. */
  public static final int SEVERAL_READS_BYTES_MAX = 16 << 20;

  /** What may wait for a client that does not read; then its connection ends. */
  public static final int UNREAD_BYTES_MAX = 64 << 20;

  /** A connection has to be a session's within this time. */
  public static final long HANDSHAKE_MILLIS_MAX = 10_000;

  /** A node that knows of no leader for so long sends its clients away. */
  public static final long LEADERLESS_MILLIS_MAX = 2_000;

  private ZooKeeperLimits() {}
}
