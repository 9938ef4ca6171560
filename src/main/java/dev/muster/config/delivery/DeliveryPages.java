package dev.muster.config.delivery;

import static java.util.function.Predicate.not;

import dev.muster.config.ConfigLimits;
import dev.muster.config.ProcessNodes;
import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.write.PlannedWrite;
import dev.muster.config.write.Preconditions;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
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
   * How much an item's records grow between two runs of {@link #shrinkPages}, which reads all of
   * them and so must run rarely.
   */
  private static final int SHRINK_BYTES = ConfigLimits.DELIVERIES_BYTES_MAX / 16;

  /** Keeps the transaction within its size limit. */
  private static final int REWRITTEN_BYTES_MAX = ConfigLimits.DELIVERIES_BYTES_MAX / 4;

  private DeliveryPages() {}

  /** More than a page needs besides its records. */
  private static final int PAGE_OVERHEAD_BYTES = 2 * Limits.NODE_OVERHEAD_BYTES;

  /**
   * Plans the write of an item's records. Rejects it if the item is missing, or if the quota has
   * left no record. If a deleted namespace of the same name has left pages behind, plans only their
   * deletion, and the caller must write again.
   *
   * @param accepted the records for which the {@link DeliveryQuota} has room
   */
  static PlannedWrite add(
      State state,
      String namespace,
      String item,
      String node,
      List<DeliveryRecord> accepted,
      ClusterClock clock) {
    Node namespaceNode = NamespaceNodes.find(state, namespace);
    if (namespaceNode == null) {
      throw Rejected.unknownNamespace(namespace).toException();
    }
    if (Rollouts.find(state, namespace, item) == null) { // A rollout may add the item.
      Preconditions.requireItem(state, namespace, item);
    }
    List<Guard> guards =
        List.of(
            new Guard.Created(
                NamespaceNodes.path(namespace), namespaceNode.stat().createdRevision()));
    Path path = Deliveries.of(namespace, item).child(Segments.encode(node));
    Node pages = state.tree().find(path);
    if (pages != null && !Deliveries.belongsToCurrentNamespace(pages, namespaceNode)) {
      return PlannedWrite.deletion(guards, List.of(new Change.DeleteSubtree(path)));
    }
    if (accepted.isEmpty()) {
      throw DeliveryQuota.exceeded().toException();
    }
    List<Change> changes = new ArrayList<>();
    changes.add(new Change.Ensure(path, NodeLifetime.container()));
    long before = pages == null ? 0 : pages.subtreeBytes();
    Bytes data = Deliveries.encode(accepted);
    long after = before + data.length() + PAGE_OVERHEAD_BYTES;
    // Running processes can keep the pages above the limit, so that alone must not start a run.
    if (pages != null
        && after > ConfigLimits.DELIVERIES_BYTES_MAX
        && after / SHRINK_BYTES > before / SHRINK_BYTES) {
      long canary = Rollouts.revision(state, Configs.path(namespace, item));
      long excess = after - ConfigLimits.DELIVERIES_BYTES_MAX + SHRINK_BYTES;
      Predicate<String> isRunning = client -> ProcessNodes.isRunning(state, namespace, client);
      changes.addAll(
          shrinkPages(path, pages, all -> Eviction.choose(all, excess, canary, isRunning), clock));
    } else if (pages != null && pages.children().size() >= ConfigLimits.DELIVERY_PAGES_MAX) {
      changes.addAll(mergePages(path, pages, clock));
    }
    changes.add(page(path, data, ConfigLimits.DELIVERY_RETENTION_MILLIS));
    return PlannedWrite.put(guards, changes, WriteResult.Effect.CREATED);
  }

  private static Change page(Path path, Bytes data, long ttlMillis) {
    return new Change.Create(
        path.child("p"),
        data,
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
      changes.add(page(path, Deliveries.encode(records), ttlMillis));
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
    // These pages are about to go, so they stay out of the cache of parsed pages.
    List<DeliveryRecord> records =
        small.stream()
            .map(name -> Objects.requireNonNull(pages.child(name)))
            .flatMap(Deliveries::decode)
            .toList();
    List<DeliveryRecord> merged = new ArrayList<>();
    Deliveries.groupByClient(records).forEach(each -> merged.addAll(each.records()));
    return replacePages(path, pages, small, merged, clock);
  }

  /** Rewrites the pages that lose the most of the records that the function selects. */
  private static List<Change> shrinkPages(
      Path path,
      Node pages,
      Function<List<DeliveryRecord>, Set<DeliveryRecord>> select,
      ClusterClock clock) {
    Map<String, List<DeliveryRecord>> byPage = new LinkedHashMap<>();
    pages.children().forEach((name, page) -> byPage.put(name, ParsedPage.of(page).records()));
    Set<DeliveryRecord> evicted =
        select.apply(byPage.values().stream().flatMap(List::stream).toList());
    List<Compaction> compactions = new ArrayList<>();
    byPage.forEach((name, all) -> {
      List<DeliveryRecord> retained = all.stream().filter(not(evicted::contains)).toList();
      if (retained.size() < all.size()) {
        compactions.add(new Compaction(name, retained, all.size() - retained.size()));
      }
    });
    compactions.sort(Comparator.comparingInt(Compaction::evictedCount).reversed());
    List<Change> changes = new ArrayList<>();
    long rewritten = 0;
    for (Compaction each : compactions) {
      if (each.retained.isEmpty() || rewritten < REWRITTEN_BYTES_MAX) {
        changes.addAll(replacePages(path, pages, List.of(each.name), each.retained, clock));
        rewritten += Deliveries.encode(each.retained).length();
      }
    }
    return changes;
  }

  private record Compaction(String name, List<DeliveryRecord> retained, int evictedCount) {}
}
