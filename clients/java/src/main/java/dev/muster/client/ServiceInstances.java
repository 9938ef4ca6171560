package dev.muster.client;

import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The selected instances of a service at one revision. Immutable.
 *
 * @param instances sorted by proximity if requested, then by id
 * @param revision the revision of the last change, or 0 if the service was never registered
 * @param isStale whether no server was reachable, so that this is the last known list
 */
public record ServiceInstances(
    String service, List<Instance> instances, long revision, boolean isStale) {

  static ServiceInstances of(String service, ResourceView view) {
    return new ServiceInstances(
        service, InstanceJson.decode(view.snapshot()), view.snapshot().modified(), view.stale());
  }

  /**
   * Picks a random instance in proportion to its weight, or returns empty if none gets traffic.
   * Prefers live instances to kept ones. Ignores proximity; use {@link Selection#spillBelow} for
   * that.
   */
  public Optional<Instance> pick(RandomGenerator random) {
    return pick(random, InstanceSelector.create());
  }

  /**
   * Like {@link #pick(RandomGenerator)}, but avoids instances whose calls have failed. Pass the
   * outcome of the call to {@link InstanceSelector#ended}.
   */
  public Optional<Instance> pick(RandomGenerator random, InstanceSelector<Instance> selector) {
    List<Instance> usable =
        selector.usable(instances.stream().filter(ServiceInstances::getsTraffic).toList());
    long total = 0;
    for (Instance instance : usable) {
      total += instance.weight();
    }
    if (total == 0) {
      return Optional.empty();
    }
    long point = random.nextLong(total);
    for (Instance instance : usable) {
      point -= instance.weight();
      if (point < 0) {
        selector.started(instance);
        return Optional.of(instance);
      }
    }
    throw new AssertionError("weights do not add up");
  }

  /** Uses the fields that every release of the server sends. A list may have any instance. */
  private static boolean getsTraffic(Instance instance) {
    Standing standing = instance.standing();
    return instance.weight() > 0
        && !standing.isDraining()
        && standing.maintenance().isEmpty()
        && (standing.health() != Health.CRITICAL || standing.isKept());
  }
}
