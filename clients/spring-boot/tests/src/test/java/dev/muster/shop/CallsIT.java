package dev.muster.shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.DyingProvider;
import dev.muster.client.FakeProvider;
import dev.muster.client.FakeProvider.Behavior;
import dev.muster.client.Instance;
import dev.muster.client.Muster;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.openfeign.FeignClientBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpEntity;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.HttpComponentsClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.http.client.reactive.ReactorClientHttpConnector;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/** Calls services by name with each of Spring's HTTP clients. */
@SuppressWarnings("removal") // Applications still use RestTemplate, which Boot 4.2 deprecates.
class CallsIT extends Fixture {
  private static final HttpClient REDIRECTING =
      HttpClient.newBuilder().followRedirects(HttpClient.Redirect.NORMAL).build();

  private ConfigurableApplicationContext context;
  private int services;

  /**
   * The ways of calling, and whether each can prove that a POST with or without a body is unsent.
   */
  enum Kind {
    REST_TEMPLATE(true, true),
    REST_CLIENT(true, true),
    REST_CLIENT_WITH_REDIRECTS(false, false),
    REST_CLIENT_APACHE(false, false),
    WEB_CLIENT_JDK(true, false),
    WEB_CLIENT_NETTY(true, true),
    FEIGN(true, false);

    final boolean movesWithBody;
    final boolean movesWithoutBody;

    Kind(boolean movesWithBody, boolean movesWithoutBody) {
      this.movesWithBody = movesWithBody;
      this.movesWithoutBody = movesWithoutBody;
    }
  }

  interface Echo {
    @PostMapping("/")
    String echo(@RequestBody String text);

    @PostMapping("/")
    String post();

    @GetMapping("/")
    String get();
  }

  /** Implements the calls with a function of the method and the body, which may be null. */
  record Calls(BiFunction<HttpMethod, String, String> send) implements Echo {
    @Override
    public String echo(String text) {
      return send.apply(HttpMethod.POST, text);
    }

    @Override
    public String post() {
      return send.apply(HttpMethod.POST, null);
    }

    @Override
    public String get() {
      return send.apply(HttpMethod.GET, null);
    }
  }

  @EnableAutoConfiguration
  static class Caller {
    @Bean
    @LoadBalanced
    RestClient.Builder restClient() {
      return RestClient.builder();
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
    Muster muster = context.getBean(Muster.class);
    for (Instance instance : instances) {
      muster.register(service, instance.withTtl(Duration.ofMinutes(5)));
    }
    return switch (kind) {
      case REST_TEMPLATE ->
          new Calls((method, body) ->
              context
                  .getBean(RestTemplate.class)
                  .exchange(url, method, new HttpEntity<>(body), String.class)
                  .getBody());
      case REST_CLIENT -> restClient(url, new JdkClientHttpRequestFactory());
      case REST_CLIENT_WITH_REDIRECTS ->
          restClient(url, new JdkClientHttpRequestFactory(REDIRECTING));
      case REST_CLIENT_APACHE -> restClient(url, new HttpComponentsClientHttpRequestFactory());
      case WEB_CLIENT_JDK -> webClient(url, new JdkClientHttpConnector(REDIRECTING));
      case WEB_CLIENT_NETTY ->
          webClient(
              url,
              new ReactorClientHttpConnector(
                  reactor.netty.http.client.HttpClient.create().followRedirect(true)));
      case FEIGN ->
          new FeignClientBuilder(context).forType(Echo.class, service).contextId("stock").build();
    };
  }

  private Echo restClient(String url, ClientHttpRequestFactory factory) {
    RestClient client =
        context
            .getBean("restClient", RestClient.Builder.class)
            .clone()
            .requestFactory(factory)
            .build();
    return new Calls((method, body) -> {
      var request = client.method(method).uri(url);
      return (body == null ? request : request.body(body)).retrieve().body(String.class);
    });
  }

  private Echo webClient(String url, ClientHttpConnector connector) {
    WebClient client =
        context
            .getBean("webClient", WebClient.Builder.class)
            .clone()
            .clientConnector(connector)
            .build();
    return new Calls((method, body) -> {
      var request = client.method(method).uri(url);
      return (body == null ? request : request.bodyValue(body))
          .retrieve()
          .bodyToMono(String.class)
          .block();
    });
  }

  @Test
  void movesACallPastDeadInstancesWhereThatIsSafe() throws IOException {
    startCaller();
    for (Kind kind : Kind.values()) {
      assertMoves(kind, true, Echo::get);
      assertMoves(
          kind, kind.movesWithBody, client -> assertThat(client.echo("tea")).isEqualTo("tea"));
      assertMoves(kind, kind.movesWithoutBody, Echo::post);
      Echo hopeless = client(kind, FakeProvider.DEAD.get(0), FakeProvider.DEAD.get(1));
      assertThat(FakeProvider.failuresOfTen(() -> hopeless.echo("tea"))).isEqualTo(10);
    }
    assertThat(context.getBean(DiscoveryClient.class).getInstances("stock1")).hasSize(3);
  }

  /** A call that does not move fails once for each dead instance. */
  private void assertMoves(Kind kind, boolean moves, Consumer<Echo> call) throws IOException {
    try (FakeProvider live = new FakeProvider(Behavior.ECHO)) {
      Echo client =
          client(kind, FakeProvider.DEAD.get(0), FakeProvider.DEAD.get(1), live.instance("live"));
      assertThat(List.of(FakeProvider.failuresOfTen(() -> call.accept(client)), live.requests()))
          .as("%s", kind)
          .isEqualTo(moves ? List.of(0, 10) : List.of(2, 8));
    }
  }

  @Test
  void noPostRunsTwiceWhereverItsProviderDies() throws IOException {
    startCaller();
    for (Kind kind : Kind.values()) {
      DyingProvider.assertNoCallRunsTwice(
          kind + " without a body", instances -> client(kind, instances)::post);
      DyingProvider.assertNoCallRunsTwice(
          kind + " with a body",
          instances -> {
            Echo client = client(kind, instances);
            return () -> client.echo("tea");
          });
    }
  }

  @Test
  void repeatsNoSentRequestAndAvoidsOnlyInstancesThatDoNotRespond() throws IOException {
    startCaller();
    for (Kind kind : Kind.values()) {
      assertFailures(kind, Behavior.DISCONNECT, 1);
      assertFailures(kind, Behavior.ERROR, 5);
    }
    assertFailures(Kind.REST_CLIENT_WITH_REDIRECTS, Behavior.REDIRECT_TO_DEAD, 5);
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
