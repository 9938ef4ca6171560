package dev.muster.bench;

import dev.muster.bench.CountingProxy.Traffic;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterProcess;
import dev.muster.outbound.RemoteServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Counts the requests and bytes with which a bridge imports one new instance from a registry of 100
 * and of 1,000 services. Fails if the requests grow with the registry, or if the bytes do although
 * the registry's API can list changes.
 *
 * <p>The arguments are the types to measure, by default all. Consul is the one on the PATH. Eureka
 * and Nacos are Muster's own APIs, unless {@code bench.eureka} or {@code bench.nacos} has the URL
 * of an empty server without authentication, such as {@code http://127.0.0.1:8761/eureka}.
 */
public final class BridgeTrafficBench {
  private static final List<Integer> SIZES = List.of(100, 1_000);
  private static final int SAMPLES = 5;

  /** Is longer than the interval of a bridge's polls. */
  private static final Duration IDLE = Duration.ofSeconds(4);

  /** Eureka lists a change in its delta for three minutes, and caches the delta for three more. */
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private static final String[] JSON = {
    "Content-Type", "application/json", "Accept", "application/json"
  };

  private static final String NACOS_METADATA =
      "team=shop,preserved.heart.beat.timeout=3600000,preserved.ip.delete.timeout=3600000";

  private final MusterClient http = new MusterClient(Duration.ofSeconds(30));
  private final URI muster;
  private final String type;
  private final URI registry;
  private final String bridge;
  private int instances;

  private BridgeTrafficBench(URI muster, String type, URI registry) {
    this.muster = muster;
    this.type = type;
    this.registry = registry;
    this.bridge = "/api/v1/namespaces/" + type + "/bridges/bench";
  }

  public static void main(String[] arguments) throws Exception {
    List<String> types =
        arguments.length > 0 ? List.of(arguments) : List.of("consul", "eureka", "nacos", "muster");
    Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "bench-");
    try (MusterProcess muster = new MusterProcess("n1", directory.resolve("data"), directory)) {
      muster.set("muster.outbound.allow", "127.0.0.1/32").start().awaitReady();
      for (String type : types) {
        try (HttpCluster consul = type.equals("consul") ? HttpCluster.consul(directory) : null) {
          String own = type.equals("muster") ? "" : "/ns/" + type + "-old/" + type;
          URI registry =
              consul != null
                  ? consul.leader().uri()
                  : URI.create(System.getProperty("bench." + type, muster.uri() + own));
          new BridgeTrafficBench(muster.uri(), type, registry).run();
        }
      }
    } finally {
      Benchmarks.delete(directory);
    }
  }

  private void run() throws Exception {
    for (String namespace : List.of(type, type + "-old")) {
      http.putJson(muster, "/api/v1/namespaces/" + namespace, Map.of()).expect(201);
    }
    try (var proxy = new CountingProxy(registry)) {
      String url = proxy.url() + registry.getPath();
      Map<String, String> settings =
          type.equals("muster")
              ? Map.of("type", type, "url", url, "remoteNamespace", "muster-old")
              : Map.of("type", type, "url", url);
      http.putJson(muster, bridge, settings).expect(201);
      List<Traffic> changes = new ArrayList<>();
      int services = 0;
      for (int size : SIZES) {
        for (; services < size; services++) {
          register("service-" + services);
        }
        changes.add(measure(size, proxy));
      }
      http.delete(muster, bridge + "?force=true").expect(200);
      if (changes.get(1).requests() > changes.get(0).requests()) {
        throw new AssertionError("The requests grow with the registry");
      }
      boolean listsChanges = type.equals("eureka") || type.equals("muster");
      if (listsChanges && changes.get(1).bytes() > 2 * changes.get(0).bytes()) {
        throw new AssertionError("The bytes grow with the registry");
      }
    }
  }

  /** Prints the median cost of an idle period and of a change, and returns the latter. */
  private Traffic measure(int size, CountingProxy proxy) throws Exception {
    awaitCopies();
    if (type.equals("eureka")) {
      Await.until(
          TIMEOUT,
          () -> "the registrations have left the delta",
          () -> !send("GET", "/apps/delta", null).text().contains("instanceId"));
    }
    List<Traffic> idle = new ArrayList<>();
    List<Traffic> changes = new ArrayList<>();
    for (int i = 0; i < SAMPLES; i++) {
      proxy.take();
      Thread.sleep(IDLE.toMillis());
      idle.add(proxy.take());
    }
    for (int i = 0; i < SAMPLES; i++) {
      // An existing service gains an instance, so that the number of services stays the same.
      register("service-" + i);
      awaitCopies();
      changes.add(proxy.take());
    }
    System.out.printf(
        Locale.ROOT,
        "%s at %s, %,d services: idle %s, a change %s%n",
        type,
        registry.getPort() == muster.getPort() ? "Muster" : "the original",
        size,
        median(idle),
        median(changes));
    return median(changes);
  }

  /** The median leaves out a periodic request, such as Eureka's full registry. */
  private static Traffic median(List<Traffic> samples) {
    return samples.stream()
        .sorted(Comparator.comparingLong(Traffic::bytes))
        .toList()
        .get(samples.size() / 2);
  }

  private void awaitCopies() {
    Await.until(
        TIMEOUT,
        () -> instances + " instances are imported",
        () -> http.get(muster, bridge).json().at("/status/imported").asInt() == instances);
  }

  private void register(String service) throws IOException {
    String address = "10.0.%d.%d".formatted(instances >> 8, instances & 0xFF);
    instances++;
    MusterClient.Response response =
        switch (type) {
          case "consul" ->
              send(
                  "PUT",
                  "/v1/catalog/register",
                  """
                  {"Node":"%2$s","Address":"%2$s","Service":{"Service":"%1$s","Port":80,"Meta":{"team":"shop"}}}
                  """
                      .formatted(service, address));
          case "eureka" -> {
            String app = service.toUpperCase(Locale.ROOT);
            yield send(
                "POST",
                "/apps/" + app,
                """
                {"instance":{"app":"%1$s","instanceId":"%2$s","hostName":"%2$s","ipAddr":"%2$s","status":"UP",
                "port":{"$":80,"@enabled":"true"},"metadata":{"team":"shop"},"leaseInfo":{"durationInSecs":3600},
                "dataCenterInfo":{"@class":"com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo","name":"MyOwn"}}}
                """
                    .formatted(app, address));
          }
          case "nacos" -> {
            String path = "/v1/ns/instance?serviceName=%s&ip=%s&port=80&metadata=%s";
            yield send("POST", RemoteServer.encode(path, service, address, NACOS_METADATA), null);
          }
          default ->
              send(
                  "PUT",
                  "/api/v1/namespaces/muster-old/services/%s/instances/%s"
                      .formatted(service, address),
                  """
                  {"address":"%s","port":80,"metadata":{"team":"shop"},"ttlSeconds":3600}
                  """
                      .formatted(address));
        };
    response.expect(200, 201, 204);
  }

  private MusterClient.Response send(String method, String path, String body) throws IOException {
    return http.send(registry, method, registry.getPath() + path, body, JSON);
  }
}
