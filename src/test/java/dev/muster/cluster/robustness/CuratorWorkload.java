package dev.muster.cluster.robustness;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.cluster.Await;
import dev.muster.cluster.MusterCluster;
import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.Nemesis.Fault;
import dev.muster.cluster.ZooKeeperRoute;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.nodes.PersistentNode;
import org.apache.curator.retry.RetryForever;
import org.apache.curator.x.async.AsyncCuratorFramework;
import org.apache.curator.x.async.api.CreateOption;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceInstance;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * Runs a Curator client on each node. Their sessions, ephemeral nodes and watches must survive
 * every fault, a mutex must stay exclusive, and the other recipes must go on working.
 */
final class CuratorWorkload extends RoundWorkload {
  /** Outlasts a restart of all nodes, because the client would give its session up by itself. */
  static final Duration SESSION = ClusterClient.RECOVERS_WITHIN;

  /** The clients would log a stack trace for each attempt to connect. */
  private static final Logger CLIENT_LOG = Logger.getLogger("org.apache");

  private final MusterCluster cluster;
  private final List<CuratorFramework> curators = new ArrayList<>();
  private final List<Long> sessions = new ArrayList<>();
  private final List<LeaderLatch> latches = new ArrayList<>();
  private CuratorCache cache;
  private PersistentNode kept;
  private ServiceDiscovery<Void> provider;
  private ServiceDiscovery<Void> consumer;
  private ServiceInstance<Void> instance;
  private CompletableFuture<Void> watch;
  private int faults;

  CuratorWorkload(ClusterClient client, MusterCluster cluster) {
    super(client);
    this.cluster = cluster;
  }

  @Override
  void prepare() throws Exception {
    CLIENT_LOG.setLevel(Level.OFF);
    for (MusterProcess node : cluster.nodes()) {
      CuratorFramework curator = connect(node);
      curator.create().withMode(CreateMode.EPHEMERAL).forPath("/alive-" + curators.size());
      sessions.add(curator.getZookeeperClient().getZooKeeper().getSessionId());
      curators.add(curator);
      latches.add(new LeaderLatch(curator, "/latch"));
      latches.getLast().start();
    }
    CuratorFramework first = curators.getFirst();
    first.create().creatingParentsIfNeeded().forPath("/cached/value");
    cache = CuratorCache.build(first, "/cached");
    cache.start();
    kept = new PersistentNode(first, CreateMode.EPHEMERAL, false, "/kept", new byte[0]);
    kept.start();
    provider = discovery(first);
    consumer = discovery(curators.getLast());
    instance = ServiceInstance.<Void>builder().name("pay").address("10.0.0.1").port(80).build();
    provider.registerService(instance);
  }

  /** All clients compete for the mutex once. */
  @Override
  void play(int round) throws Exception {
    List<Future<Void>> turns = new ArrayList<>();
    for (CuratorFramework curator : curators) {
      byte[] holder = (round + "-" + turns.size()).getBytes(UTF_8);
      FutureTask<Void> turn = new FutureTask<>(() -> holdMutex(curator, holder));
      Thread.ofPlatform().daemon().start(turn);
      turns.add(turn);
    }
    for (Future<Void> turn : turns) {
      turn.get();
    }
  }

  private Void holdMutex(CuratorFramework curator, byte[] holder) throws Exception {
    InterProcessMutex mutex = new InterProcessMutex(curator, "/mutex/lock");
    mutex.acquire();
    // Fails if another client holds the mutex too.
    curator.create().idempotent().forPath("/mutex/holder", holder);
    client.rest();
    curator.delete().idempotent().forPath("/mutex/holder");
    mutex.release();
    return null;
  }

  @Override
  public void beforeFault(Fault fault) throws Exception {
    CompletableFuture<Void> fired = new CompletableFuture<>();
    Watcher watcher =
        event -> {
          if (event.getType() == EventType.NodeDataChanged) {
            fired.complete(null);
          }
        };
    curators
        .get(faults++ % curators.size())
        .getData()
        .usingWatcher(watcher)
        .forPath("/cached/value");
    watch = fired;
  }

  @Override
  void checkRecovery(Fault fault) throws Exception {
    CuratorFramework other = curators.getLast();
    String value = faults + " " + fault;
    AsyncCuratorFramework.wrap(other)
        .create()
        .withOptions(Set.of(CreateOption.setDataIfExists))
        .forPath("/cached/value", value.getBytes(UTF_8))
        .toCompletableFuture()
        .get(SESSION.toSeconds(), TimeUnit.SECONDS);
    await("the watch fires", watch::isDone);
    await(
        "the cache is updated",
        () -> new String(cache.get("/cached/value").orElseThrow().getData(), UTF_8).equals(value));
    other.delete().idempotent().forPath("/kept");
    await("the node is recreated", () -> other.checkExists().forPath("/kept") != null);
    await("one latch leads", () -> leaders().size() == 1);
    await("the instance is listed", () -> List.of(instance).equals(listed()));
  }

  @Override
  void settle() throws Exception {
    await("one latch leads", () -> leaders().size() == 1);
    LeaderLatch leader = leaders().getFirst();
    leader.close();
    latches.remove(leader);
    await("another latch leads", () -> leaders().size() == 1);
    kept.close();
    provider.unregisterService(instance);
    await("the instance is removed", () -> listed().isEmpty());
  }

  @Override
  public List<String> violations() throws Exception {
    List<String> violations = new ArrayList<>();
    for (int i = 0; i < curators.size(); i++) {
      Stat stat = curators.get(i).checkExists().forPath("/alive-" + i);
      long session = curators.get(i).getZookeeperClient().getZooKeeper().getSessionId();
      if (stat == null || stat.getEphemeralOwner() != session || session != sessions.get(i)) {
        violations.add("client " + i + " has lost its session or its ephemeral node");
      }
    }
    return violations;
  }

  @Override
  public boolean breakGuarantee() throws Exception {
    curators.getLast().delete().forPath("/alive-0");
    return true;
  }

  private List<LeaderLatch> leaders() {
    return latches.stream().filter(LeaderLatch::hasLeadership).toList();
  }

  private List<ServiceInstance<Void>> listed() throws Exception {
    return List.copyOf(consumer.queryForInstances(instance.getName()));
  }

  private static void await(String description, Callable<Boolean> condition) {
    Await.until(ClusterClient.RECOVERS_WITHIN, () -> description, condition);
  }

  /** Starts a client that tries this node first and retries forever. */
  private CuratorFramework connect(MusterProcess node) {
    ZooKeeperRoute route = new ZooKeeperRoute(cluster, node);
    CuratorFramework curator =
        CuratorFrameworkFactory.builder()
            .connectString("by.route")
            .ensembleTracker(false)
            .zookeeperFactory((_, timeoutMillis, watcher, readOnly) ->
                new ZooKeeper("by.route", timeoutMillis, watcher, readOnly, route))
            .sessionTimeoutMs((int) SESSION.toMillis())
            .retryPolicy(new RetryForever(100))
            .build();
    curator.start();
    return curator;
  }

  private ServiceDiscovery<Void> discovery(CuratorFramework curator) throws Exception {
    ServiceDiscovery<Void> discovery =
        ServiceDiscoveryBuilder.builder(Void.class).client(curator).basePath("/discovery").build();
    discovery.start();
    return discovery;
  }

  /** Closes only the clients, because a recipe would wait forever for a cluster that is down. */
  @Override
  public void close() {
    super.close();
    curators.forEach(CuratorFramework::close);
  }
}
