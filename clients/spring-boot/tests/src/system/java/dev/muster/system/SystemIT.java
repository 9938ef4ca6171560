package dev.muster.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.DyingProvider;
import dev.muster.client.FakeProvider;
import dev.muster.client.Muster;
import dev.muster.shop.Fixture;
import dev.muster.system.gateway.Gateway;
import dev.muster.system.orders.Orders;
import dev.muster.system.stock.Stock;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.logging.LogFactory;
import org.awaitility.Awaitility;
import org.jasypt.encryption.pbe.StandardPBEStringEncryptor;
import org.jasypt.iv.RandomIvGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;

/** Changes a gateway and two services under constant calls, which must all succeed. */
class SystemIT extends Fixture {
  private static final String WINDOW =
      "resilience4j.circuitbreaker.instances.stock.sliding-window-size";

  private final StandardPBEStringEncryptor jasypt = new StandardPBEStringEncryptor();
  private final Map<String, Map<String, String>> items = new HashMap<>();
  private final ScheduledExecutorService calls = Executors.newScheduledThreadPool(3);
  private final Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();
  private final AtomicInteger successes = new AtomicInteger();
  private RestClient gateway;

  @AfterEach
  void stopCalls() {
    calls.shutdownNow();
  }

  @Test
  void takesTenValidAndTenInvalidChangesWithoutAFailedCall() throws Exception {
    jasypt.setAlgorithm("PBEWITHHMACSHA512ANDAES_256");
    jasypt.setIvGenerator(new RandomIvGenerator());
    jasypt.setPassword("key");
    items.put("stock", Map.of("stock.batch", "10", "stock.key", encrypted("one")));
    items.put(
        "orders",
        Map.of("price.cents", "100", "orders.timeout", "1", "orders.zone", "UTC", WINDOW, "10"));
    items.put(
        "gateway", Map.of("spring.cloud.gateway.server.webflux.discovery.locator.enabled", "true"));
    items.forEach((name, values) -> operator.put(name + ".properties", text(values)));

    // The services register after the gateway has built its first routes.
    var firstGateway = startGateway();
    var stock = startService(Stock.class, "stock").getBean(Stock.Settings.class);
    var breakers = startService(Orders.class, "orders").getBean(CircuitBreakerRegistry.class);
    awaitRoute();
    for (int i = 0; i < 3; i++) {
      calls.scheduleWithFixedDelay(this::callAndCount, 0, 2, TimeUnit.MILLISECONDS);
    }

    accept("stock", "stock.batch", "20", "batches=50 ");
    reject("stock", "stock.batch", "0");
    accept("stock", "stock.key", encrypted("two"), "key=two ");
    reject("stock", "stock.key", "ENC(damaged)");
    accept("orders", "orders.timeout", "5", "millis=5000 ");
    reject("orders", "orders.timeout", "soon");
    accept("orders", "orders.zone", "Europe/Paris", "zone=Europe/Paris");
    reject("orders", "orders.zone", "Europe/Pariss");
    accept("orders", "price.cents", "250", "cents=250 ");
    reject("orders", "price.cents", "free");
    accept("stock", "logging.level.com.acme", "debug", "");
    assertThat(LogFactory.getLog("com.acme").isDebugEnabled()).isTrue();
    reject("stock", "stock.pool.maximum-pool-size", "many");
    accept("gateway", "logging.level.org.acme", "trace", "");
    assertThat(LogFactory.getLog("org.acme").isTraceEnabled()).isTrue();
    reject("gateway", "logging.level.root", "loud");
    accept("stock", "stock.batch", "40", "batches=25 ");
    reject("stock", "stock.batch", "many");
    accept("orders", "orders.timeout", "${price.cents}", "millis=250000 ");
    reject("orders", WINDOW, "wide");
    // resilience4j builds its circuit breakers once.
    change("orders", WINDOW, "20", "needs-restart");
    assertThat(breakers.circuitBreaker("stock").getCircuitBreakerConfig().getSlidingWindowSize())
        .isEqualTo(10);
    reject("orders", "price.cents", "${missing}");

    calls.shutdown();
    assertThat(calls.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
    assertThat(failures).isEmpty();
    assertThat(stock.countedWith).containsExactlyInAnyOrder(10, 20, 40);
    assertThat(Orders.Pricing.JOB_PRICES).containsExactlyInAnyOrder(100, 250);

    firstGateway.close();
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      startGateway(
          "muster.url=http://127.0.0.1:" + silent.getLocalPort(),
          "muster.registration.enabled=false");
      awaitRoute();
    }
  }

