package dev.muster.quarkus.registration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.Instance;
import dev.muster.client.Port;
import dev.muster.quarkus.DeclaredSettings;
import io.smallrye.config.ConfigSourceInterceptor;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.eclipse.microprofile.config.Config;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegistrationSettingsTest {
  private static final Map<String, String> QUARKUS =
      Map.of(
          "quarkus.application.name",
          "cart",
          "quarkus.application.version",
          "1.10",
          "quarkus.http.host",
          "127.0.0.1",
          "quarkus.http.port",
          "8081",
          "quarkus.http.ssl-port",
          "8443");

  private static RegistrationSettings settings(Map<String, String> overrides) {
    return new RegistrationSettings(
        new SmallRyeConfigBuilder()
            .withDefaultValues(QUARKUS)
            .withDefaultValues(overrides)
            .build());
  }

  @Test
  void defaultsComeFromQuarkus() {
    RegistrationSettings settings = settings(Map.of());
    assertEquals("cart", settings.service());
    assertEquals(
        Instance.of("127.0.0.1-8081", "127.0.0.1", 8081).withVersion("1.10"),
        settings.localInstance(List.of(), List.of()));
  }

  @Test
  void readsExactlyTheDeclaredSettings() {
    Set<String> read = new TreeSet<>();
    ConfigSourceInterceptor recorder =
        (context, name) -> {
          read.add(name);
          return context.proceed(name);
        };
    Config config =
        new SmallRyeConfigBuilder().withDefaultValues(QUARKUS).withInterceptors(recorder).build();
    values(new RegistrationSettings(config));
    read.removeIf(name -> !name.startsWith("muster.registration."));
    assertEquals(DeclaredSettings.registration().keySet(), read);
  }

  @Test
  void usesTheDeclaredDefaults() {
    assertEquals(values(settings(Map.of())), values(settings(DeclaredSettings.registration())));
  }

  private static List<Object> values(RegistrationSettings settings) {
    return List.of(
        settings.isEnabled(),
        settings.service(),
        settings.usesReadiness(),
        settings.readinessInterval(),
        settings.drainTimeout(),
        settings.localInstance(List.of(), List.of()));
  }

  @Test
  void defaultsCanBeOverridden() {
    RegistrationSettings settings =
        settings(
            Map.of(
                "muster.registration.service",
                "basket",
                "muster.registration.address",
                "::1",
                "muster.registration.port",
                "80",
                "muster.registration.version",
                "2",
                "muster.registration.metadata",
                "team = shop"));
    assertEquals("basket", settings.service());
    assertEquals(
        Instance.of("0--1-80", "::1", 80).withVersion("2").withMetadata("team", "shop"),
        settings.localInstance(List.of(), List.of()));
  }

  @Test
  void usesTheTlsPortWithoutPlainHttp() {
    assertEquals(
        8443,
        settings(Map.of("quarkus.http.insecure-requests", "disabled"))
            .localInstance(List.of(), List.of())
            .port());
  }

  @ParameterizedTest
  @CsvSource({"weight, heavy", "metadata, team", "port, -1", "drain-timeout-seconds, 61"})
  void errorsNameTheSetting(String name, String value) {
    RegistrationSettings settings = settings(Map.of("muster.registration." + name, value));
    String message =
        assertThrows(
                IllegalArgumentException.class,
                () -> {
                  settings.validate();
                  settings.drainTimeout();
                })
            .getMessage();
    assertTrue(message.startsWith("'" + name + "' of muster.registration"), message);
  }

  @ParameterizedTest
  @CsvSource({
    "quarkus.http.insecure-requests, redirect",
    "quarkus.http.ssl.client-auth, REQUIRED",
    "muster.registration.port, 8443"
  })
  void marksTheTlsPortAsSecure(String key, String value) {
    Instance instance = settings(Map.of(key, value)).localInstance(List.of(), List.of());
    assertEquals(8443, instance.port());
    assertEquals(Map.of("secure", "true"), instance.metadata());
  }

  @Test
  void configuredPortsReplaceBoundOnes() {
    Port management = new Port("management", 9000, "http");
    assertEquals(
        List.of(new Port("grpc", 1, ""), management),
        settings(Map.of("muster.registration.ports", "grpc:1"))
            .localInstance(List.of(), List.of(management, new Port("grpc", 9001, "grpc")))
            .ports());
  }
}
