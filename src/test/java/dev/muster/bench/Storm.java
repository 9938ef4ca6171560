package dev.muster.bench;

import dev.muster.bench.StormApi.Call;
import dev.muster.protocol.dns.DnsLimits;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One rolling deployment of a service that has as many watchers as instances. Each change removes
 * the oldest instance or registers its replacement.
 *
 * <p>The watchers share one event loop, and decode nothing before the last change. The changes and
 * probes have another event loop. They are sent on schedule, even if earlier ones are still waiting
 * for a response.
 */
final class Storm implements AutoCloseable {
  static final String HOST = "127.0.0.1";
  static final int APPLICATIONS = 10;
  private static final int CHANGES = 100;

  /** A watcher that cannot wait for changes polls once in this many changes. */
  private static final int CHANGES_PER_POLL = 10;

  private static final int PROBES_PER_CHANGE = 2;
  private static final int SETUP_BATCH = 50;
  private static final int SETUP_SECONDS = 60;
  private static final int LIMIT_SECONDS = Integer.getInteger("bench.limit-seconds", 40);
  private static final AtomicInteger RUNS = new AtomicInteger();

  /** A running server. The ports that it does not have are 0. */
  record Server(
      String name,
      ProcessHandle process,
      int httpPort,
      int nacosPort,
      int zooKeeperPort,
      int dnsPort) {}

  /**
   * What happened from the first change until every watcher had the final state, or until the time
   * limit.
   *
   * @param bytes the size of the responses and pushes to the watchers, without HTTP headers
   * @param behind the watchers that did not have the final state at the time limit
   */
  record Result(
      double seconds,
      double cpuSeconds,
      long bytes,
      long responses,
      double readMillis,
      double heartbeatMillis,
      int behind) {}

  final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
  final Server server;
  final String service = "storm" + RUNS.incrementAndGet();

  private final Vertx control = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
  private final HttpClient http;
  private final StormProtocol protocol;
  private final int size;
  private final int watchers;
  private final long periodMillis;
  private final BitSet instances = new BitSet();
  private final List<Object> clients = new ArrayList<>();
  private final Set<Integer> started = ConcurrentHashMap.newKeySet();
  private final Set<Integer> finished = ConcurrentHashMap.newKeySet();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong responses = new AtomicLong();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private volatile @Nullable BitSet finalState;

  Storm(Server server, StormProtocol protocol, int size, long periodMillis) {
    this.server = server;
    this.protocol = protocol;
    this.size = size;
    this.watchers = protocol == StormProtocol.NONE ? 0 : size;
    this.periodMillis = periodMillis;
    this.http = control.createHttpClient(clientOptions(server.httpPort()).setMaxPoolSize(200));
    vertx.exceptionHandler(this::fail);
  }

  Result run() throws Exception {
    register();
    startWatchers();
    List<ProcessHandle> processes = List.of(server.process());
    Waiters.awaitIdle(processes);
    bytes.set(0);
    responses.set(0);
    long cpuNanos = Jvm.cpuNanos(processes);
    long startNanos = System.nanoTime();
    var reads = new Probe(protocol.api.read());
    var heartbeats = new Probe(protocol.api.heartbeat());
    Future<?> deployment = deploy(startNanos);
    long leftNanos = TimeUnit.SECONDS.toNanos(LIMIT_SECONDS) - (System.nanoTime() - startNanos);
    await(
        Duration.ofNanos(leftNanos), () -> deployment.isComplete() && finished.size() == watchers);
    var result =
        new Result(
            (System.nanoTime() - startNanos) / 1e9,
            (Jvm.cpuNanos(processes) - cpuNanos) / 1e9,
            bytes.get(),
            responses.get(),
            reads.stop(),
            heartbeats.stop(),
            watchers - finished.size());
    join(vertx.close());
    if (protocol != StormProtocol.EFFECTIVE && result.behind == 0) {
      sendAll(
          instances.stream().mapToObj(serial -> protocol.api.deregister(service, serial)).toList());
    }
    return result;
  }

  private void register() throws Exception {
    instances.set(0, size);
    sendAll(protocol.api.prepare());
    if (protocol == StormProtocol.EFFECTIVE) {
      sendAll(
          IntStream.range(0, APPLICATIONS).mapToObj(i -> item("app" + i, "name=app" + i)).toList());
      sendAll(List.of(sharedLayer()));
    } else {
      sendAll(
          instances.stream().mapToObj(serial -> protocol.api.register(service, serial)).toList());
    }
  }

  private void startWatchers() {
    for (int from = 0; from < watchers; from += SETUP_BATCH) {
      int to = Math.min(watchers, from + SETUP_BATCH);
      IntStream batch = IntStream.range(from, to);
      vertx.runOnContext(ignored -> batch.forEach(watcher -> protocol.watch(this, watcher)));
      if (!await(Duration.ofSeconds(SETUP_SECONDS), () -> started.size() == to)) {
        throw new IllegalStateException((to - started.size()) + " watchers got no first response");
      }
    }
  }

  /** Sends the changes. The last waits for the others, so that it creates the final state. */
  private Future<?> deploy(long startNanos) throws InterruptedException {
    List<Future<Void>> sent = new ArrayList<>();
    for (int i = 0; i < CHANGES - 1; i++) {
      sent.add(send(change(i)).onFailure(this::fail));
      TimeUnit.NANOSECONDS.sleep(
          startNanos + (i + 1) * periodMillis * 1_000_000 - System.nanoTime());
    }
    Call last = change(CHANGES - 1);
    return Future.all(sent)
        .compose(applied -> {
          finalState = instances;
          return send(last);
        })
        .onFailure(this::fail);
  }

