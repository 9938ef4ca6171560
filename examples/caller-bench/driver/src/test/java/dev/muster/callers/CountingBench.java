package dev.muster.callers;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures the CPU time that counting adds to a request for an empty endpoint. Two JVMs differ by
 * more than that, so one JVM serves short rounds with and without counting in turn. Needs Linux.
 */
public final class CountingBench {
  private static final int CONNECTIONS = 16;
  private static final int REQUESTS_PER_CONNECTION = 64;
  private static final int WARM_PAIRS = Integer.getInteger("bench.warm-pairs", 250);
  private static final int PAIRS = Integer.getInteger("bench.pairs", 400);

  private final Program application;
  private final byte[] buffer = new byte[1_024];

  private CountingBench(Program application) {
    this.application = application;
  }

  /** Takes the stacks to measure, by default {@code quarkus} and {@code starter}. */
  public static void main(String[] arguments) throws Exception {
    for (String name : arguments.length == 0 ? List.of("quarkus", "starter") : List.of(arguments)) {
      try {
        var bench =
            new CountingBench(
                Stack.start(name)
                    .startApplication(
                        "stock",
                        "-XX:TieredStopAtLevel=4",
                        "-Xms256m",
                        "-Dbench.counting=true",
                        "-Dmuster.app=stock",
                        "-Dmanagement.observations.enable.all=false",
                        "-Dserver.tomcat.max-keep-alive-requests=-1"));
        bench.compare(name, "worker", "request-counts");
        if (name.equals("quarkus")) {
          bench.compare(name, "event-loop", "request-counts");
          bench.compare(name, "event-loop", "stopwatch");
        } else {
          bench.compare(name, "log", "request-counts");
          bench.compare(name, "call", "request-counts");
        }
      } finally {
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
      }
    }
  }

  /** Prints the median of the pairs' losses, with its distribution-free 95% confidence interval. */
  private void compare(String stack, String endpoint, String handler) throws IOException {
    double[] plainNanos = new double[PAIRS];
    double[] lossPercent = new double[PAIRS];
    for (int pair = -WARM_PAIRS; pair < PAIRS; pair++) {
      boolean countsFirst = pair % 2 == 0;
      double first = nanosPerRequest(endpoint, countsFirst ? handler : "none");
      double second = nanosPerRequest(endpoint, countsFirst ? "none" : handler);
      if (pair >= 0) {
        plainNanos[pair] = countsFirst ? second : first;
        lossPercent[pair] = 100 * (1 - plainNanos[pair] / (countsFirst ? first : second));
      }
    }
    Arrays.sort(plainNanos);
    Arrays.sort(lossPercent);
    int median = PAIRS / 2;
    int margin = (int) Math.ceil(0.98 * Math.sqrt(PAIRS));
    System.out.printf(
        "%s, %s: %.0f ns per request; %s costs %.1f%% (95%%: %.1f to %.1f; quartiles: %.1f and %.1f)%n",
        stack,
        endpoint,
        plainNanos[median],
        handler,
        lossPercent[median],
        lossPercent[median - margin],
        lossPercent[median + margin],
        lossPercent[PAIRS / 4],
        lossPercent[3 * PAIRS / 4]);
  }

  private double nanosPerRequest(String endpoint, String handler) throws IOException {
    String path = application.post("/empty/handler/" + handler).join().body() + endpoint;
    byte[] request =
        ("GET " + path + " HTTP/1.1\r\nHost: localhost\r\nUser-Agent: Mozilla/5.0\r\n\r\n")
            .getBytes(US_ASCII);
    // Connections differ in cost, and counting leaves a handler on those of Quarkus. So no round
    // shares any.
    List<Socket> sockets = new ArrayList<>();
    while (sockets.size() < CONNECTIONS) {
      var socket = new Socket(InetAddress.getLoopbackAddress(), application.port());
      socket.setSoLinger(true, 0); // Leaves no port in TIME_WAIT.
      sockets.add(socket);
    }
    exchange(sockets, request);
    Map<Path, Long> before = cpuNanosByThread();
    for (int i = 0; i < REQUESTS_PER_CONNECTION; i++) {
      exchange(sockets, request);
    }
    double nanos =
        cpuNanosByThread().entrySet().stream()
            .mapToDouble(thread -> thread.getValue() - before.getOrDefault(thread.getKey(), 0L))
            .sum();
    for (Socket socket : sockets) {
      socket.close();
    }
    return nanos / CONNECTIONS / REQUESTS_PER_CONNECTION;
  }

  private void exchange(List<Socket> sockets, byte[] request) throws IOException {
    for (Socket socket : sockets) {
      socket.getOutputStream().write(request);
    }
    for (Socket socket : sockets) {
      String response = new String(buffer, 0, socket.getInputStream().read(buffer), US_ASCII);
      if (!response.startsWith("HTTP/1.1 204")) {
        throw new IOException(new String(request, US_ASCII) + response);
      }
    }
  }

  /** Includes the time in the kernel and of garbage collection, but not of the JIT compilers. */
  private Map<Path, Long> cpuNanosByThread() throws IOException {
    Map<Path, Long> nanos = new HashMap<>();
    try (var threads =
        Files.newDirectoryStream(Path.of("/proc/" + application.process().pid() + "/task"))) {
      for (Path thread : threads) {
        try {
          if (!Files.readString(thread.resolve("comm")).contains("Compiler")) {
            nanos.put(
                thread,
                Long.valueOf(Files.readString(thread.resolve("schedstat")).split(" ", 2)[0]));
          }
        } catch (IOException ended) {
          // An idle thread has left its pool.
        }
      }
    }
    return nanos;
  }
}
