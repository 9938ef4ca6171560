package dev.muster.discovery.catalog;

import dev.muster.discovery.RendezvousHash;
import dev.muster.discovery.catalog.TrafficStatus.Reason;
import dev.muster.discovery.catalog.TrafficStatus.Result;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Node;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * An immutable query for a service's instances. Results are ordered by distance and then by id, so
 * the same state always gives the same response.
 *
 * @param worst selects by health, as {@link #isListed} describes; null includes all instances
 * @param tags the tags that an instance must all have
 * @param port a named port that an instance must have, or null
 * @param near the consumer's location, or null to ignore distance
 * @param spillBelow omits more distant instances if this many nearer ones get traffic; 0 omits none
 * @param subset the size of a stable subset for the consumer; 0 selects all
 * @param client the consumer's name, which determines its subset
 * @param regions the regions whose instances to include, or null for those that consumers get
 */
public record Selection(
    @Nullable Health worst,
    SortedSet<String> tags,
    Selector where,
    @Nullable String port,
    @Nullable Locality near,
    int spillBelow,
    int subset,
    String client,
    @Nullable Failover regions) {
  /** Selects every instance that consumers get, whatever its health. */
  public static final Selection ALL =
      new Selection(null, Collections.emptySortedSet(), Selector.all(), null, null, 0, 0, "", null);

  private static final Comparator<SelectedInstance> NEAREST_FIRST =
      Comparator.comparingInt(SelectedInstance::distance);

  /** A consumer's location. Without a region, all other zones are equally distant. */
  public record Locality(@Nullable String zone, @Nullable String region) {
    int distance(Instance instance) {
      if (zone != null && zone.equals(instance.zone()) && matchesRegion(instance.region())) {
        return 0;
      }
      return region != null && region.equals(instance.region()) ? 1 : 2;
    }

    /** Returns false only if both regions are known and differ. Regions may reuse zone names. */
    private boolean matchesRegion(@Nullable String other) {
      return region == null || other == null || region.equals(other);
    }
  }

  /**
   * A selected instance.
   *
   * @param weight the {@linkplain Weights#whole whole weight}
   * @param distance 0 in the same zone, 1 in the same region, otherwise 2; always 0 without a
   *     location
   */
  public record SelectedInstance(
      String id, Node node, TrafficStatus traffic, int weight, int distance) {}

  /** Returns whether instances can be selected without decoding or sorting them. */
  public boolean filtersOnlyByHealth() {
    return tags.isEmpty() && where.isAll() && port == null && near == null && subset == 0;
  }

  /** Returns the regions that this selection includes for a service, which may be missing. */
  public Failover regionsOf(@Nullable Node service) {
    return regions == null ? Failover.of(service) : regions;
  }

  /** Returns whether an instance passes the filters, ignoring regions, distance and subsetting. */
  public boolean matches(String id, Node node, TrafficStatus traffic) {
    return (worst == null || isListed(traffic, worst))
        && (filtersOnlyByHealth() || matches(id, StoredInstance.of(node).instance()));
  }

  /**
   * Returns whether a list with this worst health has an instance. Lists ignore the weight: callers
   * follow it themselves, and deployments preview the instances that have none yet.
   */
  static boolean isListed(TrafficStatus traffic, Health worst) {
    Result result = traffic.ignoring(Reason.WEIGHT).result();
    return switch (worst) {
      case PASSING -> result == Result.SERVING || result == Result.KEPT;
      case WARNING -> result != Result.OUT;
      case CRITICAL -> true;
    };
  }

  private boolean matches(String id, Instance instance) {
    return instance.tags().containsAll(tags)
        && (port == null || instance.port(port) != null)
        && where.matches(new InstanceLabels(id, instance));
  }

  /** Selects from a service's node, which is null if the service does not exist. */
  public List<SelectedInstance> select(@Nullable Node service) {
    List<SelectedInstance> selected = new ArrayList<>();
    if (service == null) {
      return selected;
    }
    Weights weights = Weights.of(service);
    for (Map.Entry<String, Node> entry : regionsOf(service).instances(service).entrySet()) {
      String id = entry.getKey();
      Node node = entry.getValue();
      TrafficStatus traffic = TrafficStatus.of(weights.settings(), id, node);
      if (matches(id, node, traffic)) {
        Instance instance = StoredInstance.of(node).instance();
        int distance = near == null ? 0 : near.distance(instance);
        selected.add(
            new SelectedInstance(id, node, traffic, weights.whole(id, instance), distance));
      }
    }
    if (near != null) {
      // The sort is stable, so ids stay in order.
      selected.sort(NEAREST_FIRST);
      selected = dropDistant(selected);
    }
    return subset == 0 ? selected : subset(selected);
  }

  /** Cuts the list only between distances, so that equally distant instances share the load. */
  private List<SelectedInstance> dropDistant(List<SelectedInstance> nearestFirst) {
    if (spillBelow == 0) {
      return nearestFirst;
    }
    int farthest =
        nearestFirst.stream()
            .filter(each -> !each.traffic().isOut())
            .skip(spillBelow - 1)
            .mapToInt(SelectedInstance::distance)
            .findFirst()
            .orElse(Integer.MAX_VALUE);
    return nearestFirst.stream().takeWhile(each -> each.distance() <= farthest).toList();
  }

  /**
   * Picks the nearest instances, and among those the best by rendezvous hashing. Consumers spread
   * over all instances, and adding or removing one changes at most one entry of each subset.
   * Instances that are out only fill the places that are left.
   */
  private List<SelectedInstance> subset(List<SelectedInstance> all) {
    if (all.size() <= subset) {
      return all;
    }
    Comparator<SelectedInstance> byScore =
        Comparator.comparingDouble(each -> RendezvousHash.score(client, each.id(), each.weight()));
    return all.stream()
        .sorted(
            Comparator.comparing((SelectedInstance each) -> each.traffic().isOut())
                .thenComparing(NEAREST_FIRST)
                .thenComparing(byScore.reversed())
                .thenComparing(SelectedInstance::id))
        .limit(subset)
        .sorted(NEAREST_FIRST.thenComparing(SelectedInstance::id))
        .toList();
  }
}
