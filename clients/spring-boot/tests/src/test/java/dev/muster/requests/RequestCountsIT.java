package dev.muster.requests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.CountingContract;
import dev.muster.client.Muster;
import dev.muster.shop.Fixture;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletResponse;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.Order;
import org.springframework.grpc.server.service.DefaultGrpcServiceConfigurer;
import org.springframework.grpc.server.service.GrpcServiceSpec;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.server.WebExceptionHandler;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Tests what servlet and reactive applications count. */
class RequestCountsIT extends Fixture {
  @EnableAutoConfiguration
  @RestController
  static class Endpoints {
    final CompletableFuture<String> released = new CompletableFuture<>();

    @GetMapping({"/ok", "/healthy-food"})
    String ok() {
      return "ok";
    }

    @GetMapping("/throw")
    String fail() {
      throw new IllegalStateException("expected");
    }

    @GetMapping("/throw-async")
    Mono<String> failAsync() {
      return Mono.fromSupplier(this::fail);
    }

    @GetMapping("/hidden")
    String hide() {
      throw new ArithmeticException("expected");
    }

    @GetMapping("/hidden-async")
    Mono<String> hideAsync() {
      return Mono.fromSupplier(this::hide);
    }

    @Bean
    @Order(-2)
    WebExceptionHandler answerWith200() {
      return (exchange, failure) ->
          failure instanceof ArithmeticException ? Mono.empty() : Mono.error(failure);
    }

    @RestControllerAdvice
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    static class Advice {
      @ExceptionHandler(ArithmeticException.class)
      String answerWith200() {
        return "sorry";
      }
    }

    @GetMapping("/hang")
    Mono<String> hang() {
      return Mono.fromFuture(released).then(failAsync());
    }

    @GetMapping(path = "/stream", produces = "text/event-stream")
    Flux<String> stream() {
      return Flux.just("first").concatWith(Mono.fromFuture(released));
    }

    /** Has the order and the response of Spring Security, which would lock the other tests out. */
    @Bean
    FilterRegistrationBean<Filter> security() {
      var filter =
          new FilterRegistrationBean<Filter>(
              (request, response, chain) -> ((HttpServletResponse) response).sendError(401));
      filter.addUrlPatterns("/private");
      filter.setOrder(-100);
      return filter;
    }
  }

  @Test
  void servlet() throws Exception {
    var application =
        run(
            WebApplicationType.SERVLET,
            "server.servlet.context-path=/shop",
            "management.endpoints.web.base-path=/",
            "management.endpoint.health.group.lb.include=ping",
            "management.endpoint.health.group.lb.additional-path=server:/up");
    CountingContract counts = assertCommonRules(application);
    counts.assertCounted("private", 401);
    counts.assertCounted("healthy-food", 200);
    counts.assertIgnored("health/lb", "curl");
    counts.assertIgnored("up", "curl");
    assertGrpcIsCounted(application, counts);
  }

  private static void assertGrpcIsCounted(ApplicationContext application, CountingContract counts)
      throws Exception {
    var configurer = new DefaultGrpcServiceConfigurer(application);
    configurer.afterPropertiesSet();
    var service = configurer.configure(new GrpcServiceSpec(new Statuses(), null), null);
    var server = InProcessServerBuilder.forName("counted").addService(service).build().start();
    var channel = InProcessChannelBuilder.forName("counted").build();
    try {
      Statuses.assertCounted(channel, counts);
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  @Test
  void reactive() throws Exception {
    var application =
        run(
            WebApplicationType.REACTIVE,
            "spring.webflux.base-path=/shop",
            "management.server.port=0",
            "management.server.address=127.0.0.1",
            "management.endpoints.web.base-path=/",
            "management.endpoints.web.exposure.include=loggers");
    assertCommonRules(application)
        .assertIgnored(url(application, "management") + "/loggers", "curl");
  }

  @Test
  void oneSettingTurnsCountingOff() {
    var application = run(WebApplicationType.SERVLET, "muster.count-requests=false");
    assertThat(application.containsBean("musterCountingFilter")).isFalse();
    assertThat(application.containsBean("musterSourcesLifecycle")).isFalse();
  }

  private ApplicationContext run(WebApplicationType type, String... settings) {
    return start(
        new SpringApplicationBuilder(Endpoints.class)
            .web(type)
            .properties("muster.registration.enabled=false"),
        settings);
  }

  private static CountingContract assertCommonRules(ApplicationContext application)
      throws Exception {
    var counts =
        new CountingContract(
            application.getBean(Muster.class), url(application, "server") + "/shop/");
    counts.assertIgnored("ok", "kube-probe/1.33");
    counts.assertCounted("missing", 404);
    counts.assertCounted("throw", 500);
    counts.assertCounted("throw-async", 500);
    counts.assertHiddenFailure("hidden");
    counts.assertHiddenFailure("hidden-async");
    counts.assertOnlyTheWaitForAResponseIsSlow(
        () -> application.getBean(Endpoints.class).released.complete("last"));
    return counts;
  }

  private static String url(ApplicationContext application, String server) {
    return "http://127.0.0.1:"
        + application.getEnvironment().getProperty("local." + server + ".port");
  }
}
