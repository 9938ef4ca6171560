package dev.muster.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.cluster.MusterClient.Response;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * Simulates many service instances that register and send heartbeats. Most are batched by agents,
 * hundreds per request, and some send their own. An agent uses one node until a request fails, then
 * moves to the next.
 */
public final class Fleet implements AutoCloseable {
  private static final int BULK_MAX = 500;

  /** Short enough for several retries within a TTL if a node does not respond. */
  private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(3);

  /** Long, because bulk registrations are expensive and queue on the nodes. */
  private static final Duration REGISTRATION_TIMEOUT = Duration.ofSeconds(30);

  private static final int REGISTERING_MAX = 6;
  private static final Duration REGISTERED_WITHIN = Duration.ofMinutes(3);
  private static final Duration ACKNOWLEDGED_WITHIN = Duration.ofSeconds(60);
  private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int NOT_FOUND = 404;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Size size;
  private final List<URI> nodes;
  private final MusterClient registrar = new MusterClient(REGISTRATION_TIMEOUT);
  private final MusterClient client = new MusterClient(HEARTBEAT_TIMEOUT);
  private final Semaphore registering = new Semaphore(REGISTERING_MAX);
  private final List<FleetInstance> instances = new ArrayList<>();
  private final List<Agent> agents = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final Queue<String> lost = new ConcurrentLinkedQueue<>();
  private final CountDownLatch lastHeartbeatSignal = new CountDownLatch(1);
  private volatile boolean closed;

  /**
   * The size of a fleet.
   *
   * @param services services per namespace
   * @param instances instances per service
   * @param unbatched instances per service that send their own heartbeats
   */
  public record Size(
      int namespaces,
      int services,
      int instances,
      int unbatched,
      int ttlSeconds,
      int graceSeconds) {
    public int total() {
      return namespaces * services * instances;
    }

    public Duration ttl() {
      return Duration.ofSeconds(ttlSeconds);
    }

    public Duration grace() {
      return Duration.ofSeconds(graceSeconds);
    }
  }

  /** One instance and its heartbeat history. Times are by {@link System#nanoTime}. */
  public static final class FleetInstance {
    final Service service;
    final String id;
    final int number;

    /** The revision of the registration. */
    private volatile long revision;

    /** When the latest heartbeat was sent, whether or not it was acknowledged. */
    private volatile long sentNanos;

    /** When the latest acknowledged heartbeat was sent. */
    private volatile long acknowledgedSentNanos;

    /** An upper bound of the longest interval between two heartbeats, as a node saw it. */
    private volatile long gapNanos;

    private FleetInstance(Service service, int number) {
      this.service = service;
      this.number = number;
      this.id = "i-" + number;
    }

    public String id() {
      return id;
    }

    public int number() {
      return number;
    }

    public long revision() {
      return revision;
    }

    long sentNanos() {
      return sentNanos;
    }
  }

  public record Service(String namespace, String name) {
    public String path() {
      return "/api/v1/namespaces/" + namespace + "/services/" + name;
    }
  }

  /** Creates the fleet without registering it. */
  public Fleet(Size size, List<URI> nodes) {
    this.size = size;
    this.nodes = nodes;
    for (int n = 0; n < size.namespaces; n++) {
      List<FleetInstance> batched = new ArrayList<>();
      // Interleave the services, so that each agent has instances of all of them.
      for (int i = 0; i < size.instances; i++) {
        for (int s = 0; s < size.services; s++) {
          FleetInstance instance = new FleetInstance(new Service("fleet-" + n, "service-" + s), i);
          instances.add(instance);
          if (i < size.unbatched) {
            agents.add(new Agent(List.of(instance), agents.size()));
          } else {
            batched.add(instance);
          }
        }
      }
      for (int from = 0; from < batched.size(); from += BULK_MAX) {
        int to = Math.min(batched.size(), from + BULK_MAX);
        agents.add(new Agent(List.copyOf(batched.subList(from, to)), agents.size()));
      }
    }
  }

  public List<Service> services() {
    return instances.stream().map(instance -> instance.service).distinct().toList();
  }

  public List<FleetInstance> instances() {
    return instances;
  }

  /**
   * Creates the namespaces, and applies the JSON settings to each service unless they are empty.
   */
  public Fleet prepare(String settings) throws IOException {
    URI node = nodes.get(0);
    for (int n = 0; n < size.namespaces; n++) {
      registrar.putJson(node, "/api/v1/namespaces/fleet-" + n, Map.of()).expect(200, 201);
    }
    for (Service service : settings.isEmpty() ? List.<Service>of() : services()) {
      registrar
          .put(node, service.path(), settings, "Content-Type", "application/json")
          .expect(200, 201);
    }
    return this;
  }

  /** Registers all instances and starts their heartbeats. */
  public Fleet start() {
    for (Agent agent : agents) {
      Thread thread = new Thread(agent, "agent-" + agent.nodeIndex);
      thread.setDaemon(true);
      threads.add(thread);
      thread.start();
    }
    Await.until(
        REGISTERED_WITHIN,
        () ->
            "all instances are registered; missing: "
                + instances.stream().filter(m -> m.revision == 0).count(),
        () -> instances.stream().allMatch(instance -> instance.revision > 0));
    return this;
  }

  /**
   * Waits until every instance has an acknowledged heartbeat that was sent after the given time.
   */
  public void awaitHeartbeatsAfter(long nanos) {
    Duration within = ACKNOWLEDGED_WITHIN.plusNanos(Math.max(0, nanos - System.nanoTime()));
    Await.until(
        within,
        () -> "all heartbeats are acknowledged",
        () -> agents.stream().allMatch(agent -> agent.hasHeartbeatsAfter(nanos)));
  }

