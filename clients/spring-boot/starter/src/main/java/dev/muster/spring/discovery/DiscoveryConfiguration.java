package dev.muster.spring.discovery;

import dev.muster.client.Muster;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Connects Spring Cloud's discovery clients and load balancer to Muster. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnDiscoveryEnabled
@LoadBalancerClients(defaultConfiguration = UsableInstances.class)
public final class DiscoveryConfiguration {
  @Bean
  CallOutcomes musterCallOutcomes() {
    return new CallOutcomes();
  }

  @Bean
  @ConditionalOnProperty(name = "spring.cloud.loadbalancer.retry.enabled", matchIfMissing = true)
  static ConnectRetries musterConnectRetries(ObjectProvider<CallOutcomes> outcomes) {
    return new ConnectRetries(outcomes);
  }

  @Bean
  MusterDiscoveryClient musterDiscoveryClient(Muster muster, ApplicationEventPublisher events) {
    return new MusterDiscoveryClient(muster, events);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnReactiveDiscoveryEnabled
  static final class Reactive {
    @Bean
    MusterReactiveDiscoveryClient musterReactiveDiscoveryClient(MusterDiscoveryClient blocking) {
      return new MusterReactiveDiscoveryClient(blocking);
    }
  }

  /** Without a cache manager, the load balancer would log a warning for each service. */
  @Bean(autowireCandidate = false)
  @ConditionalOnProperty(name = "spring.cloud.loadbalancer.cache.enabled", havingValue = "false")
  LoadBalancerCacheManager musterLoadBalancerCacheManager() {
    return new NoCache();
  }

  private static final class NoCache extends NoOpCacheManager implements LoadBalancerCacheManager {}
}
