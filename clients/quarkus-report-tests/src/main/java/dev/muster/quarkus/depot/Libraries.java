package dev.muster.quarkus.depot;

import io.agroal.api.AgroalDataSource;
import io.quarkus.cache.CacheResult;
import io.quarkus.scheduler.Scheduled;
import io.quarkus.scheduler.Scheduler;
import jakarta.enterprise.context.ApplicationScoped;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.microprofile.faulttolerance.Fallback;
import org.eclipse.microprofile.faulttolerance.Retry;

/** Uses the extensions that read keys of their own, and shows what each of them does. */
@ApplicationScoped
public class Libraries {
  private final Scheduler scheduler;
  private final AgroalDataSource database;

  Libraries(Scheduler scheduler, AgroalDataSource database) {
    this.scheduler = scheduler;
    this.database = database;
  }

  @Scheduled(identity = "inventory", cron = "{inventory.cron}", timeZone = "UTC")
  void takeInventory() {}

  @Scheduled(identity = "sweep", every = "${sweep.every:off}")
  void sweep() {}

  @Retry(jitter = 0)
  @Fallback(fallbackMethod = "count")
  int attempt(AtomicInteger attempts) {
    throw new IllegalStateException("Attempt " + attempts.incrementAndGet());
  }

  int count(AtomicInteger attempts) {
    return attempts.get();
  }

  @CacheResult(cacheName = "prices")
  UUID quote() {
    return UUID.randomUUID();
  }

  Map<String, Object> behavior() throws SQLException {
    UUID first = quote();
    try (Connection connection = database.getConnection()) {
      return Map.of(
          "inventory",
          scheduler
              .getScheduledJob("inventory")
              .getNextFireTime()
              .atZone(ZoneOffset.UTC)
              .getMonth(),
          "attempts",
          attempt(new AtomicInteger()),
          "cached",
          first.equals(quote()),
          "database",
          connection.getCatalog(),
          "user",
          connection.getMetaData().getUserName(),
          "pool",
          database.getConfiguration().connectionPoolConfiguration().maxSize(),
          "sweeps",
          scheduler.getScheduledJob("sweep") != null);
    }
  }
}
