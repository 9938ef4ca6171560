package dev.muster.spring.requests;

import dev.muster.client.Muster;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Counts the requests of a servlet or reactive web application. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnWebApplication
@ConditionalOnProperty(name = "muster.count-requests", matchIfMissing = true)
public final class RequestsConfiguration {
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
  static final class Servlet {
    @Bean
    CountingFilter musterCountingFilter(
        @Qualifier("muster") Muster client, Environment environment) {
      String dispatcherPath = environment.getProperty("spring.mvc.servlet.path", "");
      return new CountingFilter(
          client.requestCounter(), ActuatorPaths.probes(environment, dispatcherPath));
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
  static final class Reactive {
    @Bean
    CountingDecorator musterCountingDecorator(
        @Qualifier("muster") Muster client, Environment environment) {
      return new CountingDecorator(client.requestCounter(), ActuatorPaths.probes(environment, ""));
    }
  }
}
