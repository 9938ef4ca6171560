package dev.muster.store.replicated;

/**
 * The size of a node's data disk.
 *
 * @param freeBytes the space available to this process
 */
public record DiskUsage(long bytes, long freeBytes) {}
