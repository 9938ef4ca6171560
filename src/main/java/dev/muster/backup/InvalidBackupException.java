package dev.muster.backup;

import java.io.IOException;

/** A backup is damaged, is from a newer version, or lacks what should be restored. */
public final class InvalidBackupException extends IOException {
  private static final long serialVersionUID = 1L;

  InvalidBackupException(String message) {
    super(message);
  }

  InvalidBackupException(String message, Throwable cause) {
    super(message, cause);
  }
}
