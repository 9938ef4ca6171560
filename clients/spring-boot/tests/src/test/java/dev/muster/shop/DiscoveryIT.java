package dev.muster.shop;

import static dev.muster.shop.Fixture.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import dev.muster.client.Instance;
import dev.muster.client.Muster;
import io.grpc.Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;
import org.springframework.grpc.server.lifecycle.GrpcServerStartedEvent;
import org.springframework.web.client.RestClient;

/** Tests an application's registration, and its view of other instances. */
class DiscoveryIT extends Fixture {
  @Test
  void registersOnceHealthyAndFollowsActuator() throws Exception {
    // The disk space indicator is DOWN while this directory is missing.
    Path disk = directory.resolve("disk");
    var context =
        start(
            WebApplicationType.SERVLET,
            "management.health.diskspace.path=" + disk,
            "management.endpoint.health.show-details=always",
            "muster.registration.health-interval=100ms",
            "muster.registration.version=7",
            "muster.registration.zone=eu-1a");
    int port = context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
    assertThat(discovery.getInstances("shop")).isEmpty();

    Files.createDirectory(disk);
    eventually(() -> assertThat(discovery.getInstances("shop")).hasSize(1));
    ServiceInstance self = discovery.getInstances("shop").get(0);
    assertThat(self.getUri()).hasToString("http://127.0.0.1:" + port);
    assertThat(context.getBean(Muster.class).clientName())
        .isEqualTo("shop@" + self.getInstanceId());
    assertThat(self.getMetadata())
        .isEqualTo(Map.of("zone", "eu-1a", "weight", "1", "version", "7"));
    assertThat(context.getBean(ReactiveDiscoveryClient.class).getInstances("shop").blockFirst())
        .isEqualTo(self);
    RestClient shop = context.getBean(RestClient.Builder.class).baseUrl("http://shop").build();
    // The watch can show the instance before the registration has its response.
    eventually(() ->
        assertThat(shop.get().uri("/actuator/health/muster").retrieve().body(String.class))
            .contains("\"UP\"", "REGISTERED"));

    Files.delete(disk);
    eventually(() -> assertThat(instances("health")).containsExactly("critical"));
    assertThat(operator.get("/services/shop/instances").toString())
        .contains("health is DOWN: diskSpace");
    eventually(() -> assertThat(discovery.getInstances("shop")).isEmpty());

    context.close();
    assertThat(instances("id")).isEmpty();
  }

  @Test
  void followsHealthThatIsNotExposed() throws Exception {
    Path disk = Files.createDirectory(directory.resolve("disk"));
    start(
        WebApplicationType.SERVLET,
        "management.health.diskspace.path=" + disk,
        "management.endpoints.web.exposure.include=info",
        "muster.registration.health-interval=100ms");
    eventually(() -> assertThat(instances("id")).hasSize(1));

    Files.delete(disk);
    eventually(() -> assertThat(instances("health")).containsExactly("critical"));
    assertThat(operator.get("/services/shop/instances").toString())
        .contains("health is DOWN: diskSpace");
  }

  @Test
  void balancesByWeightAndAnnouncesNewServices() {
    var context = start("spring.cloud.discovery.reactive.enabled=false");
    DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
    // A gateway builds its routes from what it can see at each heartbeat.
    List<String> announced = new CopyOnWriteArrayList<>();
    context.addApplicationListener(event -> {
      if (event instanceof HeartbeatEvent) {
        announced.addAll(discovery.getServices());
      }
    });
    assertThat(discovery.getServices()).isEmpty();

    Muster client = context.getBean(Muster.class);
    client.register(
        "stock",
        Instance.of("big", "127.0.0.1", 1).withWeight(90).withVersion("2").withTags("b", "a"));
    client.register("stock", Instance.of("small", "127.0.0.1", 2).withWeight(10));
    eventually(() -> assertThat(announced).contains("stock"));
    eventually(() -> assertThat(discovery.getInstances("STOCK")).hasSize(2));
    assertThat(discovery.getInstances("stock").get(0).getMetadata())
        .isEqualTo(Map.of("weight", "90", "version", "2", "tags", "a,b"));

    LoadBalancerClient balancer = context.getBean(LoadBalancerClient.class);
    assertThat(
            Stream.generate(() -> balancer.choose("STOCK").getInstanceId())
                .limit(100)
                .collect(Collectors.groupingBy(id -> id, Collectors.counting())))
        .isEqualTo(Map.of("big", 90L, "small", 10L));
  }

  @Test
  void canPreferItsOwnZone() {
    var context =
        start(
            "spring.cloud.discovery.reactive.enabled=false",
            "spring.cloud.loadbalancer.configurations=zone-preference",
            "muster.registration.zone=b");
    Muster client = context.getBean(Muster.class);
    client.register("stock", Instance.of("far", "127.0.0.1", 1).withZone("a"));
    client.register("stock", Instance.of("near", "127.0.0.1", 2).withZone("b"));
    eventually(
        () -> assertThat(context.getBean(DiscoveryClient.class).getInstances("stock")).hasSize(2));
    LoadBalancerClient balancer = context.getBean(LoadBalancerClient.class);
    assertThat(Stream.generate(() -> balancer.choose("stock").getInstanceId()).limit(4))
        .containsOnly("near");
  }

  @Test
  void doesNotRegisterIfEitherSettingIsOff() {
    for (String setting :
        List.of(
            "muster.registration.enabled",
            "spring.cloud.service-registry.auto-registration.enabled")) {
      assertThat(start(setting + "=false").containsBean("musterRegistration")).isFalse();
    }
  }

  @Test
  void registersItsManagementAndGrpcPorts() {
    var application =
        new SpringApplicationBuilder(Shop.class)
            .initializers((GenericApplicationContext starting) ->
                starting.addApplicationListener(event -> {
                  if (event instanceof ApplicationStartedEvent) {
                    starting.publishEvent(
                        new GrpcServerStartedEvent(
                            mock(GrpcServerLifecycle.class),
                            mock(Server.class),
                            "127.0.0.1",
                            9090));
                  }
                }));
    var context =
        start(application, "management.server.port=0", "management.server.address=127.0.0.1");
    String management = context.getEnvironment().getRequiredProperty("local.management.port");
    DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
    eventually(() -> assertThat(discovery.getInstances("shop")).hasSize(1));
    assertThat(discovery.getInstances("shop").get(0).getMetadata())
        .containsEntry("management.port", management)
        .containsEntry("gRPC_port", "9090");
  }
}
