package dev.muster.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PrometheusTest {
  private final OutboundHttp http = OutboundHttp.pooled(OutboundPolicy.of("127.0.0.1/32"));
  private final List<String> forms = new CopyOnWriteArrayList<>();
  private HttpServer server;
  private volatile int status = 200;
  private volatile String data = "{}";

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/prefix/api/v1/query",
        exchange -> {
          forms.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
          byte[] body = ("{'data':" + data + "}").replace('\'', '"').getBytes(UTF_8);
          exchange.sendResponseHeaders(status, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
  }

  @AfterEach
  void stop() {
    http.close();
    server.stop(0);
  }

  private OptionalDouble query(OutboundHttp client) {
    return new Prometheus(client)
        .highest(
            new Prometheus.Endpoint(
                "http://127.0.0.1:" + server.getAddress().getPort() + "/prefix/",
                "",
                "",
                "",
                Duration.ofSeconds(10)),
            "a&b",
            0.01);
  }

  private OptionalDouble result(String type, String result) {
    data = "{'resultType':'" + type + "','result':" + result + "}";
    return query(http);
  }

  @Test
  void returnsTheHighestNumber() {
    assertEquals(
        OptionalDouble.of(0.5),
        result("vector", "[{'value':[1,'0.1']},{'value':[1,'NaN']},{'value':[1,'5e-1']}]"));
    assertEquals(List.of("query=a%26b"), forms);
    assertEquals(OptionalDouble.of(Double.POSITIVE_INFINITY), result("scalar", "[1,'+Inf']"));
    assertEquals(OptionalDouble.empty(), result("vector", "[]"));
    assertEquals(OptionalDouble.empty(), result("scalar", "[1,'NaN']"));
  }

  @Test
  void failsForARangeAndForAnError() {
    assertThrows(RemoteException.class, () -> result("matrix", "[]"));
    status = 400;
    assertThrows(RemoteException.class, () -> result("scalar", "[1,'0']"));
  }

  @Test
  void obeysTheOutboundPolicy() {
    try (var closed = OutboundHttp.pooled(OutboundPolicy.of())) {
      assertThrows(RemoteException.class, () -> query(closed));
    }
    assertEquals(List.of(), forms);
  }

  @Test
  void aPartialResponseCountsOnlyAboveTheLimit() {
    data = "{'resultType':'scalar','result':[1,'0.9']},'warnings':['store 2 is unavailable']";
    assertEquals(OptionalDouble.of(0.9), query(http));
    data = "{'resultType':'vector','result':[]},'isPartial':true";
    assertThrows(RemoteException.class, () -> query(http));
    data = "{'resultType':'scalar','result':[1,'0']},'warnings':['store 2 is unavailable']";
    assertThrows(RemoteException.class, () -> query(http));
    data = data.replace("store 2 is unavailable", "PromQL info: metric might not be a counter");
    assertEquals(OptionalDouble.of(0), query(http));
  }

  @Test
  void quotesOnlyAnErrorOfPrometheus() {
    status = 400;
    data = "{},'error':'unexpected end'";
    assertFalse(
        assertThrows(RemoteException.class, () -> query(http))
            .getMessage()
            .contains("unexpected end"));
    data = "{},'error':'unexpected end','errorType':'bad_data'";
    assertTrue(
        assertThrows(RemoteException.class, () -> query(http))
            .getMessage()
            .contains("unexpected end"));
  }

  @Test
  void aTimeoutNamesTheConnectionsOwnLimit() {
    server.createContext("/silent", exchange -> {});
    String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/silent";
    var silent = new Prometheus.Endpoint(url, "", "", "", Duration.ofMillis(50));
    var failure =
        assertThrows(RemoteException.class, () -> new Prometheus(http).highest(silent, "up", 0));
    assertEquals("No response within 50 ms", failure.getMessage());
  }
}
