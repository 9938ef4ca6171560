package dev.muster.canary.ledger;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.SQLException;
import java.time.ZoneId;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Queries a table through a connection pool. All its settings act only at a start. */
@SpringBootApplication(proxyBeanMethods = false)
@RestController
public class Ledger {
  private final HikariDataSource pool;
  private final String table;

  Ledger(HikariDataSource pool, @Value("${ledger.table}") String table) {
    this.pool = pool;
    this.table = table;
  }

  public static void main(String[] args) {
    SpringApplication.run(Ledger.class, args);
  }

  /** Prevents the start if there is no such zone. */
  @Bean
  static ZoneId zone(@Value("${ledger.zone}") String zone) {
    return ZoneId.of(zone);
  }

  @GetMapping("/work")
  String work() throws SQLException {
    try (var connection = pool.getConnection();
        var statement = connection.createStatement()) {
      statement.execute("SELECT count(*) FROM " + table);
    }
    return "pool of " + pool.getMaximumPoolSize();
  }
}
