package dev.muster.canary;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** The service that a checkout calls. A call to {@code /report} overloads it for all callers. */
final class Payments implements AutoCloseable {
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final Random random = new Random(1);
  private long overloadedUntilNanos = System.nanoTime();
  private volatile double failingShare;

  Payments() throws IOException {
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(status(exchange.getRequestURI().toString()), -1);
          }
        });
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  void failAtRandom(double share) {
    failingShare = share;
  }

  private int status(String target) {
    if (target.startsWith("/report")) {
      overloadedUntilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
    }
    if (System.nanoTime() - overloadedUntilNanos < 0 || random.nextDouble() < failingShare) {
      return 503;
    }
    return target.equals("/pay?shop") ? 200 : 404;
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
