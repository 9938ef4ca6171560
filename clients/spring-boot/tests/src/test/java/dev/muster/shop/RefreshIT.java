package dev.muster.shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Muster;
import dev.muster.spring.config.LiveConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.commons.logging.LogFactory;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.context.refresh.ContextRefresher;

/** Tests what a running application does with each kind of change, and what it reports. */
class RefreshIT extends Fixture {
  @Test
  void appliesChangesToPropertiesRefreshScopeAndLogLevels() throws Exception {
    operator.put("application.yml", "delay: 1s");
    operator.put(
        "shop.yml",
        """
        shop: {pool-size: 2, hosts: [a, b], flags: {x: 1, z: 2}, retry.max-delay: '${delay}'}
        shop.banner: ${random.uuid}
        """);
    var context = start();
    operator.awaitReport("shop.yml", "applied");
    Shop shop = context.getBean(Shop.class);
    Shop.Retry retry = shop.settings.getRetry();
    List<String> hosts = shop.settings.getHosts();

    publish(
        """
        shop: {poolSize: 3, hosts: [a], flags: {x: true}, retry.max-delay: '${delay}'}
        shop.banner: ${random.uuid}
        pricing.cents: 350
        logging.level: {com.Acme: debug, sql: trace}
        unused: 1
        """,
        "applied");
    assertThat(shop.settings.getPoolSize()).isEqualTo(3);
    assertThat(shop.settings.doubledPoolSize).isEqualTo(6);
    assertThat(shop.settings.getHosts()).containsExactly("a");
    assertThat(hosts).as("the list that a reader already had").containsExactly("a", "b");
    assertThat(shop.settings.getFlags()).isEqualTo(Map.of("x", true));
    assertThat(shop.pricing.cents()).isEqualTo(350);
    assertThat(LogFactory.getLog("com.Acme").isDebugEnabled()).isTrue();
    assertThat(LogFactory.getLog("org.hibernate.SQL").isTraceEnabled()).isTrue();
    assertThat(shop.events).hasSize(1);
    assertThat(shop.events.get(0))
        .contains("shop.poolSize", "unused")
        .doesNotContain("shop.banner");

    operator.put("application.yml", "delay: 2s").awaitReport("application.yml", "applied");
    assertThat(retry.getMaxDelay()).hasSeconds(2);

    operator.put("shop-default.yml", "shop.flags.x: 7").awaitReport("shop-default.yml", "applied");
    assertThat(shop.settings.getFlags()).isEqualTo(Map.of("x", 7));

    // Spring Cloud's own refresh must not lose the values or the watch.
    context.getBean(ContextRefresher.class).refresh();
    assertThat(shop.settings.getPoolSize()).isEqualTo(3);

    publish("shop.banner: ${random.uuid}", "applied");
    assertThat(shop.settings.getPoolSize()).isEqualTo(1);
    assertThat(shop.settings.getHosts()).isEmpty();
    assertThat(shop.pricing.cents()).isEqualTo(1);
    assertThat(LogFactory.getLog("com.Acme").isDebugEnabled()).isFalse();
  }

  @Test
  void appliesAndReportsWithoutWaitingForATimerOrTheNextPoll() throws Exception {
    operator.put("shop.yml", "shop.pool-size: 2");
    try (Muster client = operator.clientWithoutTimers()) {
      // The starter's own client has real timers, so the test connects this one in its place.
      var configuration = new AtomicReference<LiveConfiguration>();
      var application =
          new SpringApplicationBuilder(Shop.class)
              .web(WebApplicationType.NONE)
              .initializers(starting -> {
                configuration.set(
                    new LiveConfiguration(
                        client, starting.getEnvironment(), LogFactory.getLog(getClass())));
                configuration.get().load(Duration.ofSeconds(60), false);
                configuration.get().prepare(starting.getBeanFactory());
              });
      try (var context = application.run(arguments("muster.enabled=false"))) {
        configuration.get().start(context);
        operator.awaitReport("shop.yml", "applied");

        publish("shop.pool-size: 3", "applied");
        assertThat(context.getBean(Shop.Settings.class).getPoolSize()).isEqualTo(3);
        operator.canary("shop.yml", "shop.pool-size: 0");
        assertThat(operator.awaitHalt("shop.yml")).contains("shop.pool-size");
      }
    }
  }

  @Test
  void rejectsAnInvalidVersionAsAWholeAndNamesNoValue() throws Exception {
    operator.put("shop.yml", "shop.hosts: [old]");
    var context = start();
    Shop shop = context.getBean(Shop.class);
    // A version that was applied and then undone would replace these objects.
    Object pricing = shop.pricing.identity();
    List<String> hosts = shop.settings.getHosts();
    Map<String, String> reasons =
        Map.of(
            "shop.pool-size: 0",
            "shop.pool-size violates Min",
            "shop.pool-size: hunter2",
            "shop.pool-size is not a valid Integer",
            "shop.pool-size: 100",
            "IllegalArgumentException",
            "limits.orders: 0",
            "limits.orders violates Min",
            "pricing.cents: hunter2",
            "${pricing.cents:1}",
            "pricing.cents: -1",
            "IllegalArgumentException",
            "shop.banner: ${missing}",
            "${shop.banner:none}",
            "logging.level.root: hunter2",
            "logging.level.root is not a valid LogLevel",
            "password: '{cipher}hunter2'",
            "password is encrypted");
    for (var invalid : new TreeMap<>(reasons).entrySet()) {
      operator.canary("shop.yml", "shop.hosts: [new]\n" + invalid.getKey());
      assertThat(operator.awaitHalt("shop.yml"))
          .contains(invalid.getValue())
          .doesNotContain("hunter2");
      assertThat(shop.settings.getHosts()).containsExactly("old").isSameAs(hosts);
      assertThat(shop.pricing.identity()).isSameAs(pricing);
      assertThat(context.getEnvironment().getProperty("shop.hosts[0]")).isEqualTo("old");
    }
    assertThat(shop.events).isEmpty();
  }

  @Test
  void reportsARestartForValuesThatTheApplicationDoesNotUseYet() throws Exception {
    operator.put("shop.yml", "shop.pool-size: 2");
    var context = start(WebApplicationType.SERVLET, "muster.registration.enabled=false");
    Shop shop = context.getBean(Shop.class);
    operator.canary("shop.yml", "server.port: banana");
    assertThat(operator.awaitHalt("shop.yml")).contains("server.port is not a valid Integer");
    for (String fixed :
        List.of(
            "server.port: 1",
            "limits.orders: 5",
            "shop.banner: sale",
            "shop.beta: true",
            "spring.main.banner-mode: log",
            "spring.profiles.include: eu")) {
      publish("shop.pool-size: 3\n" + fixed, "needs-restart");
      assertThat(shop.settings.getPoolSize()).isEqualTo(3);
      publish("shop.pool-size: 4\n" + fixed, "needs-restart");
      publish("shop.pool-size: 2", "applied");
    }
    publish("shop.write-only: a", "applied");
    // Nothing shows where the setter has put the value, so its removal cannot be applied.
    publish("shop.pool-size: 5", "needs-restart");
    publish("shop.write-only: b", "applied");
  }
}
