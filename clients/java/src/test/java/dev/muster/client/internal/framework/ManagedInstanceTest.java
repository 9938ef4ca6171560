package dev.muster.client.internal.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.muster.client.Instance;
import dev.muster.client.Muster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ManagedInstanceTest {
  private static final Optional<String> READY = Optional.empty();

  private final List<String> requests = new CopyOnWriteArrayList<>();
  private volatile String rejected = "";
  private HttpServer server;
  private Muster client;
  private ManagedInstance instance;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::respond);
    server.start();
    client =
        Muster.builder()
            .server(URI.create("http://127.0.0.1:" + server.getAddress().getPort()))
            .build();
    instance =
        new ManagedInstance(
            client, "cart", () -> Instance.of("c1", "127.0.0.1", 80), info -> {}, warning -> {});
  }

  @AfterEach
  void stop() {
    client.close();
    server.stop(0);
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      String request =
          exchange.getRequestMethod()
              + exchange.getRequestURI().getPath().replaceFirst(".*/instances/", " ");
      if (!request.endsWith("/lease")) {
        requests.add(request);
      }
      boolean reject = request.equals(rejected);
      exchange.getResponseHeaders().set("Muster-Revision", "5");
      exchange.getResponseHeaders().set("ETag", "\"5\"");
      exchange
          .getResponseHeaders()
          .set("Content-Type", reject ? "application/problem+json" : "application/json");
      exchange.sendResponseHeaders(reject ? 403 : 200, 0);
      String body = reject ? "{\"code\":\"not-allowed\"}" : "{\"drained\":true}";
      exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
    }
  }

  @Test
  void registersOnceReadyAndClearsALeftoverDrain() {
    instance.update(Optional.of("Not ready: database"));
    assertEquals(List.of(), requests);
    instance.update(READY);
    instance.update(READY);
    assertEquals(List.of("PUT c1", "DELETE c1/drain"), requests);
  }

  @Test
  void aCancelledRestartEndsItsDrainAndACompletedOneDrainsOnce() {
    instance.update(READY);
    requests.clear();
    instance.withdraw(Duration.ofMillis(1));
    instance.restore();
    rejected = "DELETE c1/drain";
    instance.update(READY);
    rejected = "";
    instance.update(READY);
    assertEquals(List.of("PUT c1/drain", "DELETE c1/drain", "DELETE c1/drain"), requests);
    requests.clear();
    instance.withdraw(Duration.ofMillis(1));
    instance.update(READY);
    instance.stop(Duration.ofSeconds(1));
    assertEquals(List.of("PUT c1/drain", "DELETE c1"), requests);
  }

  @Test
  void doesNotRegisterDuringARestart() {
    instance.withdraw(Duration.ofSeconds(1));
    instance.update(READY);
    assertEquals(List.of(), requests);
  }

  @Test
  void retriesARejectedRegistration() {
    rejected = "PUT c1";
    instance.update(READY);
    rejected = "";
    instance.update(READY);
    assertEquals(List.of("PUT c1", "PUT c1", "DELETE c1/drain"), requests);
  }

  @Test
  void deregistersForGoodEvenIfTheDrainFails() {
    instance.update(READY);
    requests.clear();
    rejected = "PUT c1/drain";
    instance.stop(Duration.ofSeconds(1));
    instance.update(READY);
    instance.stop(Duration.ofSeconds(1));
    assertEquals(List.of("PUT c1/drain", "DELETE c1"), requests);
  }
}
