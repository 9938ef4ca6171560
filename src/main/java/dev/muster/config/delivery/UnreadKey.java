package dev.muster.config.delivery;

import org.jspecify.annotations.Nullable;

/**
 * A changed key that nothing in a process has read so far.
 *
 * @param similar a key that the process does read, and that may have been meant
 */
public record UnreadKey(String key, @Nullable String similar) {}
