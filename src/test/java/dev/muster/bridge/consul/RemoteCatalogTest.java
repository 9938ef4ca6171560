package dev.muster.bridge.consul;

import static java.util.concurrent.TimeUnit.SECONDS;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.KubernetesSettings;
import dev.muster.bridge.engine.RemoteInstance;
import dev.muster.bridge.engine.RemoteRegistry.Listing;
import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.bridge.follow.ConsulAgent;
import dev.muster.compat.consul.agent.Extras;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.ForeignNames;
import dev.muster.outbound.OutboundHttp;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.outbound.RecordingProxy;
import dev.muster.outbound.RemoteException;
import dev.muster.outbound.RemoteServer;
import dev.muster.outbound.StubServer;
import dev.muster.store.memory.Heap;
import io.vertx.core.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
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
    return new StubServer(request ->
        request.contains("/health/service/")
            ? service.respond(request)
            : request.contains("/catalog/") ? names : "[]");
  }

  @Test
  void readsServicesInParallel() throws IOException {
    var arrived = new CountDownLatch(SERVICES);
    try (StubServer server =
        consul(request -> {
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

  @Test
  @Tag("extended")
  void aChangeAmongAThousandServicesTakesAFewRequests(@TempDir Path directory) throws IOException {
    try (var consul = new ConsulAgent(directory);
        var proxy = new RecordingProxy(consul.url(), "none");
        var http = OutboundHttp.pooled(OutboundPolicy.of("127.0.0.1/32"))) {
      IntStream.range(0, 1_000)
          .forEach(i -> register(consul, "s" + i, 80, i % 3 == 0 ? "critical" : "passing"));
      RemoteCatalog catalog = catalog(http, proxy.url());
      assertEquals(1_000, Heap.FETCHES.call(catalog::list).instances().size());

      register(consul, "s1", 81, "warning");
      proxy.requests.clear();
      Listing listing = Heap.FETCHES.call(catalog::list);
      assertEquals(6, proxy.requests.size(), proxy.requests::toString);
      assertEquals(81, listing.instances().get(1).instance().port());
      var node = new Extras(listing.instances().get(1).instance().metadata());
      assertEquals(
          "198.51.100.7", node.json(Extras.Key.NODE_FIELDS).at("/TaggedAddresses/wan").asText());
      proxy.requests.clear();
      assertEquals(listing, catalog.list());
      assertEquals(5, proxy.requests.size(), proxy.requests::toString);

      // A few selected services are read one by one, with the same result.
      var few =
          new BridgeSettings(
              BridgeSettings.Type.CONSUL,
              consul.url(),
              BridgeSettings.Direction.BOTH,
              List.of("s0", "s1", "s10"),
              300,
              "",
              "",
              "",
              null,
              "",
              KubernetesSettings.NONE);
      assertEquals(
          listing.instances().subList(0, 3),
          new RemoteCatalog(RemoteServer.consul(http, consul.url(), ConsulAgent.TOKEN), few, false)
              .list()
              .instances());
    }
  }

  @Test
  @Tag("extended")
  void reportsWhatATokenMayNotRead(@TempDir Path directory) throws IOException {
    try (var consul = new ConsulAgent(directory);
        var http = OutboundHttp.pooled(OutboundPolicy.of("127.0.0.1/32"))) {
      register(consul, "cart", 80, "passing");
      String services = "service_prefix \"\" { policy = \"read\" }\n";
      String nodes = "node_prefix \"%s\" { policy = \"read\" }";
      String policy =
          consul.call("PUT", "/v1/acl/policy", "{\"Name\":\"p\"}").json().path("ID").asText();
      String token =
          consul
              .call("PUT", "/v1/acl/token", "{\"Policies\":[{\"Name\":\"p\"}]}")
              .json()
              .path("SecretID")
              .asText();
      var catalog =
          new RemoteCatalog(
              RemoteServer.consul(http, consul.url(), token),
              BridgeSettings.of(BridgeSettings.Type.CONSUL, consul.url()),
              false);
      Function<String, Listing> listWith =
          rules -> {
            consul.call(
                "PUT",
                "/v1/acl/policy/" + policy,
                Json.encode(Map.of("Name", "p", "Rules", rules)));
            return catalog.list();
          };

      assertThrows(RemoteException.class, () -> listWith.apply(""));
      assertEquals(List.of("*"), problems(listWith.apply(nodes.formatted(""))));
      assertThrows(RemoteException.class, () -> listWith.apply(services));
      assertEquals(List.of("cart"), problems(listWith.apply(services + nodes.formatted("old"))));
      Listing all = listWith.apply(services + nodes.formatted(""));
      assertEquals(List.of(), all.problems());
      assertEquals(1, all.instances().size());
      assertThrows(RemoteException.class, () -> listWith.apply(services));
      assertThrows(RemoteException.class, () -> listWith.apply(nodes.formatted("")));
    }
  }

  private static List<String> problems(Listing listing) {
    return listing.problems().stream().map(Problem::service).toList();
  }

  private static void register(ConsulAgent consul, String name, int port, String status) {
    var service =
        Map.of("Service", name, "Port", port, "Tags", List.of("t"), "Meta", Map.of("a", "b"));
    var check = Map.of("CheckID", name, "Name", name, "ServiceID", name, "Status", status);
    String node = "n" + name.charAt(name.length() - 1);
    consul.call(
        "PUT",
        "/v1/catalog/register",
        Json.encode(
            Map.of(
                "Node",
                node,
                "Address",
                "h",
                "NodeMeta",
                Map.of("rack", "r"),
                "TaggedAddresses",
                Map.of("wan", "198.51.100.7"),
                "Service",
                service,
                "Check",
                check)));
  }

  private static Set<String> names(Stream<String> escaped) {
    return escaped.map(ForeignNames::unescape).collect(toSet());
  }
}
