package dev.muster.boot.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.bridge.follow.RegionLag;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.health.probe.Prober;
import dev.muster.discovery.health.runner.CheckRunner;
import dev.muster.discovery.health.runner.ClusterPeerProbes;
import dev.muster.discovery.protection.LeaseMonitor;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.memory.SocketBudget;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ClusterStatus.Member;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.UnavailableException.Outcome;
import dev.muster.store.replicated.peer.MemoryPeers;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.Scope;
import dev.muster.supervision.controller.AutomaticRollback;
import dev.muster.webhook.Dispatcher;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheus.PrometheusConfig;
import io.micrometer.prometheus.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StoreMetricsTest {
  private final LocalStore state = new LocalStore(System::currentTimeMillis, Runnable::run);
  private final StubStatusStore store = new StubStatusStore(state);
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

  @AfterEach
  void close() {
    state.close();
  }

  private double gauge(String name) {
    return registry.get(name).gauge().value();
  }

  private double lag(String member) {
    return registry.get("muster.member.lag").tag("member", member).gauge().value();
  }

  @Test
  void gaugesReflectState() {
    var unused = new StoreMetrics(registry, store, () -> 0);
    assertEquals(0, gauge("muster.revision"));
    assertEquals(1, gauge("muster.tree.nodes"), "the root");
    double emptyBytes = gauge("muster.tree.bytes");
    submit(new Command.OpenSession(1, 5_000, "me", Bytes.EMPTY));
    submit(
        new Command.Transact(
            List.of(),
            List.of(new Change.Put(Path.of("/k"), Bytes.utf8("v"), Change.attributes(Map.of())))));
    submit(new Command.SetDataBudget(2 << 20));
    State local = state.local();
    assertEquals(3, gauge("muster.revision"));
    assertEquals((double) local.applied(), gauge("muster.applied"));
    assertEquals(2, gauge("muster.tree.nodes"));
    assertEquals((double) local.tree().root().subtreeBytes(), gauge("muster.tree.bytes"));
    assertTrue(gauge("muster.tree.bytes") > emptyBytes);
    assertEquals(2 << 20, gauge("muster.tree.budget.bytes"));
    assertEquals(1, gauge("muster.sessions"));
    CompletableFuture<Changes> watch = store.changes(Scope.NODE, Path.of("/k"), 9);
    assertEquals(1, gauge("muster.watchers.parked"));
    watch.cancel(false);
    assertEquals(0, gauge("muster.watchers.parked"));
  }

  @Test
  void gaugesReflectClusterStatus() {
    var unused = new StoreMetrics(registry, store, () -> 0);
    assertEquals(0, gauge("muster.leader"));
    assertEquals(0, gauge("muster.ready"));
    assertEquals(70, gauge("muster.committed"));
    assertEquals(1_000, gauge("muster.log.bytes"));
    assertEquals(500, gauge("muster.snapshot.bytes"));
    assertEquals(Double.NaN, lag("n2"), "only the leader knows the lag");
    store.leader = "n1";
    store.lag = 5L;
    assertEquals(1, gauge("muster.leader"));
    assertEquals(1, gauge("muster.ready"));
    assertEquals(5, lag("n2"));
  }

  @Test
  void reportsClockLagOnlyWhenBehind() {
    var unused = new StoreMetrics(registry, store, () -> 0);
    assertEquals(0, gauge("muster.clock.behind.seconds"), "the clock is ahead of an empty state");
    try (LocalStore ahead =
        new LocalStore(() -> System.currentTimeMillis() + 600_000, Runnable::run)) {
      SimpleMeterRegistry otherRegistry = new SimpleMeterRegistry();
      var unusedToo = new StoreMetrics(otherRegistry, new StubStatusStore(ahead), () -> 0);
      var done = ahead.submit(new Command.SetDataBudget(2 << 20));
      assertTrue(done.isDone());
      double behind = otherRegistry.get("muster.clock.behind.seconds").gauge().value();
      assertTrue(behind > 500 && behind <= 600, behind + " s");
    }
  }

  @Test
  @SuppressWarnings("deprecation") // Quarkus' extension still uses this registry.
  void documentedMetricsExist() throws IOException {
    PrometheusMeterRegistry prometheus = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    register(prometheus);
    String scraped = prometheus.scrape();
    String page = Files.readString(java.nio.file.Path.of("docs/operations/monitoring.md"));
    TreeSet<String> documented = new TreeSet<>();
    Pattern.compile("`(muster_[a-z_]+)`")
        .matcher(page)
        .results()
        .forEach(match -> documented.add(match.group(1)));
    assertTrue(documented.size() >= 10, documented.toString());
    documented.remove("muster_dns_queries_total"); // See DnsProducerTest.
    documented.remove("muster_requests_limited_total"); // See AccessResourceTest.
    documented.remove("muster_history_evictions_total"); // See FullClusterIT.
    documented.remove("muster_leader_task_rejections_total"); // See FullClusterIT.
    documented.removeIf(name -> name.startsWith("muster_clients_")); // See OverloadIT.
    documented.remove("muster_instances_registered"); // See LibraryMetricsTest.
    documented.remove("muster_nacos_connections"); // See NacosGrpcTest.
    documented.removeIf(name -> name.startsWith("muster_problems")); // See MonitoringIT.
    documented.removeIf(name -> name.startsWith("muster_zookeeper_")); // See ZooKeeperProducerTest.
    for (String name : documented) {
      assertTrue(
          Pattern.compile("(?m)^" + name + "(_count|_sum)?[ {]").matcher(scraped).find(),
          name + " is documented but not exported:\n" + scraped);
    }
  }

  private void register(MeterRegistry target) {
    var unused = new StoreMetrics(target, store, () -> 0);
    CommandMetrics commands = new CommandMetrics(target);
    commands.onReply(new Command.SetDataBudget(1), new Reply.Done(1, List.of()), 1);
    commands.onUnavailable(Outcome.UNKNOWN);
    InstanceStatusWriter statusWriter = new InstanceStatusWriter(store, () -> 0);
    ProtectionMetrics.registerGauges(target, new LeaseMonitor(store, statusWriter, () -> 0));
    BridgeMetrics.register(target, store, new RegionLag(store, new MemoryPeers("local")));
    NotificationMetrics.register(
        target, store, new Dispatcher(store, (at, webhook, delivery) -> new CompletableFuture<>()));
    RolloutMetrics.register(
        target, store, new AutomaticRollback(store, new Secrets(MasterKeys.NONE)));
    CheckMetrics checks = new CheckMetrics(target);
    checks.probed("http", "passing", 1);
    try (CheckRunner runner =
        new CheckRunner(
            store,
            Prober.NONE,
            statusWriter,
            new ClusterPeerProbes(new MemoryPeers("n1")),
            checks,
            new SocketBudget(0),
            () -> 0,
            () -> 0)) {
      CheckMetrics.registerGauges(target, runner);
    }
  }

  private void submit(Command command) {
    assertTrue(state.submit(command).join() instanceof Reply.Done);
  }

  /** A store whose cluster status the test controls. */
  private static final class StubStatusStore extends ForwardingStore {
    @Nullable String leader = "n2";
    @Nullable Long lag;

    StubStatusStore(ReplicatedStore state) {
      super(state);
    }

    @Override
    public ClusterStatus status() {
      return new ClusterStatus(
          "n1",
          leader,
          1,
          70,
          60,
          1_000,
          500,
          "n1".equals(leader),
          List.of(new Member("n1", true, 0L), new Member("n2", true, lag)));
    }
  }
}
