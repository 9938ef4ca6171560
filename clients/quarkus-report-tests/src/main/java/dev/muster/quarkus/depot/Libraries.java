package dev.muster.quarkus.depot;

import io.quarkus.cache.CacheResult;
import io.quarkus.scheduler.Scheduled;
import io.quarkus.scheduler.Scheduler;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.GET;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.eclipse.microprofile.faulttolerance.Fallback;
import org.eclipse.microprofile.faulttolerance.Retry;
import org.eclipse.microprofile.rest.client.inject.RegisterRestClient;
import org.eclipse.microprofile.rest.client.inject.RestClient;

/** Uses the extensions that read keys of their own, and shows what each of them does. */
@ApplicationScoped
public class Libraries {
  /** Calls this application. */
  @RegisterRestClient(configKey = "echo")
  public interface Echo {
    @GET
    String call();
  }

  private final Scheduler scheduler;
  private final DataSource database;
  private final Echo echo;

  Libraries(Scheduler scheduler, DataSource database, @RestClient Echo echo) {
    this.scheduler = scheduler;
    this.database = database;
    this.echo = echo;
  }

  @Scheduled(identity = "inventory", cron = "{inventory.cron}", timeZone = "UTC")
  void takeInventory() {}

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
          "attempts", attempt(new AtomicInteger()),
          "cached", first.equals(quote()),
          "database", connection.getCatalog(),
          "echo", echo.call());
    }
  }
}
