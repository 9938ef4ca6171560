package dev.muster.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Gives the responses that a healthy single node never gives. */
public final class StubServer implements AutoCloseable {
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  public StubServer(HttpHandler handler) throws IOException {
    server.createContext("/", handler);
    server.start();
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  public static void respond(HttpExchange exchange, String body) throws IOException {
    respond(exchange, body.getBytes(UTF_8), 0);
  }

  /** Sends a body, and drops the connection if it is shorter than the declared length. */
  public static void respond(HttpExchange exchange, byte[] body, int missingBytes)
      throws IOException {
    exchange.getResponseHeaders().add("Muster-Revision", "1");
    exchange.sendResponseHeaders(200, (long) body.length + missingBytes);
    try (var out = exchange.getResponseBody()) {
      out.write(body);
      out.flush();
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
