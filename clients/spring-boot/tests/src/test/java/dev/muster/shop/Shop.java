package dev.muster.shop;

import jakarta.annotation.PostConstruct;
import jakarta.validation.constraints.Min;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;
import org.springframework.util.Assert;
import org.springframework.validation.annotation.Validated;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** An application with each kind of bean that reads configuration. */
@SpringBootApplication
@EnableConfigurationProperties({Shop.Settings.class, Shop.Limits.class})
@RestController
public class Shop {
  @Autowired Settings settings;
  @Autowired Pricing pricing;

  @Value("${shop.banner:none}")
  String banner;

  final List<Set<String>> events = new CopyOnWriteArrayList<>();

  public static void main(String[] args) {
    SpringApplication.run(Shop.class, args);
  }

  @GetMapping("/")
  String state() {
    return "pid " + ProcessHandle.current().pid() + ", batches " + 100 / settings.getPoolSize();
  }

  @EventListener
  void onChange(EnvironmentChangeEvent event) {
    events.add(event.getKeys());
  }

  @Bean
  @LoadBalanced
  static RestClient.Builder loadBalanced() {
    return RestClient.builder();
  }

  @Bean
  @ConditionalOnProperty("shop.beta")
  static Object beta() {
    return new Object();
  }

  @Validated
  @ConfigurationProperties("shop")
  public static class Settings {
    @Min(1)
    private volatile int poolSize = 1;

    private volatile List<String> hosts = List.of();
    private final Map<String, Object> flags = new LinkedHashMap<>();
    private final Retry retry = new Retry();
    volatile int doubledPoolSize;

    @PostConstruct
    void derive() {
      Assert.isTrue(poolSize < 100, "The pool is too large");
      doubledPoolSize = 2 * poolSize;
    }

    public int getPoolSize() {
      return poolSize;
    }

    public void setPoolSize(int poolSize) {
      this.poolSize = poolSize;
    }

    public List<String> getHosts() {
      return hosts;
    }

    public void setHosts(List<String> hosts) {
      this.hosts = hosts;
    }

    public Map<String, Object> getFlags() {
      return flags;
    }

    public Retry getRetry() {
      return retry;
    }

    public void setWriteOnly(String ignored) {}
  }

  public static class Retry {
    private volatile Duration maxDelay = Duration.ZERO;

    public Duration getMaxDelay() {
      return maxDelay;
    }

    public void setMaxDelay(Duration maxDelay) {
      this.maxDelay = maxDelay;
    }
  }

  @Validated
  @ConfigurationProperties("limits")
  public record Limits(@DefaultValue("1") @Min(1) int orders) {}

  @Component
  @RefreshScope
  public static class Pricing {
    private final int cents;

    Pricing(@Value("${pricing.cents:1}") int cents) {
      Assert.isTrue(cents >= 0, "A price must not be negative");
      this.cents = cents;
    }

    public int cents() {
      return cents;
    }

    public Object identity() {
      return this;
    }
  }
}
