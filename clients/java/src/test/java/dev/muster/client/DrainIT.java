package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Many threads send requests to real backends chosen by {@link ServiceInstances#pick}. Once a drain
 * is confirmed, the backend must get no more requests, even though one consumer is slow.
 */
class DrainIT {
  private static final int BACKENDS = 4;
  private static final int CONSUMERS = 3;
  private static final int CALLERS_EACH = 4;
  private static final int REQUESTS_EACH = 50;

  /** The slow consumer's delay: long enough to hit a backend whose drain did not wait for it. */
  private static final long LATE_MILLIS = 500;

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<AutoCloseable> toClose = new ArrayList<>();
  private final List<Caller> callers = new ArrayList<>();
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();

  @TempDir private Path directory;
  private MusterNode node;

  /** The id of the instance that must not be picked, or empty. */
  private volatile String drained = "";

  private volatile boolean ended;

  @BeforeEach
  void start() throws Exception {
    node = new MusterNode(directory.resolve("node")).start();
    toClose.add(node::close);
  }

  @AfterEach
  void stop() throws Exception {
    ended = true;
    for (Caller caller : callers) {
      caller.join();
    }
    for (int i = toClose.size() - 1; i >= 0; i--) {
      toClose.get(i).close();
    }
  }

  @Test
  void drainWaitsForNoCallerThatHasClosed() throws Exception {
    Muster provider = client(node.uri());
    provider.createNamespace();
    provider.register("web", Instance.of("a", "127.0.0.1", 1));
    Muster reader = clientWithoutTimers();
    reader.instances("web");
    Muster watcher = clientWithoutTimers();
    watcher.watch("web");
    Operator operator = new Operator(node.uri(), provider.namespace());
    Await.until(
        "the watcher polls",
        () ->
            ((List<?>) operator.get("/services/web/subscribers").get("subscribers"))
                .stream()
                    .map(each -> (Map<?, ?>) each)
                    .anyMatch(each ->
                        each.containsKey("confirmed") && each.get("connected").equals(true)));

    watcher.close();
    assertFalse(provider.drain("web", "a", Duration.ZERO), "the reader may still call");
    reader.close();
    // Unless a closing client unsubscribes, the drain would take 65 seconds.
    assertTrue(provider.drain("web", "a", Duration.ofSeconds(15)));
  }

  @Test
  void drainedInstanceGetsNoRequests() throws Exception {
    List<Backend> backends = new ArrayList<>();
    Muster provider = client(node.uri());
    provider.createNamespace();
    for (int i = 0; i < BACKENDS; i++) {
      Backend backend = new Backend("web-" + i);
      backends.add(backend);
      provider.register("web", Instance.of(backend.id, "127.0.0.1", backend.port()));
    }
    DelayingProxy proxy = new DelayingProxy(node.uri(), LATE_MILLIS);
    toClose.add(proxy);
    for (int i = 0; i < CONSUMERS; i++) {
      ServiceWatch watch = client(i == 0 ? proxy.uri() : node.uri()).watch("web");
      Await.until("all are discovered", () -> watch.instances().instances().size() == BACKENDS);
      for (int j = 0; j < CALLERS_EACH; j++) {
        callers.add(new Caller(watch));
      }
    }
    callers.forEach(Thread::start);

    for (Backend backend : backends) {
      awaitRequests(backend, "before its drain");
      String response = send(drain(backend).header("Prefer", "wait=30").PUT(noBody()));
      drained = backend.id;
      assertTrue(response.contains("\"drained\":true"), response);
      awaitRequestsPerCaller(1); // Let the in-flight requests finish.
      long before = backend.requests.get();
      awaitRequestsPerCaller(REQUESTS_EACH);
      assertEquals(before, backend.requests.get(), backend.id + " was sent requests: " + response);
      assertEquals(List.of(), List.copyOf(violations));

      drained = "";
      send(drain(backend).DELETE());
      awaitRequests(backend, "after its drain was cancelled");
    }
    assertEquals(List.of(), List.copyOf(violations));
  }

  private void awaitRequests(Backend backend, String when) throws Exception {
    long before = backend.requests.get();
    Await.until(backend.id + " is sent requests " + when, () -> backend.requests.get() > before);
  }

  /** Waits until each caller has finished this many more requests. */
  private void awaitRequestsPerCaller(int requests) throws Exception {
    long[] until = callers.stream().mapToLong(caller -> caller.done.get() + requests).toArray();
    Await.until(
        requests + " requests of each caller; failed: " + violations,
        () -> {
          long[] done = callers.stream().mapToLong(caller -> caller.done.get()).toArray();
          return IntStream.range(0, done.length).allMatch(i -> done[i] >= until[i]);
        });
  }

  private Muster client(URI server) {
    Muster client = Muster.builder().server(server).namespace("shop").build();
    toClose.add(client);
    return client;
  }

  /** A real timer would abandon the request to unsubscribe if the machine paused for a second. */
  private Muster clientWithoutTimers() {
    Muster client =
        Muster.builder()
            .server(node.uri())
            .namespace("shop")
            .connectTimeout(Duration.ofMinutes(1))
            .closeTimeout(Duration.ofMinutes(1))
            .with(new ManualTimer(), new FixedRandom(0.5))
            .build();
    toClose.add(client);
    return client;
  }

  private HttpRequest.Builder drain(Backend backend) {
    String path = "/api/v1/namespaces/shop/services/web/instances/" + backend.id + "/drain";
    return HttpRequest.newBuilder(node.uri().resolve(path)).timeout(Duration.ofSeconds(40));
  }

  private String send(HttpRequest.Builder request) throws Exception {
    var response = http.send(request.build(), BodyHandlers.ofString());
    assertEquals(200, response.statusCode(), response.body());
    return response.body();
  }

  private static HttpRequest.BodyPublisher noBody() {
    return HttpRequest.BodyPublishers.noBody();
  }

  /** A server that counts its requests. */
  private final class Backend {
    final String id;
    final AtomicLong requests = new AtomicLong();
    private final HttpServer server;

    Backend(String id) throws IOException {
      this.id = id;
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      ExecutorService threads = Executors.newFixedThreadPool(4);
      server.setExecutor(threads);
      server.createContext(
          "/",
          exchange -> {
            requests.incrementAndGet();
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
          });
      server.start();
      toClose.add(() -> {
        server.stop(0);
        threads.shutdownNow();
      });
    }

    int port() {
      return server.getAddress().getPort();
    }
  }

  /** Repeatedly picks an instance and sends it a request. */
  private final class Caller extends Thread {
    final AtomicLong done = new AtomicLong();
    private final ServiceWatch watch;

    Caller(ServiceWatch watch) {
      this.watch = watch;
      setDaemon(true);
    }

    @Override
    public void run() {
      while (!ended) {
        // Read before picking, so that the pick follows the confirmation.
        String forbidden = drained;
        Instance instance = watch.instances().pick(ThreadLocalRandom.current()).orElseThrow();
        if (instance.id().equals(forbidden)) {
          violations.add(forbidden + " was picked after its drain was confirmed");
        }
        URI uri = URI.create("http://" + instance.address() + ":" + instance.port() + "/");
        try {
          int status =
              http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.discarding())
                  .statusCode();
          assertEquals(204, status);
        } catch (Exception | AssertionError failed) {
          violations.add(instance.id() + " did not respond: " + failed);
        }
        done.incrementAndGet();
      }
    }
  }
}
