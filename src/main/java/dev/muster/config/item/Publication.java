package dev.muster.config.item;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.muster.config.DisplayText;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;

/**
 * The author and message stored with a release. Either may be empty.
 *
 * @param skipsBake whether the author has declined the bake time
 */
public record Publication(
    String author,
    String message,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean skipsBake) {
  public static final int AUTHOR_BYTES_MAX = 256;
  public static final int MESSAGE_BYTES_MAX = 2_048;

  public static final Publication ANONYMOUS = new Publication("", "");

  public Publication {
    Limits.requireAtMost("release.author", Bytes.utf8(author).length(), AUTHOR_BYTES_MAX, "bytes");
    Limits.requireAtMost(
        "release.message", Bytes.utf8(message).length(), MESSAGE_BYTES_MAX, "bytes");
  }

  public Publication(String author, String message) {
    this(author, message, false);
  }

  /** Fills empty fields from another publication. */
  public Publication withDefaultsFrom(Publication other) {
    return new Publication(
        author.isEmpty() ? other.author : author,
        message.isEmpty() ? other.message : message,
        skipsBake || other.skipsBake);
  }

  /**
   * Validates the fields for a write. Reads skip this, because the rules may have changed.
   *
   * @throws dev.muster.error.MusterException for control characters other than line breaks in the
   *     message
   */
  public Publication validated() {
    DisplayText.requirePlain("author", author);
    message.lines().forEach(line -> DisplayText.requirePlain("message", line));
    return this;
  }
}
