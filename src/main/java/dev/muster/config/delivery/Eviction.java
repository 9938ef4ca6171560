package dev.muster.config.delivery;

import dev.muster.config.ConfigLimits;
import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.delivery.Deliveries.Recipient;
import dev.muster.config.delivery.Deliveries.Result;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Chooses which of an item's records on one node to drop. The records that show the status of a
 * running process are never chosen. Of the others, those of superseded revisions go first, then the
 * oldest, and those of the canary last. Superseded revisions that a client's status no longer lists
 * all go at once, so that many publishes pass before the records have to be read again.
 */
final class Eviction {
  /**
   * The history that stays even if running processes need all the room. It has the newest records,
   * whose clients may not have a process record yet.
   */
  private static final int HISTORY_BYTES_MIN = ConfigLimits.DELIVERIES_BYTES_MAX / 4;

  private Eviction() {}

  private enum Worth {
    UNLISTED,
    SUPERSEDED,
    HISTORY,
    CANARY
  }

  private record Candidate(DeliveryRecord record, Worth worth) {}

  /** Only a client's newest record of each kind affects its status. */
  private record Kind(String client, long revision, boolean isReport) {}

  /**
   * Returns records that take up at least {@code bytes}, or fewer if no more may be dropped. The
   * set compares by identity, because a repeated report can equal the one that must stay.
   *
   * @param canary the revision of the item's canary, or 0
   * @param isRunning tests a client's name
   */
  static Set<DeliveryRecord> choose(
      List<DeliveryRecord> records, long bytes, long canary, Predicate<String> isRunning) {
    Map<String, Recipient> recipients = new HashMap<>();
    Set<Kind> needed = new HashSet<>();
    for (Recipient each : Deliveries.groupByClient(records)) {
      recipients.put(each.client(), each);
      if (isRunning.test(each.client())) {
        for (long revision : List.of(each.last().revision(), lastReported(each), canary)) {
          needed.add(new Kind(each.client(), revision, true));
          needed.add(new Kind(each.client(), revision, false));
        }
      }
    }

    List<DeliveryRecord> newestFirst = new ArrayList<>(records);
    newestFirst.sort(Comparator.comparingLong(DeliveryRecord::millis));
    Collections.reverse(newestFirst);
    List<Candidate> candidates = new ArrayList<>();
    for (DeliveryRecord each : newestFirst) {
      if (!needed.remove(
          new Kind(each.client(), each.revision(), each.result() != Result.RECEIVED))) {
        Recipient recipient = Objects.requireNonNull(recipients.get(each.client()));
        candidates.add(new Candidate(each, worth(each, recipient, canary)));
      }
    }
    Collections.reverse(candidates);
    candidates.sort(Comparator.comparing(Candidate::worth));

    long historyBytes = candidates.stream().mapToLong(each -> each.record.bytes()).sum();
    long missingBytes = Math.min(bytes, historyBytes - HISTORY_BYTES_MIN);
    Set<DeliveryRecord> chosen = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Candidate each : candidates) {
      if (missingBytes > 0 || each.worth == Worth.UNLISTED) {
        chosen.add(each.record);
        missingBytes -= each.record.bytes();
      }
    }
    return chosen;
  }

  /** Returns the revision of a client's latest report, or 0. It may have received others since. */
  private static long lastReported(Recipient recipient) {
    return recipient.records().stream()
        .filter(each -> each.result() != Result.RECEIVED)
        .mapToLong(DeliveryRecord::revision)
        .findFirst()
        .orElse(0);
  }

  private static Worth worth(DeliveryRecord record, Recipient recipient, long canary) {
    if (record.revision() == canary) {
      return Worth.CANARY;
    }
    if (record.revision() == recipient.last().revision() || record.result() == Result.FAILED) {
      return Worth.HISTORY;
    }
    return recipient.records().stream().anyMatch(listed -> listed.revision() == record.revision())
        ? Worth.SUPERSEDED
        : Worth.UNLISTED;
  }
}
