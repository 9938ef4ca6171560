package dev.muster.store.core;

/** A string is not a valid {@link Path}. The message says why. */
public final class InvalidPathException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  InvalidPathException(String message) {
    super(message);
  }
}
