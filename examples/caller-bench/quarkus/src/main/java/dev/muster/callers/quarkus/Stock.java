package dev.muster.callers.quarkus;

import io.quarkus.rest.client.reactive.QuarkusRestClientBuilder;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Serves as a provider at {@code /pid}, and as a caller at {@code /call}. */
@Path("/")
public class Stock {
  @Path("/pid")
  public interface Provider {
    @POST
    String pid(String body);
  }

  private final Map<String, Provider> clients = new ConcurrentHashMap<>();

  @POST
  @Path("pid")
  public String pid() {
    return Long.toString(ProcessHandle.current().pid());
  }

  @POST
  @Path("call/{service}")
  public String call(String service) {
    return clients.computeIfAbsent(service, Stock::client).pid("tea");
  }

  private static Provider client(String service) {
    return QuarkusRestClientBuilder.newBuilder()
        .baseUri(URI.create("stork://" + service))
        .readTimeout(2, TimeUnit.SECONDS)
        .build(Provider.class);
  }
}
