package dev.muster.quarkus.depot;

import io.smallrye.stork.Stork;
import io.smallrye.stork.api.Service;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.ProcessingException;
import java.util.Map;
import java.util.stream.Stream;
import org.eclipse.microprofile.rest.client.inject.RegisterRestClient;
import org.eclipse.microprofile.rest.client.inject.RestClient;

/** Shows where the REST clients and the load balancer send calls, and how long they wait. */
@ApplicationScoped
public class Calls {
  /** Calls this application. */
  @RegisterRestClient(configKey = "echo")
  public interface Echo {
    @GET
    String call();
  }

  /** Does the same, and is configured under MicroProfile's names. */
  @RegisterRestClient(configKey = "portable")
  public interface Portable {
    @GET
    String call();
  }

  /** Calls a server that never responds. */
  @RegisterRestClient(configKey = "silent")
  public interface Silent {
    @GET
    String call();
  }

  private final Echo echo;
  private final Portable portable;
  private final Silent silent;

  Calls(@RestClient Echo echo, @RestClient Portable portable, @RestClient Silent silent) {
    this.echo = echo;
    this.portable = portable;
    this.silent = silent;
  }

  Map<String, Object> behavior() {
    Service stock = Stork.getInstance().getService("stock");
    return Map.of(
        "echo", echo.call(),
        "portable", portable.call(),
        "timeout", timeoutMillis(),
        "providers", stock.getInstances().await().indefinitely().size(),
        "selected",
            Stream.generate(() -> stock.selectInstance().await().indefinitely().getPort())
                .limit(2)
                .distinct()
                .count());
  }

  /** Takes the timeout from its exception, because a measured time would depend on the load. */
  private String timeoutMillis() {
    try {
      return silent.call();
    } catch (ProcessingException timeout) {
      return timeout.toString().replaceAll(".* (\\d+) ?ms .*", "$1");
    }
  }
}
