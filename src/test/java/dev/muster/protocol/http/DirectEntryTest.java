package dev.muster.protocol.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.service.watch.WaitingCalls;
import io.quarkus.runtime.configuration.ConfigUtils;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.vertx.http.runtime.VertxHttpConfig;
import io.smallrye.config.PropertiesConfigSource;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Finds out which router has a request from whether the entry counts it while it waits. */
@QuarkusTest
class DirectEntryTest {
  @Inject DirectEntry entry;
  @Inject WaitingCalls waiting;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 | /api/v1/namespaces/NS/configs/a          | HTTP/1.1 | Accept: */*
          1 | /ns/NS/v1/kv/a?index=REVISION            | HTTP/1.1 | Accept: */*
          0 | /api/v1/namespaces/NS/configs/a          | HTTP/1.0 | Accept: */*
          0 | /api/v1/namespaces/NS/configs/a          | HTTP/1.1 | Cookie: a=b
          0 | /api/v1/namespaces/NS/configs/a          | HTTP/1.1 | Origin: http://localhost
          0 | http://localhost/api/v1/namespaces/NS/configs/a | HTTP/1.1 | Accept: */*
          """)
  void takesOnlyUsualRequestsAndForgetsThoseOfAClosedConnection(
      int taken, String target, String version, String header) throws IOException {
    String namespace = Http.createNamespace();
    String revision = Long.toString(Http.put(namespace, "a", "1"));
    String request = "GET %s %s\r\n%s\r\n".formatted(target, version, header);

    try (Socket socket = park(request.replace("NS", namespace), revision)) {
      assertEquals(taken, entry.unanswered(), socket.toString());
    }

    Await.until("the entry has no request", () -> entry.unanswered() == 0);
  }

  @Test
  void awaitsAResponseButNotBeyondTheTimeout() throws IOException {
    String namespace = Http.createNamespace();
    String revision = Long.toString(Http.put(namespace, "a", "1"));

    try (Socket socket = park("GET " + Http.itemPath(namespace, "a") + " HTTP/1.1\r\n", revision)) {
      entry.awaitResponses(Duration.ofMillis(1));
      assertEquals(1, entry.unanswered());

      var _ = Http.sendAsync("PUT", Http.itemPath(namespace, "a"), "2", "Accept", "*/*");
      entry.awaitResponses(Duration.ofMinutes(1));

      assertEquals(0, entry.unanswered());
      assertTrue(Http.readUntil(socket, "\n").startsWith("HTTP/1.1 200"));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          false | idle-timeout                   | 10s
          false | filter.late.matches            | /.*
          true  | filter.early.matches           | /.*
          true  | access-log.enabled             | true
          true  | proxy.proxy-address-forwarding | true
          true  | header.Team.value              | pay
          """)
  void leavesAllRequestsToQuarkusIfItsRouterHasWork(boolean needs, String name, String value) {
    VertxHttpConfig config =
        ConfigUtils.emptyConfigBuilder()
            .addDiscoveredConverters()
            .withMapping(VertxHttpConfig.class)
            .withDefaultValue("quarkus.http.host", "localhost")
            .withDefaultValue("quarkus.http.filter.late.matches", "/")
            .withDefaultValue("quarkus.http.filter.late.order", "10")
            .withSources(new PropertiesConfigSource(Map.of("quarkus.http." + name, value), "test"))
            .withValidateUnknown(false)
            .build()
            .getConfigMapping(VertxHttpConfig.class);

    assertEquals(needs, DirectEntry.needsQuarkusRouter(config));
  }

  /** Completes the start of a request as a long poll, and returns once that waits. */
  private Socket park(String start, String revision) throws IOException {
    Await.until("no call waits", () -> waiting.count() == 0 && entry.unanswered() == 0);
    Socket socket = Http.connect();
    String rest = "Host: localhost\r\nIf-None-Match: \"REVISION\"\r\nPrefer: wait=60\r\n\r\n";
    Http.write(socket, (start + rest).replace("REVISION", revision));
    Await.until("the poll waits", () -> waiting.count() == 1);
    return socket;
  }
}
