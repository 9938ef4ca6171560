package dev.muster.boot;

import dev.muster.audit.Journal;
import dev.muster.audit.Outbox;
import dev.muster.config.history.EvictingLedger;
import dev.muster.config.history.HistoryReaper;
import dev.muster.config.review.ScheduledRequests;
import dev.muster.config.rollout.RolloutProgress;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Rewrapping;
import dev.muster.config.secret.Secrets;
import dev.muster.coordination.sync.Successions;
import dev.muster.core.Limits;
import dev.muster.discovery.CriticalReaper;
import dev.muster.discovery.InstanceKey;
import dev.muster.discovery.Leases;
import dev.muster.discovery.OverrideReaper;
import dev.muster.discovery.Verdicts;
import dev.muster.duty.Duties;
import dev.muster.duty.HeartbeatRelay;
import dev.muster.duty.Heartbeats;
import dev.muster.duty.NodeReaper;
import dev.muster.duty.ReportingLedger;
import dev.muster.duty.SessionExpiry;
import dev.muster.ledger.ClusterMembership;
import dev.muster.ledger.Ledger;
import dev.muster.ledger.LedgerListener;
import dev.muster.ledger.Peers;
import dev.muster.memory.Heap;
import dev.muster.observe.LeaseMeters;
import dev.muster.raft.DataDirectory;
import dev.muster.raft.RaftConfig;
import dev.muster.raft.RaftLedger;
import dev.muster.raft.log.LogOptions;
import dev.muster.service.agent.NodeCheckPropagation;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.service.kv.SessionReaper;
import dev.muster.service.znode.EnsembleConfig;
import dev.muster.service.znode.ZnodeSessions;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.runtime.Quarkus;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.Typed;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jboss.logging.Logger;

/** Makes the replicated log, what the leader does unasked, and the way of heartbeats to it. */
class LedgerProducer {
  private static final Logger LOG = Logger.getLogger("muster");

  /** Lets a node respond to the request for its own removal before it exits. */
  private static final long EXIT_DELAY_SECONDS = 2;

  /** This node of the cluster: its ledger and its duties, which begin and end together. */
  static final class ClusterNode {
    final RaftLedger ledger;
    final EvictingLedger store;
    final ReportingLedger leaderTasks;
    final HeartbeatRelay heartbeats;
    final Leases leases;
    final Duties duties;

    ClusterNode(
        RaftLedger raft,
        MusterConfig.ZooKeeper zookeeper,
        MasterKeys masterKeys,
        Supplier<Journal> journal) {
      this.ledger = raft;
      this.store = new EvictingLedger(raft, ForkJoinPool.commonPool());
      this.leaderTasks = new ReportingLedger(store, System::nanoTime);
      Ledger ledger = leaderTasks;
      this.leases =
          new Leases(
              ledger, new Verdicts(ledger, System::currentTimeMillis), System::currentTimeMillis);
      SessionExpiry expiry =
          new SessionExpiry(ledger, leases, ZnodeSessions.expiryGranularity(zookeeper.tick()));
      this.heartbeats = new HeartbeatRelay(raft, raft.peers(), expiry);
      this.duties =
          new Duties(
              ledger,
              List.of(
                  leases, // before what tells it of sessions
                  expiry,
                  new Successions(ledger),
                  new SessionReaper(ledger),
                  new NodeCheckPropagation(ledger),
                  new EnsembleConfig(ledger, () -> ledger.status().members()),
                  new CriticalReaper(ledger, System::currentTimeMillis),
                  new OverrideReaper(ledger),
                  new NodeReaper(
                      ledger,
                      path -> path.isAtOrUnder(InstanceKey.SERVICES),
                      zookeeper.containerGrace().toMillis(),
                      System::currentTimeMillis),
                  new HistoryReaper(ledger, System::currentTimeMillis),
                  new RolloutProgress(
                      ledger,
                      new RegisteredInstances(),
                      System::currentTimeMillis,
                      attempt -> {
                        var unused = journal.get().record(attempt); // it logs what fails
                      }),
                  new Rewrapping(ledger, masterKeys),
                  new ScheduledRequests(
                      ledger,
                      new Secrets(masterKeys),
                      System::currentTimeMillis,
                      () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime())),
                  new Outbox(ledger, acts -> journal.get().keep(acts)))); // after what fills it
      heartbeats.start();
      duties.start();
    }

