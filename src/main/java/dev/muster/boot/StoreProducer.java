package dev.muster.boot;

import dev.muster.audit.AuditEntry;
import dev.muster.audit.AuditLog;
import dev.muster.audit.AuditOutbox;
import dev.muster.boot.observe.BridgeMetrics;
import dev.muster.boot.observe.CapacityMetrics;
import dev.muster.boot.observe.NotificationMetrics;
import dev.muster.boot.observe.ProtectionMetrics;
import dev.muster.boot.observe.RolloutMetrics;
import dev.muster.bridge.BridgeConnector;
import dev.muster.bridge.engine.BridgeJobs;
import dev.muster.bridge.follow.FollowJob;
import dev.muster.bridge.follow.RegionLag;
import dev.muster.compat.consul.agent.NodeCheckPropagation;
import dev.muster.compat.consul.kv.SessionReaper;
import dev.muster.compat.zookeeper.EnsembleConfig;
import dev.muster.compat.zookeeper.ZnodeSessions;
import dev.muster.concurrent.Scheduler;
import dev.muster.concurrent.Threads;
import dev.muster.config.application.process.Contacts;
import dev.muster.config.application.process.Presence;
import dev.muster.config.application.process.ProcessReaper;
import dev.muster.config.change.ChangedItems;
import dev.muster.config.change.request.ScheduledRequest;
import dev.muster.config.history.EvictingStore;
import dev.muster.config.history.HistoryReaper;
import dev.muster.config.history.UnfinishedChangeReaper;
import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.EncryptionTask;
import dev.muster.config.secret.Encryptor;
import dev.muster.config.secret.KeyRing;
import dev.muster.config.secret.MasterKeyRotation;
import dev.muster.config.secret.PendingEncryption;
import dev.muster.config.secret.Secrets;
import dev.muster.coordination.sync.HandoverTask;
import dev.muster.discovery.health.CriticalReaper;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.history.HistoryRecorder;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceLimits;
import dev.muster.discovery.protection.LeaseMonitor;
import dev.muster.discovery.registration.OverrideReaper;
import dev.muster.gitsource.SourceJob;
import dev.muster.gitsource.git.GitClient;
import dev.muster.outbound.OutboundHttp;
import dev.muster.outbound.Prometheus;
import dev.muster.protocol.http.AcceptGates;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.Limits;
import dev.muster.store.leader.HeartbeatRelay;
import dev.muster.store.leader.Heartbeats;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTasks;
import dev.muster.store.leader.Leadership;
import dev.muster.store.leader.NodeReaper;
import dev.muster.store.leader.ReportingStore;
import dev.muster.store.leader.Schedule;
import dev.muster.store.leader.SessionExpiry;
import dev.muster.store.memory.Heap;
import dev.muster.store.raft.DataDirectory;
import dev.muster.store.raft.RaftConfig;
import dev.muster.store.raft.RaftStore;
import dev.muster.store.raft.log.LogOptions;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ClusterMembership;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.StoreListener;
import dev.muster.store.replicated.peer.Peers;
import dev.muster.supervision.controller.AutomaticRollback;
import dev.muster.supervision.controller.RolloutProgress;
import dev.muster.supervision.controller.signal.MetricSource;
import dev.muster.supervision.controller.signal.Signals;
import dev.muster.supervision.restarter.RestartProgress;
import dev.muster.supervision.run.RejectionMonitor;
import dev.muster.supervision.traffic.RequestHistory;
import dev.muster.supervision.traffic.Traffic;
import dev.muster.upgrade.Upgrade;
import dev.muster.upgrade.UpgradeGate;
import dev.muster.webhook.Dispatcher;
import dev.muster.webhook.Sender;
import dev.muster.webhook.ServiceMonitor;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.arc.All;
import io.quarkus.runtime.Quarkus;
import io.quarkus.vertx.http.DomainSocketServerStart;
import io.quarkus.vertx.http.HttpServerStart;
import io.quarkus.vertx.http.HttpsServerStart;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.Typed;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jboss.logging.Logger;

