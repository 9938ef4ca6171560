package dev.muster.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProductionChecksTest {
  /** A cut-over removes the bridge's {@code config}, and another product has no rollouts. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{'type':'muster','config':{}} | ok",
        "{'type':'muster'} | warn",
        "{'type':'consul','config':{}} | warn"
      })
  void onlyAStandbyNeedsNoDefaultRollout(String bridge, String status) throws IOException {
    Map<String, String> responses =
        Map.of(
            "/api/v1/namespaces", "{'namespaces':[{'name':'shop','items':1}]}",
            "/api/v1/namespaces/shop/region/superseded", "{'superseded':false}",
            "/api/v1/namespaces/shop/bridges", "{'bridges':[" + bridge + "]}");
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    responses.forEach(
        (path, json) ->
            server.createContext(
                path,
                exchange -> {
                  exchange.sendResponseHeaders(200, 0);
                  exchange.getResponseBody().write(json.replace('\'', '"').getBytes(UTF_8));
                  exchange.close();
                }));
    server.start();
    var checks = new Checks();
    try {
      URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
      new ProductionChecks(checks, Checks.FAIL)
          .checkNamespaces(new ApiClient(List.of(url), () -> null, null));
    } finally {
      server.stop(0);
    }
    assertEquals(List.of("ok", status), checks.rows().findValuesAsText("status"));
  }
}
