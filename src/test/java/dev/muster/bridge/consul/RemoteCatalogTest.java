package dev.muster.bridge.consul;

import static java.util.concurrent.TimeUnit.SECONDS;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.RemoteInstance;
import dev.muster.bridge.engine.RemoteRegistry.Listing;
import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.bridge.follow.ConsulAgent;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.ForeignNames;
import dev.muster.outbound.OutboundHttp;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.outbound.RemoteException;
import dev.muster.outbound.RemoteServer;
import dev.muster.outbound.StubServer;
import io.vertx.core.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemoteCatalogTest {
  private static final int SERVICES = 8;

  private static RemoteCatalog catalog(OutboundHttp http, String url) {
    return new RemoteCatalog(
        RemoteServer.consul(http, url, ConsulAgent.TOKEN),
        BridgeSettings.of(BridgeSettings.Type.CONSUL, url),
        false);
  }

  /** Returns a Consul whose requests for a service go to the handler. */
  private static StubServer consul(StubServer.Handler service) throws IOException {
    String names =
        IntStream.range(0, SERVICES)
            .mapToObj(i -> "'s" + i + "':[]")
            .collect(joining(",", "{", "}"));
    return new StubServer(
        request ->
            request.contains("/health/service/")
                ? service.respond(request)
                : request.contains("/catalog/") ? names : "[]");
  }

  @Test
  void readsServicesInParallel() throws IOException {
    var arrived = new CountDownLatch(SERVICES);
    try (StubServer server =
        consul(
            request -> {
              arrived.countDown();
              return arrived.await(8, SECONDS) ? "[]" : "read one after another";
            })) {
      assertEquals(List.of(), catalog(server.http, server.url()).list().instances());
    }
  }

  @Test
  void limitsTheTimeAndTheTotalSizeOfAListing() throws IOException {
    try (StubServer server = consul(request -> "[]")) {
      RemoteCatalog catalog = catalog(server.http, server.url());
      Duration minute = Duration.ofMinutes(1);
      assertThrows(RemoteException.class, () -> catalog.list(Duration.ZERO, 2 * SERVICES));
      assertThrows(RemoteException.class, () -> catalog.list(minute, 2 * SERVICES - 1));
      assertEquals(
          List.of(), catalog(server.http, server.url()).list(minute, 2 * SERVICES).instances());
    }
  }

  @Test
  @Tag("extended")
  void reportsServicesThatConsulCannotServeAndListsTheOthers(@TempDir Path directory)
      throws IOException {
    List<String> readable = List.of("cart", "a/b", "a/", "...", "a b", "größe", "a?b%2F");
    String tooLong = "x".repeat(DiscoveryLimits.NAME_LENGTH_MAX + 1);
    List<String> unreadable =
        List.of("/x", ".", "..", "a//b", "a/../cart", "a/.", "a\tb", "a\u00a0b", tooLong);
    try (var consul = new ConsulAgent(directory);
        var http = OutboundHttp.pooled(OutboundPolicy.of("127.0.0.1/32"))) {
      Stream.concat(readable.stream(), unreadable.stream())
          .map(name -> Map.of("Node", "n", "Address", "h", "Service", Map.of("Service", name)))
          .forEach(entry -> consul.call("PUT", "/v1/catalog/register", Json.encode(entry)));
      Listing listing = catalog(http, consul.url()).list();
      assertEquals(
          Set.copyOf(readable), names(listing.instances().stream().map(RemoteInstance::service)));
      assertEquals(
          Set.copyOf(unreadable), names(listing.problems().stream().map(Problem::service)));
    }
  }

  private static Set<String> names(Stream<String> escaped) {
    return escaped.map(ForeignNames::unescape).collect(toSet());
  }
}
