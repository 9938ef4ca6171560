package dev.muster.cluster;

import static dev.muster.cluster.FleetMigration.PROVIDER;
import static dev.muster.cluster.Servers.HTTP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.consul.serviceregistry.ConsulAutoServiceRegistration;
import org.springframework.cloud.consul.serviceregistry.ConsulRegistration;
import org.springframework.cloud.consul.serviceregistry.ConsulServiceRegistry;
import org.springframework.context.ConfigurableApplicationContext;

/** Moves Spring Cloud Consul applications between a real Consul and Muster. */
class ConsulBridgeIT {
  private static final String DISCOVERY = "spring.cloud.consul.discovery.";

  @EnableAutoConfiguration
  static class Application {}

  @Test
  @EnabledIfSystemProperty(
      named = "muster.soak",
      matches = "true",
      disabledReason = "Run .ci/release")
  void noCallFailsWhileAFleetMovesToMusterAndBack() throws IOException {
    try (var fleet = fleet()) {
      assertEquals(Set.of(), fleet.moveThereAndBack("consul"));
      fleet.deleteBridge();
      String nodes = HTTP.get(Servers.consul(), "/v1/catalog/nodes").expect(200).text();
      assertFalse(nodes.contains("muster-"), nodes);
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
  void copiesLookLikeTheirOriginalsInBothDirections() throws IOException {
    URI muster = Servers.muster();
    try (var bridge = new TestBridge(muster, "consul", Servers.consul(), "copied-*")) {
      for (URI origin : List.of(Servers.consul(), muster)) {
        String name = "copied-" + origin.getPort();
        HTTP.put(
                origin,
                "/v1/agent/service/register",
                """
                {"Name": "%s", "ID": "my id", "Address": "127.0.0.2", "Port": 8080, "Tags": ["b", "a=1,2"],
                 "Meta": {"zone": "eu-1", "secure": "true"}, "Weights": {"Passing": 7, "Warning": 2},
                 "EnableTagOverride": true, "Check": {"TTL": "10m"}}
                """
                    .formatted(name))
            .expect(200);
        for (String status : List.of("warn", "pass")) {
          HTTP.put(origin, "/v1/agent/check/" + status + "/service:my%20id", "").expect(200);
          bridge.awaitSame(registry -> shown(registry, name), origin);
        }
        HTTP.put(origin, "/v1/agent/maintenance?enable=true", "").expect(200);
        bridge.awaitSame(registry -> shown(registry, name), origin);
        HTTP.put(origin, "/v1/agent/maintenance?enable=false", "").expect(200);
        HTTP.put(origin, "/v1/agent/service/deregister/my%20id", "").expect(200);
      }
      bridge.delete();
    }
  }

  @Test
  void aConsulWithoutPortsGetsTheDefaultPort() throws IOException {
    URI muster = Servers.muster();
    try (var bridge = new TestBridge(muster, "consul", Servers.consul(), "multiport")) {
      String service = "{'Name':'multiport','Ports':[{'Name':'http','Port':8080,'Default':true}]}";
      HTTP.put(muster, "/v1/agent/service/register", service.replace('\'', '"')).expect(200);
      bridge.awaitSame(
          registry ->
              HTTP.get(registry, "/v1/catalog/service/multiport")
                  .json()
                  .required(0)
                  .required("ServicePort"),
          muster);
      HTTP.put(muster, "/v1/agent/service/deregister/multiport", "").expect(200);
      bridge.delete();
    }
  }

  /** Returns the only instance of a service, and the statuses of its checks that do not pass. */
  private static Object shown(URI registry, String name) throws IOException {
    JsonNode entries = HTTP.get(registry, "/v1/health/service/" + name + "?consistent").json();
    ObjectNode service = (ObjectNode) entries.required(0).required("Service");
    service.remove(List.of("CreateIndex", "ModifyIndex", "Proxy"));
    service.withObjectProperty("Meta").remove("muster-origin");
    Set<String> statuses = new TreeSet<>(entries.findValuesAsText("Status"));
    statuses.remove("passing");
    return List.of(entries.size(), service, statuses);
  }

  private static FleetMigration fleet() throws IOException {
    return new FleetMigration(Servers.cluster(), Servers.consul(), ConsulBridgeIT::start);
  }

  private static FleetMigration.Application start(URI registry, int port) {
    ConfigurableApplicationContext app =
        new SpringApplicationBuilder(Application.class)
            .web(WebApplicationType.NONE)
            .properties(
                "spring.application.name=" + PROVIDER,
                "spring.main.banner-mode=off",
                "spring.cloud.inetutils.ignored-interfaces=.*",
                "spring.cloud.consul.host=" + registry.getHost(),
                "spring.cloud.consul.port=" + registry.getPort(),
                "spring.cloud.consul.config.enabled=false",
                DISCOVERY + "hostname=127.0.0.1",
                DISCOVERY + "port=" + port,
                DISCOVERY + "instance-id=replica-" + port,
                DISCOVERY + "query-passing=true",
                // This client has no cache, and other reads wait for an election, as in Consul.
                DISCOVERY + "consistency-mode=stale",
                DISCOVERY + "heartbeat.enabled=true",
                DISCOVERY + "heartbeat.use-actuator-health=false")
            .properties(Tuning.of(DISCOVERY + "catalog-services-watch.enabled=false"))
            .run();
    if (port != 0) {
      app.getBean(ConsulAutoServiceRegistration.class).start(); // Otherwise done by a web server.
    }
    return new SpringApp(app);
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
      app.getBean(ConsulServiceRegistry.class)
          .setStatus(app.getBean(ConsulRegistration.class), inService ? "UP" : "OUT_OF_SERVICE");
    }

    @Override
    public void close() {
      app.close();
    }
  }
}
