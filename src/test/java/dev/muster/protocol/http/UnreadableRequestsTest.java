package dev.muster.protocol.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.access.identity.Identity;
import dev.muster.error.MusterException;
import dev.muster.protocol.rest.Http;
import dev.muster.service.Errors;
import dev.muster.service.cluster.ReplicaStatus;
import dev.muster.store.replicated.LocalStore;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that a malformed request gets problem details and closes its connection. Uses a bare
 * server, because Netty loads {@link StrictRequests} only from its own class loader, as in
 * production.
 */
public class UnreadableRequestsTest {
  private static final AtomicInteger servedDeletes = new AtomicInteger();
  private static Vertx vertx;

  private static int port;

  private record OpenProtocol(String basePath) implements HttpProtocol {
    @Override
    public Uni<Supplier<Identity>> credentials(RoutingContext context) {
      return Uni.createFrom().item(Identity.ANYONE).map(identity -> () -> identity);
    }

    @Override
    public HttpResult reject(RoutingContext context, MusterException error) {
      return ProblemDetails.result(error).withHeader("Protocol", basePath);
    }
  }

  @BeforeAll
  static void listen() throws Exception {

    vertx = Vertx.vertx();
    Router router = Router.router(vertx);
    Filters filters = new Filters();
    RequestGate gate =
        new RequestGate(
            List.of(new OpenProtocol("/ping"), new OpenProtocol("/body"), new OpenProtocol("/x")),
            AuthenticationMode.THIS_MACHINE,
            null,
            new TrustedProxies(List.of()),
            new ReplicaStatus(new LocalStore(), System::nanoTime));
    gate.register(filters);
    gate.handleFailures(router);
    router.route().order(-1).handler(filters.getFilters().get(0).getHandler());
    router.route("/unclaimed").handler(context -> context.response().end("reached"));
    router.route("/ping").handler(context -> context.response().end("pong"));
    router
        .put("/body")
        .handler(context ->
            Bodies.bytes(context, 9, context.request().getParam("slow") == null ? 30_000 : 1)
                .subscribe()
                .with(
                    body -> context.response().end("read"),
                    failure ->
                        HttpResultWriter.write(
                            context, ProblemDetails.result(Errors.of(failure)))));
    router
        .delete("/x")
        .handler(context -> context.response().end("" + servedDeletes.incrementAndGet()));
    HttpServerOptions options =
        new HttpServerOptions().setMaxHeaderSize(16_384).setMaxInitialLineLength(16_384);
    new StrictRequests.OptionsCustomizer().customizeHttpServer(options);
    HttpServer server =
        vertx
            .createHttpServer(options)
            .requestHandler(router)
            .listen(0, "127.0.0.1")
            .toCompletionStage()
            .toCompletableFuture()
            .get(30, TimeUnit.SECONDS);
    port = server.actualPort();
  }

