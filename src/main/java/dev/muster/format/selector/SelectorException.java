package dev.muster.format.selector;

/** Thrown for a malformed selector. The message gives the position and the expected syntax. */
public final class SelectorException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  private final int position;

  SelectorException(int position, String message) {
    super(message + " (at character " + (position + 1) + ")");
    this.position = position;
  }

  /** Returns the 0-based offset of the error. */
  public int position() {
    return position;
  }
}
