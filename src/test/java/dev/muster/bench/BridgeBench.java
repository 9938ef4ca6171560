package dev.muster.bench;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterProcess;
import dev.muster.store.core.Timeline;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures an idle bridge between one Muster node and the {@code consul} on the PATH. Half of the
 * instances are registered on each side. Fails if the idle bridge writes to either side, or if its
 * CPU time grows faster than the number of instances.
 */
public final class BridgeBench {
  private static final List<Integer> SIZES =
      Stream.of(System.getProperty("bench.instances", "1000,10000").split(","))
          .map(Integer::valueOf)
          .toList();
  private static final Duration WARM = Duration.ofSeconds(Long.getLong("bench.warm-seconds", 60));
  private static final Duration IDLE = Duration.ofSeconds(Long.getLong("bench.seconds", 60));
  private static final Duration SYNCED_WITHIN = Duration.ofMinutes(10);
  private static final String BRIDGE = Instances.NAMESPACE + "/bridges/bench";
  private static final String[] JSON = {"Content-Type", "application/json"};

  /** Allows for noise in the comparison of the CPU time per instance. */
  private static final double TOLERANCE = 1.25;

  private final MusterClient http = new MusterClient(Duration.ofSeconds(30));
  private final MusterProcess muster;
  private final HttpCluster consul;

  /** CPU time in milliseconds per second, and the writes on each side. */
  private record Idle(double musterMillis, double consulMillis, long entries, long consulWrites) {}

  private BridgeBench(MusterProcess muster, HttpCluster consul) {
    this.muster = muster;
    this.consul = consul;
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "bench-");
    try (MusterProcess muster = new MusterProcess("n1", directory.resolve("data"), directory);
        HttpCluster consul = HttpCluster.consul(directory)) {
      muster.set("muster.outbound.allow", "127.0.0.1/32").start().awaitReady();
      new BridgeBench(muster, consul).run();
    } finally {
      LoadBench.delete(directory);
    }
  }

  private void run() throws Exception {
    new Instances(List.of(muster.uri()), http).createNamespace();
    Map<String, String> bridge = Map.of("type", "consul", "url", consul.leader().uri().toString());
    http.putJson(muster.uri(), BRIDGE, bridge).expect(201);
    Idle empty = measure(0);
    double firstPerInstance = 0;
    int registered = 0;
    for (int size : SIZES) {
      register(registered, size);
      registered = size;
      Idle idle = measure(size);
      double perInstance = idle.musterMillis / size;
      firstPerInstance = firstPerInstance == 0 ? perInstance : firstPerInstance;
      // An idle leader records the time with an empty entry.
      long clockEntries = IDLE.toMillis() / Timeline.IDLE_MILLIS_MAX + 1;
      if (Math.max(empty.entries, idle.entries) > clockEntries || idle.consulWrites > 0) {
        throw new AssertionError("The idle bridge has written");
      }
      if (perInstance > TOLERANCE * firstPerInstance) {
        throw new AssertionError("The CPU time grows faster than the number of instances");
      }
    }
  }

  /** Registers the even numbers with Muster, and the odd ones with Consul. */
  private void register(int from, int to) throws IOException {
    int batch = Instances.BULK;
    for (int start = from; start < to; start += batch) {
      List<Integer> numbers = IntStream.range(start, Math.min(to, start + batch)).boxed().toList();
      String ours =
          numbers.stream()
              .filter(number -> number % 2 == 0)
              .map(
                  number ->
                      "{\"service\":\"%s\",\"id\":\"instance-%d\",\"instance\":%s}"
                          .formatted(
                              Instances.service(number),
                              number,
                              Instances.body(number, Instances.TTL_SECONDS)))
              .collect(Collectors.joining(",", "{\"register\":[", "]}"));
      http.send(muster.uri(), "POST", Instances.NAMESPACE + "/instances", ours, JSON).expect(200);
      for (int number : numbers.stream().filter(each -> each % 2 == 1).toList()) {
        http.putJson(consul.leader().uri(), "/v1/catalog/register", consulInstance(number))
            .expect(200);
      }
    }
  }

  private static Map<String, ?> consulInstance(int number) {
    return Map.of(
        "Node", "node-" + number,
        "Address", "10.%d.%d.%d".formatted(number >> 16 & 0xFF, number >> 8 & 0xFF, number & 0xFF),
        "Service",
            Map.of(
                "Service", Instances.service(number),
                "Port", 8080,
                "Tags", List.of("stable"),
                "Meta", Map.of("team", "shop", "build", Integer.toString(number))));
  }

  private Idle measure(int size) throws Exception {
    Await.until(SYNCED_WITHIN, () -> size + " instances are copied", () -> copies() == size);
    Thread.sleep(WARM.toMillis());
    List<ProcessHandle> node = List.of(HttpCluster.Node.of(muster).process());
    long position = appliedPosition();
    long index = consulIndex();
    long musterNanos = Jvm.cpuNanos(node);
    long consulNanos = Jvm.cpuNanos(consul.processes());
    Thread.sleep(IDLE.toMillis());
    Idle idle =
        new Idle(
            (Jvm.cpuNanos(node) - musterNanos) / 1e6 / IDLE.toSeconds(),
            (Jvm.cpuNanos(consul.processes()) - consulNanos) / 1e6 / IDLE.toSeconds(),
            appliedPosition() - position,
            consulIndex() - index);
    if (copies() != size) {
      throw new AssertionError("The bridge has failed");
    }
    System.out.printf(
        Locale.ROOT,
        "%,d instances: Muster %.1f ms of CPU per second, Consul %.1f; %d log entries, %d writes to"
            + " Consul's catalog in %d s%n",
        size,
        idle.musterMillis,
        idle.consulMillis,
        idle.entries,
        idle.consulWrites,
        IDLE.toSeconds());
    return idle;
  }

  /** Returns the copies on both sides, or -1 unless the bridge is synced. */
  private int copies() throws IOException {
    JsonNode status = http.get(muster.uri(), BRIDGE).expect(200).json().path("status");
    return status.path("state").asText().equals("synced")
        ? status.path("imported").asInt() + status.path("exported").asInt()
        : -1;
  }

  private long appliedPosition() throws IOException {
    return http.get(muster.uri(), "/api/v1/cluster")
        .expect(200)
        .json()
        .required("appliedPosition")
        .asLong();
  }

  private long consulIndex() throws IOException {
    URI server = consul.leader().uri();
    return http.get(server, "/v1/health/state/any")
        .expect(200)
        .headers()
        .firstValueAsLong("X-Consul-Index")
        .orElseThrow();
  }
}