/** Creates the replicated store, the leader tasks and the heartbeat relay. */
@Singleton
class StoreProducer {
  private static final Logger LOG = Logger.getLogger("muster");

  /** Lets a node respond to the request for its own removal before it exits. */
  private static final long EXIT_DELAY_SECONDS = 2;

  /** Completes when a port for clients opens. Observing that must not create the node. */
  private final CompletableFuture<Boolean> listening = new CompletableFuture<>();

  /** This node's store and leader tasks, which start and stop together. */
  static final class ClusterNode {
    private static final Executor JOB_THREADS = Threads.virtual("muster-job");

    final RaftStore raftStore;
    final EvictingStore store;
    final ReportingStore taskStore;
    final SessionExpiry expiry;
    final HeartbeatRelay heartbeats;
    final LeaseMonitor leaseMonitor;
    final Dispatcher webhooks;
    final LeaderTasks leaderTasks;
    final RegionLag regionLag;
    final AutomaticRollback rollbacks;

    final Scheduler lagExchange = new Scheduler("muster-region-lag");

    ClusterNode(
        RaftStore raft,
        Duration requestTimeout,
        MusterConfig.ZooKeeper zookeeper,
        KeyRing masterKeys,
        Supplier<GitClient> git,
        Sender webhookSender,
        BridgeConnector bridgeConnector,
        InstanceLimits instanceLimits,
        Prometheus prometheus,
        Supplier<AuditLog> auditLog,
        RequestHistory requests,
        List<PendingEncryption> plainTexts) {
      this.raftStore = raft;
      this.store =
          new EvictingStore(new UpgradeGate(raft, requestTimeout), ForkJoinPool.commonPool());

      this.taskStore = new ReportingStore(store, System::nanoTime);
      ClusterClock clock = raft.clock();
      this.leaseMonitor =
          new LeaseMonitor(taskStore, new InstanceStatusWriter(taskStore, clock::millis), clock);
      this.expiry =
          new SessionExpiry(
              taskStore, leaseMonitor, ZnodeSessions.expiryGranularity(zookeeper.tick()));
      expiry.setListening(false);
      this.heartbeats = new HeartbeatRelay(raft, raft.peers(), expiry);
      AcceptGates.INSTANCE.onBacklog(heartbeats::reportOverload);
      this.webhooks = new Dispatcher(taskStore, webhookSender);
      this.regionLag = new RegionLag(store, raft.peers());
      var secrets = new Secrets(masterKeys);
      this.rollbacks = new AutomaticRollback(taskStore, secrets);
      Executor worker = task -> Infrastructure.getDefaultWorkerPool().execute(task);
      MetricSource metrics =
          new PrometheusMetrics(store, new Credentials(secrets), prometheus, worker);
      var contacts = new Contacts(clock::monotonicMillis);

      var encryptor = new Encryptor(taskStore, masterKeys, plainTexts);
      var upgrade = new Upgrade(raft, secrets, worker);
      // Virtual threads are not time-sliced, so jobs that parse or scan much get platform threads.
      this.leaderTasks =
          new LeaderTasks(
              raft,
              upgrade::run,
              List.of(
                  upgrade,
                  leaseMonitor, // Must precede the session expiry.
                  expiry,
                  job(HandoverTask::new),
                  job(SessionReaper::new),
                  job(NodeCheckPropagation::new),
                  job(leader -> new EnsembleConfig(leader, () -> store.status().members())),
                  job(leader -> new CriticalReaper(leader, clock)),
                  job(OverrideReaper::new),
                  job(leader ->
                      new NodeReaper(
                          leader,
                          path -> path.isAtOrUnder(InstanceKey.SERVICES),
                          zookeeper.containerGrace().toMillis(),
                          clock)),
                  job(leader -> new HistoryReaper(leader, clock)),
                  job(UnfinishedChangeReaper::new),
                  new RolloutProgress(
                      taskStore,
                      new RegisteredInstances(),
                      clock,
                      entry -> {
                        // The audit log reports its own failures.
                        var _ = auditLog.get().record(withItems(entry));
                      },
                      metrics,
                      requests,
                      contacts,
                      rollbacks,
                      worker),
                  new RestartProgress(
                      taskStore,
                      new RegisteredInstances(),
                      new Signals(metrics, requests, clock),
                      contacts,
                      worker),
                  job(
                      worker,
                      leader ->
                          new ProcessReaper(
                              leader,
                              new RegisteredInstances(),
                              () -> Presence.collect(store, raft.peers()).thenApply(contacts::add),
                              expiry::silenceClockMillis)),
                  job(worker, leader -> new RejectionMonitor(leader, new RegisteredInstances())),
                  SourceJob.runner(
                      taskStore, secrets, git, clock::millis, Threads.perTask("muster-git-sync")),
                  BridgeJobs.runner(
                      taskStore,
                      bridgeConnector,
                      instanceLimits,
                      clock,
                      Threads.cachedPool("muster-bridge")),
                  FollowJob.runner(
                      taskStore,
                      secrets,
                      bridgeConnector,
                      regionLag,
                      Threads.cachedPool("muster-bridge-config")),
                  job(worker, leader -> new MasterKeyRotation(leader, masterKeys)),
                  job(worker, leader -> new EncryptionTask(leader, encryptor)),
                  job(leader -> ScheduledRequest.all(leader, secrets, clock)),
                  job(leader -> new ServiceMonitor(leader, clock)),
                  job(leader -> new HistoryRecorder(leader, clock, leaseMonitor::hasExpired)),
                  webhooks.runner(JOB_THREADS),
                  // Must come after the tasks that add audit events.
                  job(leader ->
                      new AuditOutbox(
                          leader,
                          entries ->
                              auditLog
                                  .get()
                                  .recordDurably(
                                      entries.stream().map(this::withItems).toList())))));
      heartbeats.start();
      leaderTasks.start();
      lagExchange.repeat(RegionLag.EXCHANGE_INTERVAL, regionLag::exchange);
    }

