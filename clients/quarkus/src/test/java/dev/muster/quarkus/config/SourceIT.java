package dev.muster.quarkus.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.muster.client.Await;
import dev.muster.client.MusterNode;
import dev.muster.client.Operator;
import dev.muster.client.Planted;
import dev.muster.quarkus.Connection;
import io.quarkus.runtime.LaunchMode;
import io.smallrye.config.ConfigSourceFactory;
import io.smallrye.config.ConfigurableConfigSource;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the config source in plain SmallRye Config, against a real node. */
class SourceIT {
  private static final URI UNREACHABLE = URI.create("http://127.0.0.1:1");
  private static final String APP = "muster.app=checkout";
  private static final String ITEM = "checkout/application.yaml";
  @TempDir Path directory;
  private static MusterNode node;
  private final Operator muster = new Operator(node.uri(), "n" + UUID.randomUUID());
  private final List<ConfigSource> sources = new ArrayList<>();
  private InjectionPoints points = InjectionPoints.NONE;
  private Supplier<StaticInitValues> early = StaticInitValues::new;

  @BeforeAll
  static void startNode(@TempDir Path data) throws Exception {
    node = new MusterNode(data).start();
  }

  @AfterAll
  static void stopNode() throws Exception {
    node.close();
  }

  @BeforeEach
  void createNamespace() {
    muster.createNamespace();
  }

  @AfterEach
  void closeSources() {
    sources.forEach(source -> ((MusterConfigSource) source).close());
  }

  private void injectInteger(String key) {
    points =
        new InjectionPoints(
            Set.of(new InjectionPoints.Property(key, Integer.class, null, false)), Set.of());
  }

  private String value(String key, URI server, String... settings) {
    return config(server, settings).getConfigValue(key).getValue();
  }

  private SmallRyeConfig config(URI server, String... settings) {
    Map<String, String> properties = new TreeMap<>();
    properties.put("muster.url", server.toString());
    properties.put("muster.namespace", muster.namespace());
    properties.put("muster.cache-directory", directory.toString());
    for (String setting : settings) {
      properties.put(
          setting.substring(0, setting.indexOf('=')), setting.substring(setting.indexOf('=') + 1));
    }
    SmallRyeConfigBuilder builder = new SmallRyeConfigBuilder();
    ConfigSourceFactory factory =
        context -> {
          List<ConfigSource> created =
              new MusterConfigSourceFactory(builder, early.get()).sources(context, points);
          sources.addAll(created);
          return created;
        };
    ConfigSourceFactory vault =
        context -> List.of(new PropertiesConfigSource(Map.of("vault.pin", "7"), "vault", 270));
    return builder
        .withProfiles(List.of("prod", "eu"))
        .addDefaultInterceptors()
        .withSources(new PropertiesConfigSource(properties, "application.properties", 250))
        .withSources(new PropertiesConfigSource(Map.of("environment", "env"), "environment", 300))
        .withSources(vault)
        .withSources(
            new ConfigurableConfigSource(factory) {
              @Override
              public String getName() {
                return MusterConfigSourceFactory.class.getName();
              }
            })
        .build();
  }

  @Test
  void aTrainingRunLoadsNothing() {
    muster.put(ITEM, "mode: live");
    System.setProperty("quarkus.appcds.generate", "true");
    try {
      assertNull(value("mode", muster.uri(), APP));
    } finally {
      System.clearProperty("quarkus.appcds.generate");
    }
    assertEquals(List.of(), sources);
  }

  @Test
  void onlyProductionRequiresAServer() {
    assertThrows(IllegalArgumentException.class, () -> config(muster.uri(), APP, "muster.url="));
    LaunchMode.set(LaunchMode.TEST);
    try {
      config(muster.uri(), APP, "muster.url=");
      assertEquals(List.of(), sources);
      muster.put(ITEM, "mode: live");
      assertEquals("live", value("mode", muster.uri(), APP));
    } finally {
      LaunchMode.set(LaunchMode.NORMAL);
    }
  }

