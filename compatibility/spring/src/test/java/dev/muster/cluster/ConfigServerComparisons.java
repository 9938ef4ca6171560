package dev.muster.cluster;

import static dev.muster.cluster.ConfigClientsIT.configServer;
import static dev.muster.cluster.ConfigClientsIT.muster;
import static dev.muster.cluster.ConfigClientsIT.post;
import static dev.muster.cluster.ConfigClientsIT.reference;
import static dev.muster.cluster.ConfigClientsIT.spring;
import static dev.muster.cluster.ConfigClientsIT.springClient;
import static dev.muster.cluster.ConfigClientsIT.token;
import static dev.muster.cluster.SecuredCluster.HTTP;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.MusterClient.Response;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.yaml.snakeyaml.Yaml;

/**
 * Compares Muster's responses with those of the real Config Server. Runs in {@link
 * ConfigClientsIT}.
 */
interface ConfigServerComparisons {
  String V2 = "application/vnd.spring-cloud.config-server.v2+json";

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
  default void environmentsMatchConfigServer(String path) throws IOException {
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
  @MethodSource("dev.muster.cluster.ConfigServerComparisons#seeds")
  default void randomRepositoriesMatchConfigServer(long seed) throws Exception {
    List<String> encrypted =
        List.of(configServer.encrypt("päss"), configServer.encrypt("{key:second}word"), "00");
    var repository = new RandomRepository(seed, encrypted);
    for (int round = 0; round < 2; round++) {
      configServer.push("random", repository.files());
      // Muster refuses a new file that an existing one hides, but accepts both together.
      muster.mirror("random", Map.of("note.txt", "between the rounds"));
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
  default void aProductionApplicationSeesWhatConfigServerGivesIt() throws Exception {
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
  default void eachServerDecryptsWhatTheOtherEncrypts() throws IOException {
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
  default void viewsMatchConfigServer(String path) throws IOException {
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
  default void filesMatchConfigServer(String path) throws IOException {
    for (String type : List.of("text/plain", "application/octet-stream")) {
      assertEquals(
          HTTP.get(reference, path, "Accept", type).expect(200).text(),
          spring(path, type).expect(200).text(),
          type);
    }
  }

  @ParameterizedTest
  @CsvSource({"default, 80", "prod, 10", "live, 5"})
  default void springBindsTheSameValuesFromBothServers(String profile, String limit) {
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
}
