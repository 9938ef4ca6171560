package dev.muster.store.replicated;

/**
 * The size of a node's data disk.
 *
 * @param freeBytes the space available to this process
 */
public record DiskUsage(long bytes, long freeBytes) {
  /** The reserve of the Raft log, and room for one more of its segments. */
  public static final long WRITABLE_BYTES_MIN = (256L + 16) << 20;

  /** Returns whether the node is about to refuse writes, or already does. */
  public boolean isFull() {
    return freeBytes < WRITABLE_BYTES_MIN;
  }
}
