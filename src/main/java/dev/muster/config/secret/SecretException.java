package dev.muster.config.secret;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;

/** A secret cannot be encrypted or decrypted on this node, or not for this caller. */
public final class SecretException extends MusterException {
  private static final long serialVersionUID = 1L;

  public SecretException(ErrorCode code, String detail) {
    super(code, detail);
    if (code == ErrorCode.NO_MASTER_KEY) {
      notDone(); // Lets the client retry on another node, which may have the key.
    } else if (code == ErrorCode.NOT_ALLOWED) {
      with("verb", "reveal");
    }
  }
}
