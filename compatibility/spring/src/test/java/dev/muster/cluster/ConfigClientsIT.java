package dev.muster.cluster;

import static dev.muster.cluster.SecuredCluster.HTTP;
import static dev.muster.cluster.SecuredCluster.NAMESPACE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.ctrip.framework.apollo.Config;
import com.ctrip.framework.apollo.ConfigService;
import com.ctrip.framework.apollo.core.enums.ConfigFileFormat;
import com.ctrip.framework.apollo.core.signature.Signature;
import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.MusterClient.Response;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.config.client.ConfigClientFailFastException;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.yaml.snakeyaml.Yaml;

/**
 * Runs unmodified Spring Cloud Config and Apollo clients against Muster, and compares its responses
 * with the real Config Server's.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConfigClientsIT {
  private static final Path REPOSITORY = Path.of("src/test/resources/repository");
  private static final String V2 = "application/vnd.spring-cloud.config-server.v2+json";

  @AutoClose private static SecuredCluster muster;
  @AutoClose private static ConfigServer configServer;
  private static URI reference;
  private static String token;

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
                "false",
                "apollo.loadConfigQPS",
                "100",
                "apollo.longPollQPS",
                "100",
                "apollo.longPollingInitialDelayInMills",
                "0"));
    for (String timeout : List.of("connect", "read", "discoveryConnect", "discoveryRead")) {
      System.setProperty("apollo." + timeout + "Timeout", "60000");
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

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/cart/default",
        "/cart/prod",
        "/cart/prod,eu",
        "/cart/eu,prod/main",
        "/cart/prod,us",
        "/cart/live",
        "/shared-db,cart/prod",
        "/cart,shared-db/eu",
        "/application/prod",
        "/unknown/unknown"
      })
  void environmentsMatchConfigServer(String path) throws IOException {
    for (String type : List.of("application/json", V2)) {
      JsonNode expected = HTTP.get(reference, path, "Accept", type).expect(200).json();
      JsonNode actual = spring(path, type).expect(200).json();
      for (String field : List.of("name", "profiles", "label")) {
        assertEquals(expected.get(field), actual.get(field), field);
      }
      assertEquals(SpringValues.of(expected), SpringValues.of(actual));
      assertEquals(positions(expected), positions(actual));
    }
  }

  private static List<String> positions(JsonNode environment) {
    // An override has a description instead of a position.
    return environment.findValuesAsText("origin").stream()
        .filter(origin -> origin.matches("[1-9]\\d*:\\d+"))
        .toList();
  }

  /** Sends random repositories, changes and requests to both servers. */
  @ParameterizedTest
  @MethodSource("seeds")
  void randomRepositoriesMatchConfigServer(long seed) throws Exception {
    List<String> encrypted =
        List.of(configServer.encrypt("päss"), configServer.encrypt("{key:second}word"), "00");
    var repository = new RandomRepository(seed, encrypted);
    for (int round = 0; round < 2; round++) {
      configServer.push("random", repository.files());
      muster.mirror("random", repository.files());
      for (int request = 0; request < 3; request++) {
        String app = repository.application();
        String profiles = repository.profiles();
        String path = "/%s/%s/random".formatted(app, profiles);
        Supplier<String> input = () -> path + " in " + repository.files();
        assertEquals(
            SpringValues.of(HTTP.get(reference, path, "Accept", V2).expect(200).json()),
            SpringValues.of(spring(path, V2).expect(200).json()),
            input);
        assertSameText("/random/%s-%s.properties".formatted(app, profiles), input);
        assertSameText(path + "/note.txt", input);
      }
      assertSameValues("random", repository.application(), repository.profiles());
      repository.change();
    }
  }

  static LongStream seeds() {
    long first = Long.getLong("muster.seed", 1);
    return LongStream.range(first, first + Long.getLong("muster.differential.seeds", 6));
  }

  private static void assertSameText(String path, Supplier<String> input) throws IOException {
    Response expected = HTTP.get(reference, path, "Accept", "text/plain").expect(200, 404);
    Response actual = spring(path, "text/plain").expect(expected.status());
    if (expected.status() == 200) {
      assertEquals(expected.text(), actual.text(), input);
    }
  }

  /** Starts an application against each server, and returns the values that both see. */
  private static Map<String, String> assertSameValues(String label, String app, String profiles) {
    String[] arguments = {
      "--spring.cloud.config.label=" + label,
      "--spring.cloud.config.name=" + app,
      "--spring.profiles.active=" + profiles
    };
    Map<String, String> values = SpringValues.seenBy(() -> springClient(arguments));
    assertEquals(
        SpringValues.seenBy(() -> SpringApps.client(reference.toString(), arguments)),
        values,
        String.join(" ", arguments));
    return values;
  }

  @Test
  void aProductionApplicationSeesWhatConfigServerGivesIt() throws Exception {
    Map<String, String> files =
        Map.of(
            "shop.yml",
            """
            payments.stub: false
            mail.enabled: off
            mail.quota: 10_000
            password: '{cipher}%s'
            spring.config.import: shared/db.yml
            ---
            spring.config.activate.on-profile: "!prod"
            payments.stub: true
            ---
            spring.config.activate.on-profile: default
            db.url: jdbc:h2:mem:local
            """
                .formatted(configServer.encrypt("hunter2")),
            "application.yml",
            "retries: 5",
            "shop.json",
            "{\"retries\": 99}",
            "shop.properties",
            "pool=1\npool=3",
            "shared/db.yml",
            "db.host: db1",
            "teams/retail/shop.yml",
            "timeout: 5",
            "teams/retail/live/shop-prod.yml",
            "timeout: 9",
            "deploy/ingress.yaml",
            "{{- if .Values.ingress }}");
    configServer.push("shop", files);
    muster.mirror("shop", files);
    assertEquals(
        "{db.host=db1, mail.enabled=false, mail.quota=10000, password=hunter2, payments.stub=false, pool=3,"
            + " retries=5, shop.region=north, spring.config.import=shared/db.yml, timeout=9}",
        assertSameValues("shop", "shop", "prod").toString());
  }

  @Test
  void eachServerDecryptsWhatTheOtherEncrypts() throws IOException {
    for (String type : List.of("text/plain", "application/x-www-form-urlencoded")) {
      for (String text : List.of("a+b c", "{key:second}secret", "user=ann")) {
        String theirs = HTTP.send(reference, "POST", "/encrypt", text, "Content-Type", type).text();
        String ours = post("/encrypt", text, type, token).expect(200).text();
        assertEquals(
            HTTP.send(reference, "POST", "/decrypt", ours, "Content-Type", "text/plain")
                .expect(200)
                .text(),
            post("/decrypt", theirs, type, token).expect(200).text());
      }
    }
    assertSameText("/key", () -> "the public key");
    assertEquals("OK", spring("/encrypt/status", "*/*").expect(200).json().path("status").asText());
    post("/decrypt", "00", "text/plain", token).expect(400);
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

  private static Response post(String path, String body, String type, String callerToken)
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
  void theHealthGateHaltsACanaryThatDoesNotStartAndPromotesOneThatDoes() throws IOException {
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
    await(rollout, "\"halted\"");
    assertEquals("pool.size: 1", spring("/checkout/default/main/checkout.yml", "*/*").text());

    muster.admin("DELETE", rollout, "");
    muster.admin("PUT", start, "pool.size: 2");
    try (var application = SpringApps.checkout(eureka, token)) {
      assertEquals(2, application.getBean(SpringApps.Checkout.Pool.class).size());
      await(NAMESPACE + "/services/checkout/instances?health=passing", "checkout-1");
      muster.admin("POST", rollout + "?percent=1&steps=1:1s,100", "");
      await(NAMESPACE + "/history/checkout.yml", "\"release\":2");
    }
  }

  private static void await(String path, String text) {
    Await.until(
        SecuredCluster.TIMEOUT,
        () -> text + " at " + path,
        () -> muster.get("/api/v1" + path, muster.adminToken()).text().contains(text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/cart-default.properties",
        "/cart-prod,us.yml",
        "/main/cart-eu.yaml",
        "/cart-eu.json",
        "/shared-db-default.json",
        "/cart-default.yml?resolvePlaceholders=false"
      })
  void viewsMatchConfigServer(String path) throws IOException {
    assertEquals(parse(path, HTTP.get(reference, path)), parse(path, spring(path, "*/*")));
  }

  private static Object parse(String path, Response response) throws IOException {
    String text = response.expect(200).text();
    if (path.endsWith(".properties")) {
      Properties properties = new Properties();
      properties.load(new StringReader(text));
      return properties;
    }
    return path.endsWith(".json") ? response.json() : new Yaml().load(text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/cart/default/main/proxy.txt",
        "/cart/prod,eu/main/proxy.txt",
        "/cart/eu/proxy.txt?useDefaultLabel",
        "/cart/us/main/proxy.txt?resolvePlaceholders=false",
        "/cart/prod/main/mail/footer.txt"
      })
  void filesMatchConfigServer(String path) throws IOException {
    for (String type : List.of("text/plain", "application/octet-stream")) {
      assertEquals(
          HTTP.get(reference, path, "Accept", type).expect(200).text(),
          spring(path, type).expect(200).text(),
          type);
    }
  }

  @ParameterizedTest
  @CsvSource({"default, 80", "prod, 10", "live, 5"})
  void springBindsTheSameValuesFromBothServers(String profile, String limit) {
    String active = "--spring.profiles.active=" + profile;
    try (var expected = SpringApps.client(reference.toString(), active);
        var actual = springClient(active, "--spring.cloud.config.label=absent,main")) {
      var shop = Bindable.mapOf(String.class, Object.class);
      assertEquals(
          Binder.get(expected.getEnvironment()).bind("shop", shop).get(),
          Binder.get(actual.getEnvironment()).bind("shop", shop).get());
      assertEquals(limit, actual.getEnvironment().getProperty("shop.limit"));
    }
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
  void apolloReadsPublicNamespacesAndFiles() throws IOException {
    muster.publish("apollo-public/OPS.db.properties.owner", "infra\n");
    muster.publish("infra/eu/OPS.db.properties?secret=true", "host=eu\npool=1");
    muster.publish("billing/OPS.db.properties", "pool=9");
    muster.publish("billing/log.yml", "log: {level: info}");
    muster.publish("billing/rates.xml", "<rate>茶</rate>");
    Config db = ConfigService.getConfig("OPS.db");
    awaitValue(db, "host", "eu");
    assertEquals(9, db.getIntProperty("pool", 0));
    awaitValue(ConfigService.getConfig("log.yml"), "log.level", "info");
    assertEquals(
        "<rate>茶</rate>", ConfigService.getConfigFile("rates", ConfigFileFormat.XML).getContent());
  }

  /** Runs first, because the client watches a new namespace only from its next long poll. */
  @Test
  @Order(0)
  void apolloFollowsACanaryForItsLabel() throws IOException {
    Config config = ConfigService.getAppConfig();
    awaitValue(config, "limit", "1");
    String rollout = NAMESPACE + "/rollouts/billing/application.properties";
    muster.admin("PUT", rollout + "?where=label%3Dbeta", "limit=2");
    awaitValue(config, "limit", "2");
    muster.admin("DELETE", rollout, "");
    awaitValue(config, "limit", "1");
  }

  @Test
  void anAccessKeyHasExactlyThePermissionsOfItsToken() throws Exception {
    String path = "/apollo/configs/mail/default/application";
    String other = "/apollo/configs/billing/default/application";
    muster.publish("mail/application.properties", "a=1");
    muster.createRole("mail", NAMESPACE + "/configs/mail");
    muster.createToken(tokenName("first"), "mail");
    muster.publish("mail/access-keys", "first");
    signed(path, path, "first", 0).expect(401); // The item is not a secret.
    muster.admin("DELETE", NAMESPACE + "/configs/mail/access-keys", "");
    muster.publish("mail/access-keys?secret=true", "first\nsecond");

    signed(path, path, "first", 0).expect(200);
    signed(
            path,
            "/muster" + path,
            "first",
            0,
            "X-Forwarded-For",
            "127.0.0.2",
            "X-Forwarded-Prefix",
            "/muster")
        .expect(200);
    signed(other, other, "first", 0).expect(403);
    signed(path + "?label=beta", path, "first", 0).expect(401);
    signed(path, path, "first", -120).expect(401);
    signed(path, path, "first", 120).expect(401);
    signed(path, path, "wrong", 0).expect(401);
    assertTrue(signed(path, path, "second", 0).expect(401).text().contains(tokenName("second")));
    muster.admin("DELETE", "/access/tokens/" + tokenName("first"), "");
    signed(path, path, "first", 0).expect(401);
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void clientsSurviveTheLossOfTheLeaderAndThenOfTheQuorum() throws IOException {
    Config apollo = ConfigService.getAppConfig();
    awaitValue(apollo, "limit", "1");
    try (var spring = springClient("--spring.profiles.active=prod")) {
      muster.killLeader();
      muster.awaitQuorum();
      muster.publish("cart-prod.yml", "shop.limit: 11");
      muster.publish("billing/eu/application.properties", "limit=3");
      spring.getBean(ContextRefresher.class).refresh();
      assertEquals("11", spring.getEnvironment().getProperty("shop.limit"));
      awaitValue(apollo, "limit", "3");
    }
    muster.killLeader();
    assertEquals(11, spring("/cart-prod.json", "*/*").expect(200).json().at("/shop/limit").asInt());
  }

  private static Response spring(String path, String type) throws IOException {
    return HTTP.get(muster.uri(), "/spring" + path, "Accept", type, "X-Config-Token", token);
  }

  private static ConfigurableApplicationContext springClient(String... arguments) {
    return SpringApps.client(
        muster.urls("/spring"), with(arguments, "--spring.cloud.config.password=" + token));
  }

  private static Response signed(
      String path, String signedPath, String key, long skewSeconds, String... headers)
      throws IOException {
    String timestamp = Long.toString(System.currentTimeMillis() + skewSeconds * 1_000);
    return HTTP.get(
        muster.uri(),
        path,
        with(
            headers,
            "Timestamp",
            timestamp,
            "Authorization",
            "Apollo mail:" + Signature.signature(timestamp, signedPath, key)));
  }

  private static String[] with(String[] first, String... more) {
    return Stream.concat(Stream.of(first), Stream.of(more)).toArray(String[]::new);
  }

  private static String tokenName(String key) throws Exception {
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
  private static void awaitValue(Config config, String key, String value) {
    Await.until(
        Duration.ofMinutes(6),
        () -> key + "=" + value,
        () -> value.equals(config.getProperty(key, "")));
  }
}
