package dev.muster.bench;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;

/**
 * A loopback proxy that counts requests and the bytes of their bodies and responses.
 *
 * <p>A bridge polls, so the totals of a period would depend on the machine's speed. The proxy
 * therefore counts each distinct request once, with its largest exchange. That is the cost of one
 * round of polls, plus whatever else was sent. A stream that was already open adds only its bytes.
 */
final class CountingProxy implements AutoCloseable {
  private static final Set<String> NOT_FORWARDED =
      Set.of("Connection", "Content-length", "Host", "Transfer-encoding");

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server;
  private volatile Period period = new Period();

  /** Sees each request and its body before they are forwarded. */
  volatile BiConsumer<HttpExchange, byte[]> observer = (request, body) -> {};

  record Traffic(int requests, long bytes) {}

  private static final class Period {
    final Set<String> requests = ConcurrentHashMap.newKeySet();
    final Map<Exchange, Long> bytes = new ConcurrentHashMap<>();
  }

  private record Exchange(String request, HttpExchange identity) {}

  CountingProxy(URI target) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            forward(target, exchange);
          }
        });
    server.start();
  }

  private void forward(URI target, HttpExchange http) throws IOException {
    var exchange = new Exchange(http.getRequestMethod() + " " + http.getRequestURI(), http);
    byte[] body = http.getRequestBody().readAllBytes();
    observer.accept(http, body);
    period.requests.add(exchange.request);
    period.bytes.merge(exchange, (long) body.length, Long::sum);
    var request =
        HttpRequest.newBuilder(target.resolve(http.getRequestURI()))
            .method(http.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body));
    http.getRequestHeaders().keySet().stream()
        .filter(name -> !NOT_FORWARDED.contains(name))
        .forEach(
            name -> request.header(name, String.join(", ", http.getRequestHeaders().get(name))));
    var response =
        client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofInputStream()).join();
    response.headers().map().forEach(http.getResponseHeaders()::put);
    NOT_FORWARDED.forEach(http.getResponseHeaders()::remove);
    http.sendResponseHeaders(response.statusCode(), response.statusCode() == 204 ? -1 : 0);
    try (InputStream content = response.body()) {
      byte[] chunk = new byte[1 << 16];
      for (int length = content.read(chunk); length >= 0; length = content.read(chunk)) {
        period.bytes.merge(exchange, (long) length, Long::sum);
        http.getResponseBody().write(chunk, 0, length);
        http.getResponseBody().flush();
      }
    }
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Returns the traffic since the last call. */
  Traffic take() {
    Period ended = period;
    period = new Period();
    Map<String, Long> largest = new ConcurrentHashMap<>();
    ended.bytes.forEach((exchange, bytes) -> largest.merge(exchange.request, bytes, Math::max));
    return new Traffic(
        ended.requests.size(), largest.values().stream().mapToLong(Long::longValue).sum());
  }

  @Override
  public void close() {
    threads.shutdownNow();
    server.stop(0);
  }
}
