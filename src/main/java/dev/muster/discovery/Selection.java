package dev.muster.discovery;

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
 * @param worst the worst health to include, among instances that are not drained; null includes all
 *     instances
 * @param tags the tags that an instance must all have
 * @param port a named port that an instance must have, or null
 * @param near the consumer's location, or null to ignore distance
 * @param spillBelow omits more distant instances if this many nearer ones exist; 0 omits none
 * @param subset the size of a stable subset for the consumer; 0 selects all
 * @param client the consumer's name, which determines its subset
 */
public record Selection(
    @Nullable Health worst,
    SortedSet<String> tags,
    Selector where,
    @Nullable String port,
    @Nullable Place near,
    int spillBelow,
    int subset,
    String client) {
  /** Selects every instance, whatever its health. */
  public static final Selection ALL =
      new Selection(null, Collections.emptySortedSet(), Selector.all(), null, null, 0, 0, "");

  /** A consumer's location. Without a region, all other zones are equally distant. */
  public record Place(@Nullable String zone, @Nullable String region) {
    int distance(Instance instance) {
      if (zone != null && zone.equals(instance.zone()) && isNoOther(instance.region())) {
        return 0;
      }
      return region != null && region.equals(instance.region()) ? 1 : 2;
    }

    /** Returns false only if both regions are known and differ. Regions may reuse zone names. */
    private boolean isNoOther(@Nullable String other) {
      return region == null || other == null || region.equals(other);
    }
  }

  /**
   * A selected instance.
   *
   * @param weight the effective weight, after the service's weight rules
   * @param distance 0 in the same zone, 1 in the same region, otherwise 2; always 0 without a
   *     location
   */
  public record Picked(String id, Node node, Instance instance, int weight, int distance) {}

  /** Returns whether instances can be selected without decoding or sorting them. */
  public boolean isPlain() {
    return tags.isEmpty() && where.isAll() && port == null && near == null && subset == 0;
  }

  /** Returns whether an instance passes the filters, ignoring distance and subsetting. */
  public boolean fits(String id, Node node) {
    return isServed(node) && (isPlain() || fits(id, StoredInstance.decode(node.data())));
  }

  private boolean isServed(Node node) {
    return worst == null || InstanceStatus.isServed(node, worst);
  }

  private boolean fits(String id, Instance instance) {
    return instance.tags().containsAll(tags)
        && (port == null || instance.port(port) != null)
        && where.matches(new InstanceLabels(id, instance));
  }

  /** Selects from a service's node, which is null if the service does not exist. */
  public List<Picked> from(@Nullable Node service) {
    List<Picked> picked = new ArrayList<>();
    if (service == null) {
      return picked;
    }
    ServiceSettings settings = ServiceSettings.of(service);
    for (Map.Entry<String, Node> entry : InstanceKey.instances(service).entrySet()) {
      String id = entry.getKey();
      Node node = entry.getValue();
      if (isServed(node)) {
        Instance instance = StoredInstance.decode(node.data());
        if (fits(id, instance)) {
          int distance = near == null ? 0 : near.distance(instance);
          picked.add(new Picked(id, node, instance, settings.weight(id, instance), distance));
        }
      }
    }
    if (near != null) {
      picked.sort(
          Comparator.comparingInt(Picked::distance)); // The sort is stable, so ids stay in order.
      picked = withoutFarther(picked);
    }
    return subset == 0 ? picked : subset(picked);
  }

  /** Cuts the list only between distances, so that equally distant instances share the load. */
  private List<Picked> withoutFarther(List<Picked> nearestFirst) {
    if (spillBelow == 0) {
      return nearestFirst;
    }
    int end = 0;
    while (end < nearestFirst.size()) {
      boolean farther =
          end > 0 && nearestFirst.get(end).distance() != nearestFirst.get(end - 1).distance();
      if (farther && end >= spillBelow) {
        break;
      }
      end++;
    }
    return nearestFirst.subList(0, end);
  }

  /**
   * Picks the nearest instances, and among those the best by rendezvous hashing. Consumers spread
   * over all instances, and adding or removing one changes at most one entry of each subset.
   */
  private List<Picked> subset(List<Picked> all) {
    if (all.size() <= subset) {
      return all;
    }
    List<Picked> ranked = new ArrayList<>(all);
    ranked.sort(
        Comparator.comparingInt(Picked::distance)
            .thenComparing(
                Comparator.<Picked>comparingDouble(
                        picked -> Rendezvous.score(client, picked.id(), picked.weight()))
                    .reversed())
            .thenComparing(Picked::id));
    List<Picked> best = new ArrayList<>(ranked.subList(0, subset));
    best.sort(Comparator.comparingInt(Picked::distance).thenComparing(Picked::id));
    return best;
  }
}
