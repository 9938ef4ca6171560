package dev.muster.canary;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Random;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A backend that always fails one call in ten, and can be restarted. */
final class Stock implements AutoCloseable {
  private static final long DOWN_SECONDS = 15;
  private static final long SLOW_SECONDS = 10;

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final Random random = new Random(1);
  private volatile long restartedNanos = System.nanoTime();

  Stock(ScheduledExecutorService timer) throws IOException {
    server.createContext(
        "/stock",
        exchange -> {
          long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - restartedNanos);
          int status = seconds < DOWN_SECONDS || random.nextInt(10) == 0 ? 503 : 200;
          var _ =
              timer.schedule(
                  () -> {
                    try (exchange) {
                      exchange.sendResponseHeaders(status, -1);
                    }
                    return status;
                  },
                  seconds < DOWN_SECONDS + SLOW_SECONDS ? 1 : 0,
                  TimeUnit.SECONDS);
        });
    server.start();
  }

  int port() {
    return server.getAddress().getPort();
  }

  /** Fails all calls for a while, and is slow for a little longer. */
  void restart() {
    restartedNanos = System.nanoTime();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
