package dev.muster.bridge.follow;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;

/**
 * What a promoted standby knows of the region that it used to follow.
 *
 * @param differences the first of the {@code differenceCount} items that were changed there but not
 *     followed, and that differ from this region's
 */
public record OldPrimary(OldPrimaryState state, int differenceCount, List<String> differences) {
  static final OldPrimary UNREACHABLE = new OldPrimary(OldPrimaryState.UNREACHABLE, 0, List.of());

  public enum OldPrimaryState {
    UNREACHABLE,
    /** It has not learned of the promotion. */
    WRITABLE,
    /** It refuses changes. */
    SUPERSEDED,
    /** An operator has allowed changes there again. */
    RESUMED,
    /** It is a standby now, and its own bridge reports the differences. */
    FOLLOWING;

    @JsonValue
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Returns this without the names of items, for a caller that may not read them. */
  public OldPrimary withoutNames() {
    return new OldPrimary(state, differenceCount, List.of());
  }
}
