package dev.muster.shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.FakeProvider;
import dev.muster.client.FakeProvider.Behavior;
import dev.muster.client.Instance;
import dev.muster.client.Muster;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.http.HttpClient;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.openfeign.FeignClientBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/** Calls services by name with each of Spring's HTTP clients. */
@SuppressWarnings("removal") // Applications still use RestTemplate, which Boot 4.2 deprecates.
class CallsIT extends Fixture {
  private ConfigurableApplicationContext context;
  private int services;

  enum Kind {
    REST_CLIENT,
    REST_TEMPLATE,
    WEB_CLIENT,
    FEIGN
  }

  interface Echo {
    @PostMapping("/")
    String echo(@RequestBody String text);
  }

  @EnableAutoConfiguration
  static class Caller {
    @Bean
    @LoadBalanced
    RestClient.Builder restClient() {
      return RestClient.builder()
          .requestFactory(
              new JdkClientHttpRequestFactory(
                  HttpClient.newBuilder().followRedirects(HttpClient.Redirect.NORMAL).build()));
    }

    @Bean
    @LoadBalanced
    RestTemplate restTemplate() {
      return new RestTemplate();
    }

    @Bean
    @LoadBalanced
    WebClient.Builder webClient() {
      return WebClient.builder();
    }
  }

  private void startCaller(String... settings) {
    context =
        start(new SpringApplicationBuilder(Caller.class).web(WebApplicationType.NONE), settings);
  }

  /** Registers a new service, and returns a client of it. */
  private Echo client(Kind kind, Instance... instances) {
    String service = "stock" + ++services;
    String url = "http://" + service;
    for (Instance instance : instances) {
      context.getBean(Muster.class).register(service, instance);
    }
    return switch (kind) {
      case REST_CLIENT ->
          text ->
              context
                  .getBean("restClient", RestClient.Builder.class)
                  .build()
                  .post()
                  .uri(url)
                  .body(text)
                  .retrieve()
                  .body(String.class);
      case REST_TEMPLATE ->
          text -> context.getBean(RestTemplate.class).postForObject(url, text, String.class);
      case WEB_CLIENT ->
          text ->
              context
                  .getBean("webClient", WebClient.Builder.class)
                  .build()
                  .post()
                  .uri(url)
                  .bodyValue(text)
                  .retrieve()
                  .bodyToMono(String.class)
                  .block();
      case FEIGN -> new FeignClientBuilder(context).forType(Echo.class, service).build();
    };
  }

  @Test
  void movesACallPastDeadInstances() throws IOException {
    startCaller();
    for (Kind kind : Kind.values()) {
      try (FakeProvider live = new FakeProvider(Behavior.ECHO)) {
        Echo client =
            client(kind, FakeProvider.DEAD.get(0), FakeProvider.DEAD.get(1), live.instance("live"));
        for (int i = 0; i < 10; i++) {
          assertThat(client.echo("tea")).isEqualTo("tea");
        }
        assertThat(live.requests()).isEqualTo(10);
      }
      Echo hopeless = client(kind, FakeProvider.DEAD.get(0), FakeProvider.DEAD.get(1));
      assertThat(FakeProvider.failuresOfTen(() -> hopeless.echo("tea"))).isEqualTo(10);
    }
    assertThat(context.getBean(DiscoveryClient.class).getInstances("stock1")).hasSize(3);
  }

  @Test
  void repeatsNoSentRequestAndAvoidsOnlyInstancesThatDoNotRespond() throws IOException {
    startCaller();
    for (Kind kind : Kind.values()) {
      assertFailures(kind, Behavior.DISCONNECT, 1);
      assertFailures(kind, Behavior.ERROR, 5);
    }
    assertFailures(Kind.REST_CLIENT, Behavior.REDIRECT_TO_DEAD, 5);
    assertFailures(Kind.REST_TEMPLATE, Behavior.HANG, 3);
  }

  /** Gives only one port a short timeout, so that a pause of the machine fails no other call. */
  private void timeOutCallsTo(int port) {
    SimpleClientHttpRequestFactory factory =
        new SimpleClientHttpRequestFactory() {
          @Override
          protected void prepareConnection(HttpURLConnection connection, String method)
              throws IOException {
            super.prepareConnection(connection, method);
            connection.setReadTimeout(connection.getURL().getPort() == port ? 1_500 : 30_000);
          }
        };
    context.getBean(RestTemplate.class).setRequestFactory(factory);
  }

  private void assertFailures(Kind kind, Behavior behavior, int failures) throws IOException {
    try (FakeProvider bad = new FakeProvider(behavior);
        FakeProvider good = new FakeProvider(Behavior.ECHO)) {
      if (behavior == Behavior.HANG) {
        timeOutCallsTo(bad.instance("bad").port());
      }
      Echo client = client(kind, bad.instance("bad"), good.instance("good"));
      assertThat(
              List.of(
                  FakeProvider.failuresOfTen(() -> client.echo("tea")),
                  bad.requests(),
                  good.requests()))
          .as("%s, %s", kind, behavior)
          .containsExactly(failures, failures, 10 - failures);
    }
  }

  @Test
  void losesOneCallWithoutRetriesAndLeavesADeadZone() throws IOException {
    startCaller(
        "spring.cloud.loadbalancer.retry.enabled=false",
        "spring.cloud.discovery.reactive.enabled=false",
        "spring.cloud.loadbalancer.configurations=zone-preference",
        "muster.registration.zone=near");
    try (FakeProvider far = new FakeProvider(Behavior.ECHO)) {
      Echo client =
          client(Kind.REST_CLIENT, FakeProvider.DEAD.get(0).withZone("near"), far.instance("far"));
      assertThat(FakeProvider.failuresOfTen(() -> client.echo("tea"))).isOne();
    }
  }
}
