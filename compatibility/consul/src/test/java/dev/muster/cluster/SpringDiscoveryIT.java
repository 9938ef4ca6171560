package dev.muster.cluster;

import static dev.muster.cluster.Servers.HTTP;
import static dev.muster.cluster.Servers.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.consul.serviceregistry.ConsulRegistration;
import org.springframework.cloud.consul.serviceregistry.ConsulServiceRegistry;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs applications with spring-cloud-starter-consul-discovery. */
class SpringDiscoveryIT {
  private static final String NAME = "orders";
  private static final String DISCOVERY = "spring.cloud.consul.discovery.";
  private static final String HEALTH = "/v1/health/service/" + NAME;

  @EnableAutoConfiguration
  static class Application {}

  @Test
  void registersWithAnHttpCheckByDefault() throws IOException {
    URI muster = Servers.muster();
    try (var app = start(muster, DISCOVERY + "instance-id=checked")) {
      awaitInstances(app, 1);
      Await.until(
          TIMEOUT,
          () -> "the check of Actuator's health passes",
          () -> HTTP.get(muster, HEALTH + "?passing").json().size() == 1);
    }
    assertEquals(0, HTTP.get(muster, HEALTH).json().size());
  }

  @Test
  void heartbeatsAndIndexSurviveALeaderKill() throws IOException {
    URI muster = Servers.muster();
    var applications = new ApplicationStatus(Servers.cluster(), List.of());
    HTTP.put(muster, "/v1/kv/survivor/" + NAME + "/limit", "1").expect(200);
    try (var app =
        start(
            muster,
            "spring.cloud.consul.config.enabled=true",
            "spring.cloud.consul.config.prefixes=survivor",
            "spring.config.import=consul:" + muster.getAuthority(),
            DISCOVERY + "query-passing=true",
            DISCOVERY + "heartbeat.enabled=true",
            DISCOVERY + "heartbeat.use-actuator-health=false",
            DISCOVERY + "heartbeat.reregister-service-on-failure=false")) {
      awaitInstances(app, 1);
      applications.awaitOneProcess(NAME, "consul", true, "current");
      long index = index(muster);
      Servers.killLeader();
      Await.until(TIMEOUT, () -> "reads succeed", () -> HTTP.get(muster, HEALTH).status() == 200);
      assertEquals(index, index(muster));
      applications.awaitOneProcess(NAME, "consul", true, "current");

      var registration = app.getBean(ConsulRegistration.class);
      HTTP.put(muster, "/v1/agent/check/fail/service:" + registration.getInstanceId(), "")
          .expect(200);
      awaitInstances(app, 1);
      assertTrue(index(muster) > index);

      var registry = app.getBean(ConsulServiceRegistry.class);
      registry.setStatus(registration, "OUT_OF_SERVICE");
      assertEquals("OUT_OF_SERVICE", registry.getStatus(registration));
      assertEquals(List.of(), instances(app));
    }
  }

  private static ConfigurableApplicationContext start(URI muster, String... properties) {
    return new SpringApplicationBuilder(Application.class)
        .properties(
            "spring.application.name=" + NAME,
            "spring.main.banner-mode=off",
            "server.address=127.0.0.1",
            "server.port=" + Ports.free(),
            "spring.cloud.consul.host=" + muster.getHost(),
            "spring.cloud.consul.port=" + muster.getPort(),
            "spring.cloud.consul.config.enabled=false",
            DISCOVERY + "hostname=localhost",
            DISCOVERY + "metadata.team=shop")
        .properties(Tuning.of(DISCOVERY + "heartbeat.interval-ratio=0.1"))
        .properties(properties)
        .run();
  }

  private static long index(URI muster) throws IOException {
    return HTTP.get(muster, HEALTH).headers().firstValueAsLong("X-Consul-Index").orElseThrow();
  }

  private static List<ServiceInstance> instances(ConfigurableApplicationContext app) {
    return app.getBean(DiscoveryClient.class).getInstances(NAME);
  }

  private static void awaitInstances(ConfigurableApplicationContext app, int count) {
    Await.until(TIMEOUT, () -> count + " passing instances", () -> instances(app).size() == count);
  }
}
