package dev.muster.protocol.zookeeper;

import dev.muster.store.memory.Heap;

/** The fixed limits of connections. {@link ZooKeeperSettings} has the configurable ones. */
public final class ZooKeeperLimits {
  public static final int TICK_MILLIS_MIN = 100;
  public static final int TICK_MILLIS_MAX = 60_000;
  public static final int FRAME_BYTES_MIN = 1 << 10;

  /** Roughly the state machine's maximum transaction size. */
  public static final int FRAME_BYTES_MAX = 2 << 20;

  public static final int SESSION_TICKS_MIN = 2;
  public static final int SESSION_TICKS_MAX = 20;

  /** Outstanding requests per connection at which reading pauses. */
  public static final int OUTSTANDING_MAX = 1_000;

  private static final int BUFFERED_BYTES_MAX = 4 << 20;

  /**
   * The maximum size of a multi-read response, in which each read can return a node's full data.
   */
  public static final int MULTI_READ_BYTES_MAX = 16 << 20;

  /** Buffered output above which a client that is not reading is disconnected. */
  public static final int UNREAD_BYTES_MAX = 64 << 20;

  /** A connection must establish a session within this time. */
  public static final long HANDSHAKE_MILLIS_MAX = 10_000;

  /** A node that has had no leader for this long disconnects its clients. */
  public static final long LEADERLESS_MILLIS_MAX = 2_000;

  private ZooKeeperLimits() {}

  /** Returns the size of a connection's requests, or of its output, at which reading pauses. */
  static long bufferedBytesMax() {
    return Math.min(BUFFERED_BYTES_MAX, Heap.CONNECTION_BUFFER_BYTES);
  }
}
