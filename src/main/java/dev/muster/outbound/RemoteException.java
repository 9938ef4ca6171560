package dev.muster.outbound;

/** A failed request to a {@link RemoteServer}. The message never contains a credential. */
public final class RemoteException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public RemoteException(String message) {
    super(message, null, false, false);
  }
}
