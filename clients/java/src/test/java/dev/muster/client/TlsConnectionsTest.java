package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.muster.client.internal.transport.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the JDK's HTTP client opens and keeps TLS connections as {@link ModelNode} does. */
@Timeout(60)
class TlsConnectionsTest {
  private final ManualTimer timer = new ManualTimer();
  private final List<String> methods = new CopyOnWriteArrayList<>();
  private final Set<InetSocketAddress> peers = ConcurrentHashMap.newKeySet();
  private final Set<String> hosts = ConcurrentHashMap.newKeySet();
  private final Set<String> headers = ConcurrentHashMap.newKeySet();
  private TestCa ca;
  private HttpsServer server;

  @BeforeEach
  void bind(@TempDir Path directory) throws Exception {
    ca = new TestCa(directory);
    server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::respond);
  }

  private void start(String subject) throws Exception {
    TestCa.Issued issued = ca.issue(subject);
    server.setHttpsConfigurator(
        new HttpsConfigurator(new TlsFiles(null, issued.certificate(), issued.key()).load()));
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void respond(HttpExchange exchange) throws IOException {
    methods.add(exchange.getRequestMethod());
    hosts.add(exchange.getRequestHeaders().getFirst("Host"));
    headers.addAll(exchange.getRequestHeaders().keySet());
    peers.add(exchange.getRemoteAddress());
    exchange.getRequestBody().readAllBytes();
    exchange.getResponseHeaders().set("Muster-Revision", "1");
    exchange.sendResponseHeaders(204, -1);
  }

  private MusterBuilder builder() {
    return Muster.builder().caCertificates(ca.certificate()).with(timer, new FixedRandom(0));
  }

  private URI url(String host) {
    return URI.create("https://" + host + ":" + server.getAddress().getPort());
  }

  @Test
  void theHandshakeOfAReadOutlivesItsCallButThatOfAWriteDoesNot() throws Exception {
    try (Muster client =
        builder().server(url("127.0.0.1")).operationTimeout(Duration.ofMillis(700)).build()) {
      for (Runnable call : List.<Runnable>of(client::createNamespace, () -> client.get("a"))) {
        var running = CompletableFuture.runAsync(call);
        Await.until("the call waits", () -> timer.delays().containsAll(List.of(350L, 700L)));
        timer.advance(700);
        var failure = assertThrows(ExecutionException.class, running::get).getCause();
        assertEquals(MusterException.Outcome.NOT_DONE, ((MusterException) failure).outcome());
      }

      start("node");
      Await.until("the read has ended", () -> timer.delays().isEmpty());
      client.createNamespace();
      assertEquals(List.of("GET", "PUT"), methods);
      assertEquals(1, peers.size());
    }
  }

  @Test
  void theNextServerOvertakesASilentOneWhoseSocketIsThenClosed() throws Exception {
    start("node");
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Muster client =
            builder()
                .server(URI.create("https://127.0.0.1:" + silent.getLocalPort()))
                .server(url("127.0.0.1"))
                .build()) {
      var write = CompletableFuture.runAsync(client::createNamespace);
      try (Socket abandoned = silent.accept()) {
        abandoned.setSoTimeout(10_000);
        Await.until(
            "the call and the attempt wait",
            () -> timer.delays().stream().filter(delay -> delay == 1_000).count() == 2);
        assertTrue(abandoned.getInputStream().read() > 0);
        timer.advance(1_000);
        write.get();
        assertTrue(abandoned.getInputStream().readAllBytes().length > 0);
      }
      assertEquals(List.of("PUT"), methods);
    }
  }

  @Test
  void namesTheConfiguredSiteAtItsSecondAddress() throws Exception {
    start("first-down.test");
    try (Muster client = builder().server(url("first-down.test")).build()) {
      client.createNamespace();
      client.createNamespace();
      assertEquals(Set.of(url("first-down.test").getAuthority()), hosts);
      assertFalse(headers.contains("Proxy-authorization"), "the tunnel's key stays here");
      assertEquals(List.of("PUT", "PUT"), methods);
      assertEquals(1, peers.size());
    }
  }

  @Test
  void reachesTheSecondAddressWithoutASocksProxyLikeTheFirst() throws Exception {
    start("first-down.test");
    Map<String, String> socks =
        Map.of(
            "socksProxyHost", "127.0.0.1",
            "socksProxyPort", Integer.toString(MusterNode.freePort()),
            "socksNonProxyHosts", "");
    socks.forEach(System::setProperty);
    try (Muster client = builder().server(url("first-down.test")).build()) {
      CompletableFuture.runAsync(client::createNamespace).get(20, TimeUnit.SECONDS);
      assertEquals(List.of("PUT"), methods);
    } finally {
      socks.keySet().forEach(System::clearProperty);
    }
  }
}