    private JobRunner job(Function<Leadership, Schedule> job) {
      return job(JOB_THREADS, job);
    }

    private JobRunner job(Executor threads, Function<Leadership, Schedule> job) {
      return new JobRunner(taskStore, threads, job);
    }

    private AuditEntry withItems(AuditEntry entry) {
      return ChangedItems.addTo(entry, store.local());
    }
  }

  @Produces
  @Singleton
  ClusterNode node(
      MusterConfig config,
      StoreListener listener,
      MeterRegistry registry,
      KeyRing masterKeys,
      Instance<GitClient> git,
      Sender webhookSender,
      BridgeConnector bridgeConnector,
      InstanceLimits instanceLimits,
      OutboundHttp http,
      @All List<PendingEncryption> plainTexts,
      Instance<Traffic> traffic,
      Instance<AuditLog> auditLog) { // Lazy: both depend on this bean.
    UnknownVariables.check(ConfigProvider.getConfig(), DataDirectory.raft(config.data().dir()));
    RaftConfig raft;
    try {
      raft = ClusterMembers.raftConfig(config, MemberAddress.SYSTEM);
    } catch (IllegalArgumentException invalid) {
      throw StartFailures.invalidConfiguration(invalid);
    }
    Duration containerGrace = config.zookeeper().containerGrace();
    if (containerGrace.isNegative()) {
      throw StartFailures.invalidConfiguration(
          "muster.zookeeper.container-grace must not be negative, but is " + containerGrace);
    }
    long capacityBytes = config.data().capacityBytes().orElse(Heap.DATA_BYTES);
    if (capacityBytes < Limits.DATA_BUDGET_BYTES_MIN
        || capacityBytes > Runtime.getRuntime().maxMemory()) {
      throw StartFailures.invalidConfiguration(
          "muster.data.capacity-bytes must be between 1 MiB and the heap size, but is "
              + capacityBytes);
    }
    // Rejects an insecure setup before the node joins the cluster.
    config.credentials().dir().ifPresent(CredentialsDirectory::check);
    Exposure.authenticationMode(ConfigProvider.getConfig(), config);
    Exposure.checkClusterPort(raft, config);
    FreePorts.checkHttp(ConfigProvider.getConfig());
    FreePorts.checkRaft(raft);
    LOG.infof(
        "%s: data in %s, %s",
        raft.raftId(),
        raft.directory().toAbsolutePath(),
        raft.hasClusterPort()
            ? "members " + raft.members() + ", cluster port on " + raft.bindAddress()
            : "single-node cluster");
    try {
      DataDirectory.create(config.data().dir());
      ClusterNode node =
          new ClusterNode(
              RaftStore.start(
                  raft,
                  LogOptions.defaults().withFsyncListener(listener::onFsync),
                  config.request().timeout(),
                  listener,
                  new ProcessHalt(),
                  capacityBytes),
              config.request().timeout(),
              config.zookeeper(),
              masterKeys,
              git::get,
              webhookSender,
              bridgeConnector,
              instanceLimits,
              new Prometheus(http),
              auditLog::get,
              RequestHistory.deferred(traffic::get),
              plainTexts);
      var unusedStart = listening.thenAccept(node.expiry::setListening);
      ProtectionMetrics.registerGauges(registry, node.leaseMonitor);
      CapacityMetrics.register(registry, node.store, node.taskStore);
      BridgeMetrics.register(registry, node.store, node.regionLag);
      NotificationMetrics.register(registry, node.store, node.webhooks);
      RolloutMetrics.register(registry, node.store, node.rollbacks);
      var _ = node.raftStore.removed().thenRun(StoreProducer::exitAfterRemoval);
      return node;
    } catch (Exception failure) {
      throw StartFailures.storeFailure(
          failure, raft.directory().toAbsolutePath(), raft.bindAddress() + ":" + raft.port());
    }
  }

