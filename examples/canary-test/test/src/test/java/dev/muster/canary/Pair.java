package dev.muster.canary;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Empty;
import dev.muster.canary.Application.Kind;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Two processes of the gateway or of the price service under uneven load, in their own namespace.
 */
final class Pair implements AutoCloseable {
  /** The path that is called with gRPC. */
  static final String GRPC = "Locations/Find";

  private static final MethodDescriptor.Marshaller<Empty> EMPTY =
      ProtoUtils.marshaller(Empty.getDefaultInstance());
  private static final MethodDescriptor<Empty, Empty> FIND =
      MethodDescriptor.newBuilder(EMPTY, EMPTY)
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName(GRPC)
          .build();

  /** More starts at once than there are cores would starve the running processes. */
  private static final Semaphore STARTS = new Semaphore(Runtime.getRuntime().availableProcessors());

  private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(8);
  final Stock stock = new Stock(timer);

  private final Servers servers;
  private final SecureCluster cluster;
  private final String namespace;
  private final Kind kind;
  private final List<String> paths;
  private final List<Integer> ports = List.of(Servers.freePort(), Servers.freePort());
  private final Map<Integer, Process> processes = new HashMap<>();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private String token = "";

  /** The paths are called in turn. Without any, the processes are workers without a port. */
  Pair(Servers servers, SecureCluster cluster, String namespace, Kind kind, List<String> paths)
      throws IOException {
    this.servers = servers;
    this.cluster = cluster;
    this.namespace = namespace;
    this.kind = kind;
    this.paths = paths;
  }

  void deploy(String file) {
    send("PUT", "", "{}");
    send("PUT", "/configs/till.yml", file);
    send(
        "PUT",
        "/services/stock/instances/only",
        "{\"address\":\"127.0.0.1\",\"port\":%d,\"ttlSeconds\":3600}".formatted(stock.port()));
    token = cluster.createToken(namespace);
    ports.forEach(this::start);
  }

  private void start(int port) {
    List<String> properties =
        Application.properties(servers, kind, String.join(",", cluster.urls), namespace, port);
    properties.add(
        "muster.cache-directory=" + servers.directory.resolve("cache-" + UUID.randomUUID()));
    properties.add("muster.token=" + token);
    properties.add("muster.tls.ca=" + cluster.certificate);
    if (paths.isEmpty()) {
      properties.add("spring.main.web-application-type=none");
    }
    String jar =
        kind == Kind.QUARKUS
            ? "../prices/target/quarkus-app/quarkus-run.jar"
            : "../gateway/target/gateway.jar";
    STARTS.acquireUninterruptibly();
    try {
      List<String> earlier = countingClients();
      Process process = servers.java(namespace + "-" + port, jar, properties);
      processes.put(port, process);
      await(namespace + " has started")
          .dontCatchUncaughtExceptions()
          .pollInterval(Duration.ofSeconds(2))
          .atMost(Duration.ofMinutes(5))
          .until(() -> !process.isAlive() || !earlier.containsAll(countingClients()));
      assertTrue(process.isAlive(), namespace + " could not start");
    } finally {
      STARTS.release();
    }
  }

  /** A process counts its sources once it is ready. */
  private List<String> countingClients() {
    return send("GET", "/traffic/till", "").path("processes").findParents("sources").stream()
        .map(each -> each.path("client").asText())
        .toList();
  }

  /** Calls the first process three times a second, and the other one once. */
  void startTraffic() {
    for (int port : paths.isEmpty() ? List.<Integer>of() : ports) {
      ManagedChannel channel =
          ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
      channels.add(channel);
      var calls = new AtomicInteger();
      var _ =
          timer.scheduleWithFixedDelay(
              () -> call(port, channel, paths.get(calls.getAndIncrement() % paths.size())),
              0,
              port == ports.get(0) ? 333 : 1_000,
              TimeUnit.MILLISECONDS);
    }
  }

  private static void call(int port, ManagedChannel channel, String path) {
    if (path.equals(GRPC)) {
      channel.resetConnectBackoff();
      var _ =
          ClientCalls.futureUnaryCall(
              channel.newCall(FIND, CallOptions.DEFAULT), Empty.getDefaultInstance());
    } else {
      Servers.get("http://127.0.0.1:" + port + path);
    }
  }

  /**
   * Rolls a file out, and restarts a process whenever the rollout needs that to try it.
   *
   * @return the outcome and its reason
   */
  String rollOut(String file) {
    send("PUT", "/rollouts/till.yml?steps=10:2m,100", file);
    JsonNode rollout = awaitNews("");
    while (rollout.path("state").asText().equals("running")) {
      String why = rollout.path("why").asText();
      log("waiting: " + why);
      if (why.contains("Restart one process")) {
        Process old = Objects.requireNonNull(processes.get(ports.get(0)));
        old.destroy();
        old.onExit().join();
        start(ports.get(0));
      }
      rollout = awaitNews(why);
    }
    JsonNode last =
        rollout.isMissingNode() ? send("GET", "/changes?limit=1", "").at("/changes/0") : rollout;
    String outcome =
        last.path(rollout.isMissingNode() ? "outcome" : "state").asText()
            + ": "
            + last.path("why").asText();
    log(outcome);
    return outcome;
  }

  private JsonNode awaitNews(String why) {
    return await(namespace + ": news after '" + why + "'")
        .dontCatchUncaughtExceptions()
        .pollInterval(Duration.ofSeconds(2))
        .atMost(Duration.ofMinutes(10))
        .until(
            () -> send("GET", "/rollouts", "").at("/rollouts/0"),
            rollout ->
                !rollout.path("state").asText().equals("running")
                    || !rollout.path("why").asText().equals(why));
  }

  private JsonNode send(String method, String path, String body) {
    return cluster.send(method, "namespaces/" + namespace + path, body);
  }

  private void log(String message) {
    System.out.printf("%tT %s: %s%n", System.currentTimeMillis(), namespace, message);
  }

  @Override
  public void close() {
    timer.shutdownNow();
    channels.forEach(ManagedChannel::shutdownNow);
    processes.values().forEach(Process::destroyForcibly);
    stock.close();
  }
}
