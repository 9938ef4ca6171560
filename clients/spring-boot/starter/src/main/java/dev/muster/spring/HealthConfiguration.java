package dev.muster.spring;

import dev.muster.client.Registration;
import dev.muster.spring.config.LiveConfiguration;
import dev.muster.spring.discovery.ActuatorHealth;
import dev.muster.spring.discovery.SelfRegistration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.health.CompositeHealthContributor;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthContributor;
import org.springframework.boot.actuate.health.HealthEndpoint;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Connects to Actuator's health, if present. Its endpoint exists only if it is exposed; otherwise
 * the indicators are asked directly. Spring Boot 4 has its classes in other packages.
 */
@Configuration(proxyBeanMethods = false)
final class HealthConfiguration {
  private static final String ENABLED = "management.health.muster.enabled";

  /** The result of the health indicator. */
  private record Status(String code, Map<String, Object> details) {
    /** An outage is UNKNOWN instead of DOWN, because the application keeps working through it. */
    static Status of(BeanFactory beans) {
      Map<String, Object> details = new LinkedHashMap<>();
      beans
          .getBeanProvider(LiveConfiguration.class)
          .ifAvailable(
              configuration -> {
                details.putAll(configuration.details());
                configuration
                    .failure()
                    .ifPresent(failure -> details.put("error", failure.getMessage()));
              });
      beans
          .getBeanProvider(SelfRegistration.class)
          .ifAvailable(self -> self.state().ifPresent(state -> details.put("registration", state)));
      boolean isListed =
          details.getOrDefault("registration", Registration.State.REGISTERED)
              == Registration.State.REGISTERED;
      return new Status(isListed && !details.containsKey("error") ? "UP" : "UNKNOWN", details);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthEndpoint.class)
  static final class Boot3 {
    @Bean
    @ConditionalOnProperty(name = ENABLED, havingValue = "true", matchIfMissing = true)
    HealthIndicator musterHealthIndicator(BeanFactory beans) {
      return () -> {
        Status status = Status.of(beans);
        return Health.status(status.code()).withDetails(status.details()).build();
      };
    }

    @Bean
    ActuatorHealth musterActuatorHealth(
        ObjectProvider<HealthEndpoint> endpoint, ObjectProvider<HealthContributor> contributors) {
      return () ->
          endpoint.stream()
              .findAny()
              .map(health -> health.health().getStatus().getCode())
              .orElseGet(
                  () -> ActuatorHealth.worst(contributors.stream().flatMap(Boot3::statuses)));
    }

    private static Stream<String> statuses(HealthContributor contributor) {
      return contributor instanceof CompositeHealthContributor composite
          ? composite.stream().flatMap(part -> statuses(part.getContributor()))
          : Stream.ofNullable(((HealthIndicator) contributor).health())
              .map(health -> health.getStatus().getCode());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(org.springframework.boot.health.actuate.endpoint.HealthEndpoint.class)
  static final class Boot4 {
    @Bean
    @ConditionalOnProperty(name = ENABLED, havingValue = "true", matchIfMissing = true)
    org.springframework.boot.health.contributor.HealthIndicator musterHealthIndicator(
        BeanFactory beans) {
      return () -> {
        Status status = Status.of(beans);
        return org.springframework.boot.health.contributor.Health.status(status.code())
            .withDetails(status.details())
            .build();
      };
    }

    @Bean
    ActuatorHealth musterActuatorHealth(
        ObjectProvider<org.springframework.boot.health.actuate.endpoint.HealthEndpoint> endpoint,
        ObjectProvider<org.springframework.boot.health.contributor.HealthContributor>
            contributors) {
      return () ->
          endpoint.stream()
              .findAny()
              .map(health -> health.health().getStatus().getCode())
              .orElseGet(
                  () -> ActuatorHealth.worst(contributors.stream().flatMap(Boot4::statuses)));
    }

    private static Stream<String> statuses(
        org.springframework.boot.health.contributor.HealthContributor contributor) {
      return contributor
              instanceof
              org.springframework.boot.health.contributor.CompositeHealthContributor composite
          ? composite.stream().flatMap(part -> statuses(part.contributor()))
          : Stream.ofNullable(
                  ((org.springframework.boot.health.contributor.HealthIndicator) contributor)
                      .health())
              .map(health -> health.getStatus().getCode());
    }
  }
}
