package dev.muster.boot.observe;

/** Work that needs the cluster, and that a node must finish before it is ready. */
public interface StartupTask {
  /** Returns whether the work is done. Once it is, it stays done. Does not block. */
  boolean isDone();
}
