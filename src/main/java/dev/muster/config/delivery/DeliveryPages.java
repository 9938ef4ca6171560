package dev.muster.config.delivery;

import dev.muster.config.ConfigLimits;
import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.PlannedWrite;
import dev.muster.config.change.Preconditions;
import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.delivery.Deliveries.Recipient;
import dev.muster.config.delivery.Deliveries.Result;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.Segments;
import dev.muster.store.replicated.ClusterClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Appends pages to this node's own part of {@link Deliveries}. Pages are merged as they accumulate,
 * so that each record is written only a few times. Any client that may read an item creates
 * records, so they are limited by the {@link DeliveryQuota}.
 */
final class DeliveryPages {
  /**
   * How much {@link #shrinkPages} frees. It reads all records of an item, so it must run rarely.
   */
  private static final int SHRINK_BYTES = ConfigLimits.DELIVERIES_BYTES_MAX / 16;

  /** Keeps the transaction within its size limit. */
  private static final int REWRITTEN_BYTES_MAX = ConfigLimits.DELIVERIES_BYTES_MAX / 4;

  private DeliveryPages() {}

  /**
   * Plans the write of an item's records. Rejects it if the item is missing or the quota is full.
   */
  static PlannedWrite add(
      State state,
      long capacityBytes,
      String namespace,
      String item,
      String node,
      List<DeliveryRecord> records,
      ClusterClock clock) {
    Node namespaceNode = NamespaceNodes.find(state, namespace);
    if (namespaceNode == null) {
      throw Rejected.unknownNamespace(namespace).toException();
    }
    if (Rollouts.find(state, namespace, item) == null) { // A rollout may add the item.
      Preconditions.requireItem(state, namespace, item);
    }
    List<Guard> guards = List.of(new Guard.Exists(NamespaceNodes.path(namespace)));
    Path path = Deliveries.of(namespace, item).child(Segments.encode(node));
    Node pages = state.tree().find(path);
    if (pages != null && !Deliveries.belongsToCurrentNamespace(pages, namespaceNode)) {
      // Left over from a deleted namespace of the same name. Delete them and retry.
      return new PlannedWrite(guards, List.of(new Change.DeleteSubtree(path)), done -> null);
    }
    long canary = Rollouts.revision(state, Configs.path(namespace, item));
    List<DeliveryRecord> accepted =
        records.stream()
            .filter(record -> DeliveryQuota.accepts(state, capacityBytes, record, canary))
            .toList();
    if (accepted.isEmpty()) {
      throw new Rejected(
              ErrorCode.DATA_BUDGET_EXCEEDED,
              "The storage quota for delivery records is used up. Records expire after a day.")
          .toException();
    }
    List<Change> changes = new ArrayList<>();
    changes.add(new Change.Ensure(path, NodeLifetime.container()));
    if (pages != null && pages.subtreeBytes() > ConfigLimits.DELIVERIES_BYTES_MAX) {
      changes.addAll(shrinkPages(path, pages, canary, clock));
    } else if (pages != null && pages.children().size() >= ConfigLimits.DELIVERY_PAGES_MAX) {
      changes.addAll(mergePages(path, pages, clock));
    }
    changes.add(page(path, accepted, ConfigLimits.DELIVERY_RETENTION_MILLIS));
    return PlannedWrite.put(guards, changes, WriteResult.Effect.CREATED);
  }

  private static Change page(Path path, List<DeliveryRecord> records, long ttlMillis) {
    return new Change.Create(
        path.child("p"),
        Bytes.utf8(Deliveries.encode(records)),
        TreePMap.empty(),
        new NodeLifetime.Ttl(Math.max(Limits.NODE_TTL_MILLIS_MIN, ttlMillis)),
        true);
  }

  /** Replaces pages with one that expires when the last of them would have. */
  static List<Change> replacePages(
      Path path, Node pages, List<String> names, List<DeliveryRecord> records, ClusterClock clock) {
    List<Change> changes = new ArrayList<>();
    names.forEach(name -> changes.add(new Change.Delete(path.child(name))));
    if (!records.isEmpty()) {
      long ttlMillis =
          names.stream()
              .mapToLong(name -> remainingMillis(pages.child(name), clock))
              .max()
              .orElse(0);
      changes.add(page(path, records, ttlMillis));
    }
    return changes;
  }

  private static long remainingMillis(@Nullable Node page, ClusterClock clock) {
    return page != null && page.stat().lifetime() instanceof NodeLifetime.Ttl ttl
        ? ttl.ttlMillis() - clock.ageMillis(page.stat().createdMillis())
        : 0;
  }

