package dev.muster.outbox;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.muster.cluster.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A webhook endpoint on 127.0.0.1 that records its requests. */
public final class Receiver implements AutoCloseable {
  /** The status that makes the receiver leave requests without a response. */
  public static final int HANG = 0;

  /** A request, and the status that it was answered with. */
  public record Request(String target, Headers headers, String body, int status) {
    public String id() {
      return headers.getFirst("webhook-id");
    }

    public JsonNode json() {
      try {
        return new ObjectMapper().readTree(body);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private final HttpServer server;
  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private volatile int status = 200;
  private volatile String retryAfter = "";

  public Receiver() {
    try {
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    server.createContext("/", this::handle);
    server.start();
  }

  private void handle(HttpExchange exchange) throws IOException {
    int answer = status;
    String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    requests.add(
        new Request(
            exchange.getRequestURI().toString(), exchange.getRequestHeaders(), body, answer));
    if (answer != HANG) {
      exchange.getResponseHeaders().add("Location", url("/moved"));
      if (!retryAfter.isEmpty()) {
        exchange.getResponseHeaders().add("Retry-After", retryAfter);
      }
      exchange.sendResponseHeaders(answer, -1);
      exchange.close();
    }
  }

  public void respondWith(int newStatus) {
    status = newStatus;
  }

  public void sendRetryAfter(String value) {
    retryAfter = value;
  }

  public String url(String target) {
    return "http://127.0.0.1:" + server.getAddress().getPort() + target;
  }

  public List<Request> requests() {
    return List.copyOf(requests);
  }

  /** Waits until at least this many requests have arrived, and returns them all. */
  public List<Request> await(int count) {
    Await.until(
        Duration.ofSeconds(60),
        () -> count + " requests arrive: " + requests,
        () -> requests.size() >= count);
    return requests();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
