package dev.muster.spring;

import dev.muster.client.Registration;
import dev.muster.spring.config.LiveConfiguration;
import dev.muster.spring.discovery.ActuatorHealth;
import dev.muster.spring.discovery.ActuatorHealth.Result;
import dev.muster.spring.discovery.SelfRegistration;
import dev.muster.spring.internal.aot.Switch;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.actuate.health.CompositeHealth;
import org.springframework.boot.actuate.health.CompositeHealthContributor;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthComponent;
import org.springframework.boot.actuate.health.HealthContributor;
import org.springframework.boot.actuate.health.HealthEndpoint;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.health.actuate.endpoint.CompositeHealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthDescriptor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;

/**
 * Connects to Actuator's health, if present. Its endpoint exists only if it is exposed; otherwise
 * the indicators are asked directly. Spring Boot 4 has its classes in other packages.
 */
@Configuration(proxyBeanMethods = false)
final class HealthConfiguration {
  private static final String ENABLED = "management.health.muster.enabled";

  /** Health that knows its indicators. */
  private interface Check extends ActuatorHealth {
    @Override
    Result check();

    @Override
    default String status() {
      return check().status();
    }
  }

  /** Runs indicators, given by their beans' names, and names them as the endpoint does. */
  private static <T> Result ask(Map<String, T> contributors, Function<T, Stream<String>> statuses) {
    Map<String, String> indicators = new LinkedHashMap<>();
    contributors.forEach((bean, contributor) ->
        indicators.put(
            bean.replaceFirst("Health(Indicator|Contributor)$", ""),
            ActuatorHealth.worst(statuses.apply(contributor))));
    return new Result(ActuatorHealth.worst(indicators.values().stream()), indicators);
  }

  /** The result of the health indicator. */
  private record Status(String code, Map<String, Object> details) {
    /** An outage is UNKNOWN instead of DOWN, because the application keeps working through it. */
    static Status of(BeanFactory beans) {
      Map<String, Object> details = new LinkedHashMap<>();
      beans
          .getBeanProvider(LiveConfiguration.class)
          .ifAvailable(configuration -> {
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
    @Fallback
    @Switch(ENABLED)
    HealthIndicator musterHealthIndicator(BeanFactory beans) {
      return () -> {
        Status status = Status.of(beans);
        return Health.status(status.code()).withDetails(status.details()).build();
      };
    }

    @Bean
    ActuatorHealth musterActuatorHealth(ListableBeanFactory beans) {
      var endpoint = beans.getBeanProvider(HealthEndpoint.class);
      return (Check)
          () ->
              endpoint.stream()
                  .findAny()
                  .map(each -> resultOf(each.health()))
                  .orElseGet(
                      () -> ask(beans.getBeansOfType(HealthContributor.class), Boot3::statuses));
    }

    private static Result resultOf(HealthComponent health) {
      Map<String, String> indicators = new HashMap<>();
      if (health instanceof CompositeHealth composite && composite.getComponents() != null) {
        composite
            .getComponents()
            .forEach((name, part) -> indicators.put(name, part.getStatus().getCode()));
      }
      return new Result(health.getStatus().getCode(), indicators);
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
    @Fallback
    @Switch(ENABLED)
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
    ActuatorHealth musterActuatorHealth(ListableBeanFactory beans) {
      var endpoint =
          beans.getBeanProvider(
              org.springframework.boot.health.actuate.endpoint.HealthEndpoint.class);
      return (Check)
          () ->
              endpoint.stream()
                  .findAny()
                  .map(each -> resultOf(each.health()))
                  .orElseGet(() ->
                      ask(
                          beans.getBeansOfType(
                              org.springframework.boot.health.contributor.HealthContributor.class),
                          Boot4::statuses));
    }

    private static Result resultOf(HealthDescriptor health) {
      Map<String, String> indicators = new HashMap<>();
      if (health instanceof CompositeHealthDescriptor composite
          && composite.getComponents() != null) {
        composite
            .getComponents()
            .forEach((name, part) -> indicators.put(name, part.getStatus().getCode()));
      }
      return new Result(health.getStatus().getCode(), indicators);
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
