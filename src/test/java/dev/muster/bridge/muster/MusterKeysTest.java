package dev.muster.bridge.muster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.muster.outbound.OutboundHttp;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.outbound.RemoteException;
import dev.muster.outbound.RemoteServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class MusterKeysTest {
  private static final String SNAPSHOT =
      """
      {"epoch":"e","version":"1","upstream":[],"items":[],"schemas":[]}\
      """;

  @Test
  void aWholeNamespaceIsNotFollowedWithoutItsSetup() throws IOException {
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            boolean isServed = exchange.getRequestURI().getPath().endsWith("/snapshot");
            exchange.sendResponseHeaders(isServed ? 200 : 404, 0);
            exchange.getResponseBody().write(SNAPSHOT.getBytes(UTF_8));
          }
        });
    server.start();
    try (var http = OutboundHttp.pooled(OutboundPolicy.of("127.0.0.1/32"))) {
      String url = "http://127.0.0.1:" + server.getAddress().getPort();
      RemoteServer region = RemoteServer.withToken(http, url, "");
      var whole = new MusterKeys(region, "shop", List.of(), false);
      var failure = assertThrows(RemoteException.class, whole::snapshot);
      assertTrue(failure.getMessage().contains("0.9.0"), failure.getMessage());

      var part = new MusterKeys(region, "shop", List.of("cart"), false);
      assertEquals(List.of(), part.snapshot().items());
    } finally {
      server.stop(0);
    }
  }
}
