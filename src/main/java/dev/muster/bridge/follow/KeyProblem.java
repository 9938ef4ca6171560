package dev.muster.bridge.follow;

import dev.muster.config.DisplayText;

/** Why an item does not have the old server's value. */
public record KeyProblem(String item, String reason) {
  private static final int CHARS_MAX = 500;

  KeyProblem forDisplay() {
    return new KeyProblem(
        DisplayText.oneLine(item, CHARS_MAX), DisplayText.oneLine(reason, CHARS_MAX));
  }
}
