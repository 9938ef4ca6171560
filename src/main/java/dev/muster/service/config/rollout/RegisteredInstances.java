package dev.muster.service.config.rollout;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.discovery.Registrant;
import dev.muster.discovery.catalog.Failover;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.store.core.Node;
import dev.muster.store.memory.Heap;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Supplies a service's instances to the join with configuration clients. */
public final class RegisteredInstances implements RegisteredInstance.Decoder {
  /** The metadata entry in which an instance can name its configuration client. */
  private static final String CLIENT_KEY = "muster.client";

  private static final int CACHED_INSTANCES_MAX = 200_000;

  /** Keyed by the identity of a service's node, so that only changed services are decoded. */
  private static final Cache<Node, List<RegisteredInstance>> DECODED =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumWeight(Heap.scaled(CACHED_INSTANCES_MAX))
          .weigher((Node service, List<RegisteredInstance> instances) -> 1 + instances.size())
          .build();

  @Override
  public List<RegisteredInstance> instances(String service, Node node) {
    return DECODED.get(
        node,
        key ->
            Failover.OWN.instances(node).entrySet().stream()
                .map(child -> decode(service, child.getKey(), child.getValue()))
                .toList());
  }

  private static RegisteredInstance decode(String service, String id, Node node) {
    Health health = InstanceStatus.health(node);
    Long since =
        health != Health.CRITICAL
            ? null
            : InstanceStatus.of(node).components().values().stream()
                .filter(component -> component.health() == Health.CRITICAL)
                .map(InstanceStatus.Component::sinceMillis)
                .min(Long::compare)
                .orElse(null);
    Registrant registrant = Registrant.of(node);
    String declared = declaredClient(node);
    return new RegisteredInstance(
        service,
        id,
        StoredInstance.scanAddress(node),
        ports(node),
        registrant == null ? null : registrant.address(),
        declared == null && registrant != null ? registrant.client() : declared,
        health.text(),
        since == null ? null : InstanceStatus.reason(node),
        Registrant.restarts(node),
        since,
        since != null && InstanceStatus.of(node).isLeaseExpired(),
        InstanceStatus.isDrained(node),
        node.stat().createdRevision());
  }

  /** Decodes the instance only if it may have more than its main port. */
  private static List<Integer> ports(Node node) {
    List<Integer> ports = new ArrayList<>(List.of(StoredInstance.scanPort(node)));
    String json = node.data().utf8();
    if (json.contains("\"ports\"") || json.contains(Instance.MANAGEMENT_PORT_KEY)) {
      Instance instance = StoredInstance.of(node).instance();
      instance.ports().forEach(named -> ports.add(named.number()));
      instance.managementPortInMetadata().ifPresent(ports::add);
    }
    return List.copyOf(ports);
  }

  /** Decodes the metadata only if it may have the entry. */
  private static @Nullable String declaredClient(Node node) {
    return node.data().utf8().contains(CLIENT_KEY)
        ? StoredInstance.of(node).instance().metadata().get(CLIENT_KEY)
        : null;
  }
}
