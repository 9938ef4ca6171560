package dev.muster.bridge.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpServer;
import dev.muster.bridge.consul.ConsulKeys;
import dev.muster.outbound.OutboundHttp;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.outbound.RemoteException;
import dev.muster.outbound.RemoteServer;
import dev.muster.store.core.State;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RevealedSecretsTest {
  /**
   * Muster 0.2.0 forbids caching the values of secrets, and a proxy before Consul may forbid
   * caching anything.
   */
  @ParameterizedTest
  @CsvSource({"recurse, true", ".*, false", "nothing, false"})
  void recognizesASecretOfTheLastRelease(String uncachedQueries, boolean isRefused)
      throws IOException {
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            if (exchange.getRequestURI().getQuery().matches(uncachedQueries)) {
              exchange.getResponseHeaders().set("Cache-Control", "no-store");
            }
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("[{\"Key\":\"a\"}]".getBytes(UTF_8));
          }
        });
    server.start();
    try (var http = OutboundHttp.pooled(OutboundPolicy.of("127.0.0.1/32"))) {
      String url = "http://127.0.0.1:" + server.getAddress().getPort();
      var keys = new ConsulKeys(RemoteServer.consul(http, url, ""), "", List.of());
      if (isRefused) {
        assertThrows(RemoteException.class, () -> keys.list(State.EMPTY, "shop"));
      } else {
        assertEquals(1, keys.list(State.EMPTY, "shop").changes().size());
      }
    } finally {
      server.stop(0);
    }
  }
}
