package dev.muster.quarkus.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.RestartOptions;
import dev.muster.quarkus.Connection;
import dev.muster.quarkus.DeclaredSettings;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SettingsTest {
  private static final Map<String, String> MINIMAL =
      Map.of("muster.url", "http://127.0.0.1:1", "muster.app", "cart");
  private static final Map<String, String> DEV_SERVICES =
      Map.of(
          "devservices.muster.url", "http://127.0.0.1:2",
          "devservices.muster.app", "hello",
          "devservices.muster.cache-directory", "dev-cache");

  private final Set<String> read = new TreeSet<>();

  private Optional<Settings> parse(Map<String, String> base, Map<String, String> overrides) {
    Map<String, String> values = new HashMap<>(base);
    values.putAll(overrides);
    return Settings.of(key -> {
      read.add(key);
      return Optional.ofNullable(values.get(key)).filter(value -> !value.isEmpty());
    });
  }

  @Test
  void readsExactlyTheDeclaredSettings() {
    parse(MINIMAL, Map.of());
    read.removeIf(key -> !key.startsWith("muster."));
    assertEquals(DeclaredSettings.others().keySet(), read);
  }

  @Test
  void usesTheDeclaredDefaults() {
    assertEquals(parse(Map.of(), MINIMAL), parse(DeclaredSettings.others(), MINIMAL));
  }

  @Test
  void twoTokensAreRejectedWithTheLikelyCause() {
    Map<String, String> both = Map.of("muster.token", "secret", "muster.token-file", "token");
    String message =
        assertThrows(IllegalArgumentException.class, () -> parse(MINIMAL, both)).getMessage();
    assertTrue(message.contains("MUSTER_TOKEN"), message);
  }

  @Test
  void readsTheRestartSettings() {
    Map<String, String> optIn = new HashMap<>(MINIMAL);
    optIn.put("muster.restart", "exit");
    assertEquals(
        Optional.of(RestartOptions.DEFAULT),
        parse(DeclaredSettings.others(), optIn).orElseThrow().restarts());
    Map<String, String> tuned =
        Map.of(
            "muster.restart-single",
            "true",
            "muster.restart-delay",
            "0s",
            "muster.restart-timeout",
            "2M");
    assertEquals(
        Optional.of(new RestartOptions(true, Duration.ZERO, Duration.ofMinutes(2))),
        parse(optIn, tuned).orElseThrow().restarts());
    assertEquals(Optional.empty(), parse(MINIMAL, tuned).orElseThrow().restarts());
    for (Map<String, String> invalid :
        List.of(
            Map.of("muster.restart", "true"),
            Map.of("muster.restart-delay", "35"),
            Map.of("muster.restart-timeout", "0s"),
            Map.of("muster.app", "", "muster.items", "a.yml"))) {
      assertThrows(IllegalArgumentException.class, () -> parse(optIn, invalid), invalid::toString);
    }
  }

  @Test
  void rejectsCertificateWithoutKey() {
    assertThrows(
        IllegalArgumentException.class,
        () -> parse(MINIMAL, Map.of("muster.tls.certificate", "tls.crt")));
  }

  @Test
  void devServicesReplaceCredentialsAndCacheOfAnotherCluster() {
    Map<String, String> production =
        Map.of(
            "muster.app", "cart",
            "muster.token", "secret",
            "muster.tls.ca", "/tls/ca.crt",
            "muster.cache-directory", "/var/cache/cart");
    Settings settings = parse(DEV_SERVICES, production).orElseThrow();
    assertEquals(Optional.of("cart"), settings.app());
    assertEquals(
        new Connection(
            List.of(URI.create("http://127.0.0.1:2")),
            "default",
            Path.of("dev-cache"),
            Optional.empty(),
            Optional.empty(),
            Map.of()),
        settings.connection());
  }

  @Test
  void devServicesDefaultsApplyOnlyToTheirServer() {
    assertEquals(Optional.of("hello"), parse(DEV_SERVICES, Map.of()).orElseThrow().app());
    assertEquals(Optional.empty(), parse(DEV_SERVICES, Map.of("muster.url", "http://127.0.0.1:1")));
  }
}
