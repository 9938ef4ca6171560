package dev.muster.store.codec;

import org.jspecify.annotations.Nullable;

/**
 * An entry or snapshot is corrupt or was written by a newer version. The message says which, and
 * what to do. The node must stop, because it cannot apply what the other members apply.
 */
public final class UnreadableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  UnreadableException(String message) {
    super(message);
  }

  UnreadableException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
