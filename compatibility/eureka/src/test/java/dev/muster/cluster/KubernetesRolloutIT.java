package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.netflix.appinfo.InstanceInfo;
import com.netflix.discovery.CacheRefreshedEvent;
import com.netflix.discovery.EurekaClient;
import dev.muster.kubernetes.Program;
import dev.muster.kubernetes.Shop;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import javax.naming.CommunicationException;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rolls a Deployment on a real control plane while Eureka and DNS clients resolve it, and kills
 * Muster's leader on the way. The bridge imports the pods as {@code cart}, and each pod also
 * registers itself as {@code legacy} and never deregisters.
 *
 * <p>No terminating pod may be returned for more than a second. A control measurement does what the
 * bridge must do: it reads from the API server and writes to Muster. Its stalls are subtracted, and
 * they cover both the election and an overloaded machine.
 */
@EnabledIfSystemProperty(
    named = "muster.soak",
    matches = "true",
    disabledReason = "Run .ci/release")
class KubernetesRolloutIT {
  private static final long BOUND_MILLIS = 1_000;

  /** A control measurement that takes longer has stalled for the rest of its time. */
  private static final long CONTROL_MILLIS = 25;

  private static final int REPLICAS = 3;
  private static final List<String> SERVICES = List.of("cart", "legacy");
  private static final Duration WITHIN = Duration.ofSeconds(90);
  private static final MusterClient HTTP = new MusterClient(WITHIN);

  /** Gives up soon, so that a write that waits for the dead leader does not prolong the stall. */
  private static final MusterClient CONTROL = new MusterClient(Duration.ofMillis(250));

  private static final String NAMESPACE = "/api/v1/namespaces/default";

  private final List<MusterProcess> liveNodes = new CopyOnWriteArrayList<>();
  private final Map<MusterProcess, Integer> dnsPorts = new HashMap<>();
  private final Map<String, String> addressesByPod = new HashMap<>();
  private final Map<String, Set<String>> latestByReader = new ConcurrentHashMap<>();
  private final Set<String> readersGivenNothing = ConcurrentHashMap.newKeySet();
  private volatile Staleness staleness = new Staleness();
  private volatile boolean isDone;
  private MusterCluster cluster;
  private Shop shop;

  @Test
  void checkerCountsEverythingButStalls() {
    staleness.terminating("a", 1_000);
    staleness.stalled(500, 1_200);
    staleness.stalled(2_000, 2_500);
    staleness.returned("slow", List.of("a"), 3_000);
    staleness.returned("fast", List.of("a"), 900);
    staleness.returned("fast", List.of("b"), 9_000);
    assertEquals(Map.of("slow", 1_300L, "fast", 0L), staleness.worstMillis(true));
  }

