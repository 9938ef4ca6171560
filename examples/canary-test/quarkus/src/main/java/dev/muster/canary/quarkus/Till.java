package dev.muster.canary.quarkus;

import io.quarkus.runtime.Startup;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;
import java.io.File;
import java.time.ZoneId;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

/** Has one setting for each way in which a value can be bad. */
@Path("/work")
public class Till {
  private final Provider<String> version;
  private final Provider<Boolean> fails;
  private final Provider<Integer> lanes;

  Till(
      @ConfigProperty(name = "till.version") Provider<String> version,
      @ConfigProperty(name = "till.fails") Provider<Boolean> fails,
      @ConfigProperty(name = "till.lanes") Provider<Integer> lanes) {
    this.version = version;
    this.fails = fails;
    this.lanes = lanes;
  }

  @GET
  public Response work() {
    return Response.status(fails.get() ? 500 : 200)
        .header("Lanes", lanes.get())
        .entity(version.get())
        .build();
  }

  /** Reads its value only at the start, which fails if there is no such zone. */
  @Startup
  @Singleton
  static class Calendar {
    final ZoneId zone;

    Calendar(@ConfigProperty(name = "till.zone") String zone) {
      this.zone = ZoneId.of(zone);
    }
  }

  @Readiness
  @Singleton
  static class Database implements HealthCheck {
    private final Provider<String> password;

    Database(@ConfigProperty(name = "till.password") Provider<String> password) {
      this.password = password;
    }

    @Override
    public HealthCheckResponse call() {
      boolean isPaused = new File(System.getProperty("database.pause-file", "")).isFile();
      return HealthCheckResponse.named("database")
          .status(!isPaused && password.get().equals("secret"))
          .build();
    }
  }
}
