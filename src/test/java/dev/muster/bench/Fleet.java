package dev.muster.bench;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.muster.cluster.Await;
import io.netty.channel.EventLoop;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Simulated processes on one event loop. Other threads use {@link #read} and {@link #await}. */
final class Fleet implements AutoCloseable {
  static final int APPLICATIONS = 100;

  /** The fleet starts like a rolling deployment, with this many processes at a time. */
  private static final int STARTING_MAX = 100;

  int applications = APPLICATIONS;
  final EventLoop loop = new NioEventLoopGroup(1).next();
  final List<URI> servers;
  final @Nullable SslContext tls;
  final List<SimulatedProcess> processes = new ArrayList<>();

  /** Counts of new connections and failed requests. */
  final Map<String, Long> events = new TreeMap<>();

  /** The bytes of all responses but those to heartbeats. */
  long receivedBytes;

  /** How many more sockets may be open. The benchmark's own probes need file descriptors too. */
  long freeSockets =
      ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
              .getMaxFileDescriptorCount()
          - 1_500;

  /** The application of each process that was sent a configuration that it had already. */
  final List<String> repeats = new ArrayList<>();

  /** The requests that have ended, with or without a response. */
  long requests;

  long longestGapMillis;
  long slowestRenewalMillis;
  int lostLeases;

  /** Is also set if a heartbeat has revived the instance before its removal. */
  volatile boolean hasLeaseExpired;

  /** Counts the processes that get a new list of instances, while a benchmark changes them all. */
  volatile @Nullable CountDownLatch instanceChange;

  /** Retries and heartbeats wait for this, so that they take no CPU time from a starting server. */
  volatile CompletableFuture<?> serverUp = CompletableFuture.completedFuture(null);

  /** Whether the heartbeats of Java clients carry request counts. */
  volatile boolean sendsCounts;

  volatile @Nullable Throwable failure;
  private final Map<Integer, CountDownLatch> deliveries = new ConcurrentHashMap<>();

  Fleet(URI server) throws IOException {
    this(List.of(server));
  }

  /** Creates an empty fleet. It skips the check of the certificate, which costs only the client. */
  Fleet(List<URI> servers) throws IOException {
    this.servers = servers;
    tls =
        servers.get(0).getScheme().equals("https")
            ? SslContextBuilder.forClient()
                .sslProvider(SslProvider.OPENSSL_REFCNT)
                .protocols("TLSv1.3")
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .build()
            : null;
  }

  Future<?> after(long millis, Runnable task) {
    return loop.schedule(task, millis, TimeUnit.MILLISECONDS);
  }

  void count(String event) {
    events.merge(event, 1L, Long::sum);
  }

  /**
   * All processes register before any watches, so only an expired lease is an unexpected change.
   */
  void onInstancesChanged() {
    CountDownLatch expected = instanceChange;
    if (expected == null) {
      hasLeaseExpired = true;
    } else {
      expected.countDown();
    }
  }

  /** Returns the latch that each process counts down when it gets a version of the shared file. */
  CountDownLatch delivery(int version) {
    return delivery(version, processes.size());
  }

  /** Like {@link #delivery(int)}, for a file that only some read. Call it before the write. */
  CountDownLatch delivery(int version, int readers) {
    return deliveries.computeIfAbsent(version, first -> new CountDownLatch(readers));
  }

  /** Returns the longest time that a heartbeat has taken since the last call. */
  long takeSlowestRenewalMillis() {
    return read(() -> {
      long slowest = slowestRenewalMillis;
      slowestRenewalMillis = 0;
      return slowest;
    });
  }

  <T> T read(Callable<T> reader) {
    return loop.submit(reader).syncUninterruptibly().getNow();
  }

  /** Registers all processes, and then lets them read and watch. */
  void start() {
    register();
    load();
  }

  void register() {
    roll(SimulatedProcess::register);
    await("all are registered", process -> process.renewedMillis != 0);
  }

  void load() {
    roll(SimulatedProcess::load);
    await("all watch", SimulatedProcess::isSettled);
  }

  private void roll(BiConsumer<SimulatedProcess, Runnable> step) {
    Iterator<SimulatedProcess> pending = processes.iterator();
    Runnable next =
        new Runnable() {
          @Override
          public void run() {
            if (pending.hasNext()) {
              step.accept(pending.next(), this);
            }
          }
        };
    for (int i = 0; i < STARTING_MAX; i++) {
      loop.execute(next);
    }
  }

  /** Waits until each process has met the condition once. */
  void await(String description, Predicate<SimulatedProcess> condition) {
    List<SimulatedProcess> pending = new ArrayList<>(processes);
    AtomicInteger polls = new AtomicInteger();
    Await.that(description)
        .atMost(Duration.ofSeconds(Long.getLong("bench.seconds", 180)))
        .pollInterval(Duration.ofMillis(100))
        .until(() ->
            read(() -> {
              pending.removeIf(condition);
              if (polls.incrementAndGet() % 50 == 0) {
                System.err.printf("  %d left until %s: %s%n", pending.size(), description, events);
              }
              return pending.isEmpty() || failure != null;
            }));
    if (failure != null) {
      throw new AssertionError("A process has failed", failure);
    }
  }

  @Override
  public void close() {
    serverUp = new CompletableFuture<>();
    loop.parent().shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
  }
}