  @Test
  void aValueThatANativeImageHasKeptNeedsANewBuild() throws Exception {
    StaticInitValues image = StaticInitValues.begin();
    SmallRyeConfig ofTheBuild =
        new SmallRyeConfigBuilder()
            .withDefaultValues(Map.of("kept", "1", "later", "1"))
            .withSources((ConfigSourceFactory) image::reserve)
            .withInterceptors(image.interceptors())
            .build();
    StaticInitValues.attach(ofTheBuild, InjectionPoints.NONE);
    assertEquals("1", ofTheBuild.getValue("kept", String.class));

    early = StaticInitValues::take;
    muster.put(ITEM, "{kept: 2, later: 2}");
    config(muster.uri(), APP, "muster.client-name=native");
    assertEquals(List.of("kept"), muster.awaitReportOf("native", ITEM).get("buildKeys"));
    assertEquals("2", ofTheBuild.getValue("later", String.class));
  }

  @Test
  void onlyTheDeploymentOptsInToRestarts() {
    muster.put(ITEM, "{muster.restart: exit, mode: exit}");
    config(muster.uri(), APP);
    config(muster.uri(), APP, "muster.restart=${mode:never}");
    config(muster.uri(), APP, "muster.restart=exit");
    assertEquals(
        List.of(false, false, true),
        sources.stream()
            .map(source -> ((MusterConfigSource) source).restartOptIn().isPresent())
            .toList());
  }

  @Test
  void appliesLayersProfilesExpressionsAndOrdinal() {
    muster
        .put("application.yaml", "{all: 0, app: 0, prod: 0, host: db1, environment: muster}")
        .put("checkout/application.yaml", "{app: 1, prod: 1, url: 'jdbc:${host}/${name:x}'}")
        .put("checkout/application.properties", "from=properties\nown=muster")
        .put("application-prod.yaml", "{prod: 2, eu: 2}")
        .put("checkout/application-eu.yaml", "{eu: 3, host: '${environment}-db'}")
        .put("shared/db.json", "{\"pool\": 10, \"all\": \"below\"}")
        .put("shared/db-prod.json", "{\"pool\": 20}");
    SmallRyeConfig config =
        config(
            muster.uri(), "muster.app=checkout", "muster.items=shared/db.json", "own=properties");

    assertEquals("0", config.getConfigValue("all").getValue());
    assertEquals("1", config.getConfigValue("app").getValue());
    assertEquals("2", config.getConfigValue("prod").getValue());
    assertEquals("3", config.getConfigValue("eu").getValue());
    assertEquals("20", config.getConfigValue("pool").getValue());
    assertEquals("properties", config.getConfigValue("from").getValue());
    assertEquals("jdbc:env-db/x", config.getValue("url", String.class));
    assertEquals("muster", config.getConfigValue("own").getValue(), "above application.properties");
    assertEquals("env", config.getConfigValue("environment").getValue(), "below the environment");
    assertTrue(
        config
            .getConfigValue("eu")
            .getConfigSourceName()
            .startsWith(muster.namespace() + "/checkout/application-eu.yaml@"),
        config.getConfigValue("eu").getConfigSourceName());

    SmallRyeConfig low =
        config(muster.uri(), "muster.app=checkout", "muster.ordinal=100", "own=properties");
    assertEquals("properties", low.getConfigValue("own").getValue());
  }

  @Test
  void valuesAreLive() throws Exception {
    muster.put("a.yaml", "{x: 1, gone: 1}");
    SmallRyeConfig config = config(muster.uri(), "muster.items=a.yaml");
    assertEquals("1", config.getConfigValue("x").getValue());

    muster.put("a.yaml", "x: 2");
    Await.until("changed", () -> "2".equals(config.getConfigValue("x").getValue()));
    assertNull(config.getConfigValue("gone").getValue());

    muster.put("a-prod.yaml", "x: 3");
    Await.until("a new layer", () -> "3".equals(config.getConfigValue("x").getValue()));
    muster.delete("a-prod.yaml").awaitReport("a.yaml", "applied");
    Await.until("a deleted layer", () -> "2".equals(config.getConfigValue("x").getValue()));
  }

