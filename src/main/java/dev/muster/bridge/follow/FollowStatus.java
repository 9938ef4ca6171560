package dev.muster.bridge.follow;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The result of the last sync.
 *
 * @param keys the old server's selected keys, without the locks
 * @param pending the changes that are ready, but not published
 * @param problems the first {@link #PROBLEMS_MAX}
 * @param request the change request with the pending changes
 * @param error why the sync failed or is blocked
 */
public record FollowStatus(
    FollowState state,
    int keys,
    int locks,
    int pending,
    int problemCount,
    List<KeyProblem> problems,
    @Nullable Long request,
    @Nullable String error) {
  public static final int PROBLEMS_MAX = 50;

  static final FollowStatus NEW =
      new FollowStatus(FollowState.SYNCING, 0, 0, 0, 0, List.of(), null, null);

  public enum FollowState {
    SYNCING,
    SYNCED,
    /** Everything but the problems is synced. */
    INCOMPLETE,
    IN_REVIEW,
    REJECTED,
    BLOCKED,
    FAILED;

    @JsonValue
    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** Returns whether a key stays unsynced until an operator acts, other than by reviewing it. */
  public boolean needsAttention() {
    return problemCount > 0 || error != null || state == FollowState.REJECTED;
  }

  /** Returns this status for a caller that may not read the items. */
  public FollowStatus withoutProblems() {
    return new FollowStatus(state, keys, locks, pending, problemCount, List.of(), request, error);
  }

  FollowStatus withState(FollowState other, @Nullable String otherError) {
    return new FollowStatus(
        other, keys, locks, pending, problemCount, problems, request, otherError);
  }
}
