package dev.muster.canary.ledger;

import io.agroal.api.AgroalDataSource;
import io.quarkus.runtime.Startup;
import jakarta.inject.Singleton;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import java.sql.SQLException;
import java.time.ZoneId;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Queries a table through a connection pool. All its settings act only at a start. */
@Path("/work")
@Startup
@Singleton
public class Ledger {
  /** Prevents the start if there is no such zone. */
  final ZoneId zone;

  private final AgroalDataSource pool;
  private final String table;

  Ledger(
      AgroalDataSource pool,
      @ConfigProperty(name = "ledger.table") String table,
      @ConfigProperty(name = "ledger.zone") String zone) {
    this.pool = pool;
    this.table = table;
    this.zone = ZoneId.of(zone);
  }

  @GET
  public String work() throws SQLException {
    try (var connection = pool.getConnection();
        var statement = connection.createStatement()) {
      statement.execute("SELECT count(*) FROM " + table);
    }
    return "pool of " + pool.getConfiguration().connectionPoolConfiguration().maxSize();
  }
}
