package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.netflix.eureka.registry.PeerAwareInstanceRegistry;
import io.smallrye.mutiny.Uni;
import io.smallrye.stork.api.Metadata;
import io.smallrye.stork.impl.EurekaMetadataKey;
import io.smallrye.stork.integration.DefaultStorkInfrastructure;
import io.smallrye.stork.servicediscovery.eureka.EurekaConfiguration;
import io.smallrye.stork.servicediscovery.eureka.EurekaServiceDiscovery;
import io.smallrye.stork.serviceregistration.eureka.EurekaRegistrarConfiguration;
import io.smallrye.stork.serviceregistration.eureka.EurekaServiceRegistrar;
import io.vertx.mutiny.core.Vertx;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.netflix.eureka.serviceregistry.EurekaRegistration;
import org.springframework.cloud.netflix.eureka.serviceregistry.EurekaServiceRegistry;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs unmodified Eureka clients against a three-node cluster. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EurekaIT {
  private static final Duration TIMEOUT = Tuning.TIMEOUT;
  private static final MusterClient REST = new MusterClient(TIMEOUT);
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final String SERVICES = "/api/v1/namespaces/default/services/";

  @TempDir static Path data;
  private static MusterCluster cluster;
  private static URI node;
  private static ConfigurableApplicationContext cart;
  private static ConfigurableApplicationContext pay;

  @BeforeAll
  static void start() {
    cluster = new MusterCluster(3, data.resolve("muster"), Path.of("target", "muster")).start();
    node = cluster.leader().uri();
    cart = SpringApps.client("cart", urls("/eureka/"), false);
    pay = SpringApps.client("pay", urls("/eureka/v2/"), true);
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable running : new AutoCloseable[] {cart, pay, cluster}) {
      if (running != null) {
        running.close();
      }
    }
  }

  @Test
  void springApplicationsFindEachOther() throws Exception {
    awaitInstances(cart, "pay", "localhost:pay");
    awaitInstances(pay, "cart", "localhost:cart");
    ServiceInstance found = cart.getBean(DiscoveryClient.class).getInstances("pay").get(0);
    assertEquals(URI.create("http://127.0.0.1:8080"), found.getUri());
    assertEquals("shop", found.getMetadata().get("team"));
  }

  @Test
  void springSetsAndCancelsAnOverride() throws Exception {
    awaitInstances(pay, "cart", "localhost:cart");
    var registry = cart.getBean(EurekaServiceRegistry.class);
    registry.setStatus(cart.getBean(EurekaRegistration.class), "OUT_OF_SERVICE");
    awaitInstances(pay, "cart");
    assertTrue(instance("cart", "localhost:cart").json().path("draining").asBoolean());
    registry.setStatus(cart.getBean(EurekaRegistration.class), "CANCEL_OVERRIDE");
    awaitInstances(pay, "cart", "localhost:cart");
  }

  @Test
  void storkRegistersAndDiscovers() throws Exception {
    var infrastructure = new DefaultStorkInfrastructure();
    Vertx vertx = infrastructure.get(Vertx.class, Vertx::vertx);
    try {
      String port = Integer.toString(node.getPort());
      var registrar =
          new EurekaServiceRegistrar(
              new EurekaRegistrarConfiguration()
                  .withEurekaHost(node.getHost())
                  .withEurekaPort(port),
              "stock",
              infrastructure);
      var discovery =
          new EurekaServiceDiscovery(
              new EurekaConfiguration().withEurekaHost(node.getHost()).withEurekaPort(port),
              "stock",
              infrastructure);
      var addresses =
          Uni.createFrom()
              .deferred(() -> discovery.fetchNewServiceInstances(List.of()))
              .map(found ->
                  found.stream().map(each -> each.getHost() + ":" + each.getPort()).toList())
              .await();
      assertEquals(List.of(), addresses.atMost(TIMEOUT));
      registrar
          .registerServiceInstance("stock", Metadata.of(EurekaMetadataKey.class), "127.0.0.3", 9000)
          .await()
          .atMost(TIMEOUT);
      assertEquals(List.of("127.0.0.3:9000"), addresses.atMost(TIMEOUT));
      REST.put(node, SERVICES + "stock/instances/stock/drain", "").expect(200);
      assertEquals(List.of(), addresses.atMost(TIMEOUT));
      registrar.deregisterServiceInstance("stock").await().atMost(TIMEOUT);
      instance("stock", "stock").expect(404);
    } finally {
      vertx.closeAndAwait();
    }
  }

  @Test
  void prometheusDiscoversTargets() throws Exception {
    String address = "127.0.0.1:" + Ports.free();
    // Nothing listens at the targets, so they are dropped instead of scraped.
    Path config =
        Files.writeString(
            data.resolve("prometheus.yml"),
            """
            scrape_configs:
              - job_name: eureka
                eureka_sd_configs: [{server: "%s", %s}]
                relabel_configs: [{action: drop, source_labels: [job]}]
            """
                .formatted(
                    node.resolve("/eureka"), String.join("", Tuning.of("refresh_interval: 1s"))));
    Process prometheus =
        new ProcessBuilder(
                "prometheus",
                "--config.file=" + config,
                "--web.listen-address=" + address,
                "--storage.tsdb.path=" + data.resolve("tsdb"))
            .redirectErrorStream(true)
            .redirectOutput(Path.of("target", "prometheus.log").toFile())
            .start();
    Guardian.guard(prometheus);
    try {
      var request =
          HttpRequest.newBuilder(URI.create("http://" + address + "/api/v1/targets")).build();
      Await.until(
          TIMEOUT,
          () -> "Prometheus lists pay",
          () ->
              new ObjectMapper()
                      .readTree(HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body())
                      .findValues("discoveredLabels")
                      .stream()
                      .map(labels ->
                          Stream.of(
                                  "__address__",
                                  "__meta_eureka_app_name",
                                  "__meta_eureka_app_instance_status",
                                  "__meta_eureka_app_instance_metadata_team")
                              .map(name -> labels.path(name).asText())
                              .toList())
                      .anyMatch(List.of("127.0.0.1:8080", "PAY", "UP", "shop")::equals));
    } finally {
      prometheus.destroyForcibly().waitFor();
    }
  }

  @Test
  void respondsLikeNetflixsServer() throws Exception {
    REST.put(node, "/api/v1/namespaces/compared", "").expect(201);
    int port = Ports.free();
    try (var server = SpringApps.server(port)) {
      Await.until(
          TIMEOUT,
          () -> "Eureka is open",
          () -> server.getBean(PeerAwareInstanceRegistry.class).shouldAllowAccess(false));
      var comparison =
          new EurekaComparison(
              HTTP,
              "http://127.0.0.1:" + port + "/eureka/",
              node.resolve("/ns/compared/eureka/").toString());
      comparison.run();
      comparison.runRandom(
          Long.getLong("muster.seed", 1), Boolean.getBoolean("muster.soak") ? 3_000 : 300);
    }
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void clientsSurviveTheLossOfTheLeaderAndThenOfTheQuorum() throws Exception {
    register("old");
    awaitInstances(cart, "mail", "old");
    awaitInstances(pay, "mail", "old");
    awaitInstances(cart, "pay", "localhost:pay");
    JsonNode session = instance("pay", "localhost:pay").expect(200).json().get("session");

    cluster.leader().kill();
    node = cluster.nodes().stream().filter(MusterProcess::isAlive).findAny().orElseThrow().uri();
    // Swapping one instance for another leaves Eureka's registry hash code unchanged.
    register("new");
    REST.delete(node, SERVICES + "mail/instances/old").expect(200);
    awaitInstances(cart, "mail", "new");
    awaitInstances(pay, "mail", "new");
    assertEquals(session, instance("pay", "localhost:pay").json().get("session"));

    REST.delete(node, SERVICES + "cart/instances/localhost:cart").expect(200);
    Await.until(
        TIMEOUT,
        () -> "a heartbeat makes cart register again",
        () -> instance("cart", "localhost:cart").status() == 200);
    pay.close();
    awaitInstances(cart, "pay");

    cluster.nodes().stream()
        .filter(other -> !other.uri().equals(node))
        .forEach(MusterProcess::kill);
    try (var late = SpringApps.client("late", urls("/eureka/"), false)) {
      awaitInstances(late, "mail", "new");
      cluster.start();
      awaitInstances(cart, "late", "localhost:late");
    }
  }

  private static String urls(String path) {
    return Stream.concat(Stream.of(node), cluster.uris().stream())
        .distinct()
        .map(uri -> uri.resolve(path).toString())
        .collect(Collectors.joining(","));
  }

  private static void register(String id) {
    Await.until(
        TIMEOUT,
        () -> id + " is registered",
        () ->
            REST.putJson(
                        node,
                        SERVICES + "mail/instances/" + id,
                        Map.of("address", "127.0.0.1", "port", 25, "ephemeral", false))
                    .status()
                < 300);
  }

  private static MusterClient.Response instance(String service, String id) throws IOException {
    return REST.get(node, SERVICES + service + "/instances/" + id + "?consistency=linearizable");
  }

  private static void awaitInstances(
      ConfigurableApplicationContext consumer, String service, String... ids) {
    DiscoveryClient client = consumer.getBean(DiscoveryClient.class);
    Await.until(
        TIMEOUT,
        () -> service + " has " + List.of(ids),
        () ->
            client.getInstances(service).stream()
                .map(ServiceInstance::getInstanceId)
                .toList()
                .equals(List.of(ids)));
  }
}
