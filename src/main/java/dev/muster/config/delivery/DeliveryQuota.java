package dev.muster.config.delivery;

import dev.muster.config.ConfigLimits;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.delivery.Deliveries.Result;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Change;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import dev.muster.store.replicated.ClusterClock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Limits delivery records to their own fraction of the data budget. The more a rollout depends on a
 * record, the larger the part of this quota that may be in use when the record is written.
 */
public final class DeliveryQuota {
  // The thresholds, in sixteenths of the quota. The last two are left to canaries.
  private static final int SHORT = 6;
  private static final int SENT = 8;
  private static final int REPORTS = 12;
  private static final int FAILURES = 14;
  private static final int CANARIES = 15;
  private static final int CANARY_FAILURES = 16;

  /** The size of the pages that one call of {@link #forget} replaces. */
  private static final int FORGOTTEN_BYTES_MAX = Limits.ENTRY_BYTES_MAX;

  private DeliveryQuota() {}

  /** Returns whether there is room for a record of an item whose canary has a revision, or 0. */
  static boolean accepts(State state, long capacityBytes, DeliveryRecord record, long canary) {
    int threshold;
    if (record.revision() == canary) {
      threshold = record.result() == Result.FAILED ? CANARY_FAILURES : CANARIES;
    } else if (record.result() == Result.FAILED) {
      threshold = FAILURES;
    } else {
      threshold = record.result() == Result.RECEIVED ? SENT : REPORTS;
    }
    return !hasReached(state, capacityBytes, threshold);
  }

  /** Returns the result of a report without room. Clients repeat it, as after any server error. */
  static Rejected exceeded() {
    return new Rejected(
        ErrorCode.DATA_BUDGET_EXCEEDED,
        "The storage quota for delivery records is used up. Records expire after a day.");
  }

  /** Returns whether records will soon be dropped, unless some are {@linkplain #forget freed}. */
  public static boolean isShort(State state, long capacityBytes) {
    return hasReached(state, capacityBytes, SHORT);
  }

  /** Returns whether a client can receive a canary without leaving a record. */
  public static boolean dropsCanaries(State state, long capacityBytes) {
    return hasReached(state, capacityBytes, CANARIES);
  }

  /** Returns whether the rejection of a published item can go unrecorded. */
  public static boolean dropsFailures(State state, long capacityBytes) {
    return hasReached(state, capacityBytes, FAILURES);
  }

  private static boolean hasReached(State state, long capacityBytes, int sixteenths) {
    Node all = state.tree().find(Deliveries.ALL);
    return (all == null ? 0 : all.subtreeBytes())
        >= capacityBytes / ConfigLimits.DELIVERY_BUDGET_DIVISOR / CANARY_FAILURES * sixteenths;
  }

  /**
   * Returns transactions that delete some obsolete records. Those of a canary stay until its
   * rollout ends.
   *
   * @param isObsolete tests a namespace and one of its records
   */
  public static List<List<Change>> forget(
      State state, ClusterClock clock, BiPredicate<String, DeliveryRecord> isObsolete) {
    List<List<Change>> transactions = new ArrayList<>();
    long bytes = 0;
    for (String namespace : state.tree().children(Deliveries.ALL).keySet()) {
      for (String segment : state.tree().children(Deliveries.of(namespace)).keySet()) {
        String item = Segments.decode(segment);
        long canary = Rollouts.revision(state, Configs.path(namespace, item));
        Predicate<DeliveryRecord> stays =
            record -> record.revision() == canary || !isObsolete.test(namespace, record);
        for (var writer : state.tree().children(Deliveries.of(namespace, item)).entrySet()) {
          Path path = Deliveries.of(namespace, item).trustedChild(writer.getKey());
          List<Change> changes = new ArrayList<>();
          for (var page : writer.getValue().children().entrySet()) {
            if (bytes >= FORGOTTEN_BYTES_MAX) {
              break;
            }
            List<DeliveryRecord> all = ParsedPage.of(page.getValue()).records();
            List<DeliveryRecord> kept = all.stream().filter(stays).toList();
            if (kept.size() < all.size()) {
              bytes += page.getValue().subtreeBytes();
              changes.addAll(
                  DeliveryPages.replacePages(
                      path, writer.getValue(), List.of(page.getKey()), kept, clock));
            }
          }
          if (!changes.isEmpty()) {
            transactions.add(changes);
          }
        }
      }
    }
    return transactions;
  }
}
