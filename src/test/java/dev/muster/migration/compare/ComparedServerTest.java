package dev.muster.migration.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ComparedServerTest {
  private HttpServer http;

  @BeforeEach
  void start() throws IOException {
    http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    http.createContext("/stalled", exchange -> exchange.sendResponseHeaders(200, 10));
    http.createContext(
        "/large",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          byte[] chunk = new byte[1 << 20];
          for (int sent = 0; sent <= ComparedServer.RESPONSE_BYTES_MAX; sent += chunk.length) {
            exchange.getResponseBody().write(chunk);
          }
          exchange.close();
        });
    http.start();
  }

  @AfterEach
  void stop() {
    http.stop(0);
  }

  @Test
  void timesOutOnStalledBody() {
    ComparedServer server = server(Duration.ofMillis(200));
    assertTrue(assertThrows(ReadException.class, () -> server.get("/stalled")).isFatal());
  }

  @Test
  void repeatsAReadOnceAfterABrokenConnection() {
    var breaksLeft = new AtomicInteger(3);
    http.createContext(
        "/broken",
        exchange -> {
          exchange.sendResponseHeaders(200, 2);
          exchange.getResponseBody().write('4');
          exchange.getResponseBody().flush();
          if (breaksLeft.getAndDecrement() > 0) {
            throw new IOException("The server closes the connection.");
          }
          exchange.getResponseBody().write('2');
          exchange.close();
        });
    ComparedServer server = server(Duration.ofMinutes(1));
    assertTrue(assertThrows(ReadException.class, () -> server.get("/broken")).isFatal());
    assertEquals(42, server.get("/broken").json("").asInt());
  }

  @Test
  void rejectsAnOversizedResponse() {
    ComparedServer server = server(Duration.ofMinutes(1));
    assertEquals(
        "It returned more than 64 MiB for /large.",
        assertThrows(ReadException.class, () -> server.get("/large")).getMessage());
  }

  @Test
  void doesNotQuoteMalformedCredentials() {
    ComparedServer server = server(Duration.ofMinutes(1)).authenticated("hunter2\nline");
    assertFalse(
        assertThrows(ReadException.class, () -> server.get("/")).toString().contains("hunter2"));
  }

  private ComparedServer server(Duration timeout) {
    URI url = URI.create("http://127.0.0.1:" + http.getAddress().getPort());
    return new ComparedServer(
        "It", List.of(url), HttpClient.newHttpClient(), timeout, unused -> Map.of());
  }
}
