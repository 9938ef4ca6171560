package dev.muster.cluster;

import static dev.muster.cluster.FleetMigration.PROVIDER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.netflix.appinfo.ApplicationInfoManager;
import com.netflix.appinfo.InstanceInfo.InstanceStatus;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;

/** Moves Spring Cloud Netflix applications between Netflix's server and Muster. */
class EurekaBridgeIT {
  private static final MusterClient HTTP = new MusterClient(Duration.ofMinutes(1));
  private static final long LEASE_SECONDS = Tuning.TIMEOUT.toSeconds() / 2;
  private static final String JSON = "application/json";

  private static MusterCluster cluster;
  private static ConfigurableApplicationContext server;
  private static URI eureka;

  @BeforeAll
  static void startServers(@TempDir Path data) {
    cluster = new MusterCluster(3, data, Path.of("target", "bridge"));
    cluster.nodes().forEach(node -> node.set("muster.outbound.allow", "127.0.0.1/32").start());
    eureka = URI.create("http://127.0.0.1:" + Ports.free());
    server = SpringApps.server(eureka.getPort());
  }

  @AfterAll
  static void stopServers() {
    cluster.close();
    server.close();
  }

  @Test
  @EnabledIfSystemProperty(
      named = "muster.soak",
      matches = "true",
      disabledReason = "Run .ci/release")
  void noCallFailsWhileAFleetMovesToMusterAndBack() throws IOException {
    try (var fleet = fleet()) {
      assertEquals(Set.of(), fleet.moveThereAndBack("eureka"));
      fleet.deleteBridge();
    }
  }

  @Test
  @EnabledIfSystemProperty(
      named = "muster.soak",
      matches = "true",
      disabledReason = "Run .ci/release")
  void callsFailWithoutABridge() throws IOException {
    try (var fleet = fleet()) {
      assertEquals(Set.of(FleetMigration.UNBRIDGED_FAULT), fleet.moveWithoutBridge());
    }
  }

  @Test
  void copiesLookLikeTheirOriginalsAndYieldToThem() throws IOException {
    URI muster = cluster.start().leader().uri();
    try (var bridge = new TestBridge(muster, "eureka", eureka, "copied-*")) {
      for (URI origin : List.of(eureka, muster)) {
        String app = "COPIED-" + origin.getPort();
        for (String status : List.of("UP", "DOWN")) {
          register(origin, app, status);
          bridge.awaitSame(registry -> shown(registry, app), origin);
        }
        // The instance moves without deregistering, while its copy is down.
        URI target = origin.equals(eureka) ? muster : eureka;
        register(target, app, "UP");
        JsonNode moved = instance(target, app);
        assertEquals("UP", moved.path("status").asText());
        assertFalse(moved.path("metadata").has("muster-origin"), moved::toString);
      }
    }
  }

  private static void register(URI registry, String app, String status) throws IOException {
    String body =
        """
        {"instance": {"app": "%s", "status": "%s", "instanceId": "my host:8080", "hostName": "cart.example",
          "ipAddr": "127.0.0.2", "port": {"$": 8080, "@enabled": "true"}, "securePort": {"$": 8443, "@enabled": "true"},
          "vipAddress": "Cart,shop", "secureVipAddress": "secure-cart", "appGroupName": "SHOP",
          "homePageUrl": "http://cart.example/", "lastDirtyTimestamp": "1000",
          "dataCenterInfo": {"@class": "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "name": "MyOwn"},
          "metadata": {"zone": "eu-1", "weight": "7", "management.port": "9090"}}}
        """
            .formatted(app, status);
    HTTP.send(registry, "POST", "/eureka/apps/" + app, body, "Content-Type", JSON).expect(204);
  }

  private static ObjectNode instance(URI registry, String app) throws IOException {
    String path = "/eureka/apps/" + app + "/my%20host:8080";
    return (ObjectNode) HTTP.get(registry, path, "Accept", JSON).json().required("instance");
  }

  private static Object shown(URI registry, String app) throws IOException {
    ObjectNode instance = instance(registry, app);
    instance.withObjectProperty("metadata").remove("muster-origin");
    return instance.remove(List.of("leaseInfo", "lastUpdatedTimestamp", "lastDirtyTimestamp"));
  }

  private static FleetMigration fleet() throws IOException {
    return new FleetMigration(cluster.start(), eureka, EurekaBridgeIT::start);
  }

  private static FleetMigration.Application start(URI registry, int port) {
    return new SpringApp(
        SpringApps.client(
            PROVIDER,
            registry + "/eureka/",
            false,
            "eureka.client.register-with-eureka=" + (port != 0),
            "eureka.client.fetch-registry=" + (port == 0),
            // A heartbeat that overlaps the shutdown can register the instance again, as DOWN. That
            // hides its address until the lease ends, and the default of 90 s outlasts the test's
            // wait.
            "eureka.instance.lease-expiration-duration-in-seconds=" + LEASE_SECONDS,
            "eureka.instance.instance-id=replica-" + port,
            "eureka.instance.non-secure-port=" + port));
  }

  private record SpringApp(ConfigurableApplicationContext app)
      implements FleetMigration.Application {
    @Override
    public List<URI> lookUp() {
      return app.getBean(DiscoveryClient.class).getInstances(PROVIDER).stream()
          .map(ServiceInstance::getUri)
          .toList();
    }

    @Override
    public void setInService(boolean inService) {
      app.getBean(ApplicationInfoManager.class)
          .setInstanceStatus(inService ? InstanceStatus.UP : InstanceStatus.DOWN);
    }

    @Override
    public void close() {
      app.close();
    }
  }
}
