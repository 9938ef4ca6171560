package dev.muster.store.replicated;

import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * How much of the {@link CapacityReserve} a write may use when the cluster is full, in ascending
 * order. A transaction has the lowest priority among its changes that add bytes, so new data cannot
 * ride along with a deletion.
 */
public enum WritePriority {
  /** New data, which may not use the reserve. */
  DATA,

  /**
   * Updates to existing data, such as health, drains and lock hand-overs. Applications send these,
   * so they may use only half of the reserve.
   */
  STATUS,

  /** Leader tasks, deletions, sign-ins and administration, which may use all of the reserve. */
  RECOVERY;

  private static final Path CONFIG = Path.of("/config");
  private static final Path HISTORY = Path.of("/history");
  private static final Path SERVICES = Path.of("/services");
  private static final Path INTERNAL = Path.of("/muster");
  private static final Path LEADER = INTERNAL.child("leader");
  private static final Path STAGED = INTERNAL.child("staged");
  private static final Path COORDINATION = INTERNAL.child("coordination");
  private static final Path DELIVERIES = INTERNAL.child("deliveries");
  private static final Path OUTBOXES = INTERNAL.child("outboxes");
  private static final Path INSTANCE_OVERRIDES = INTERNAL.child("instance-overrides");
  private static final List<Path> ADMINISTRATION =
      Stream.of("access", "sso-sessions", "audit", "settings", "namespaces", "hosts")
          .map(INTERNAL::child)
          .toList();

  /**
   * An application's change that adds more than this counts as {@link #DATA}, whatever its path.
   */
  private static final long STATUS_BYTES_MAX = Limits.NODE_ATTRIBUTES_BYTES_MAX;

  /**
   * Classifies the changes of one transaction.
   *
   * @param leaderTask whether it claims the leader tasks or is fenced by that claim
   * @param releasesLock whether it gives up a lock or another coordination object
   */
  record Classifier(boolean leaderTask, boolean releasesLock) {
    static Classifier of(Command.Transact transaction) {
      Set<Path> released = new HashSet<>();
      for (Change change : transaction.changes()) {
        if (change.path().isAtOrUnder(COORDINATION)) {
          if (change instanceof Change.Delete) {
            released.add(change.path());
          } else {
            released.remove(change.path());
          }
        }
      }
      return new Classifier(
          transaction.guards().stream().anyMatch(guard -> Objects.equals(guard.path(), LEADER)),
          !released.isEmpty());
    }

    /** Returns the priority of a change that adds bytes to a new or an existing node. */
    WritePriority classify(Change change, long growthBytes, boolean exists) {
      Path path = change.path();
      boolean content =
          path.isAtOrUnder(CONFIG) || path.isAtOrUnder(HISTORY) || path.isAtOrUnder(STAGED);
      // An event must not lower the priority of the write that it reports. Its queue is bounded.
      if (path.isAtOrUnder(OUTBOXES)) {
        return RECOVERY;
      }
      if (content
          ? recordsDeletion(change)
          : leaderTask || ADMINISTRATION.stream().anyMatch(path::isAtOrUnder)) {
        return RECOVERY;
      }
      boolean updates =
          path.isAtOrUnder(INSTANCE_OVERRIDES)
              || (exists && (path.isAtOrUnder(SERVICES) || path.isAtOrUnder(INTERNAL)));
      boolean small = growthBytes <= STATUS_BYTES_MAX;
      // Delivery records have their own quota, and the failures among them halt rollouts.
      return path.isAtOrUnder(DELIVERIES)
              || (small && (updates || releasesLock || claimsQueueItem(change)))
          ? STATUS
          : DATA;
    }

    private static boolean recordsDeletion(Change change) {
      return change.path().isAtOrUnder(HISTORY)
          && (change instanceof Change.Ensure
              || (change instanceof Change.Create release
                  && "deleted".equals(release.attributes().get("action"))));
    }

    /** Returns whether a consumer is claiming a queue item, which precedes deleting it. */
    private static boolean claimsQueueItem(Change change) {
      return change instanceof Change.Create claim
          && claim.lifetime().isEphemeral()
          && claim.path().isAtOrUnder(COORDINATION)
          && claim.path().depth() > 3
          && claim.path().segment(3).equals("queues");
    }
  }
}
