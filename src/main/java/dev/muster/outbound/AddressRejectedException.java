package dev.muster.outbound;

/** A host name or address that an {@link AllowList} does not allow. */
public final class AddressRejectedException extends Exception {
  private static final long serialVersionUID = 1L;

  AddressRejectedException(String message) {
    super(message);
  }
}
