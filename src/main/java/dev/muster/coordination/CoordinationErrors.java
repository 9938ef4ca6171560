package dev.muster.coordination;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;

/** Errors that all coordination primitives share. */
public final class CoordinationErrors {
  private CoordinationErrors() {}

  static MusterException invalidName(String what) {
    return new MusterException(
        ErrorCode.INVALID_NAME,
        "The "
            + what
            + " name must be 1 to "
            + CoordinationLimits.NAME_LENGTH_MAX
            + " characters from A-Z a-z 0-9 . _ - and start with a letter or digit.");
  }

  /** The namespace does not exist. */
  public static MusterException unknownNamespace(String namespace) {
    return new MusterException(
        ErrorCode.UNKNOWN_NAMESPACE,
        "Namespace '" + namespace + "' does not exist. Create it first.");
  }
}
