package dev.muster.bench;

import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Probes readiness as a kubelet does with the chart: on a new connection each time. */
final class Probes implements AutoCloseable {
  /** The chart's timeout. Its period is 5 s, which would miss more failures. */
  private static final int TIMEOUT_MILLIS = 3_000;

  private static final long PERIOD_MILLIS = 1_000;

  private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(3);
  private final Map<MusterProcess, Integer> ports = new HashMap<>();
  private final Map<MusterProcess, Future<?>> watches = new HashMap<>();
  private final BlockingQueue<String> failures = new LinkedBlockingQueue<>();
  private final AtomicLong connections = new AtomicLong();

  /** Gives a node a readiness port for its later starts. */
  void prepare(MusterProcess node) {
    ports.put(node, Ports.free());
    node.set("muster.readiness.port", ports.get(node).toString());
  }

  /** Completes when a node first passes a probe. Its failures count from then on. */
  CompletableFuture<?> awaitReadyAndWatch(MusterProcess node) {
    var ready = new CompletableFuture<Void>();
    Runnable check =
        () -> {
          String failure = probe(node);
          if (failure.isEmpty()) {
            ready.complete(null);
          } else if (ready.isDone() && !Thread.interrupted()) {
            failures.add(node.name() + " at " + Instant.now() + ": " + failure);
          }
        };
    watches.put(node, timer.scheduleWithFixedDelay(check, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS));
    return ready.orTimeout(5, TimeUnit.MINUTES);
  }

  void stopWatching(MusterProcess node) {
    watches.remove(node).cancel(true);
  }

  List<String> takeFailures() {
    List<String> taken = new ArrayList<>();
    failures.drainTo(taken);
    return taken;
  }

  long connections() {
    return connections.get();
  }

  /** Returns why the probe failed, or an empty string. */
  private String probe(MusterProcess node) {
    long startNanos = System.nanoTime();
    try (Socket socket = new Socket()) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.connect(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(node)), TIMEOUT_MILLIS);
      connections.incrementAndGet();
      socket
          .getOutputStream()
          .write(
              "GET /q/health/ready HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
                  .getBytes(StandardCharsets.US_ASCII));
      String status = new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
      long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
      return status.endsWith("200") && millis <= TIMEOUT_MILLIS
          ? ""
          : status + " after " + millis + " ms";
    } catch (IOException e) {
      return e.toString();
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
