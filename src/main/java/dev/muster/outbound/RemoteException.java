package dev.muster.outbound;

/** A failed request to a {@link RemoteServer}. The message never contains a credential. */
public final class RemoteException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;

  public RemoteException(String message) {
    this(message, 0);
  }

  public RemoteException(String message, int status) {
    super(message, null, false, false);
    this.status = status;
  }

  /** Returns the status of the response that caused the failure, or 0 if there was none. */
  public int status() {
    return status;
  }
}
