package dev.muster.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.muster.cluster.Ports;
import dev.muster.discovery.health.probe.Certificates;
import dev.muster.store.memory.Heap;
import io.vertx.core.http.HttpClientOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.zip.GZIPOutputStream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemoteServerTest {
  private final OutboundHttp http = OutboundHttp.pooled(OutboundPolicy.of("127.0.0.1/32"));
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final List<String> requests = new CopyOnWriteArrayList<>();

  RemoteServerTest() throws IOException {}

  @AfterEach
  void close() {
    server.stop(0);
    http.close();
  }

  /** Starts the server and returns its URL. */
  private String serve(HttpHandler handler) {
    server.createContext(
        "/",
        exchange -> {
          String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
          String authorization = exchange.getRequestHeaders().getFirst("authorization");
          requests.add(
              exchange.getRequestURI() + " " + (authorization == null ? body : authorization));
          handler.handle(exchange);
        });
    server.start();
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private static void respond(HttpExchange exchange, int status, String body) throws IOException {
    exchange.sendResponseHeaders(status, 0);
    exchange.getResponseBody().write(body.getBytes(UTF_8));
    exchange.close();
  }

  private static String failure(Executable request) {
    return String.valueOf(assertThrows(RemoteException.class, request).getMessage());
  }

  @Test
  void encodesArgumentsAndAuthenticates() {
    String url = serve(exchange -> respond(exchange, 200, "{\"a\":1}"));
    assertEquals(
        1, RemoteServer.eureka(http, url, "a:b").get("/apps/%s", "x/y ?").json("/a").asInt());
    RemoteServer.eureka(http, url + "/v2/", "token").get("/apps");
    assertEquals(List.of("/eureka/apps/x%2Fy%20%3F Basic YTpi", "/v2/apps Bearer token"), requests);
  }

  @Test
  void logsInToNacosAgainWhenItsTokenExpires() {
    var token = new AtomicReference<>("first");
    String url =
        serve(exchange -> {
          boolean allowed =
              exchange.getRequestMethod().equals("POST")
                  || ("Bearer " + token)
                      .equals(exchange.getRequestHeaders().getFirst("authorization"));
          respond(exchange, allowed ? 200 : 403, "{\"accessToken\":\"" + token + "\"}");
        });
    var nacos = new NacosApi<>(RemoteServer.nacos(http, url), "me:p&:w", "");
    nacos.get("/a").requireSuccess();
    token.set("second");
    nacos.get("/b").requireSuccess();
    String login = "/nacos/v1/auth/users/login username=me&password=p%26%3Aw";
    assertEquals(
        List.of(
            login,
            "/nacos/a Bearer first",
            "/nacos/b Bearer first",
            login,
            "/nacos/b Bearer second"),
        requests);
  }

  @ParameterizedTest
  @CsvSource({
    "403, secret, HTTP 403: check the credential and its permissions",
    "302, secret, HTTP 302: redirects are not followed",
    "500, secret, HTTP 500",
    "500, No path to datacenter secret, HTTP 500: No path to datacenter",
    "200, <secret>, invalid JSON: check the URL and the type",
    "200, '[\"secret\"]', an unexpected response: check the URL and the type"
  })
  void errorsQuoteNeitherTheQueryNorTheBody(int status, String body, String problem) {
    String url =
        serve(exchange -> {
          exchange.getResponseHeaders().add("Location", "/moved");
          respond(exchange, status, body);
        });
    assertEquals(
        "GET /v1/a returned " + problem,
        failure(() -> RemoteServer.consul(http, url, "secret").get("/v1/a?b=secret").json("/c")));
    assertEquals(1, requests.size());
  }

  @Test
  void movesOnToAPeerThatIsAvailableAndStaysThere() {
    String url =
        serve(exchange ->
            respond(
                exchange,
                exchange.getRequestURI().getPath().startsWith("/busy") ? 503 : 200,
                "{}"));
    String stopped = "http://127.0.0.1:" + Ports.free();
    RemoteServer eureka = RemoteServer.eureka(http, stopped + "," + url + "/busy," + url, "");
    eureka.get("/a").requireSuccess();
    eureka.get("/b").requireSuccess();
    assertEquals(List.of("/busy/a ", "/eureka/a ", "/eureka/b "), requests);
    assertEquals(
        503, RemoteServer.eureka(http, stopped + "," + url + "/busy", "").get("/").status());
    assertThrows(
        RemoteException.class,
        () -> RemoteServer.eureka(http, stopped + "," + stopped, "").get("/"));
  }

  @Test
  void trustsOnlyTheGivenCertificates(@TempDir Path directory) throws Exception {
    Certificates own = Certificates.of(directory, "ip:127.0.0.1");
    var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(own.keys(), Certificates.PASSWORD);
    var tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), null, null);
    var https = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    https.setHttpsConfigurator(new HttpsConfigurator(tls));
    https.createContext("/", exchange -> respond(exchange, 200, "{}"));
    https.start();
    try {
      var consul =
          RemoteServer.consul(http, "https://127.0.0.1:" + https.getAddress().getPort(), "");
      assertEquals(200, consul.trusting(own.certificate()).get("/").status());
      assertTrue(failure(() -> consul.get("/")).startsWith("TLS handshake failed"));
    } finally {
      https.stop(0);
    }
  }

  @Test
  void rejectsACredentialThatIsNoHeaderValue() {
    var consul = RemoteServer.consul(http, serve(HttpExchange::close), "secret\nx: y");
    assertEquals("The credential must be one line of ASCII", failure(() -> consul.get("/")));
  }

  @Test
  void obeysTheOutboundPolicy() {
    String url = serve(HttpExchange::close);
    try (var other = OutboundHttp.pooled(OutboundPolicy.of("127.0.0.2/32"))) {
      String message = failure(() -> RemoteServer.consul(other, url, "").get("/"));
      assertTrue(message.contains(OutboundPolicy.SETTING), message);
    }
    assertEquals(List.of(), requests);
  }

  @Test
  void limitsTheDecompressedSize() {
    String url =
        serve(exchange -> {
          exchange.getResponseHeaders().add("Content-Encoding", "gzip");
          exchange.sendResponseHeaders(200, 0);
          try (var body = new GZIPOutputStream(exchange.getResponseBody())) {
            byte[] block = new byte[1 << 20];
            for (int sent = 0; sent <= RemoteServer.RESPONSE_BYTES_MAX; sent += block.length) {
              body.write(block);
            }
          }
        });
    assertEquals(
        "GET /a returned more than 64 MiB",
        failure(() -> Heap.FETCHES.run(() -> RemoteServer.consul(http, url, "").get("/a"))));
  }

  @Test
  void abandonsAResponseThatNeverEnds() {
    String url = serve(exchange -> exchange.sendResponseHeaders(200, 0));
    var policy = OutboundPolicy.of("127.0.0.1/32");
    try (var impatient =
        new OutboundHttp(policy, new HttpClientOptions(), Duration.ofMillis(300))) {
      assertEquals(
          "No response within 300 ms",
          failure(() -> RemoteServer.consul(impatient, url, "").get("/")));
    }
  }
}
