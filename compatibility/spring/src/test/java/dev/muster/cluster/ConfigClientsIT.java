package dev.muster.cluster;

import static dev.muster.cluster.SecuredCluster.HTTP;
import static dev.muster.cluster.SecuredCluster.NAMESPACE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.ctrip.framework.apollo.Config;
import com.ctrip.framework.apollo.ConfigService;
import dev.muster.cluster.MusterClient.Response;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.cloud.config.client.ConfigClientFailFastException;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Runs unmodified Spring Cloud Config and Apollo clients against Muster. The tests of the two
 * interfaces run as part of this class, so that the cluster and the Config Server start only once.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConfigClientsIT implements ConfigServerComparisons, ApolloScenarios {
  private static final Path REPOSITORY = Path.of("src/test/resources/repository");

  @AutoClose static SecuredCluster muster;
  @AutoClose static ConfigServer configServer;
  static URI reference;
  static String token;

  @BeforeAll
  static void start(@TempDir Path data, @TempDir Path git) throws Exception {
    configServer = new ConfigServer(git);
    muster = new SecuredCluster(data, configServer.musterSettings());
    String accessKey = UUID.randomUUID().toString();
    // Apollo reads these once, possibly as early as the first Spring context.
    System.getProperties()
        .putAll(
            Map.of(
                "app.id",
                "billing",
                "host.ip",
                "127.0.0.1",
                "apollo.meta",
                muster.urls("/apollo"),
                "apollo.cluster",
                "eu",
                "apollo.label",
                "beta",
                "apollo.access-key.secret",
                accessKey,
                "apollo.cache.file.enable",
                "false"));
    Tuning.setSystemProperties(
        "apollo.loadConfigQPS=100",
        "apollo.longPollQPS=100",
        "apollo.longPollingInitialDelayInMills=0");
    for (String timeout : List.of("connect", "read", "discoveryConnect", "discoveryRead")) {
      Tuning.setSystemProperties("apollo." + timeout + "Timeout=60000");
    }
    configServer.start();
    reference = configServer.uri();
    muster.awaitReady();
    muster.admin("PUT", NAMESPACE, "{}");
    muster.createRole("apps", "/namespaces");
    token = muster.createToken("cart", "apps");
    Map<String, String> repository = new TreeMap<>();
    try (Stream<Path> files = Files.walk(REPOSITORY)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        repository.put(REPOSITORY.relativize(file).toString(), Files.readString(file));
      }
    }
    configServer.push("main", repository);
    muster.mirror("default", repository);
    muster.publish("billing/access-keys?secret=true", "previous-key\n" + accessKey + "\n");
    muster.createToken(tokenName(accessKey), "apps");
    muster.publish("billing/application.properties", "limit=1");
  }

  @Test
  void decryptingNeedsTheRevealPermission() throws Exception {
    muster.createRole("tenant", "/namespaces/tenant");
    String reader = muster.createToken("reader", "reader");
    String encrypted = post("/encrypt", "hunter2", "text/plain", reader).expect(200).text();
    muster.mirror("tenant", Map.of("cart.yml", "a: '{cipher}" + encrypted + "'", "a.txt", "${a}"));
    for (String path :
        List.of("/cart/prod/tenant", "/tenant/cart-prod.yml", "/cart/prod/tenant/a.txt")) {
      assertTrue(spring(path, "*/*").expect(200).text().contains("hunter2"));
      muster.get("/spring" + path, reader).expect(403);
    }
    post("/decrypt", encrypted, "text/plain", reader).expect(403);
    post("/decrypt", encrypted, "text/plain", muster.createToken("tenant", "tenant")).expect(403);
  }

  static Response post(String path, String body, String type, String callerToken)
      throws IOException {
    return HTTP.send(
        muster.uri(),
        "POST",
        "/spring" + path,
        body,
        "Content-Type",
        type,
        "X-Config-Token",
        callerToken);
  }

  /** The application finds Muster through Eureka, and knows nothing about rollouts. */
  @Test
  void theHealthGateWithdrawsACanaryThatDoesNotStartAndPromotesOneThatDoes() throws IOException {
    muster.admin(
        "PUT",
        NAMESPACE + "/services/configserver/instances/muster-1",
        """
        {"address": "127.0.0.1", "port": %d, "ephemeral": false, "metadata": {"configPath": "/spring"}}
        """
            .formatted(muster.uri().getPort()));
    String eureka =
        "http://user:%s@%s/eureka/".formatted(muster.adminToken(), muster.uri().getAuthority());
    muster.publish("checkout.yml", "pool.size: 1");
    String rollout = NAMESPACE + "/rollouts/checkout.yml";
    String start = rollout + "?addresses=127.0.0.1&service=checkout";

    muster.admin("PUT", start, "pool.size: many");
    assertThrows(BeanCreationException.class, () -> SpringApps.checkout(eureka, token).close());
    await(NAMESPACE + "/reports/checkout.yml", "checkout@127.0.0.1");
    muster.admin("POST", rollout + "?percent=1&steps=1:1s,100", "");
    await(rollout, "Muster withdrew the change from the canaries");
    assertEquals("pool.size: 1", spring("/checkout/default/main/checkout.yml", "*/*").text());

    muster.admin("DELETE", rollout, "");
    muster.admin("PUT", start, "pool.size: 2");
    try (var application = SpringApps.checkout(eureka, token)) {
      assertEquals(2, application.getBean(SpringApps.Checkout.Pool.class).size());
      await(NAMESPACE + "/services/checkout/instances?health=passing", "checkout-1");
      muster.admin("POST", rollout + "?percent=1&steps=1:1s,100", "");
      await(NAMESPACE + "/history/checkout.yml", "\"release\":2");
      muster.applications().awaitOneProcess("checkout", "spring", true, "current");
    }
  }

  private static void await(String path, String text) {
    Await.until(
        SecuredCluster.TIMEOUT,
        () -> text + " at " + path,
        () -> muster.get("/api/v1" + path, muster.adminToken()).text().contains(text));
  }

  @Test
  void springGetsAnIncludedSecretAboveTheProfileDefaults() throws IOException {
    muster.admin("PUT", "/namespaces/shop-prod", "{}");
    String items = "/namespaces/shop-prod/configs/";
    muster.admin("PUT", items + "application-prod.yml", "password: unset");
    muster.admin("PUT", items + "db.yml?secret=true", "password: hunter2");
    muster.admin("PUT", items + "cart-prod.yml", "muster.include: db.yml");
    try (var app =
        springClient(
            "--spring.cloud.config.profile=prod", "--spring.cloud.config.label=shop/prod")) {
      assertEquals("hunter2", app.getEnvironment().getProperty("password"));
    }
  }

  @Test
  void springDoesNotStartWithoutAToken() {
    var failure =
        assertThrows(
            ConfigClientFailFastException.class,
            () -> SpringApps.client(muster.urls("/spring")).close());
    assertTrue(failure.getCause().getMessage().startsWith("401"), failure.getCause().toString());
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void clientsSurviveTheLossOfTheLeaderAndThenOfTheQuorum(@TempDir Path files) throws IOException {
    Config apollo = ConfigService.getAppConfig();
    awaitValue(apollo, "limit", "1");
    ApplicationStatus applications = muster.applications();
    muster.publish("proxy.yml", "workers: 1");
    muster.publish("till.yml", "open: true");
    Process sync = startSync("proxy", files);
    try (var spring = springClient("--spring.profiles.active=prod");
        var till = springClient("--spring.application.name=till")) {
      applications.awaitOneProcess("till", "spring", false, "current");
      applications.awaitOneProcess("billing", "apollo", false, "current");
      applications.awaitOneProcess("proxy", "rest", false, "current");
      muster.killLeader();
      muster.awaitQuorum();
      muster.publish("proxy.yml", "workers: 2");
      muster.publish("cart-prod.yml", "shop.limit: 11");
      muster.publish("billing/eu/application.properties", "limit=3");
      muster.publish("till.yml", "open: false");
      applications.awaitOneProcess("till", "spring", false, "behind");
      till.getBean(ContextRefresher.class).refresh();
      spring.getBean(ContextRefresher.class).refresh();
      assertEquals("11", spring.getEnvironment().getProperty("shop.limit"));
      awaitValue(apollo, "limit", "3");
      applications.awaitOneProcess("till", "spring", false, "current");
      applications.awaitOneProcess("billing", "apollo", false, "current");
      // Without a reload command, nothing shows that the new file is in use.
      applications.awaitOneProcess("proxy", "rest", false, "needs-restart");
    } finally {
      sync.destroyForcibly();
    }
    muster.killLeader();
    try (var late = springClient("--spring.profiles.active=prod")) {
      assertEquals("11", late.getEnvironment().getProperty("shop.limit"));
    }
  }

  private static Process startSync(String application, Path directory) throws IOException {
    return muster.command(
        token, Path.of("target", "sync.log"), "sync", "--app=" + application, directory.toString());
  }

  static Response spring(String path, String type) throws IOException {
    return HTTP.get(muster.uri(), "/spring" + path, "Accept", type, "X-Config-Token", token);
  }

  static ConfigurableApplicationContext springClient(String... arguments) {
    return SpringApps.client(
        muster.urls("/spring"), with(arguments, "--spring.cloud.config.password=" + token));
  }

  static String[] with(String[] first, String... more) {
    return Stream.concat(Stream.of(first), Stream.of(more)).toArray(String[]::new);
  }

  static String tokenName(String key) throws Exception {
    return "key-"
        + HexFormat.of()
            .formatHex(
                MessageDigest.getInstance("SHA-256").digest(key.getBytes(StandardCharsets.UTF_8)),
                0,
                16);
  }

  /**
   * Waits for a value. The timeout is long because the Apollo client retries a random node with
   * exponential backoff, and may pick a dead one repeatedly.
   */
  static void awaitValue(Config config, String key, String value) {
    Await.until(
        Duration.ofMinutes(6),
        () -> key + "=" + value,
        () -> value.equals(config.getProperty(key, "")));
  }
}
