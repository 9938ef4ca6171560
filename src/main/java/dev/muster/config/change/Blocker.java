package dev.muster.config.change;

import dev.muster.config.RejectedWriteException;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.error.MusterException;
import dev.muster.store.core.InvalidPathException;
import dev.muster.store.core.LimitExceededException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A reason why a plan cannot be carried out.
 *
 * @param item null if it concerns the whole namespace or change set
 * @param error what the write fails with
 */
public record Blocker(@Nullable String item, RuntimeException error) {

  public static Blocker of(@Nullable String item, Rejected rejection) {
    return new Blocker(item, rejection.toException());
  }

  /** Runs a check and returns its expected failure, if any. Other exceptions propagate. */
  public static List<Blocker> from(@Nullable String item, Runnable check) {
    try {
      check.run();
      return List.of();
    } catch (MusterException | LimitExceededException | InvalidPathException error) {
      return List.of(new Blocker(item, error));
    }
  }

  public static void throwFirst(List<Blocker> blockers) {
    if (!blockers.isEmpty()) {
      throw blockers.get(0).error;
    }
  }

  /** Like {@link #throwFirst}, but makes sure that a rejection names its item. */
  public static void throwFirstWithItem(List<Blocker> blockers) {
    throwFirst(blockers.stream().limit(1).map(Blocker::namingItem).toList());
  }

  public String detail() {
    return String.valueOf(error.getMessage());
  }

  private Blocker namingItem() {
    return item != null
            && error instanceof RejectedWriteException rejected
            && !detail().startsWith("Item '" + item + "'")
        ? of(item, rejected.rejection().forItem(item))
        : this;
  }
}