  @Test
  void includesSecretsVariantsAndQuotedKeys() {
    muster
        .put("checkout/db.yaml?secret=true", "db.password: hunter2")
        .put("checkout/application+a.yaml?labels=for.zone=a", "zone: a")
        .put(
            "checkout/application.yml",
            """
            muster.include: checkout/db.yaml
            login: shop:${db.password}
            limits: {"[us.east]": 1}
            quarkus: {log: {category: {"io.acme": {level: DEBUG}}}}
            """);
    SmallRyeConfig config = config(muster.uri(), APP, "muster.labels=zone=a");
    assertEquals("shop:hunter2", config.getValue("login", String.class));
    assertEquals("a", config.getValue("zone", String.class));
    assertEquals("DEBUG", config.getValue("quarkus.log.category.\"io.acme\".level", String.class));
    for (String key : List.of("limits.\"us.east\"", "limits[us.east]", "limits.[us.east]")) {
      assertEquals(1, config.getValue(key, Integer.class));
    }
    assertNull(value("zone", muster.uri(), APP));
    assertEquals(
        "a", value("zone", UNREACHABLE, APP, "muster.labels=zone=a"), "cached per label set");
    assertNull(value("login", muster.uri(), APP, "muster.extensions=properties"));
  }

  @Test
  void theCacheEncryptsASecret(@TempDir Path keys) throws Exception {
    muster.put(ITEM + "?secret=true", "password: " + Planted.PASSWORD);
    SmallRyeConfig plain = config(muster.uri(), APP);
    Connection.from(plain).orElseThrow().client().close();
    assertFalse(Planted.in(directory).isEmpty(), "without a credential");

    String key = "muster.cache-key-file=" + Files.writeString(keys.resolve("key"), "0".repeat(32));
    assertEquals(Planted.PASSWORD, value("password", UNREACHABLE, APP, key));
    assertEquals(List.of(), Planted.in(directory));
  }

  @Test
  void theCacheKeepsTheLastGoodValues() throws Exception {
    injectInteger("x");
    muster.put(ITEM, "x: 1");
    SmallRyeConfig running = config(muster.uri(), APP);
    muster.put(ITEM, "x: banana").awaitReport(ITEM, "failed");
    assertEquals(1, running.getValue("x", Integer.class));
    assertEquals("1", value("x", UNREACHABLE, APP));
    assertEquals("1", value("x", muster.uri(), APP, "muster.client-name=restarted"));
  }

  @Test
  void aValueThatNeedsARestartIsAppliedAfterIt() throws Exception {
    muster.put(ITEM, "port: 1");
    String reference = "mp.messaging.port=${port}";
    config(muster.uri(), APP, reference);
    muster.put(ITEM, "port: 2").awaitReport(ITEM, "needs-restart");

    closeSources();
    assertEquals("2", value("mp.messaging.port", UNREACHABLE, APP, reference), "cached");
    assertEquals("2", value("mp.messaging.port", muster.uri(), APP, reference));
    muster.awaitReport(ITEM, "applied");
  }

  @Test
  void runsWithoutACacheIfItsDirectoryCannotBeCreated() throws Exception {
    Path belowAFile = Files.createFile(directory.resolve("home")).resolve("cache");
    muster.put(ITEM, "x: 1");
    assertEquals("1", value("x", muster.uri(), APP, "muster.cache-directory=" + belowAFile));
  }

