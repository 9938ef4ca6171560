package dev.muster.service.problem;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.discovery.catalog.Failover;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.store.core.Node;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Finds the services that have instances with a check that no node can run. */
final class UncheckedInstances {
  /** Keyed by node identity, so that only changed services are searched again. */
  private static final Cache<Node, Optional<String>> DETAILS =
      Caffeine.newBuilder().executor(Runnable::run).weakKeys().maximumSize(1 << 16).build();

  private UncheckedInstances() {}

  static Optional<Finding> find(String namespace, String name, Node service) {
    return DETAILS
        .get(service, UncheckedInstances::describe)
        .map(detail -> ProblemKind.INSTANCES_UNCHECKED.at(namespace, name, detail));
  }

  private static Optional<String> describe(Node service) {
    var instances = Failover.OWN.instances(service).values();
    List<String> obstacles =
        instances.stream().map(InstanceStatus::checkObstacle).filter(Objects::nonNull).toList();
    return obstacles.stream()
        .findFirst()
        .map(first -> obstacles.size() + " of " + instances.size() + " instances: " + first);
  }
}
