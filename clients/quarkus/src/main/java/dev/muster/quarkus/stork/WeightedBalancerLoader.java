package dev.muster.quarkus.stork;

import io.smallrye.stork.api.LoadBalancer;
import io.smallrye.stork.api.NoServiceInstanceFoundException;
import io.smallrye.stork.api.ServiceDiscovery;
import io.smallrye.stork.api.ServiceInstance;
import io.smallrye.stork.api.config.ConfigWithType;
import io.smallrye.stork.spi.internal.LoadBalancerLoader;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Creates Stork load balancers of type {@code muster}, which follow the instances' weights. */
public final class WeightedBalancerLoader implements LoadBalancerLoader {
  /** For the service loader. */
  public WeightedBalancerLoader() {}

  @Override
  public LoadBalancer createLoadBalancer(ConfigWithType config, ServiceDiscovery discovery) {
    if (discovery instanceof MusterDiscovery muster) {
      return new Balancer(muster.handOverSelector()::usable);
    }
    return new Balancer(UnaryOperator.identity());
  }

  @Override
  public String type() {
    return Attributes.TYPE;
  }

  /**
   * At each call, every instance earns its weight. The one with the most credit is chosen and pays
   * the sum of all weights, which spreads its turns evenly. Equal weights give round-robin.
   */
  private static final class Balancer implements LoadBalancer {
    private final UnaryOperator<Collection<ServiceInstance>> usable;
    private Map<Long, Long> credits = Map.of();

    Balancer(UnaryOperator<Collection<ServiceInstance>> usable) {
      this.usable = usable;
    }

    @Override
    public synchronized ServiceInstance selectServiceInstance(
        Collection<ServiceInstance> instances) {
      Map<Long, Long> next = new HashMap<>();
      ServiceInstance chosen = null;
      long most = Long.MIN_VALUE;
      long total = 0;
      for (ServiceInstance instance : usable.apply(instances)) {
        long weight =
            Long.parseLong(instance.getLabels().getOrDefault(MusterDiscovery.WEIGHT, "1"));
        long credit = credits.getOrDefault(instance.getId(), 0L) + weight;
        next.put(instance.getId(), credit);
        total += weight;
        if (credit > most) {
          chosen = instance;
          most = credit;
        }
      }
      if (chosen == null) {
        throw new NoServiceInstanceFoundException("The service has no passing instance");
      }
      next.put(chosen.getId(), most - total);
      credits = next;
      return chosen;
    }

    @Override
    public boolean requiresStrictRecording() {
      return false;
    }
  }
}