  @Test
  void gatewayMovesOnlyUnsentCallsPastDeadInstances() throws Exception {
    operator.put(
        "gateway.properties", "spring.cloud.gateway.server.webflux.discovery.locator.enabled=true");
    try (FakeProvider live = new FakeProvider(FakeProvider.Behavior.ECHO);
        Muster providers =
            Muster.builder().server(NODE.uri()).namespace(operator.namespace()).build()) {
      FakeProvider.DEAD.forEach(dead -> providers.register("echo", dead));
      providers.register("echo", live.instance("live"));
      RouteLocator routes = startGateway().getBean(RouteLocator.class);
      eventually(
          () ->
              assertThat(routes.getRoutes().toIterable())
                  .anyMatch(route -> route.getId().endsWith("echo")));
      for (int i = 0; i < 10; i++) {
        assertThat(gateway.post().uri("/echo/").body("tea").retrieve().body(String.class))
            .isEqualTo("tea");
      }
      assertThat(live.requests()).isEqualTo(10);

      for (String body : List.of("", "tea")) {
        String service = "dying" + body;
        DyingProvider.assertNoCallRunsTwice(
            service,
            instances -> {
              List.of(instances).forEach(instance -> providers.register(service, instance));
              eventually(
                  () ->
                      assertThat(routes.getRoutes().toIterable())
                          .anyMatch(route -> route.getId().endsWith(service)));
              return () ->
                  gateway.post().uri("/" + service + "/").body(body).retrieve().body(String.class);
            });
      }
    }
  }

  private void accept(String application, String key, String value, String expected)
      throws Exception {
    change(application, key, value, "applied");
    assertThat(call()).contains(expected);
  }

  private void change(String application, String key, String value, String result)
      throws Exception {
    items.put(application, with(application, key, value));
    String item = application + ".properties";
    operator.put(item, text(items.get(application))).awaitReport(item, result);
    awaitCalls();
  }

  private void reject(String application, String key, String value) throws Exception {
    String before = call();
    String item = application + ".properties";
    operator.put(item, text(with(application, key, value))).awaitReport(item, "failed");
    awaitCalls();
    assertThat(call()).isEqualTo(before);
  }

  private void awaitCalls() {
    int count = successes.get();
    eventually(() -> assertThat(successes).hasValueGreaterThan(count + 30));
  }

  private void awaitRoute() {
    Awaitility.await()
        .atMost(Duration.ofSeconds(90))
        .ignoreExceptionsInstanceOf(RestClientException.class)
        .until(() -> call().contains("cents="));
  }

  private String call() {
    return gateway.get().uri("/orders/order").retrieve().body(String.class);
  }

  private void callAndCount() {
    try {
      call();
      successes.incrementAndGet();
    } catch (RuntimeException e) {
      failures.add(e);
    }
  }

  private ConfigurableApplicationContext startGateway(String... settings) {
    var context =
        start(
            application(Gateway.class)
                .web(WebApplicationType.REACTIVE)
                .properties(
                    "spring.autoconfigure.exclude=" + DataSourceAutoConfiguration.class.getName()),
            Stream.concat(Stream.of("spring.application.name=gateway"), Stream.of(settings))
                .toArray(String[]::new));
    gateway =
        RestClient.create(
            "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port"));
    return context;
  }

  private ConfigurableApplicationContext startService(Class<?> service, String name) {
    return start(
        application(service).web(WebApplicationType.SERVLET),
        "spring.application.name=" + name,
        "spring.jpa.hibernate.ddl-auto=create",
        "spring.cloud.gateway.server.webflux.enabled=false",
        "muster.registration.drain-timeout=0s");
  }

  private static SpringApplicationBuilder application(Class<?> source) {
    return new SpringApplicationBuilder(source).properties("jasypt.encryptor.password=key");
  }

  private String encrypted(String text) {
    return "ENC(" + jasypt.encrypt(text) + ")";
  }

  private Map<String, String> with(String application, String key, String value) {
    Map<String, String> values = new TreeMap<>(items.get(application));
    values.put(key, value);
    return values;
  }

  private static String text(Map<String, String> values) {
    return values.entrySet().stream().map(Object::toString).collect(Collectors.joining("\n"));
  }
}
