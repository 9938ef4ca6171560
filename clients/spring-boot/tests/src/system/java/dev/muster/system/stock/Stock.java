package dev.muster.system.stock;

import com.zaxxer.hikari.HikariDataSource;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceContext;
import jakarta.validation.constraints.Min;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.validation.annotation.Validated;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** A service with JPA, a pool in the refresh scope, an encrypted value and a job. */
@SpringBootApplication
@EnableScheduling
@EnableConfigurationProperties(Stock.Settings.class)
public class Stock {
  @Bean
  @RefreshScope
  @ConfigurationProperties("stock.pool")
  static HikariDataSource pool() {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl("jdbc:h2:mem:stock;DB_CLOSE_DELAY=-1");
    return pool;
  }

  @Entity(name = "Reservation")
  public static class Reservation {
    @Id @GeneratedValue Long id;
  }

  @RestController
  public static class Shelf {
    @Autowired Settings settings;
    @PersistenceContext EntityManager entities;

    @Transactional
    @GetMapping("/reserve")
    public String reserve() {
      entities.persist(new Reservation());
      return "batches=" + 1000 / settings.getBatch() + " key=" + settings.getKey();
    }
  }

  @Validated
  @ConfigurationProperties("stock")
  public static class Settings {
    public final Set<Integer> countedWith = ConcurrentHashMap.newKeySet();

    @Min(1)
    private volatile int batch;

    private volatile String key;

    @Scheduled(fixedDelay = 5)
    void count() {
      countedWith.add(batch);
    }

    public int getBatch() {
      return batch;
    }

    public void setBatch(int batch) {
      this.batch = batch;
    }

    public String getKey() {
      return key;
    }

    public void setKey(String key) {
      this.key = key;
    }
  }
}
