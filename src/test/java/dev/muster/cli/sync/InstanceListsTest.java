package dev.muster.cli.sync;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.muster.client.Muster;
import dev.muster.client.MusterException;
import dev.muster.client.internal.agent.Agent;
import dev.muster.cluster.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the requests of a subscriber against a scripted server, with short waits. */
class InstanceListsTest {
  private static final InstanceLists.Query CART = new InstanceLists.Query("cart", Map.of());
  private static final Duration SHORT = Duration.ofMillis(1);
  private static final Duration LONG = Duration.ofHours(1);

  private final List<String> confirmations = new CopyOnWriteArrayList<>();

  /** Each read raises the revision by one, until it has reached the last one. */
  private final AtomicInteger revision = new AtomicInteger(10);

  private volatile int lastRevision = 10;
  private volatile String cluster = "first";
  private HttpServer server;
  private Agent agent;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::respond);
    server.start();
    agent =
        Muster.builder()
            .server(URI.create("http://127.0.0.1:" + server.getAddress().getPort()))
            .pollWait(Duration.ofSeconds(1))
            .buildAgent("", false, null);
  }

  @AfterEach
  void stop() {
    agent.close();
    server.stop(0);
  }

  @Test
  void aBurstOfChangesIsOneUpdateAndIsConfirmedOnlyAfterIt() throws Exception {
    try (InstanceLists lists = applied(LONG)) {
      lastRevision = 15;
      lists.refresh();
      assertEquals(15, lists.get(CART).get(0).asInt());
      assertEquals(Set.of("\"10\""), Set.copyOf(confirmations));

      lists.markApplied(Set.of(CART), true);
      agent.awaitChange(lists.poll());
      assertEquals("\"15\"", confirmations.get(confirmations.size() - 1));
    }
  }

  @Test
  void endlessChangesDoNotHoldAnUpdateBack() throws Exception {
    try (InstanceLists lists = applied(Duration.ofMillis(50))) {
      lastRevision = Integer.MAX_VALUE;
      lists.refresh();
      assertEquals(revision.get(), lists.get(CART).get(0).asInt());
    }
  }

  @Test
  void aSlowReloadStaysSubscribedWithTheOldList() throws Exception {
    try (InstanceLists lists = applied(LONG)) {
      lastRevision = 11;
      lists.refresh();
      confirmations.clear();
      Await.until("requests during the update", () -> confirmations.size() >= 2);
      assertEquals(Set.of("\"10\""), Set.copyOf(confirmations));
    }
  }

  @Test
  void noRevisionIsCarriedOverToAnotherCluster() throws Exception {
    try (InstanceLists lists = applied(LONG)) {
      cluster = "second";
      assertThrows(MusterException.class, lists::refresh);
      lists.refresh();
      lists.get(CART);
      assertEquals(List.of("\"0\""), confirmations);
      assertFalse(lists.wasApplied(CART));
    }
  }

  private InstanceLists applied(Duration quietMax) throws Exception {
    var lists =
        new InstanceLists(agent, "edge", new InstanceLists.Pace(SHORT, quietMax, SHORT, SHORT));
    lists.get(CART);
    assertEquals(List.of("\"0\""), confirmations);
    lists.markApplied(Set.of(CART), true);
    confirmations.clear();
    return lists;
  }

  private void respond(HttpExchange exchange) throws IOException {
    String named = exchange.getRequestHeaders().getFirst("Muster-Cluster");
    if (named != null && !named.equals(cluster)) {
      exchange.getResponseHeaders().add("Muster-Cluster", cluster);
      exchange.getResponseHeaders().add("Content-Type", "application/problem+json");
      send(
          exchange, 409, "{\"status\": 409, \"code\": \"wrong-cluster\", \"cluster\": \"second\"}");
      return;
    }
    confirmations.add(exchange.getRequestHeaders().getFirst("If-None-Match"));
    int current = revision.updateAndGet(old -> Math.min(old + 1, lastRevision));
    exchange.getResponseHeaders().add("Muster-Cluster", cluster);
    exchange.getResponseHeaders().add("Muster-Revision", Integer.toString(current));
    exchange.getResponseHeaders().add("ETag", "\"" + current + "\"");
    send(exchange, 200, "{\"instances\": [" + current + "]}");
  }

  private static void send(HttpExchange exchange, int status, String body) throws IOException {
    exchange.sendResponseHeaders(status, 0);
    exchange.getResponseBody().write(body.getBytes(UTF_8));
    exchange.close();
  }
}
