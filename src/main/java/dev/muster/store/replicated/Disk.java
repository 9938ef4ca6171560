package dev.muster.store.replicated;

/**
 * The disk that holds a node's data.
 *
 * @param freeBytes what this process may still write there
 */
public record Disk(long bytes, long freeBytes) {}