  @Test
  void aLayerHeldUpByAnotherIsReportedAgainOnceApplied() throws Exception {
    injectInteger("x");
    muster.put(ITEM, "x: 1");
    SmallRyeConfig running = config(muster.uri(), APP);
    muster
        .put(ITEM, "other: 1")
        .put("application.yaml", "y: 2")
        .awaitReport("application.yaml", "failed");
    muster.put(ITEM, "x: 3").awaitReport("application.yaml", "applied");
    assertEquals(2, running.getValue("y", Integer.class));
  }

  @Test
  void withoutGoodValuesTheFailureIsReportedBeforeStartupContinues() {
    injectInteger("x");
    muster.put(ITEM, "x: banana");
    assertEquals("banana", value("x", muster.uri(), APP));
    assertEquals(1L, muster.get("/reports/" + ITEM).get("failed"));
  }

  @Test
  void validationSeesTheSourcesOfOtherFactories() throws Exception {
    injectInteger("x");
    muster.put(ITEM, "x: ${vault.pin}");
    assertEquals("7", value("x", muster.uri(), APP));
    muster.awaitReport(ITEM, "applied");
  }

  @Test
  void aCanaryThatCannotBeMergedIsHalted() throws Exception {
    muster.put(ITEM, "x: 1").canary(ITEM, "muster.include: missing.yaml");
    SmallRyeConfig config = config(muster.uri(), APP);
    assertTrue(muster.awaitHalt(ITEM).contains("unknown-include"));
    muster.awaitReport(ITEM, "applied");
    muster.canary(ITEM, "[1, 2]");
    assertTrue(muster.awaitHalt(ITEM).contains("unreadable-layer"));
    muster.awaitReport(ITEM, "applied");
    assertEquals(1, config.getValue("x", Integer.class));
  }

  @Test
  void anOptionalSourceStartsWithoutARequiredItemButKeepsADeletedOne() throws Exception {
    muster.put("a.yaml", "x: 1");
    SmallRyeConfig config =
        config(muster.uri(), "muster.items=a.yaml,b.yaml", "muster.optional=true");
    muster.delete("a.yaml").put("b.yaml", "y: 1").awaitReport("b.yaml", "failed");
    assertEquals(1, config.getValue("x", Integer.class));
  }

  @Test
  void onlyAnOptionalSourceStartsBeforeItsNamespaceExists() throws Exception {
    String later = "muster.namespace=later";
    String timeout = "muster.start-timeout-millis=500";
    assertThrows(IllegalStateException.class, () -> config(muster.uri(), APP, later, timeout));

    SmallRyeConfig config = config(muster.uri(), APP, later, timeout, "muster.optional=true");
    new Operator(node.uri(), "later")
        .createNamespace()
        .put(ITEM, "x: 1")
        .awaitReport(ITEM, "applied");
    assertEquals(1, config.getValue("x", Integer.class));
  }

  @Test
  void startsFromCacheDuringOutage() throws Exception {
    muster.put("checkout/application.yaml", "x: 1").put("shared.yaml", "y: 1");
    String[] settings = {"muster.app=checkout", "muster.items=shared.yaml"};
    assertEquals("1", config(muster.uri(), settings).getConfigValue("x").getValue());

    // A different URL creates a new client, which shares the cache directory.
    SmallRyeConfig config = config(UNREACHABLE, settings);
    assertEquals("1", config.getConfigValue("x").getValue());
    assertEquals("1", config.getConfigValue("y").getValue());

    assertStartupFails("no cached copy", UNREACHABLE, "muster.items=shared.yaml,other.yaml");
  }

  /** Returns the startup error, raising the timeout until the error contains the expected text. */
  private String assertStartupFails(String expected, URI uri, String items) {
    String message = "";
    for (int millis = 500; !message.contains(expected) && millis < 40_000; millis *= 4) {
      String timeout = "muster.start-timeout-millis=" + millis;
      message =
          assertThrows(IllegalStateException.class, () -> config(uri, items, timeout)).getMessage();
    }
    assertTrue(message.contains(expected), message);
    return message;
  }

