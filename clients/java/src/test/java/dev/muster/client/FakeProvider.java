package dev.muster.client;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** An HTTP server that stands for an instance of a service, and counts its requests. */
public final class FakeProvider implements AutoCloseable {
  /** Nothing listens on these privileged ports. */
  public static final List<Instance> DEAD =
      List.of(Instance.of("dead-1", "127.0.0.1", 1), Instance.of("dead-2", "127.0.0.1", 2));

  /** What the provider does once it has read a request. */
  public enum Behavior {
    ECHO,
    ERROR,
    HANG,
    DISCONNECT,
    REDIRECT_TO_DEAD
  }

  static {
    // Otherwise every response with a body waits 40 ms for a delayed acknowledgement.
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  private final HttpServer server;
  private final AtomicInteger requests = new AtomicInteger();

  public FakeProvider(Behavior behavior) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", exchange -> respond(exchange, behavior));
    server.start();
  }

  private void respond(HttpExchange exchange, Behavior behavior) throws IOException {
    byte[] body = exchange.getRequestBody().readAllBytes();
    requests.incrementAndGet();
    switch (behavior) {
      case ECHO -> {
        exchange.getResponseHeaders().add("Content-Type", "text/plain");
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
      }
      case ERROR -> exchange.sendResponseHeaders(500, -1);
      case HANG -> {
        return;
      }
      case DISCONNECT -> throw new IOException("Closes the connection");
      case REDIRECT_TO_DEAD -> {
        exchange.getResponseHeaders().add("Location", "http://127.0.0.1:1/");
        exchange.sendResponseHeaders(303, -1);
      }
    }
    exchange.close();
  }

  public Instance instance(String id) {
    return Instance.of(id, "127.0.0.1", server.getAddress().getPort());
  }

  public URI uri() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  public int requests() {
    return requests.get();
  }

  /** Makes ten calls, and returns how many of them failed. */
  public static int failuresOfTen(Runnable call) {
    int failures = 0;
    for (int i = 0; i < 10; i++) {
      try {
        call.run();
      } catch (RuntimeException e) {
        failures++;
      }
    }
    return failures;
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