  private static void exitAfterRemoval() {
    LOG.info("This node was removed from the cluster and is shutting down");
    CompletableFuture.delayedExecutor(EXIT_DELAY_SECONDS, TimeUnit.SECONDS)
        .execute(() -> Quarkus.asyncExit(0));
  }

  void onHttp(@ObservesAsync HttpServerStart event) {
    listening.complete(true);
  }

  void onHttps(@ObservesAsync HttpsServerStart event) {
    listening.complete(true);
  }

  void onDomainSocket(@ObservesAsync DomainSocketServerStart event) {
    listening.complete(true);
  }

  void close(@Disposes ClusterNode node) {
    node.lagExchange.shutdownNow();
    node.leaderTasks.close();
    node.raftStore.close();
  }

  @Produces
  @Singleton
  @Typed(ReplicatedStore.class)
  ReplicatedStore store(ClusterNode node) {
    return node.store;
  }

  @Produces
  @Singleton
  ClusterClock clock(ReplicatedStore store) {
    return store.clock();
  }

  @Produces
  @ApplicationScoped
  ClusterMembership membership(ClusterNode node) {
    return node.raftStore.membership();
  }

  @Produces
  @Singleton
  Encryptor encryptor(
      ReplicatedStore store, KeyRing masterKeys, @All List<PendingEncryption> plainTexts) {
    return new Encryptor(store, masterKeys, plainTexts);
  }

  @Produces
  @Singleton
  RegionLag regionLag(ClusterNode node) {
    return node.regionLag;
  }

  @Produces
  @Singleton
  @Typed(Peers.class)
  Peers peers(ClusterNode node) {
    return node.raftStore.peers();
  }

  @Produces
  @Singleton
  @Typed(Heartbeats.class)
  HeartbeatRelay heartbeats(ClusterNode node) {
    return node.heartbeats;
  }
}
