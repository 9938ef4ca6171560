package dev.muster.outbound;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A loopback proxy that records requests, and can pretend that the server lacks some routes. */
public final class RecordingProxy implements AutoCloseable {
  /** Each request, such as {@code GET /a?b}. */
  public final List<String> requests = new CopyOnWriteArrayList<>();

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final HttpServer server;

  /** Forwards to the origin, except that a path with the given text gets 404. */
  public RecordingProxy(String origin, String missing) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
            if (exchange.getRequestURI().getPath().contains(missing)) {
              exchange.sendResponseHeaders(404, -1);
            } else {
              forward(origin, exchange);
            }
          }
        });
    server.start();
  }

  private void forward(String origin, HttpExchange exchange) throws IOException {
    var request =
        HttpRequest.newBuilder(URI.create(origin + exchange.getRequestURI()))
            .method(
                exchange.getRequestMethod(),
                HttpRequest.BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()));
    for (String name : List.of("Authorization", "Content-Type", "X-Consul-Token", "casMd5")) {
      exchange
          .getRequestHeaders()
          .getOrDefault(name, List.of())
          .forEach(value -> request.header(name, value));
    }
    var response =
        client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray()).join();
    response
        .headers()
        .firstValue("X-Consul-Index")
        .ifPresent(index -> exchange.getResponseHeaders().set("X-Consul-Index", index));
    exchange.sendResponseHeaders(response.statusCode(), 0);
    exchange.getResponseBody().write(response.body());
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