  private static long expiryMillis(@Nullable Node page) {
    return page != null && page.stat().lifetime() instanceof NodeLifetime.Ttl ttl
        ? page.stat().createdMillis() + ttl.ttlMillis()
        : 0;
  }

  /** Merges small pages. Their expiry times must be close, because they will expire together. */
  private static List<Change> mergePages(Path path, Node pages, ClusterClock clock) {
    Map<Long, List<String>> byExpiry =
        pages.children().entrySet().stream()
            .filter(page -> page.getValue().data().length() <= ConfigLimits.DELIVERY_PAGE_BYTES)
            .sorted(Comparator.comparingInt(page -> page.getValue().data().length()))
            .collect(
                Collectors.groupingBy(
                    page ->
                        expiryMillis(page.getValue()) / ConfigLimits.DELIVERY_MERGE_WINDOW_MILLIS,
                    Collectors.mapping(Map.Entry::getKey, Collectors.toList())));
    List<String> small =
        byExpiry.values().stream()
            .max(Comparator.comparingInt(List::size))
            .orElse(List.of())
            .stream()
            .limit(ConfigLimits.DELIVERY_PAGES_MAX / 2)
            .toList();
    if (small.size() < 2) {
      return List.of();
    }
    List<DeliveryRecord> records = new ArrayList<>();
    small.forEach(name -> records.addAll(records(pages, name)));
    return replacePages(
        path,
        pages,
        small,
        Deliveries.groupByClient(records).stream()
            .flatMap(each -> each.records().stream())
            .toList(),
        clock);
  }

  private static List<DeliveryRecord> records(Node pages, String name) {
    Node page = pages.child(name);
    return page == null ? List.of() : ParsedPage.of(page).records();
  }

  /**
   * Compacts the pages with the most obsolete records, retaining only failures and each client's
   * last revision. If no record is obsolete, deletes the oldest pages, those with a canary's
   * records last.
   */
  private static List<Change> shrinkPages(Path path, Node pages, long canary, ClusterClock clock) {
    Map<String, List<DeliveryRecord>> byPage = new HashMap<>();
    pages.children().keySet().forEach(name -> byPage.put(name, records(pages, name)));
    Map<String, Long> last = new HashMap<>();
    for (Recipient each :
        Deliveries.groupByClient(byPage.values().stream().flatMap(List::stream).toList())) {
      last.put(each.client(), each.last().revision());
    }
    List<Compaction> compactions = new ArrayList<>();
    byPage.forEach(
        (name, all) -> compactions.add(new Compaction(name, all, stillNeeded(all, last))));
    compactions.removeIf(compaction -> compaction.obsolete() == 0);
    compactions.sort(Comparator.comparingInt(Compaction::obsolete).reversed());
    List<Change> changes = new ArrayList<>();
    long freed = 0;
    long rewritten = 0;
    for (Compaction each : compactions) {
      if (freed < SHRINK_BYTES && rewritten < REWRITTEN_BYTES_MAX) {
        changes.addAll(replacePages(path, pages, List.of(each.name), each.retained, clock));
        freed += bytes(each.all) - bytes(each.retained);
        rewritten += bytes(each.retained);
      }
    }
    return changes.isEmpty() ? deleteOldest(path, pages, canary) : changes;
  }

  private record Compaction(String name, List<DeliveryRecord> all, List<DeliveryRecord> retained) {
    int obsolete() {
      return all.size() - retained.size();
    }
  }

  private static int bytes(List<DeliveryRecord> records) {
    return Bytes.utf8(Deliveries.encode(records)).length();
  }

  private static List<Change> deleteOldest(Path path, Node pages, long canary) {
    List<Change> changes = new ArrayList<>();
    long freed = 0;
    List<Map.Entry<String, Node>> canariesLast = new ArrayList<>(pages.children().entrySet());
    canariesLast.sort(
        Comparator.comparing(
            page ->
                records(pages, page.getKey()).stream()
                    .anyMatch(each -> each.revision() == canary)));
    for (Map.Entry<String, Node> page : canariesLast) {
      if (freed < SHRINK_BYTES) {
        changes.add(new Change.Delete(path.child(page.getKey())));
        freed += page.getValue().subtreeBytes();
      }
    }
    return changes;
  }

  private static List<DeliveryRecord> stillNeeded(
      List<DeliveryRecord> records, Map<String, Long> last) {
    return records.stream()
        .filter(
            record ->
                record.result() == Result.FAILED
                    || last.getOrDefault(record.client(), -1L) == record.revision())
        .toList();
  }
}
