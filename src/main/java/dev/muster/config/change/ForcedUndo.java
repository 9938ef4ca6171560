package dev.muster.config.change;

import dev.muster.config.RejectedWriteException;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.history.Past;
import dev.muster.config.history.Point;
import dev.muster.config.history.RecentChanges;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.State;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides whether an administrator may publish a rollback without approvals. It may only return the
 * namespace to the state that it has recently had, and that was approved then. A secret's earlier
 * value may have been revoked, so that needs its approvals too.
 */
public final class ForcedUndo {
  private static final long AGE_MILLIS_MAX = Duration.ofDays(1).toMillis();

  private ForcedUndo() {}

  /**
   * Throws {@code review-needed} unless a rollback to a point undoes exactly the namespace's latest
   * change, or changes nothing. Call it on a worker.
   */
  public static void check(State state, String namespace, Point point, List<ItemChange> rollback) {
    Release latest =
        RecentChanges.newestFirst(state, namespace, Long.MAX_VALUE, item -> true)
            .map(RecentChanges.Change::release)
            .findFirst()
            .orElse(null);
    if (rollback.isEmpty() || latest == null) {
      return;
    }
    Set<String> items = Releases.createdBy(state, namespace, latest.revision()).keySet();
    Predicate<String> goesBackOneRelease =
        item ->
            Releases.newestFirst(state, namespace, item).takeWhile(point::precedes).count() == 1;
    if (!items.equals(rollback.stream().map(ItemChange::item).collect(Collectors.toSet()))
        || !items.stream().allMatch(goesBackOneRelease)) {
      throw refusal("it does not undo exactly the latest change, revision " + latest.revision());
    }
    if (state.ageMillis(latest.millis()) > AGE_MILLIS_MAX) {
      throw refusal("the change is more than a day old");
    }
    if (items.stream().anyMatch(item -> Past.isSecret(state, namespace, item, latest.revision()))) {
      throw refusal("it changes a secret");
    }
  }

  private static RejectedWriteException refusal(String reason) {
    return new Rejected(
            ErrorCode.REVIEW_NEEDED, "The rollback cannot be forced, because " + reason + ".")
        .toException();
  }
}
