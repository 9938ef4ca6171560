package dev.muster.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/** A closed-loop load generator that uses the official ZooKeeper client. */
final class ZooKeeperLoad implements AutoCloseable {
  static final String ROOT = "/bench";

  private static final int SESSION_MILLIS = 30_000;
  private static final int NODES = 1_000;
  private static final byte[] DATA = new byte[100];
  private static final AtomicLong NAMES = new AtomicLong();

  private final List<ZooKeeper> clients = new ArrayList<>();
  private final List<String> addresses;

  /** The operation to repeat. */
  enum Work {
    CREATE("create"),
    SET("setData"),
    GET("getData"),
    MIXED("90 % getData, 10 % setData"),
    SESSIONS("session with an ephemeral node");

    final String title;

    Work(String title) {
      this.title = title;
    }
  }

  /**
   * The result of a run.
   *
   * @param failed the number of error responses
   */
  record Result(double perSecond, Latencies latencies, long failed) {}

  /** Connects to the servers round-robin and creates any missing test znodes. */
  ZooKeeperLoad(List<String> addresses, int connections) throws Exception {
    this.addresses = addresses;
    for (int i = 0; i < connections; i++) {
      clients.add(connect(addresses.get(i % addresses.size())));
    }
    create(ROOT);
    CountDownLatch created = new CountDownLatch(NODES);
    for (int i = 0; i < NODES; i++) {
      clients
          .get(0)
          .create(
              node(i),
              DATA,
              Ids.OPEN_ACL_UNSAFE,
              CreateMode.PERSISTENT,
              (code, path, context, name) -> created.countDown(),
              null);
    }
    created.await();
  }

  /** Connects and waits until the server has established the session. */
  static ZooKeeper connect(String address) throws Exception {
    CountDownLatch connected = new CountDownLatch(1);
    ZooKeeper client =
        new ZooKeeper(
            address,
            SESSION_MILLIS,
            event -> {
              if (event.getState() == KeeperState.SyncConnected) {
                connected.countDown();
              }
            });
    if (!connected.await(60, TimeUnit.SECONDS)) {
      client.close();
      throw new IOException(address + " did not accept a session");
    }
    return client;
  }

  private void create(String path) throws Exception {
    try {
      clients.get(0).create(path, DATA, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    } catch (KeeperException.NodeExistsException alreadyExists) {
      // An earlier run created it.
    }
  }

  /** Keeps the given number of requests in flight on each connection for the duration. */
  Result run(Work work, int inFlight, Duration duration) throws InterruptedException {
    long start = System.nanoTime();
    long end = start + duration.toNanos();
    List<RequestLoop> lanes = new ArrayList<>();
    CountDownLatch ended = new CountDownLatch(clients.size() * inFlight);
    for (ZooKeeper client : clients) {
      // A connection's callbacks run on one thread, so its requests can share the samples.
      Latencies latencies = new Latencies();
      for (int i = 0; i < inFlight; i++) {
        lanes.add(new RequestLoop(client, latencies, work, end, ended));
      }
    }
    lanes.forEach(RequestLoop::next);
    ended.await();
    double seconds = (System.nanoTime() - start) / 1e9;
    Latencies all = new Latencies();
    lanes.stream().map(lane -> lane.latencies).distinct().forEach(all::addAll);
    return new Result(
        all.count() / seconds, all, lanes.stream().mapToLong(lane -> lane.failed).sum());
  }

  /**
   * Repeatedly opens a session, creates an ephemeral znode and closes the session. Uses threads,
   * because the client has no asynchronous API for this.
   */
  Result sessions(int threads, Duration duration) throws InterruptedException {
    long start = System.nanoTime();
    long end = start + duration.toNanos();
    Latencies all = new Latencies();
    AtomicLong failed = new AtomicLong();
    List<Thread> running = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      String address = addresses.get(i % addresses.size());
      Thread thread =
          new Thread(() -> {
            while (System.nanoTime() < end) {
              long began = System.nanoTime();
              try {
                session(address);
              } catch (Exception e) {
                failed.incrementAndGet();
              }
              synchronized (all) {
                all.add(System.nanoTime() - began);
              }
            }
          });
      thread.start();
      running.add(thread);
    }
    for (Thread thread : running) {
      thread.join();
    }
    return new Result(all.count() / ((System.nanoTime() - start) / 1e9), all, failed.get());
  }

  private static void session(String address) throws Exception {
    ZooKeeper session = connect(address);
    try {
      session.create(name(), DATA, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    } finally {
      session.close();
    }
  }

  static String node(long number) {
    return ROOT + "/node-" + number % NODES;
  }

  private static String name() {
    return ROOT + "/new-" + NAMES.incrementAndGet();
  }

  @Override
  public void close() {
    try {
      for (ZooKeeper client : clients) {
        client.close();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Sends requests one at a time. */
  private static final class RequestLoop
      implements AsyncCallback.StringCallback,
          AsyncCallback.StatCallback,
          AsyncCallback.DataCallback {
    private final ZooKeeper client;
    private final Latencies latencies;
    private final Work work;
    private final long endNanos;
    private final CountDownLatch ended;
    private long number = NAMES.incrementAndGet() * 7;
    private long sentNanos;
    private long failed;

    private RequestLoop(
        ZooKeeper client, Latencies latencies, Work work, long endNanos, CountDownLatch ended) {
      this.client = client;
      this.latencies = latencies;
      this.work = work;
      this.endNanos = endNanos;
      this.ended = ended;
    }

    private void next() {
      sentNanos = System.nanoTime();
      if (sentNanos >= endNanos) {
        ended.countDown();
        return;
      }
      number++;
      if (work == Work.CREATE) {
        client.create(name(), DATA, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT, this, null);
      } else if (work == Work.SET || (work == Work.MIXED && number % 10 == 0)) {
        client.setData(node(number), DATA, -1, this, null);
      } else {
        client.getData(node(number), false, this, null);
      }
    }

    private void onResponse(int code) {
      latencies.add(System.nanoTime() - sentNanos);
      failed += code == 0 ? 0 : 1;
      next();
    }

    @Override
    public void processResult(int code, String path, Object context, String name) {
      onResponse(code);
    }

    @Override
    public void processResult(
        int code, String path, Object context, org.apache.zookeeper.data.Stat stat) {
      onResponse(code);
    }

    @Override
    public void processResult(
        int code, String path, Object context, byte[] data, org.apache.zookeeper.data.Stat stat) {
      onResponse(code);
    }
  }
}
