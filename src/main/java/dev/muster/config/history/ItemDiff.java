package dev.muster.config.history;

import dev.muster.config.item.Content;
import dev.muster.config.item.ContentDiff;
import org.jspecify.annotations.Nullable;

/** The unified diff of one item of a change, or the reason why there is none. */
public record ItemDiff(@Nullable String unified, @Nullable Gap gap) {

  /** Why a diff is missing. The names are stored. */
  public enum Gap {
    SECRET("The item is secret."),
    BINARY("The content is not text."),
    TOO_LARGE("The change was too large to keep."),
    PAGE_FULL("The diffs of this page exceed its size limit."),
    NOT_RETAINED("The content is no longer retained.");

    public final String sentence;

    Gap(String sentence) {
      this.sentence = sentence;
    }
  }

  public static ItemDiff missing(Gap gap) {
    return new ItemDiff(null, gap);
  }

  /** Compares two contents, of which null is an absent item. A secret never has a diff. */
  public static ItemDiff between(String item, @Nullable Content before, @Nullable Content after) {
    if ((before != null && before.isEncrypted()) || (after != null && after.isEncrypted())) {
      return missing(Gap.SECRET);
    }
    String unified = ContentDiff.unified(item, before, item, after);
    return unified == null ? missing(Gap.BINARY) : new ItemDiff(unified, null);
  }

  public int chars() {
    return unified == null ? 0 : unified.length();
  }
}
