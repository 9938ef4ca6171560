package dev.muster.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.muster.cli.api.ApiClient;
import dev.muster.error.ErrorCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Relays requests to a node, but lets a test decide on permits, health checks and outages. */
public final class RunProxy implements AutoCloseable {
  private static final Set<String> HOP_HEADERS =
      Set.of("host", "connection", "content-length", "transfer-encoding");

  /** The method and the last path segment of each relayed request. */
  public final List<String> requests = new CopyOnWriteArrayList<>();

  public final List<JsonNode> consents = new CopyOnWriteArrayList<>();
  public volatile Predicate<JsonNode> permits = consent -> false;
  public volatile BooleanSupplier isHealthy = () -> true;
  public volatile boolean isDown;

  /** If not null, each request for a path that contains this text gets {@link #refusal}. */
  public volatile String refusedPath;

  public volatile ErrorCode refusal = ErrorCode.INVALID_TOKEN;

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpClient http = ApiClient.client(null);

  public RunProxy(URI node) throws IOException {
    server.setExecutor(threads);
    server.createContext(
        "/healthz", exchange -> respond(exchange, isHealthy.getAsBoolean() ? 200 : 500, ""));
    server.createContext(
        "/api",
        exchange -> {
          String refused = refusedPath;
          if (isDown) {
            respond(exchange, 503, "");
          } else if (refused != null && exchange.getRequestURI().getPath().contains(refused)) {
            exchange.getResponseHeaders().add("Muster-Revision", "0");
            exchange.getResponseHeaders().add("Content-Type", "application/problem+json");
            String problem = "{\"code\":\"%s\",\"detail\":\"Refused.\"}".formatted(refusal.text());
            respond(exchange, refusal.status(), problem);
          } else if (exchange.getRequestURI().getPath().endsWith("/consent")) {
            JsonNode consent = ApiClient.JSON.readTree(exchange.getRequestBody());
            consents.add(consent);
            exchange.getResponseHeaders().add("Muster-Revision", "0");
            respond(exchange, 200, "{\"restart\":" + permits.test(consent) + "}");
          } else {
            relay(exchange, node.resolve(exchange.getRequestURI()));
          }
        });
    server.start();
  }

  public int port() {
    return server.getAddress().getPort();
  }

  private void relay(HttpExchange exchange, URI target) throws IOException {
    String method = exchange.getRequestMethod();
    var request =
        HttpRequest.newBuilder(target)
            .method(
                method,
                HttpRequest.BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()));
    copy(exchange.getRequestHeaders(), request::header);
    var response = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
    requests.add(method + " " + target.getPath().replaceFirst(".*/", ""));
    copy(response.headers().map(), exchange.getResponseHeaders()::add);
    respond(exchange, response.statusCode(), response.body());
  }

  private static void copy(Map<String, List<String>> headers, BiConsumer<String, String> target) {
    headers.forEach((name, values) -> {
      if (!HOP_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
        target.accept(name, values.get(0));
      }
    });
  }

  private static void respond(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
