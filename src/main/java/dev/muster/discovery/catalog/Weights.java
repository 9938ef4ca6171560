package dev.muster.discovery.catalog;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.NacosMetadata;
import dev.muster.store.core.Node;
import org.jspecify.annotations.Nullable;

/**
 * The weights that a service's callers get. Nacos has fractional weights, and every other protocol
 * whole ones. So that these keep the ratio, all weights of the service are multiplied by a power of
 * ten: 1 and 0.1 become 10 and 1.
 *
 * @param scale the smallest such factor that leaves no fraction, as far as the limit of a weight
 *     allows. It is 1 for a service without fractional weights.
 */
public record Weights(ServiceSettings settings, int scale) {
  public static final Weights DEFAULT = new Weights(ServiceSettings.DEFAULT, 1);

  private static final int SCALE_MAX = 1_000;
  private static final int CACHED_SERVICES_MAX = 10_000;

  /** Keyed by node identity, because every stream of a service asks after each change. */
  private static final Cache<Node, Weights> DECIDED =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumSize(CACHED_SERVICES_MAX)
          .build();

  /** Returns the weights of a service's node, which is null if the service does not exist. */
  public static Weights of(@Nullable Node service) {
    return service == null ? DEFAULT : DECIDED.get(service, Weights::decide);
  }

  private static Weights decide(Node service) {
    var unscaled = new Weights(ServiceSettings.of(service), 1);
    var instances = InstanceKey.instances(service);
    if (instances.values().stream().noneMatch(StoredInstance::mayLimitItsTraffic)) {
      return unscaled;
    }
    double largest = 0;
    int scale = 1;
    for (var each : instances.entrySet()) {
      double exact = unscaled.exact(each.getKey(), StoredInstance.of(each.getValue()).instance());
      largest = Math.max(largest, exact);
      while (scale < SCALE_MAX && Math.abs(exact * scale - Math.rint(exact * scale)) > 1e-6) {
        scale *= 10;
      }
    }
    while (largest * scale > DiscoveryLimits.WEIGHT_MAX) {
      scale /= 10;
    }
    return new Weights(unscaled.settings, scale);
  }

  /** Returns whether every instance has the weight that it is stored with, unless it is out. */
  public boolean areAsRegistered() {
    return scale == 1 && settings.weights().isEmpty();
  }

  /** Returns the weight for the protocols with whole weights. */
  public int whole(String id, Instance instance) {
    int weight = settings.weight(id, instance);
    return scale == 1 || weight == 0
        ? weight
        : (int) Math.max(1, Math.round(exact(id, instance) * scale));
  }

  /** Returns the weight for Nacos's clients, which get an instance's flags beside it. */
  public double exact(String id, Instance instance) {
    Integer ruled = settings.ruleWeight(id, instance);
    return ruled == null ? NacosMetadata.exactWeight(instance) : ruled;
  }
}