  /**
   * Stops the heartbeats of the matching instances and returns those instances. None of their
   * heartbeats is in flight afterwards.
   */
  public List<FleetInstance> silence(Predicate<FleetInstance> filter) {
    agents.forEach(agent -> agent.silence(filter));
    return instances.stream().filter(filter).toList();
  }

  /** Sends one last heartbeat for all instances at once, so that their leases expire together. */
  public void silenceTogether() throws InterruptedException {
    lastHeartbeatSignal.countDown();
    for (Thread thread : threads) {
      thread.join();
    }
  }

  /** Returns the instances for which a heartbeat returned 404. */
  public List<String> lost() {
    return List.copyOf(lost);
  }

  /**
   * Returns the instances whose heartbeats were a TTL or more apart, because of the test or the
   * nodes.
   */
  List<String> late() {
    return instances.stream()
        .filter(instance -> instance.gapNanos >= size.ttl().toNanos())
        .map(instance ->
            instance.service.name + "/" + instance.id + " " + instance.gapNanos / 1e9 + " s")
        .toList();
  }

  @Override
  public void close() {
    closed = true;
    lastHeartbeatSignal.countDown();
    threads.forEach(LockSupport::unpark);
  }

  /** Registers and renews some instances of one namespace. */
  private final class Agent implements Runnable {
    private List<FleetInstance> assigned;
    private int nodeIndex;

    Agent(List<FleetInstance> assigned, int nodeIndex) {
      this.assigned = assigned;
      this.nodeIndex = nodeIndex;
    }

    @Override
    public void run() {
      long everyNanos = size.ttl().toNanos() / 3;
      long pauseNanos = ThreadLocalRandom.current().nextLong(everyNanos);
      try {
        registering.acquire();
        sendWithRetries("register");
        registering.release();
        boolean isLast = false;
        while (!closed && !isLast) {
          isLast = lastHeartbeatSignal.await(pauseNanos, TimeUnit.NANOSECONDS);
          long startNanos = System.nanoTime();
          sendWithRetries("renew");
          pauseNanos = Math.max(0, everyNanos - (System.nanoTime() - startNanos));
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    synchronized void silence(Predicate<FleetInstance> filter) {
      assigned = assigned.stream().filter(filter.negate()).toList();
    }

    synchronized boolean hasHeartbeatsAfter(long nanos) {
      return assigned.stream().allMatch(instance -> instance.acknowledgedSentNanos - nanos > 0);
    }

    /** Tries the nodes in turn until the action has completed for every instance. */
    private synchronized void sendWithRetries(String action) {
      List<FleetInstance> pending = assigned;
      while (!pending.isEmpty() && !closed) {
        long sent = System.nanoTime();
        pending.forEach(instance -> instance.sentNanos = sent);
        try {
          pending = send(action, pending, sent);
        } catch (IOException failed) {
          // The node is down or paused.
        }
        if (!pending.isEmpty()) {
          nodeIndex++;
          LockSupport.parkNanos(RETRY_DELAY_NANOS);
        }
      }
    }

    /** Sends one request and returns the instances that need a retry. */
    private List<FleetInstance> send(String action, List<FleetInstance> batch, long sent)
        throws IOException {
      URI node = nodes.get(nodeIndex % nodes.size());
      if (batch.size() == 1 && action.equals("renew")) {
        FleetInstance one = batch.get(0);
        String path = one.service.path() + "/instances/" + one.id + "/lease";
        return recordResult(one, client.put(node, path, "").status(), sent) ? List.of() : batch;
      }
      String path = "/api/v1/namespaces/" + batch.get(0).service.namespace + "/instances";
      MusterClient used = action.equals("register") ? registrar : client;
      Response response =
          used.send(node, "POST", path, body(action, batch), "Content-Type", "application/json");
      if (response.status() != 200) {
        return batch;
      }
      List<FleetInstance> pending = new ArrayList<>();
      JsonNode results = response.json().path("results");
      for (int i = 0; i < batch.size(); i++) {
        JsonNode result = results.path(i);
        if (!recordResult(batch.get(i), result.path("status").asInt(), sent)) {
          pending.add(batch.get(i));
        } else if (action.equals("register")) {
          batch.get(i).revision = result.path("revision").asLong();
        }
      }
      return pending;
    }

    private boolean recordResult(FleetInstance instance, int status, long sent) {
      if (status / 100 != 2 && status != NOT_FOUND) {
        return false;
      }
      if (instance.acknowledgedSentNanos != 0) {
        long gap = System.nanoTime() - instance.acknowledgedSentNanos;
        instance.gapNanos = Math.max(instance.gapNanos, gap);
      }
      instance.acknowledgedSentNanos = sent;
      if (status == NOT_FOUND) {
        lost.add(instance.service.name + "/" + instance.id);
      }
      return true;
    }

    private String body(String action, List<FleetInstance> batch) {
      List<Map<String, Object>> entries = new ArrayList<>();
      for (FleetInstance instance : batch) {
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("service", instance.service.name);
        entry.put("id", instance.id);
        if (action.equals("register")) {
          Map<String, Object> registration = new LinkedHashMap<>();
          registration.put(
              "address", "10.0." + instance.number / 250 + "." + (instance.number % 250 + 1));
          registration.put("port", 8080);
          registration.put("ttlSeconds", size.ttlSeconds);
          registration.put("graceSeconds", size.graceSeconds);
          entry.put("instance", registration);
        }
        entries.add(entry);
      }
      try {
        return JSON.writeValueAsString(Map.of(action, entries));
      } catch (JsonProcessingException e) {
        throw new AssertionError(e);
      }
    }
  }
}
