package dev.muster.reports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import feign.Request;
import java.sql.SQLInvalidAuthorizationSpecException;
import java.util.List;
import org.apache.commons.logging.LogFactory;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.CacheManager;
import org.springframework.cache.caffeine.CaffeineCache;
import org.springframework.jdbc.core.JdbcTemplate;

/** Compares the reports on common keys of a servlet application with its behavior. */
class ServiceIT extends Fixture {
  private static final String DATABASE = "jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1";
  private static final String FEIGN = "spring.cloud.openfeign.client.";
  private static final String ROUTE = "spring.cloud.gateway.server.webmvc.routes[0].";

  @Override
  SpringApplicationBuilder application() {
    return new SpringApplicationBuilder(Clinic.class)
        .properties("spring.cloud.gateway.server.webflux.enabled=false");
  }

  @Test
  void reportsMatchBehavior() throws Exception {
    values.put(FEIGN + "refresh-enabled", true);
    values.put(FEIGN + "config.visits.url", backendUrl());
    values.put(ROUTE + "id", "owners");
    values.put(ROUTE + "uri", backendUrl());
    values.put(ROUTE + "predicates[0]", "Path=/owners");
    String errors =
        SpringBootVersion.getVersion().startsWith("3.") ? "server.error" : "spring.web.error";
    assertReportsMatchBehavior(
        List.of(
            new Edit("clinic.greeting", "Hello", "Hi", () -> get("/greeting").body().equals("Hi")),
            new Edit(
                "logging.level.com.acme",
                null,
                "debug",
                () -> LogFactory.getLog("com.acme").isDebugEnabled()),
            new Edit(
                FEIGN + "config.visits.read-timeout",
                60_000,
                70_000,
                () -> call().readTimeoutMillis() == 70_000),
            new Edit(
                FEIGN + "config.visits.connect-timeout",
                null,
                70_000,
                () -> call().connectTimeoutMillis() == 70_000),
            new Edit(
                ROUTE + "filters[0]",
                null,
                "PrefixPath=/v2",
                () -> get("/owners").body().equals("/v2/owners")),
            new Edit(
                errors + ".include-message",
                null,
                "always",
                () -> get("/closed").body().contains("Closed today")),
            new Edit(
                "spring.datasource.url",
                DATABASE.formatted("old"),
                DATABASE.formatted("new"),
                () -> query("select database()").contains("NEW")),
            new Edit(
                "spring.datasource.hikari.maximum-pool-size",
                null,
                3,
                () -> context.getBean(HikariDataSource.class).getMaximumPoolSize() == 3),
            new Edit(
                "spring.jdbc.template.max-rows", null, 1, () -> query("values 1, 2").size() == 1),
            new Edit(
                "spring.cache.caffeine.spec", "maximumSize=9", "maximumSize=0", this::evictsAtOnce),
            new Edit(
                "spring.cache.cache-names",
                "vets",
                "vets,pets",
                () -> context.getBean(CacheManager.class).getCache("pets") != null),
            new Edit(
                "server.max-http-request-header-size",
                null,
                "32KB",
                () -> get("/vets", "Padding", "x".repeat(9000)).statusCode() == 200),
            new Edit(
                "management.endpoints.web.exposure.include",
                "scheduledtasks",
                "scheduledtasks,info",
                () -> get("/actuator/info").statusCode() == 200),
            origin("vets.origin", "/vets"),
            origin("clinic.origin", "/greeting"),
            schedule("reminders.cron", "0 0 1 * * *"),
            schedule("clinic.cleanup-cron", "0 0 2 * * *")));

    assertThat(publish(ROUTE + "filters[0]", "PrefixPth=/v2").get("result")).isEqualTo("failed");
    assertThat(get("/owners").body()).isEqualTo("/owners");
    values.remove(ROUTE + "filters[0]");

    publish("spring.datasource.password", "hunter2");
    assertThatThrownBy(this::restart)
        .hasRootCauseInstanceOf(SQLInvalidAuthorizationSpecException.class);
    assertThat(report().get("result")).isEqualTo("failed");
    assertThat(report().toString())
        .contains("failed to start", "InvalidAuthorization")
        .doesNotContain("hunter2");
  }

  private Edit schedule(String key, String cron) {
    return new Edit(
        key, "0 0 0 * * *", cron, () -> get("/actuator/scheduledtasks").body().contains(cron));
  }

  /** Makes a call, and returns the options that Feign has passed to its HTTP client. */
  private Request.Options call() {
    context.getBean(Clinic.Visits.class).list();
    return context.getBean(Clinic.class).lastOptions;
  }

  private List<String> query(String sql) {
    return context.getBean(JdbcTemplate.class).queryForList(sql, String.class);
  }

  private boolean evictsAtOnce() {
    CaffeineCache cache = (CaffeineCache) context.getBean(CacheManager.class).getCache("vets");
    cache.put("name", "Ann");
    cache.getNativeCache().cleanUp();
    return cache.get("name") == null;
  }
}
