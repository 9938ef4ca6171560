package dev.muster.shop;

import static dev.muster.shop.Fixture.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Muster;
import dev.muster.client.Precondition;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.test.annotation.DirtiesContext;

/** Tests an application against a temporary server, as the manual describes. */
@DirtiesContext
@SpringBootTest(
    webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
    properties = {
      "muster.local.enabled=true",
      "muster.local.server=${muster.jar}",
      "muster.local.seed=../tests/src/test/resources/seed"
    })
class LocalServerIT {
  @Autowired Shop.Settings settings;
  @Autowired Muster muster;
  @Autowired DiscoveryClient discovery;

  @Test
  void loadsTheSeedAppliesChangesAndRegisters() {
    assertThat(settings.getPoolSize()).isEqualTo(5);
    muster.put("shop.yml", "shop.pool-size: 6", "application/yaml", Precondition.none());
    eventually(() -> assertThat(settings.getPoolSize()).isEqualTo(6));
    eventually(() -> assertThat(discovery.getInstances("shop")).hasSize(1));
    assertThat(discovery.getServices()).containsExactly("shop");
  }
}
