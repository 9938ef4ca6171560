package dev.muster.client.internal.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SimilarKeysTest {
  private static final List<String> KNOWN =
      List.of(
          "management.tracing.enabled",
          "quarkus.datasource.jdbc.min-size",
          "quarkus.datasource.jdbc.max-size",
          "server.port",
          "client.Echo.read-timeout",
          "client.echo.read-timeout",
          "ttl");

  @ParameterizedTest
  @CsvSource({
    "management.management.tracing.enabled, management.tracing.enabled",
    "quarkus.datasource.jdbc.maxsize, quarkus.datasource.jdbc.max-size",
    "%prod.quarkus.datasource.jdbc.minSize, quarkus.datasource.jdbc.min-size",
    "quarkus.datasource.max-size, quarkus.datasource.jdbc.max-size",
    "managment.tracing.enable, management.tracing.enabled",
    "spring.server.port, server.port",
    "client.echo.readTimeout, client.echo.read-timeout",
    "server.prot, server.port",
    "server.host, ''",
    "server.port.range, ''",
    "server.port, ''",
    "tls, ''",
    "'', ''"
  })
  void suggestsOnlyAKeyThatIsClose(String unread, String similar) {
    assertEquals(Map.of(unread, similar), SimilarKeys.suggest(List.of(unread), KNOWN));
  }
}
