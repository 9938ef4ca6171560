package dev.muster.cluster;

import static dev.muster.cluster.Servers.HTTP;
import static dev.muster.cluster.Servers.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.smallrye.stork.Stork;
import io.smallrye.stork.api.ServiceDefinition;
import io.smallrye.stork.integration.DefaultStorkInfrastructure;
import io.smallrye.stork.servicediscovery.consul.ConsulConfiguration;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks that the Consul CLI, Stork and Prometheus discover services through a follower. */
class DiscoveryToolsIT {
  private final URI muster = Servers.muster();

  @Test
  void cliRegistersListsAndMaintains() throws IOException {
    consul("services register -name=cli -id=cli-1 -address=127.0.0.2 -port=80 -tag=blue -meta=a=b");
    assertTrue(
        consul("catalog services -tags").lines().anyMatch(line -> line.matches("cli +blue")));
    assertTrue(consul("catalog nodes -service=cli").contains("127.0.0.1"));
    assertEquals("dc1", consul("catalog datacenters"));
    for (String scope : List.of(" -service=cli-1", "")) {
      consul("maint -enable -reason=upgrade" + scope);
      assertTrue(consul("maint").contains("upgrade"));
      assertEquals(0, passing("cli"));
      consul("maint -disable" + scope);
      assertEquals(1, passing("cli"));
    }
    consul("maint -disable");
    consul("services deregister -id=cli-1");
    assertEquals(0, passing("cli"));
  }

  @Test
  void storkFindsPassingInstancesOfAnyProtocol() throws IOException {
    register("stork", 81, Map.of());
    register("stork", 82, Map.of("TTL", "2s", "Status", "passing"));
    HTTP.putJson(
            muster,
            "/api/v1/namespaces/default/services/stork/instances/native",
            Map.of("address", "127.0.0.2", "port", 83, "ttlSeconds", 600))
        .expect(201);
    Await.until(TIMEOUT, () -> "the TTL expires", () -> passing("stork") == 2);
    var infrastructure = new DefaultStorkInfrastructure();
    Vertx vertx = infrastructure.get(Vertx.class, Vertx::vertx);
    Stork.initialize(infrastructure);
    try {
      var discovery =
          new ConsulConfiguration()
              .withConsulHost(muster.getHost())
              .withConsulPort(String.valueOf(muster.getPort()));
      var instances =
          Stork.getInstance()
              .defineIfAbsent("stork", ServiceDefinition.of(discovery))
              .getService("stork")
              .getInstances()
              .await()
              .atMost(TIMEOUT);
      assertEquals(
          List.of("127.0.0.1:81", "127.0.0.2:83"),
          instances.stream().map(each -> each.getHost() + ":" + each.getPort()).toList());
    } finally {
      Stork.shutdown();
      vertx.close();
    }
  }

  @Test
  void prometheusDiscoversTargets() throws Exception {
    Prerequisites.require(
        System.getenv("PROMETHEUS") != null,
        "PROMETHEUS set to a binary with Consul discovery, which Debian's lacks");
    register("scraped", muster.getPort(), Map.of());
    Path directory = Servers.newDirectory("prometheus");
    Files.writeString(
        directory.resolve("prometheus.yml"),
        """
        scrape_configs:
          - job_name: consul
            metrics_path: /q/metrics
            consul_sd_configs:
              - {server: '%s', tags: [scraped]}
        """
            .formatted(muster.getAuthority()));
    URI api = URI.create("http://127.0.0.1:" + Ports.free());
    Process prometheus =
        new ProcessBuilder(
                System.getenv("PROMETHEUS"),
                "--config.file=prometheus.yml",
                "--storage.tsdb.path=data",
                "--web.listen-address=" + api.getAuthority())
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("output").toFile())
            .start();
    Guardian.guard(prometheus);
    try {
      Await.until(
          TIMEOUT,
          () -> "a target; see " + directory,
          () -> HTTP.get(api, "/api/v1/targets").text().contains("scraped"));
      JsonNode labels =
          HTTP.get(api, "/api/v1/targets").json().at("/data/activeTargets/0/discoveredLabels");
      assertEquals(muster.getAuthority(), labels.path("__address__").asText());
      Map.of(
              "service",
              "scraped",
              "dc",
              "dc1",
              "health",
              "passing",
              "tags",
              ",scraped,",
              "service_metadata_team",
              "shop")
          .forEach(
              (name, value) -> assertEquals(value, labels.path("__meta_consul_" + name).asText()));
    } finally {
      prometheus.destroyForcibly().waitFor();
    }
  }

  private void register(String name, int port, Map<String, String> check) throws IOException {
    HTTP.putJson(
            muster,
            "/v1/agent/service/register",
            Map.of(
                "ID",
                name + port,
                "Name",
                name,
                "Port",
                port,
                "Tags",
                List.of(name),
                "Meta",
                Map.of("team", "shop"),
                "Check",
                check))
        .expect(200);
  }

  private int passing(String service) throws IOException {
    return HTTP.get(muster, "/v1/health/service/" + service + "?passing").expect(200).json().size();
  }

  private String consul(String command) {
    return ConsulCli.run(muster, command.split(" "));
  }
}
