package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.EnumerablePropertySource;

/** Checks {@code muster compare spring} against the real Config Server and its real client. */
@EnabledIfSystemProperty(
    named = "muster.soak",
    matches = "true",
    disabledReason = "Run .ci/release")
class SpringCompareIT {
  private static final MusterClient HTTP = new MusterClient(Duration.ofMinutes(1));

  /** Files for which the application's values are not a plain merge of one response. */
  private static final Map<String, String> FILES =
      Map.of(
          "application.yml",
          """
          spring.profiles.group.live: prod,eu
          layer: shared
          ---
          spring.config.activate.on-profile: prod
          layer: shared-prod-document
          pool: shared-prod-document
          ---
          spring.config.activate.on-profile: default
          stub: true
          """,
          "application-prod.yml",
          "region: shared-prod-file",
          "shop-default.yml",
          "leaks: from-the-first-response\npool: default-file",
          "shop.yml",
          """
          layer: shop
          region: shop
          version: 1.10
          ---
          spring.config.activate.on-profile: "!prod"
          database: h2
          ---
          spring.config.activate.on-profile: prod & (eu | us)
          region: shop-eu-document
          ---
          spring.config.activate.on-profile: [eu, us]
          layer: shop-eu-document
          """,
          "cart.yml",
          "limit: 5\nhosts: [a, b]",
          "cart/banner.txt",
          "Up to ${limit}");

  @TempDir static Path directory;
  @AutoClose private static MusterProcess muster;
  @AutoClose private static ConfigurableApplicationContext configServer;
  private static URI old;

  @BeforeAll
  static void start() throws IOException {
    muster = new MusterProcess("compare", directory.resolve("data"), Path.of("target", "muster"));
    muster.start();
    Path repository = directory.resolve("repository");
    Files.createDirectories(repository.resolve("cart"));
    for (var file : FILES.entrySet()) {
      Files.writeString(repository.resolve(file.getKey()), file.getValue());
    }
    configServer = SpringApps.server(repository);
    old =
        URI.create(
            "http://127.0.0.1:" + configServer.getEnvironment().getProperty("local.server.port"));
    muster.awaitReady();
  }

  @Test
  void reportsTheValuesThatTheRealClientGets() throws IOException {
    HTTP.put(muster.uri(), "/api/v1/namespaces/empty", "").expect(201);
    var run =
        CompareCommand.run(
            "spring",
            old,
            muster.uri(),
            "-n=empty",
            "--show-secrets",
            "--app=shop",
            "--profile=prod",
            "--profile=us,prod",
            "--profile=eu");
    assertEquals(1, run.exit(), run::toString);
    for (String profiles : List.of("default", "prod", "us,prod", "eu", "live")) {
      Map<String, String> reported = new TreeMap<>();
      for (JsonNode each : run.report().path("differences")) {
        if (each.path("subject").asText().equals("shop/" + profiles)) {
          reported.put(each.path("key").asText(), each.path("old").asText());
        }
      }
      // The client has already consumed the activation keys when the application starts.
      Map<String, String> expected = realClient(profiles);
      expected.keySet().removeIf(key -> key.startsWith("spring.config.activate."));
      assertEquals(expected, reported, profiles);
    }
  }

  @Test
  void findsEqualityAndThenAChange() throws IOException {
    HTTP.put(muster.uri(), "/api/v1/namespaces/copy", "").expect(201);
    for (String file : List.of("application.yml", "cart.yml", "cart/banner.txt")) {
      publish(file, FILES.get(file));
    }
    String[] options = {"-n=copy", "--exclude=*/prod", "--exclude=*/live"};
    var equal = CompareCommand.run("spring", old, muster.uri(), options);
    assertEquals(0, equal.exit(), equal::toString);

    publish("cart.yml", "limit: 6\nhosts: [a, b]");
    var changed = CompareCommand.run("spring", old, muster.uri(), "-n=copy");
    assertEquals(1, changed.exit(), changed::toString);
    assertTrue(
        changed
            .differences()
            .containsAll(
                List.of(
                    "cart/default limit: 5, 6",
                    "cart/live region: (masked), -",
                    "file cart/banner.txt content: (masked), (masked)")),
        changed::toString);
  }

  private static void publish(String item, String content) throws IOException {
    HTTP.put(muster.uri(), "/api/v1/namespaces/copy/configs/" + item, content).expect(200, 201);
  }

  private static Map<String, String> realClient(String profiles) throws IOException {
    Path local = Files.createDirectories(directory.resolve("client"));
    Files.writeString(
        local.resolve("application.properties"),
        "spring.application.name=shop\nspring.config.import=configserver:" + old);
    try (var client =
        new SpringApplicationBuilder(SpringApps.Client.class)
            .web(WebApplicationType.NONE)
            .run(
                "--spring.config.location=file:" + local + "/",
                "--spring.cloud.config.enabled=true",
                "--spring.profiles.active=" + (profiles.equals("default") ? "" : profiles))) {
      Map<String, String> values = new TreeMap<>();
      for (var source : client.getEnvironment().getPropertySources()) {
        if (source.getName().startsWith("configserver:")) {
          for (String key : ((EnumerablePropertySource<?>) source).getPropertyNames()) {
            values.put(key, client.getEnvironment().getProperty(key));
          }
        }
      }
      return values;
    }
  }
}
