package dev.muster.protocol.zookeeper;

/** How long a watch stays, and what it sees; one client may have several on a path. */
final class WatchMode {
  /** Until it has fired once. */
  static final int ONCE = 1;

  /** Until it is removed. */
  static final int PERSISTENT = 2;

  /** Until it is removed, and for all below the path as well. */
  static final int RECURSIVE = 4;

  static final int ANY = ONCE | PERSISTENT | RECURSIVE;

  private WatchMode() {}
}
