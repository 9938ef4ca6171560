package dev.muster.system.orders;

import io.github.resilience4j.circuitbreaker.annotation.CircuitBreaker;
import java.time.ZoneId;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** A service that calls the stock with Feign, behind a circuit breaker. */
@SpringBootApplication
@EnableScheduling
@EnableFeignClients
@EnableConfigurationProperties(Orders.Settings.class)
public class Orders {
  @FeignClient("stock")
  interface StockClient {
    @GetMapping("/reserve")
    String reserve();
  }

  @RestController
  public static class Counter {
    @Autowired StockClient stock;
    @Autowired Settings settings;
    @Autowired Pricing pricing;

    @CircuitBreaker(name = "stock")
    @GetMapping("/order")
    public String order() {
      return stock.reserve() + " millis=" + settings.getTimeout() + " " + pricing.describe();
    }
  }

  @Component
  @RefreshScope
  public static class Pricing {
    public static final Set<Integer> JOB_PRICES = ConcurrentHashMap.newKeySet();

    private final int cents;
    private final ZoneId zone;

    Pricing(@Value("${price.cents}") int cents, Settings settings) {
      this.cents = cents;
      this.zone = ZoneId.of(settings.getZone());
    }

    @Scheduled(fixedDelay = 5)
    public void reprice() {
      JOB_PRICES.add(cents);
    }

    public String describe() {
      return "cents=" + cents + " zone=" + zone;
    }
  }

  @ConfigurationProperties("orders")
  public static class Settings {
    private volatile long millis;
    private volatile String zone;

    public long getTimeout() {
      return millis;
    }

    public void setTimeout(long seconds) {
      millis = seconds * 1000;
    }

    public String getZone() {
      return zone;
    }

    public void setZone(String zone) {
      this.zone = zone;
    }
  }
}