    void close() {
      duties.close();
      ledger.close();
    }
  }

  @Produces
  @Singleton
  ClusterNode node(
      MusterConfig config,
      LedgerListener listener,
      MeterRegistry registry,
      MasterKeys masterKeys,
      Instance<Journal> journal) { // which is made after this, and needs it
    RaftConfig raft;
    try {
      raft = ClusterMembers.raftConfig(config);
    } catch (IllegalArgumentException wrong) {
      throw StartFailures.wrongConfiguration(wrong);
    }
    Duration containerGrace = config.zookeeper().containerGrace();
    if (containerGrace.isNegative()) {
      throw StartFailures.wrongConfiguration(
          new IllegalArgumentException(
              "muster.zookeeper.container-grace must not be negative, but is " + containerGrace));
    }
    long capacityBytes = config.data().capacityBytes().orElse(Heap.DATA_BYTES);
    if (capacityBytes < Limits.DATA_BUDGET_BYTES_MIN
        || capacityBytes > Runtime.getRuntime().maxMemory()) {
      throw StartFailures.wrongConfiguration(
          new IllegalArgumentException(
              "muster.data.capacity-bytes must be between 1 MiB and the heap size, but is "
                  + capacityBytes));
    }
    Exposure.of(ConfigProvider.getConfig(), config); // before it takes part in anything
    Exposure.ofMembers(raft, config);
    FreePorts.checkHttp(ConfigProvider.getConfig());
    FreePorts.checkRaft(raft);
    LOG.infof(
        "%s: data in %s, %s",
        raft.raftId(),
        raft.directory().toAbsolutePath(),
        raft.hasClusterPort() ? "members " + raft.members() : "single-node cluster");
    try {
      DataDirectory.create(config.data().dir());
      ClusterNode node =
          new ClusterNode(
              RaftLedger.start(
                  raft,
                  LogOptions.defaults().withFsyncListener(listener::forced),
                  config.request().timeout(),
                  listener,
                  new ProcessHalt(),
                  capacityBytes),
              config.zookeeper(),
              masterKeys,
              journal::get);
      LeaseMeters.gauges(registry, node.leases);
      CapacityMeters.register(registry, node.store, node.leaderTasks);
      var unused = node.ledger.removed().thenRun(LedgerProducer::exitAfterRemoval);
      return node;
    } catch (Exception failed) {
      throw StartFailures.ofNode(
          failed, raft.directory().toAbsolutePath(), raft.bindAddress() + ":" + raft.port());
    }
  }

  private static void exitAfterRemoval() {
    LOG.info("This node was removed from the cluster and is shutting down");
    CompletableFuture.delayedExecutor(EXIT_DELAY_SECONDS, TimeUnit.SECONDS)
        .execute(() -> Quarkus.asyncExit(0));
  }

  void close(@Disposes ClusterNode node) {
    node.close();
  }

  @Produces
  @Singleton
  @Typed(Ledger.class)
  Ledger ledger(ClusterNode node) {
    return node.store;
  }

  @Produces
  @ApplicationScoped
  ClusterMembership membership(ClusterNode node) {
    return node.ledger.membership();
  }

  @Produces
  @Singleton
  @Typed(Peers.class)
  Peers peers(ClusterNode node) {
    return node.ledger.peers();
  }

  @Produces
  @Singleton
  @Typed(Heartbeats.class)
  HeartbeatRelay heartbeats(ClusterNode node) {
    return node.heartbeats;
  }
}