  @Test
  void noTerminatingPodIsReturnedForLong(@TempDir Path home) throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try (MusterCluster nodes =
            new MusterCluster(3, home.resolve("muster"), Path.of("target", "muster-kubernetes"));
        Shop kubernetes = new Shop(home, Path.of("../..", Program.CHART))) {
      cluster = nodes;
      shop = kubernetes;
      deploy();
      String urls =
          cluster.uris().stream().map(uri -> uri + "/eureka/").collect(Collectors.joining(","));
      try (var consumer =
          SpringApps.client(
              "consumer", urls, false, "eureka.client.registry-fetch-interval-seconds=1")) {
        observe(consumer.getBean(EurekaClient.class));
        List<Future<?>> loops =
            List.of(
                threads.submit(() -> repeat(this::readEveryNode)),
                threads.submit(() -> repeat(this::measureControl)));
        warmUpEveryLeader();
        staleness = new Staleness();
        readersGivenNothing.clear();
        awaitReaders();

        roll("last", true);
        isDone = true;
        for (Future<?> loop : loops) {
          loop.get();
        }
      }
    } finally {
      isDone = true;
      threads.shutdownNow();
    }
    Map<String, Long> worst = staleness.worstMillis(true);
    String report = "Milliseconds: " + worst + ", with stalls: " + staleness.worstMillis(false);
    System.out.println(report);
    assertEquals(6, worst.size(), report);
    assertTrue(Collections.max(worst.values()) <= BOUND_MILLIS, report);
    assertEquals(Set.of(), readersGivenNothing);
  }

  private void deploy() throws Exception {
    for (MusterProcess node : cluster.nodes()) {
      dnsPorts.put(node, Ports.free());
      node.set("muster.dns.enabled", "true")
          .set("muster.dns.port", dnsPorts.get(node).toString())
          .set("muster.outbound.allow", "127.0.0.1/32")
          .set("muster.secrets.keys", "test:" + Base64.getEncoder().encodeToString(new byte[32]));
    }
    shop.start();
    liveNodes.addAll(cluster.start().nodes());
    HTTP.putJson(node(), NAMESPACE, Map.of()).expect(200, 201);
    await(
        "bridges to Kubernetes are enabled",
        () -> HTTP.get(node(), "/api/v1/cluster/settings").text().matches("(?si).*regions.*"));
    HTTP.putJson(node(), NAMESPACE + "/bridges/k8s", shop.bridgeSettings()).expect(201);
    shop.createService("cart");
    shop.apiServer()
        .send(
            "POST",
            Shop.DEPLOYMENTS,
            """
            metadata: {name: cart}
            spec:
              replicas: %d
              selector: {matchLabels: {app: cart}}
              strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
              template: {metadata: {labels: {app: cart}}, spec: %s}
            """
                .formatted(REPLICAS, Shop.podSpec("first")));
    for (int i = 0; i < REPLICAS; i++) {
      markReady(startNextPod());
    }
  }

  /** Each node leads for one rollout, so that the measured one does not wait for class loading. */
  private void warmUpEveryLeader() throws Exception {
    for (MusterProcess node : cluster.nodes()) {
      await(
          node.name() + " leads",
          () ->
              HTTP.send(node.uri(), "POST", "/api/v1/cluster/leader?to=" + node.name(), null)
                      .status()
                  == 200);
      roll(node.name(), false);
    }
  }

  /** Replaces every pod. The leader dies just before the second pod begins to terminate. */
  private void roll(String version, boolean killsLeader) throws Exception {
    shop.apiServer()
        .send(
            "PATCH",
            Shop.DEPLOYMENTS + "/cart",
            "{\"spec\": {\"template\": {\"spec\": %s}}}".formatted(Shop.podSpec(version)));
    for (int i = 0; i < REPLICAS; i++) {
      String pod = startNextPod();
      if (killsLeader && i == 1) {
        MusterProcess leader = cluster.leader();
        liveNodes.remove(leader);
        leader.kill();
      }
      markReady(pod);
      Await.until("an old pod terminates", () -> runningAddresses().size() == REPLICAS);
    }
    awaitReaders();
  }

  /** Gives the next new pod an address, and registers it as the application in it would. */
  private String startNextPod() throws Exception {
    List<String> pending = new ArrayList<>();
    await(
        "the Deployment creates a pod",
        () -> {
          shop.pods().forEach(pod -> pending.add(pod.at("/metadata/name").asText()));
          pending.removeAll(addressesByPod.keySet());
          return !pending.isEmpty();
        });
    String pod = pending.get(0);
    String address = "10.244.0." + (addressesByPod.size() + 1);
    addressesByPod.put(pod, address);
    shop.apiServer().setPodStatus("shop", pod, address, false);
    String instance =
        """
        {"instance": {"instanceId": "%s", "app": "LEGACY", "hostName": "%s", "ipAddr": "%2$s",
         "vipAddress": "legacy", "status": "UP", "port": {"$": 8080, "@enabled": "true"},
         "dataCenterInfo": {"name": "MyOwn"}, "leaseInfo": {"durationInSecs": 3600}}}
        """
            .formatted(pod, address);
    await(
        pod + " registers",
        () ->
            HTTP.send(
                        node(),
                        "POST",
                        "/eureka/apps/LEGACY",
                        instance,
                        "Content-Type",
                        "application/json")
                    .status()
                == 204);
    return pod;
  }

  private void markReady(String pod) throws Exception {
    shop.apiServer().setPodStatus("shop", pod, addressesByPod.get(pod), true);
  }

  /** Returns the addresses of started pods that are not terminating, and records the others. */
  private Set<String> runningAddresses() throws Exception {
    Set<String> running = new HashSet<>();
    for (JsonNode pod : shop.pods()) {
      String address = pod.at("/status/podIP").asText();
      if (pod.path("metadata").has("deletionTimestamp")) {
        staleness.terminating(address, nowMillis());
      } else if (!address.isEmpty()) {
        running.add(address);
      }
    }
    return running;
  }

  /** Waits for a new response to every reader with exactly the running pods. */
  private void awaitReaders() throws Exception {
    List<Set<String>> expected = Collections.nCopies(6, runningAddresses());
    latestByReader.clear();
    Await.until(
        WITHIN,
        () -> "every reader gets " + expected.get(0) + ": " + latestByReader,
        () -> List.copyOf(latestByReader.values()).equals(expected));
  }

  /**
   * Records the client's cache after each fetch. That fetch began after the previous one ended, so
   * the client's own interval does not count against Muster.
   */
  private void observe(EurekaClient client) {
    AtomicLong lastFetchMillis = new AtomicLong(nowMillis());
    client.registerEventListener(event -> {
      // While the application shuts down, its proxy would create a new client with an empty
      // cache.
      if (event instanceof CacheRefreshedEvent && !isDone) {
        long since = lastFetchMillis.getAndSet(nowMillis());
        for (String service : SERVICES) {
          var instances = client.getInstancesByVipAddress(service, false);
          note(
              "Eureka client " + service,
              instances.stream().map(InstanceInfo::getIPAddr).toList(),
              since);
        }
      }
    });
  }

  private void readEveryNode() throws Exception {
    for (MusterProcess node : liveNodes) {
      for (String service : SERVICES) {
        try {
          long start = nowMillis();
          note("DNS " + service, resolve(node, service), start);
          start = nowMillis();
          note("Eureka API " + service, readEureka(node, service), start);
        } catch (IOException | CommunicationException failed) {
          assertFalse(liveNodes.contains(node), failed::toString);
        }
      }
    }
  }

  @SuppressWarnings({"JdkObsolete", "BanJNDI"}) // JNDI is the JDK's only DNS client with a port.
  private List<String> resolve(MusterProcess node, String service) throws NamingException {
    DirContext dns =
        new InitialDirContext(
            new Hashtable<>(
                Map.of(
                    Context.INITIAL_CONTEXT_FACTORY,
                    "com.sun.jndi.dns.DnsContextFactory",
                    Context.PROVIDER_URL,
                    "dns://127.0.0.1:" + dnsPorts.get(node))));
    try {
      Attribute records =
          dns.getAttributes(service + ".default.muster", new String[] {"A"}).get("A");
      return records == null
          ? List.of()
          : Collections.list(records.getAll()).stream().map(Object::toString).toList();
    } catch (NameNotFoundException e) {
      return List.of();
    } finally {
      dns.close();
    }
  }

  private static List<String> readEureka(MusterProcess node, String service) throws IOException {
    return HTTP.get(node.uri(), "/eureka/apps/" + service, "Accept", "application/json")
        .json()
        .at("/application/instance")
        .valueStream()
        .filter(instance -> instance.path("status").asText().equals("UP"))
        .map(instance -> instance.path("ipAddr").asText())
        .toList();
  }

  private void note(String reader, List<String> addresses, long sinceMillis) {
    staleness.returned(reader, addresses, sinceMillis);
    latestByReader.put(reader, Set.copyOf(addresses));
    if (addresses.isEmpty()) {
      readersGivenNothing.add(reader);
    }
  }

  private void measureControl() throws Exception {
    long due = nowMillis() + CONTROL_MILLIS;
    shop.apiServer().get(Shop.CORE + "services");
    await(
        "Muster accepts a write",
        () -> CONTROL.put(node(), "/v1/kv/control", Long.toString(due)).status() == 200);
    staleness.stalled(due, Math.max(due, nowMillis()));
  }

  private interface Step {
    void run() throws Exception;
  }

  private Void repeat(Step step) throws Exception {
    while (!isDone) {
      step.run();
      Await.pause();
    }
    return null;
  }

  private URI node() {
    return liveNodes.get(0).uri();
  }

  private static void await(String description, Callable<Boolean> condition) {
    Await.until(WITHIN, () -> description, condition);
  }

  private static long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }
}
