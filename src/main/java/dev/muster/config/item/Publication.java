package dev.muster.config.item;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.muster.config.DisplayText;
import dev.muster.config.harm.Harm;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import java.util.Objects;
import java.util.Set;

/**
 * The author and message stored with a release. Either may be empty.
 *
 * @param skipsBake whether the author has declined the bake time
 * @param allowed the harms that the change may do
 */
public record Publication(
    String author,
    String message,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean skipsBake,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Set<Harm> allowed) {
  public static final int AUTHOR_BYTES_MAX = 256;
  public static final int MESSAGE_BYTES_MAX = 2_048;

  public static final Publication ANONYMOUS = new Publication("", "");

  public Publication {
    // Stored JSON omits an empty set.
    allowed = Harm.sorted(Objects.requireNonNullElse(allowed, Set.of()));
    Limits.requireAtMost("release.author", Bytes.utf8(author).length(), AUTHOR_BYTES_MAX, "bytes");
    Limits.requireAtMost(
        "release.message", Bytes.utf8(message).length(), MESSAGE_BYTES_MAX, "bytes");
  }

  public Publication(String author, String message) {
    this(author, message, false, Set.of());
  }

  /** Returns a copy that allows further harms. */
  public Publication allowing(Set<Harm> more) {
    return new Publication(author, message, skipsBake, Harm.union(allowed, more));
  }

  /** Fills empty fields from another publication. */
  public Publication withDefaultsFrom(Publication other) {
    return new Publication(
        author.isEmpty() ? other.author : author,
        message.isEmpty() ? other.message : message,
        skipsBake || other.skipsBake,
        Harm.union(allowed, other.allowed));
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
