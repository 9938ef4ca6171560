package dev.muster.bridge.follow;

import dev.muster.config.DisplayText;

/** An item that does not have the old server's value, and the reason. */
public record KeyProblem(String item, String reason) {
  private static final int CHARS_MAX = 500;

  /** Returns this problem with both texts cut to one short line. */
  KeyProblem forDisplay() {
    return new KeyProblem(
        DisplayText.oneLine(item, CHARS_MAX), DisplayText.oneLine(reason, CHARS_MAX));
  }
}
