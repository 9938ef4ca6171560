package dev.muster.ledger;

/** Every attempt of a write conflicted with another change. Nothing was written. */
public final class ContentionException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ContentionException(int attempts) {
    super(message(attempts), null, false, false);
  }

  public static String message(int attempts) {
    return "The write conflicted with concurrent changes "
        + attempts
        + " times in a row. Try again.";
  }
}
