package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceInstance;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.zookeeper.serviceregistry.ZookeeperRegistration;
import org.springframework.cloud.zookeeper.serviceregistry.ZookeeperServiceRegistry;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs an application with spring-cloud-starter-zookeeper-discovery and its default settings. */
class SpringZookeeperIT {
  private static final MusterClient REST = new MusterClient(Tuning.TIMEOUT);
  private static final String SERVICES = "/api/v1/namespaces/shop/services/";

  private static MusterCluster cluster;
  private static URI muster;
  private static ConfigurableApplicationContext app;

  @EnableAutoConfiguration
  static class Application {}

  @BeforeAll
  static void start(@TempDir Path data) throws IOException {
    cluster = new MusterCluster(1, data, Path.of("target", "muster")).start();
    muster = cluster.leader().uri();
    REST.put(muster, "/api/v1/namespaces/shop", "").expect(201);
    app =
        new SpringApplicationBuilder(Application.class)
            .properties(
                "spring.application.name=cart",
                "spring.main.banner-mode=off",
                "server.address=127.0.0.1",
                "server.port=" + Ports.free(),
                "spring.cloud.zookeeper.connect-string=127.0.0.1:"
                    + cluster.leader().zooKeeperPort(),
                "spring.cloud.zookeeper.discovery.root=/services/shop",
                "spring.cloud.zookeeper.discovery.instance-id=cart-1",
                "spring.cloud.zookeeper.discovery.instance-host=127.0.0.1")
            .run();
  }

  @AfterAll
  static void stop() {
    app.close();
    cluster.close();
  }

  @Test
  void callsAvoidDrainedAndFailingInstancesOfOtherProtocols() throws IOException {
    for (int port : List.of(81, 82, 83)) {
      REST.putJson(
              muster,
              SERVICES + "pay/instances/p" + port,
              Map.of("address", "127.0.0.1", "port", port, "ttlSeconds", 600))
          .expect(201);
    }
    REST.put(muster, SERVICES + "pay/instances/p82/drain", "").expect(200);
    REST.putJson(muster, SERVICES + "pay/instances/p83/lease", Map.of("status", "fail"))
        .expect(200);

    var balancer = app.getBean(LoadBalancerClient.class);
    assertEquals(
        Map.of(URI.create("http://127.0.0.1:81"), 30L),
        Stream.generate(() -> balancer.choose("pay").getUri())
            .limit(30)
            .collect(Collectors.groupingBy(uri -> uri, Collectors.counting())));
  }

  @Test
  void springGetsTheMetadataOfOtherProtocolsAndPlainCuratorStillReads() throws Exception {
    REST.putJson(
            muster,
            SERVICES + "stock/instances/s1",
            Map.of(
                "address",
                "127.0.0.1",
                "port",
                81,
                "ttlSeconds",
                600,
                "zone",
                "a",
                "metadata",
                Map.of("team", "shop")))
        .expect(201);
    assertEquals(
        Map.of("team", "shop", "zone", "a", "instance_status", "UP"),
        app.getBean(DiscoveryClient.class).getInstances("stock").get(0).getMetadata());

    try (CuratorFramework client =
            CuratorFrameworkFactory.newClient(
                "127.0.0.1:" + cluster.leader().zooKeeperPort(), new RetryOneTime(100));
        ServiceDiscovery<String> plain =
            ServiceDiscoveryBuilder.builder(String.class)
                .client(client)
                .basePath("/services/shop")
                .build()) {
      client.start();
      plain.start();
      assertNull(plain.queryForInstance("stock", "s1").getPayload());
      plain.registerService(
          ServiceInstance.<String>builder()
              .name("plain")
              .address("127.0.0.1")
              .port(82)
              .payload("own")
              .build());
      assertNull(plain.queryForInstance("stock", "s1").getPayload());
    }
  }

  @Test
  void theStatusAndADrainReachTheOtherSide() throws IOException {
    var registry = app.getBean(ZookeeperServiceRegistry.class);
    var registration = app.getBean(ZookeeperRegistration.class);
    awaitPassingInConsul(1);
    registry.setStatus(registration, "OUT_OF_SERVICE");
    awaitPassingInConsul(0);
    registry.setStatus(registration, "UP");
    awaitPassingInConsul(1);

    REST.put(muster, SERVICES + "cart/instances/cart-1/drain", "").expect(200);
    awaitStatus("OUT_OF_SERVICE");
    assertNull(app.getBean(LoadBalancerClient.class).choose("cart"));
    REST.delete(muster, SERVICES + "cart/instances/cart-1/drain").expect(200);
    awaitStatus("UP");
  }

  private static void awaitPassingInConsul(int count) {
    Await.until(
        Tuning.TIMEOUT,
        () -> count + " passing instances",
        () -> REST.get(muster, "/ns/shop/v1/health/service/cart?passing").json().size() == count);
  }

  private static void awaitStatus(String status) {
    Await.until(
        Tuning.TIMEOUT,
        () -> "Spring reads " + status,
        () ->
            status.equals(
                app.getBean(DiscoveryClient.class)
                    .getInstances("cart")
                    .get(0)
                    .getMetadata()
                    .get("instance_status")));
  }
}
