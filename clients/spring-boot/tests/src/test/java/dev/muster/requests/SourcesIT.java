package dev.muster.requests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.CountedSources;
import dev.muster.client.FakeProvider;
import dev.muster.client.FakeProvider.Behavior;
import dev.muster.client.Muster;
import dev.muster.client.SourceCounter;
import dev.muster.shop.Fixture;
import feign.FeignException;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.net.URI;
import java.time.Duration;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientException;
import reactor.core.publisher.Mono;

/** Tests the logged errors and outgoing calls that a worker without a port counts. */
@SuppressWarnings("removal") // Spring Boot 4.2 deprecates RestTemplate.
class SourcesIT extends Fixture {
  /** What creates the application's registry in Spring Boot 3 and 4, if it has Actuator. */
  static final String OBSERVATIONS =
      "org.springframework.boot.actuate.autoconfigure.observation.ObservationAutoConfiguration,"
          + "org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration";

  @FeignClient(name = "stock", url = "http://127.0.0.1:1")
  interface Stock {
    @PostMapping
    String post(URI uri, String body);
  }

  @EnableAutoConfiguration
  @EnableFeignClients(clients = Stock.class)
  static class Worker {
    Worker() {
      LoggerFactory.getLogger("shop.Start").error("expected");
    }

    @Bean
    RestTemplate template() {
      return new RestTemplate();
    }

    @Bean
    RestClient.Builder builder() {
      return RestClient.builder();
    }

    @Bean
    RestClient built(RestClient.Builder builder) {
      return builder.build();
    }

    @Bean
    RestClient created() {
      return RestClient.create();
    }

    @Bean
    WebClient.Builder webBuilder() {
      return WebClient.builder();
    }

    @Bean
    WebClient web(WebClient.Builder builder) {
      return builder.build();
    }
  }

  private ApplicationContext worker;
  private SourceCounter counter;

  @Test
  void countsClientsThatReportToTheApplicationsRegistryTogether() throws Exception {
    startWorker();
    ObservationRegistry registry = worker.getBean(ObservationRegistry.class);
    assertCounted(
        "*", worker.getBean(RestClient.Builder.class).observationRegistry(registry).build());
    assertThat(worker.getBean(MeterRegistry.class).find("http.client.requests").timers())
        .hasSize(3);
    WebClient web = WebClient.builder().observationRegistry(registry).build();
    try (FakeProvider failing = new FakeProvider(Behavior.ERROR)) {
      assertThat(post(web, failing.uri()).onErrorReturn("fallback").block()).isEqualTo("fallback");
      CountedSources.await(counter, "call:*=3/4");
    }
  }

  private void startWorker(String... settings) {
    worker =
        start(new SpringApplicationBuilder(Worker.class).web(WebApplicationType.NONE), settings);
    counter = worker.getBean(Muster.class).requestCounter().sources();
  }

  @Test
  void countsByNameWithoutARegistry() throws Exception {
    startWorker("spring.autoconfigure.exclude=" + OBSERVATIONS);
    assertThat(worker.getBeanNamesForType(ObservationRegistry.class)).isEmpty();
    LoggerFactory.getLogger("shop.Job").error("expected");
    publish("logging.level.kafka: 'off'", "applied");
    LoggerFactory.getLogger("shop.Job").error("expected");
    assertThat(CountedSources.of(counter))
        .contains("log:shop.Job=2", "off:kafka=1")
        .noneMatch(entry -> entry.contains("shop.Start"));
    assertBlockingClientsAreCounted();
    assertWebClientsAreCounted();
    assertCounted(
        "stock", FeignException.class, uri -> worker.getBean(Stock.class).post(uri, "tea"));
  }

  private void assertBlockingClientsAreCounted() throws Exception {
    RestTemplate template = worker.getBean(RestTemplate.class);
    assertCounted(
        "template",
        RestClientException.class,
        uri -> template.postForObject(uri, "tea", String.class));
    assertThat(template.getRequestFactory())
        .as("streams its bodies")
        .isInstanceOf(SimpleClientHttpRequestFactory.class);

    assertCounted("builder", worker.getBean(RestClient.Builder.class).build());
    assertCounted("built", worker.getBean("built", RestClient.class));
    assertCounted("created", worker.getBean("created", RestClient.class).mutate().build());

    // The builder's package differs between Spring Boot 3 and 4.
    RestTemplate unnamed =
        ReflectionTestUtils.invokeMethod(worker.getBean("restTemplateBuilder"), "build");
    assertCounted(
        "*", RestClientException.class, uri -> unnamed.postForObject(uri, "tea", String.class));
  }

  private void assertWebClientsAreCounted() throws Exception {
    WebClient web = worker.getBean(WebClient.class);
    WebClient built = worker.getBean(WebClient.Builder.class).build();
    assertCounted("web", WebClientException.class, uri -> post(web, uri).block());
    assertCounted("webBuilder", WebClientException.class, uri -> post(built, uri).block());
    try (FakeProvider silent = new FakeProvider(Behavior.HANG)) {
      assertThat(
              post(web, silent.uri()).timeout(Duration.ofMillis(50), Mono.just("fallback")).block())
          .isEqualTo("fallback");
      CountedSources.await(counter, "call:web=3/4");
    }
  }

  private static Mono<String> post(WebClient client, URI uri) {
    return client.post().uri(uri).bodyValue("tea").retrieve().bodyToMono(String.class);
  }

  private void assertCounted(String name, RestClient client) throws Exception {
    assertCounted(
        name,
        RestClientException.class,
        uri -> client.post().uri(uri).body("tea").retrieve().body(String.class));
  }

  private void assertCounted(
      String name, Class<? extends Exception> failure, Function<URI, String> call)
      throws Exception {
    CountedSources.assertCallsCounted(counter, name, failure, call);
  }
}