  @Test
  void failsWithoutServerOrCacheUnlessOptional() {
    String[] settings = {"muster.items=x.yaml", "muster.start-timeout-millis=500"};
    String message =
        assertThrows(IllegalStateException.class, () -> config(UNREACHABLE, settings)).getMessage();
    assertTrue(message.contains(UNREACHABLE.toString()), message);
    assertTrue(message.contains(directory.toString()), message);
    assertTrue(message.contains("muster.optional=true"), message);

    SmallRyeConfig config = config(UNREACHABLE, settings[0], settings[1], "muster.optional=true");
    assertNull(config.getConfigValue("x").getValue());
  }

  @Test
  void startsFromTheCacheWhileServersHang() throws Exception {
    muster.put("a.yaml", "x: 1");
    config(muster.uri(), "muster.items=a.yaml");

    try (ServerSocket hanging = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        ServerSocket alsoHanging = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String servers =
          "http://127.0.0.1:"
              + hanging.getLocalPort()
              + ",http://127.0.0.1:"
              + alsoHanging.getLocalPort();
      SmallRyeConfig config = config(UNREACHABLE, "muster.url=" + servers, "muster.items=a.yaml");
      assertEquals("1", config.getConfigValue("x").getValue());
    }
  }

  @Test
  void anItemCachedAsAbsentCannotBeRequiredOffline() {
    config(muster.uri(), "muster.items=a.yaml?");
    assertNull(value("x", UNREACHABLE, "muster.items=a.yaml?"));
    assertStartupFails("no cached copy", UNREACHABLE, "muster.items=a.yaml");
  }

  @Test
  void startupErrorIncludesServerRejection() throws Exception {
    HttpServer rejecting =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 50);
    rejecting.createContext(
        "/",
        exchange -> {
          byte[] problem =
              "{\"code\":\"forbidden\",\"detail\":\"not for you\"}"
                  .getBytes(StandardCharsets.UTF_8);
          exchange.getResponseHeaders().set("Content-Type", "application/problem+json");
          exchange.sendResponseHeaders(403, problem.length);
          exchange.getResponseBody().write(problem);
          exchange.close();
        });
    rejecting.start();
    try {
      URI uri = URI.create("http://127.0.0.1:" + rejecting.getAddress().getPort());
      String message = assertStartupFails("403 forbidden: not for you", uri, "muster.items=a.yaml");
      assertFalse(message.contains("no server"), message);
    } finally {
      rejecting.stop(0);
    }
  }

  @Test
  void requiredItemsMustExistAndParse() {
    String message =
        assertThrows(IllegalStateException.class, () -> config(muster.uri(), "muster.items=a.yaml"))
            .getMessage();
    assertTrue(message.contains("unknown-include") && message.contains("a.yaml"), message);
    assertNull(config(muster.uri(), "muster.items=a.yaml?").getConfigValue("x").getValue());

    muster.put("bad.yaml", "[1, 2]");
    message =
        assertThrows(
                IllegalStateException.class, () -> config(muster.uri(), "muster.items=bad.yaml"))
            .getMessage();
    assertTrue(message.contains("unreadable-layer") && message.contains("bad.yaml"), message);
  }

  @Test
  void errorsNameTheInvalidSetting() {
    assertInvalidSetting("muster.ordinal", "muster.items=a", "muster.ordinal=high");
    assertInvalidSetting("muster.optional", "muster.items=a", "muster.optional=maybe");
    assertInvalidSetting("muster.url", "muster.items=a", "muster.url=");
    assertInvalidSetting("muster.url", "muster.items=a", "muster.url=not a url");
    assertNull(
        config(UNREACHABLE).getConfigValue("x").getValue(),
        "there is no source without an app or items");
  }

  private void assertInvalidSetting(String key, String... settings) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> config(UNREACHABLE, settings))
            .getMessage();
    assertTrue(message.contains(key), message);
  }
}
