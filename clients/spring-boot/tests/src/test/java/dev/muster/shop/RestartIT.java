package dev.muster.shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Registration;
import dev.muster.spring.config.LiveConfiguration;
import dev.muster.spring.discovery.ActuatorHealth;
import dev.muster.spring.discovery.SelfRegistration;
import dev.muster.spring.discovery.SelfRestart;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.support.GenericApplicationContext;

/** Tests who can opt in to restarts, and how the application leaves traffic for one. */
class RestartIT extends Fixture {
  @Test
  void musterCannotOptAnApplicationIn() {
    operator.put("shop.yml", "{muster.restart: exit, mode: exit}");
    assertThat(hasOptedIn(start("muster.restart=${mode:never}"))).isFalse();
  }

  @Test
  void failsItsProbeAndDrainsButStaysHealthy() {
    var context =
        start(
            WebApplicationType.SERVLET,
            "muster.restart=exit",
            "management.endpoint.health.probes.enabled=true",
            "muster.registration.health-interval=100ms");
    assertThat(hasOptedIn(context)).isTrue();
    eventually(() ->
        assertThat(context.getBean(SelfRegistration.class).state())
            .contains(Registration.State.REGISTERED));
    ActuatorHealth health = context.getBean(ActuatorHealth.class);
    SelfRestart restart = new SelfRestart(context);

    restart.stopTraffic();
    assertThat(health.check().indicators()).containsEntry("readinessState", "OUT_OF_SERVICE");
    assertThat(restart.isReady()).isTrue();
    assertThat(instances("draining")).containsExactly(true);
    assertThat(instances("health")).containsExactly("passing");

    restart.resumeTraffic();
    assertThat(health.status()).isEqualTo("UP");
    eventually(() -> assertThat(instances("draining")).hasSize(1).doesNotContain(true));

    restart.stopTraffic();
    AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
    restart.resumeTraffic();
    assertThat(restart.isReady()).as("the application's own refusal stays").isFalse();
  }

  @Test
  void theRegistrationsHealthCheckServesRestartsToo() {
    AtomicInteger checks = new AtomicInteger();
    ActuatorHealth counted =
        () -> {
          checks.incrementAndGet();
          return "UP";
        };
    ApplicationContextInitializer<GenericApplicationContext> health =
        starting ->
            starting.registerBean(
                ActuatorHealth.class, () -> counted, bean -> bean.setPrimary(true));
    var context =
        start(
            new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .initializers(health),
            "muster.registration.port=1",
            "muster.registration.health-interval=1h");
    eventually(() -> assertThat(instances("health")).containsExactly("passing"));
    assertThat(new SelfRestart(context).isReady()).isTrue();
    assertThat(checks).hasValue(1);
  }

  @Test
  void anApplicationThatWasNeverHealthyNamesItsIndicator() {
    var context =
        start(
            WebApplicationType.NONE,
            "muster.registration.port=1",
            "management.health.diskspace.threshold=999999TB");
    SelfRestart restart = new SelfRestart(context);
    eventually(() -> {
      assertThat(restart.isReady()).isFalse();
      assertThat(restart.lastFailure()).contains("Actuator's health is DOWN: diskSpace");
    });
  }

  /** A watch that has a consent refuses a second one. Without the opt-in, the call does nothing. */
  private static boolean hasOptedIn(ApplicationContext context) {
    try {
      context.getBean(LiveConfiguration.class).allowRestarts(() -> new SelfRestart(context));
      return false;
    } catch (IllegalStateException second) {
      return true;
    }
  }
}