  private Call change(int number) {
    boolean isRemoval = number % 2 == 0;
    int serial = number / 2 + (isRemoval ? 0 : size);
    instances.set(serial, !isRemoval);
    if (protocol == StormProtocol.EFFECTIVE) {
      return sharedLayer();
    }
    return isRemoval
        ? protocol.api.deregister(service, serial)
        : protocol.api.register(service, serial);
  }

  private Call sharedLayer() {
    return item(
        "application",
        instances.stream()
            .mapToObj(serial ->
                StormApi.id(serial) + ".url=http://" + StormApi.address(serial) + ":8080/cart\n")
            .collect(Collectors.joining()));
  }

  private static Call item(String application, String content) {
    return new Call("PUT", StormApi.NAMESPACE + "/configs/" + application + ".properties", content);
  }

  /** Counts a response that lists instances. Decodes it only if it may have the final state. */
  void onList(int watcher, long responseBytes, Supplier<BitSet> decode) {
    onOtherResponse(responseBytes);
    started.add(watcher);
    BitSet expected = finalState;
    if (expected != null && !finished.contains(watcher) && isFinal(decode.get(), expected)) {
      finished.add(watcher);
    }
  }

  /**
   * A DNS response is a sample, so it can only be checked for its size and for removed instances.
   */
  private boolean isFinal(BitSet listed, BitSet expected) {
    return protocol == StormProtocol.DNS
        ? listed.cardinality() >= Math.min(size, DnsLimits.SAMPLE_MIN)
            && listed.stream().allMatch(expected::get)
        : listed.equals(expected);
  }

  void onOtherResponse(long responseBytes) {
    bytes.addAndGet(responseBytes);
    responses.incrementAndGet();
  }

  /** Sends a request now, and then repeatedly. The watchers' polls are spread over the interval. */
  void poll(int watcher, Supplier<Future<?>> request) {
    long intervalMillis = CHANGES_PER_POLL * periodMillis;
    long untilSlotMillis =
        Math.floorMod(
            watcher * intervalMillis / watchers - System.nanoTime() / 1_000_000, intervalMillis);
    var last = new AtomicReference<Future<?>>(request.get().onFailure(this::fail));
    vertx.setPeriodic(
        1 + untilSlotMillis,
        intervalMillis,
        fired ->
            last.updateAndGet(previous ->
                previous.isComplete() ? request.get().onFailure(this::fail) : previous));
  }

  HttpClientOptions clientOptions(int port) {
    return new HttpClientOptions().setDefaultHost(HOST).setDefaultPort(port);
  }

  /** Keeps a watcher's client reachable, because Vert.x closes it otherwise. */
  void retain(Object client) {
    clients.add(client);
  }

  void fail(Throwable cause) {
    failure.compareAndSet(null, cause);
  }

  /** Returns whether the condition became true in time. Fails if a request has failed. */
  private boolean await(Duration timeout, BooleanSupplier condition) {
    long endNanos = System.nanoTime() + timeout.toNanos();
    while (failure.get() == null && !condition.getAsBoolean() && System.nanoTime() < endNanos) {
      LockSupport.parkNanos(10_000_000);
    }
    if (failure.get() != null) {
      throw new IllegalStateException(protocol + " failed on " + server.name(), failure.get());
    }
    return condition.getAsBoolean();
  }

  private void sendAll(List<Call> calls) throws Exception {
    for (int from = 0; from < calls.size(); from += SETUP_BATCH) {
      join(Future.all(calls.stream().skip(from).limit(SETUP_BATCH).map(this::send).toList()));
    }
  }

  private Future<Void> send(Call call) {
    var options =
        new RequestOptions()
            .setMethod(HttpMethod.valueOf(call.method()))
            .setURI(call.path())
            .putHeader("Accept", "application/json")
            .putHeader(
                "Content-Type", call.body().startsWith("{") ? "application/json" : "text/plain");
    return Future.future(done ->
        control.runOnContext(ignored ->
            http.request(options)
                .compose(
                    request -> request.send(call.body()).compose(response -> check(call, response)))
                .onComplete(done)));
  }

  private static Future<Void> check(Call call, HttpClientResponse response) {
    return response
        .body()
        .compose(body ->
            response.statusCode() / 100 == 2
                ? Future.succeededFuture()
                : Future.failedFuture(call.path() + ": " + response.statusCode() + " " + body));
  }

  private static void join(Future<?> future) throws Exception {
    future.toCompletionStage().toCompletableFuture().get(SETUP_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    Future.join(vertx.close(), control.close()).toCompletionStage().toCompletableFuture().join();
  }

  /** Repeats a request that has nothing to do with the service, and measures its latency. */
  private final class Probe {
    private final Latencies latencies = new Latencies();
    private final Set<Long> pendingSinceNanos = new HashSet<>();
    private final long timer;

    Probe(Call call) {
      timer = control.setPeriodic(periodMillis / PROBES_PER_CHANGE, fired -> start(call));
    }

    private synchronized void start(Call call) {
      long startNanos = System.nanoTime();
      pendingSinceNanos.add(startNanos);
      send(call).onSuccess(done -> end(startNanos)).onFailure(Storm.this::fail);
    }

    private synchronized void end(long startNanos) {
      pendingSinceNanos.remove(startNanos);
      latencies.add(System.nanoTime() - startNanos);
    }

    /** Returns the 95th percentile. A request without a response counts with its time so far. */
    synchronized double stop() {
      control.cancelTimer(timer);
      List.copyOf(pendingSinceNanos).forEach(this::end);
      return latencies.percentileMillis(95);
    }
  }
}
