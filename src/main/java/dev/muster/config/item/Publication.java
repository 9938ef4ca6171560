package dev.muster.config.item;

import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import dev.muster.store.core.PlainText;

/** The author and message stored with a release. Either may be empty. */
public record Publication(String author, String message) {
  public static final int AUTHOR_BYTES_MAX = 256;
  public static final int MESSAGE_BYTES_MAX = 2_048;

  public static final Publication ANONYMOUS = new Publication("", "");

  public Publication {
    Limits.atMost("release.author", Bytes.utf8(author).length(), AUTHOR_BYTES_MAX, "bytes");
    Limits.atMost("release.message", Bytes.utf8(message).length(), MESSAGE_BYTES_MAX, "bytes");
  }

  /** Fills empty fields from another publication. */
  public Publication or(Publication other) {
    return new Publication(
        author.isEmpty() ? other.author : author, message.isEmpty() ? other.message : message);
  }

  /**
   * Validates the fields for a write. Reads skip this, because the rules may have changed.
   *
   * @throws dev.muster.error.MusterException for control characters other than line breaks in the
   *     message
   */
  public Publication validated() {
    requirePlain("author", author);
    message.lines().forEach(line -> requirePlain("message", line));
    return this;
  }

  private static void requirePlain(String field, String text) {
    PlainText.firstInvalidIndex(text)
        .ifPresent(
            invalid -> {
              throw MusterException.field(field, PlainText.describe(text, invalid));
            });
  }
}
