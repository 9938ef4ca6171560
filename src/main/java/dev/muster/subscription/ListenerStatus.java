package dev.muster.subscription;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A listener of one configuration item.
 *
 * @param prefixLength the length of the watched prefix, or -1 if the item is watched by name
 */
public record ListenerStatus(SubscriberStatus status, boolean behind, int prefixLength) {
  static final Comparator<ListenerStatus> OLDEST_FIRST =
      Comparator.comparing((ListenerStatus listener) -> !listener.behind)
          .thenComparingLong(listener -> listener.status.heldRevision())
          .thenComparing(ListenerStatus::status, SubscriberStatus.BY_CLIENT);

  /** Returns the watched prefix of the item's path, or null if the item is watched by name. */
  public @Nullable String prefix(String itemPath) {
    return prefixLength < 0 ? null : itemPath.substring(0, prefixLength);
  }

  ListenerStatus newer(ListenerStatus other) {
    return status.newer(other.status).equals(status) ? this : other;
  }
}
