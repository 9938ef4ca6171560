package dev.muster.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.ToIntFunction;

/**
 * A loopback server for the delays and stale responses that a real one cannot produce on demand.
 */
public final class StubServer implements AutoCloseable {
  public final OutboundHttp http = OutboundHttp.pooled(OutboundPolicy.of("127.0.0.1/32"));

  /** Returns the status for a request. A 429 asks for a pause of 30 seconds. */
  public volatile ToIntFunction<String> status = request -> 200;

  public volatile String lastBody = "";

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server;

  public interface Handler {
    /** Returns the JSON, with single quotes, for a request such as {@code GET /a?b}. May block. */
    String respond(String request) throws InterruptedException;
  }

  public StubServer(Handler handler) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            String request = exchange.getRequestMethod() + " " + exchange.getRequestURI();
            lastBody = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            String body = handler.respond(request);
            int code = status.applyAsInt(request);
            if (code == 429) {
              exchange.getResponseHeaders().set("Retry-After", "30");
            }
            exchange.getResponseHeaders().set("X-Consul-Index", "1");
            exchange.sendResponseHeaders(code, 0);
            exchange.getResponseBody().write(body.replace('\'', '"').getBytes(UTF_8));
          } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
          }
        });
    server.start();
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  @Override
  public void close() {
    threads.shutdownNow();
    server.stop(0);
    http.close();
  }
}
