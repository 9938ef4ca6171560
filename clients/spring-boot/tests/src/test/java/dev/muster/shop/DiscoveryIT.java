package dev.muster.shop;

import static dev.muster.shop.Fixture.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Muster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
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
    assertThat(self.getMetadata()).isEqualTo(Map.of("zone", "eu-1a", "weight", "1"));
    assertThat(context.getBean(ReactiveDiscoveryClient.class).getInstances("shop").blockFirst())
        .isEqualTo(self);
    RestClient shop = context.getBean(RestClient.Builder.class).baseUrl("http://shop").build();
    // The watch can show the instance before the registration has its response.
    eventually(
        () ->
            assertThat(shop.get().uri("/actuator/health/muster").retrieve().body(String.class))
                .contains("\"UP\"", "REGISTERED"));

    Files.delete(disk);
    eventually(() -> assertThat(instances("health")).containsExactly("critical"));
    eventually(() -> assertThat(discovery.getInstances("shop")).isEmpty());

    context.close();
    assertThat(instances("id")).isEmpty();
  }
}
