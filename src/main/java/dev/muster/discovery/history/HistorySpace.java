package dev.muster.discovery.history;

import static dev.muster.discovery.history.HistoryLimits.SERVICE_BYTES_MAX;
import static dev.muster.discovery.history.HistoryLimits.SERVICE_BYTES_MIN;

import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.history.ServiceRecord.Condition;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.Change;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Shares the space for histories equally among the services, and frees what is old. */
record HistorySpace(State state, Node root, long capacityBytes) {
  private static final int DELETIONS_MAX = 1_000;

  private long totalBytes() {
    return Math.min(HistoryLimits.TOTAL_BYTES_MAX, capacityBytes / HistoryLimits.CAPACITY_DIVISOR);
  }

  boolean isExceeded() {
    return root.subtreeBytes() > totalBytes();
  }

  /**
   * Returns the size of one service's entries and samples. A tenth is left for estimates that are
   * low.
   */
  int shareBytes() {
    long share = totalBytes() * 9 / 10 / root.subtreeNodes() - 2L * Limits.NODE_OVERHEAD_BYTES;
    return (int) Math.max(SERVICE_BYTES_MIN, Math.min(SERVICE_BYTES_MAX, share));
  }

  /**
   * Returns the deletions of the records that are old, or for which no space is left.
   *
   * @param review receives the services whose record must shrink, or whose condition ends with time
   */
  List<Change> sweep(ClusterClock clock, Consumer<Path> review) {
    List<Map.Entry<Path, Node>> records = new ArrayList<>();
    root.children()
        .forEach((namespace, folder) ->
            folder
                .children()
                .forEach((name, node) ->
                    records.add(
                        Map.entry(
                            InstanceKey.SERVICES.child(namespace).trustedChild(name), node))));
    records.sort(
        Comparator.comparing(this::isOwnedOutage)
            .thenComparingLong(each -> each.getValue().stat().modifiedRevision()));
    int share = shareBytes();
    long bytes = records.stream().mapToLong(each -> bytesWithin(share, each.getValue())).sum();
    List<Change> deletions = new ArrayList<>();
    for (var each : records) {
      Path service = each.getKey();
      Node record = each.getValue();
      boolean isWell = record.attributes().isEmpty();
      boolean isOld =
          clock.ageMillis(record.stat().modifiedMillis()) > HistoryLimits.RETENTION_MILLIS;
      if (!ServiceRecord.isCurrent(state, service.segment(1), record)
          || (isWell && isOld)
          || bytes > totalBytes() * 19 / 20) {
        if (deletions.size() < DELETIONS_MAX) {
          deletions.add(new Change.Delete(ServiceRecord.pathOf(service)));
        }
        bytes -= bytesWithin(share, record);
      } else if ((!isWell && mayChange(service, record)) || record.data().length() > share) {
        review.accept(service);
      }
    }
    return deletions;
  }

  /** The outage of a service with an owner raises an alert, so its record goes last. */
  private boolean isOwnedOutage(Map.Entry<Path, Node> record) {
    return Condition.of(record.getValue()).lostMillis() != null
        && !ServiceSettings.of(state.tree().find(record.getKey())).owner().isEmpty();
  }

  /** Returns false for the many ended jobs, whose records stay as they are until a dismissal. */
  private boolean mayChange(Path service, Node record) {
    Condition condition = Condition.of(record);
    return condition.hasMissing()
        || condition.degraded() != null
        || state.tree().find(service) != null;
  }

  /** Returns a record's size once it has shrunk to the share. */
  private static long bytesWithin(int share, Node record) {
    return record.subtreeBytes() - Math.max(0, record.data().length() - share - share / 10);
  }
}
