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
import dev.muster.cluster.MusterClient.Answer;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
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
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.config.client.ConfigClientFailFastException;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.yaml.snakeyaml.Yaml;

/** Unmodified Spring Cloud Config and Apollo clients, and the real Config Server for comparison. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConfigClientsIT {
  private static final Path REPOSITORY = Path.of("src/test/resources/repository");
  private static final String V2 = "application/vnd.spring-cloud.config-server.v2+json";

  @AutoClose private static SecuredCluster muster;
  @AutoClose private static ConfigurableApplicationContext configServer;
  private static URI reference;
  private static String token;

  @BeforeAll
  static void start(@TempDir Path data) throws Exception {
    muster = new SecuredCluster(data);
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
    configServer = SpringApps.server(REPOSITORY);
    reference =
        URI.create(
            "http://127.0.0.1:" + configServer.getEnvironment().getProperty("local.server.port"));
    muster.awaitReady();
    muster.admin("PUT", NAMESPACE, "{}");
    muster.createRole("apps", "/namespaces");
    token = muster.createToken("cart", "apps");
    try (Stream<Path> files = Files.walk(REPOSITORY)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        muster.publish(REPOSITORY.relativize(file).toString(), Files.readString(file));
      }
    }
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
      for (String field : List.of("name", "profiles", "label", "state")) {
        assertEquals(expected.get(field), actual.get(field), field);
      }
      assertEquals(sources(expected), sources(actual));
    }
  }

  /** Lists every property in order, with its file, its typed value and its line. */
  private static List<String> sources(JsonNode environment) {
    List<String> all = new ArrayList<>();
    for (JsonNode source : environment.get("propertySources")) {
      String file =
          source
              .get("name")
              .asText()
              .replaceFirst(".*?(?:resources/repository|muster:default)/([\\w./-]+).*", "$1");
      for (var property : source.get("source").properties()) {
        JsonNode value = property.getValue();
        if (!property.getKey().startsWith("spring.config.activate.")) {
          all.add(
              file
                  + ":"
                  + value.path("origin").asText().replaceFirst(":.*", "")
                  + " "
                  + property.getKey()
                  + "="
                  + (value.isObject() ? value.get("value") : value));
        }
      }
    }
    return all;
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

  private static Object parse(String path, Answer answer) throws IOException {
    String text = answer.expect(200).text();
    if (path.endsWith(".properties")) {
      Properties properties = new Properties();
      properties.load(new StringReader(text));
      return properties;
    }
    return path.endsWith(".json") ? answer.json() : new Yaml().load(text);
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

  private static Answer spring(String path, String type) throws IOException {
    return HTTP.get(muster.uri(), "/spring" + path, "Accept", type, "X-Config-Token", token);
  }

  private static ConfigurableApplicationContext springClient(String... arguments) {
    return SpringApps.client(
        muster.urls("/spring"), with(arguments, "--spring.cloud.config.password=" + token));
  }

  private static Answer signed(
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
   * The client retries a random node with exponential backoff, and may pick a dead one repeatedly.
   */
  private static void awaitValue(Config config, String key, String value) {
    Await.until(
        Duration.ofMinutes(6),
        () -> key + "=" + value,
        () -> value.equals(config.getProperty(key, "")));
  }
}
