package dev.muster.bridge.follow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.muster.bridge.consul.ConsulKeys;
import dev.muster.bridge.nacos.NacosKeys;
import dev.muster.outbound.OutboundHttp;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.outbound.RemoteException;
import dev.muster.outbound.RemoteServer;
import dev.muster.store.replicated.LocalStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Replies that a real server cannot be made to send on demand. */
class PartialRepliesTest {
  private static final String PAGE =
      "{'totalCount': 2, 'pageItems': [{'group': 'G', 'dataId': '%s', 'content': '1'}]}";

  /** Bodies with single quotes, by a part of the request's URI. Other requests get a 404. */
  private final Map<String, String> bodies = new ConcurrentHashMap<>();

  private final Map<String, String> headers = new ConcurrentHashMap<>();
  private final OutboundHttp http = OutboundHttp.pooled(OutboundPolicy.of("127.0.0.1/32"));
  private final LocalStore store = new LocalStore(() -> 0, Runnable::run);
  private HttpServer server;
  private String url;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          var body =
              bodies.keySet().stream()
                  .filter(exchange.getRequestURI().toString()::contains)
                  .findFirst()
                  .map(bodies::get);
          headers.forEach(exchange.getResponseHeaders()::set);
          exchange.sendResponseHeaders(body.isPresent() ? 200 : 404, 0);
          exchange.getResponseBody().write(body.orElse("").replace('\'', '"').getBytes(UTF_8));
          exchange.close();
        });
    server.start();
    url = "http://127.0.0.1:" + server.getAddress().getPort();
  }

  @AfterEach
  void stop() {
    server.stop(0);
    http.close();
    store.close();
  }

  @Test
  void nacosListFailsUnlessItsPagesAreComplete() {
    var keys = new NacosKeys(RemoteServer.nacos(http, url), "", "", List.of());
    bodies.put("pageNo=1&", PAGE.formatted("a"));
    assertThrows(RemoteException.class, () -> list(keys));
    bodies.put("pageNo=2&", PAGE.formatted("a"));
    assertThrows(RemoteException.class, () -> list(keys));
    bodies.put("pageNo=2&", PAGE.formatted("b"));
    assertEquals(2, list(keys).changes().size());

    bodies.put("listener", "");
    assertFalse(keys.hasChanged());
    headers.put("Probe-Modify-Response-New", "a%02G%01");
    assertTrue(keys.hasChanged());
  }

  @Test
  void notFoundFromAnotherServerIsNotAnEmptyConsul() {
    var keys = new ConsulKeys(RemoteServer.consul(http, url, ""), "", List.of());
    assertThrows(RemoteException.class, () -> list(keys));
    assertFalse(keys.isDeleted("a"));

    headers.put("X-Consul-Index", "1");
    assertFalse(list(keys).isPartial());
    headers.put("X-Consul-Results-Filtered-By-ACLs", "true");
    assertTrue(list(keys).isPartial());
  }

  private RemoteKeys.Listing list(ServerKeys keys) {
    return keys.list(store.local(), "shop");
  }
}
