package dev.muster.bridge.follow;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The result of a bridge's latest sync of its configuration.
 *
 * @param keys the number of selected keys on the old server, without the locks
 * @param locks the number of selected keys that are used for locking, and so are not followed
 * @param pending the number of changes that are planned but not published
 * @param problems the first {@link #PROBLEMS_MAX} of the {@code problemCount} problems
 * @param request the number of the change request that holds the pending changes, or null
 * @param error why the sync failed or is blocked, or null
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
    /** All keys are synced except those with a problem. */
    INCOMPLETE,
    IN_REVIEW,
    /** Another region's change is in this region's canary. */
    ROLLING_OUT,
    /** Another region's change has halted here, or was aborted or rolled back. */
    HALTED,
    REJECTED,
    BLOCKED,
    FAILED;

    @JsonValue
    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /**
   * Returns whether some key will stay unsynced until an operator acts. An ordinary wait for a
   * review does not count.
   */
  public boolean needsAttention() {
    return problemCount > 0 || error != null || state == FollowState.REJECTED;
  }

  /** Returns this status without the list of problems, for a caller that may not read the items. */
  public FollowStatus withoutProblems() {
    return new FollowStatus(state, keys, locks, pending, problemCount, List.of(), request, error);
  }

  FollowStatus withState(FollowState other, @Nullable String otherError) {
    return new FollowStatus(
        other, keys, locks, pending, problemCount, problems, request, otherError);
  }
}