  @AfterAll
  static void close() throws Exception {
    vertx.close().toCompletionStage().toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  private static String raw(String request) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(30_000);
      return Http.sendRaw(socket, request);
    }
  }

  private static final String POST = "POST /api/v1/sessions HTTP/1.1\r\nHost: x\r\n";

  public static void assertProblem(String response, int status, String code) {
    assertTrue(response.startsWith("HTTP/1.1 " + status + " "), response);
    assertTrue(response.contains("content-type: application/problem+json"), response);
    assertTrue(response.contains("\"status\":" + status + ",\"code\":\"" + code + "\""), response);
  }

  @ParameterizedTest
  @CsvSource({
    "/unclaimed, 404, not-found",
    "/q/../unclaimed, 404, not-found",
    "/ping/../unclaimed, 400, dot-segment"
  })
  void blocksRouteOutsideAllProtocols(String path, int status, String code) throws IOException {
    assertProblem(
        raw("GET " + path + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"), status, code);
  }

  @Test
  void theProtocolOfThePathEncodesTheError() throws IOException {
    String response = raw("PUT /body HTTP/1.1\r\nHost: x\r\nContent-Length: 9999999\r\n\r\n");
    assertProblem(response, 413, "body-too-large");
    assertTrue(response.contains("Protocol: /body"), response);
  }

  @ParameterizedTest
  @CsvSource({
    "-1, invalid-content-length",
    "x, invalid-content-length",
    "1.0, invalid-content-length",
    "+1, invalid-content-length",
    "'1, 2', invalid-content-length",
    "'1\r\nContent-Length: 2', invalid-content-length",
    "99999999999999999999, invalid-content-length",
  })
  void rejectsInvalidContentLength(String length, String code) throws IOException {
    assertProblem(raw(POST + "Content-Length: " + length + "\r\n\r\n{}"), 400, code);
  }

  @Test
  void rejectsBothLengthHeadersAndIgnoresNextRequest() throws IOException {
    String response =
        raw(
            POST
                + "Content-Length: 4\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n"
                + "DELETE /x HTTP/1.1\r\nHost: x\r\n\r\n");
    assertProblem(response, 400, "ambiguous-length");
    assertEquals(response.indexOf("HTTP/1.1"), response.lastIndexOf("HTTP/1.1"), response);
    assertEquals(0, servedDeletes.get());
  }

  private static final String PIPELINED_REQUEST = "DELETE /x HTTP/1.1\r\nHost: x\r\n\r\n";

  private static void assertNoFurtherRequestServed(String response) {
    assertEquals(response.indexOf("HTTP/1.1"), response.lastIndexOf("HTTP/1.1"), response);
    assertEquals(0, servedDeletes.get());
  }

  @ParameterizedTest
  @CsvSource({
    "1.1, xchunked",
    "1.1, 'gzip, chunked'",
    "1.1, identity",
    "1.1, ''",
    "1.1, 'chunked\r\nTransfer-Encoding: chunked'",
    "1.1, 'chunked\r\nTransfer-Encoding: identity'",
    "1.0, chunked",
  })
  void rejectsOtherTransferCodingsAndIgnoresNextRequest(String version, String coding)
      throws IOException {
    String head = "PUT /body HTTP/" + version + "\r\nHost: x\r\nConnection: keep-alive\r\n";
    String response = raw(head + "Transfer-Encoding: " + coding + "\r\n\r\n" + PIPELINED_REQUEST);
    assertProblem(response, 400, "ambiguous-length");
    assertNoFurtherRequestServed(response);
    response = raw(head + "Transfer-Encoding: " + coding + "\r\n\r\n0\r\n\r\n" + PIPELINED_REQUEST);
    assertProblem(response, 400, "ambiguous-length");
    assertNoFurtherRequestServed(response);
  }

  @Test
  void rejectsTwoHostHeaders() throws IOException {
    String response = raw("GET /ping HTTP/1.1\r\nHost: x\r\nHost: y\r\n\r\n" + PIPELINED_REQUEST);
    assertProblem(response, 400, "invalid-header");
    assertTrue(response.contains("\"header\":\"Host\""), response);
    assertNoFurtherRequestServed(response);
  }

  @Test
  void ignoresRequestAfterOversizedBody() throws IOException {
    String head = "PUT /body HTTP/1.1\r\nHost: x\r\n";
    String chunked = head + "Transfer-Encoding: chunked\r\n\r\na\r\n0123456789\r\n0\r\n\r\n";
    String sized = head + "Content-Length: 1048577\r\n\r\n" + "x".repeat(1_048_577);
    for (String tooLarge : new String[] {chunked, sized}) {
      String response = raw(tooLarge + PIPELINED_REQUEST);
      assertProblem(response, 413, "body-too-large");
      assertNoFurtherRequestServed(response);
    }
  }

  @Test
  void ignoresRequestAfterBodyTimeout() throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(30_000);
      Http.write(socket, "PUT /body?slow=1 HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n\r\n1");
      String response = Http.readUntil(socket, "\r\n\r\n");
      assertTrue(response.startsWith("HTTP/1.1 408"), response);
      assertNoFurtherRequestServed(response + Http.sendRaw(socket, "2" + PIPELINED_REQUEST));
    }
  }

  @Test
  void clientCannotForgePlaceholderHeader() throws IOException {
    String head = "GET /ping HTTP/1.1\r\nHost: x\r\nConnection: close\r\n";
    String header = "Muster-Unreadable-Request: URI_TOO_LONG\r\n";
    String response = raw(head + header + "\r\n");
    assertTrue(response.startsWith("HTTP/1.1 200"), response);
  }

  /** Like the Nacos port, this server accepts HTTP/2 without TLS. */
  @Test
  void declinesAnUpgradeToHttp2() throws IOException {
    String head = "GET /ping HTTP/1.1\r\nHost: x\r\nConnection: ";
    String upgrade = "Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABk\r\n\r\n";
    String response = raw(head + upgrade + head + "close\r\n\r\n");
    assertTrue(response.startsWith("HTTP/1.1 200"), response);
  }

  @Test
  void reportsLimitOfOversizedHead() throws IOException {
    String headers = raw("GET /ping HTTP/1.1\r\nHost: x\r\nX: " + "a".repeat(40_000) + "\r\n\r\n");
    assertProblem(headers, 431, "headers-too-large");
    assertTrue(headers.contains("\"max\":16384"), headers);
    String line = raw("GET /" + "a".repeat(20_000) + " HTTP/1.1\r\nHost: x\r\n\r\n");
    assertProblem(line, 414, "uri-too-long");
    assertTrue(line.contains("\"max\":16384"), line);
  }

  @ParameterizedTest
  @CsvSource({"hello", "GET", "'GET / HTTP/1.1\r\nbad name: x'"})
  void rejectsNonHttpInput(String request) throws IOException {
    assertProblem(raw(request + "\r\nHost: x\r\n\r\n"), 400, "malformed-request");
  }

  @Test
  void sendsEarlierPipelinedResponseFirst() throws IOException {
    String responses = raw("GET /ping HTTP/1.1\r\nHost: x\r\n\r\nhello\r\n\r\n");
    assertTrue(responses.startsWith("HTTP/1.1 200"), responses);
    assertProblem(responses.substring(responses.indexOf("HTTP/1.1 400")), 400, "malformed-request");
  }

  @Test
  void errorForHeadRequestHasNoBody() throws IOException {
    String response = raw("HEAD / HTTP/1.1\r\nHost: x\r\nX: " + "a".repeat(40_000) + "\r\n\r\n");
    assertTrue(response.startsWith("HTTP/1.1 431 "), response);
    assertFalse(response.contains("{"), response);
  }
}
