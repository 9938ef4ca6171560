package dev.muster.discovery.health.check;

/** A host name or address that checks may not reach. The message becomes the check's output. */
public final class AddressRejectedException extends Exception {
  private static final long serialVersionUID = 1L;

  AddressRejectedException(String message) {
    super(message);
  }
}
