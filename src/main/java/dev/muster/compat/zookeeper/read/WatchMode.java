package dev.muster.compat.zookeeper.read;

/** Bit flags for a client's watches on one path. */
final class WatchMode {
  static final int ONCE = 1;
  static final int PERSISTENT = 2;

  /** Persistent, and includes all descendants. */
  static final int RECURSIVE = 4;

  static final int ANY = ONCE | PERSISTENT | RECURSIVE;

  private WatchMode() {}
}
