package dev.muster.boot.observe;

import dev.muster.service.watch.BlockingQueries;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ReplicatedStore;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.quarkus.runtime.Startup;
import io.quarkus.runtime.StartupEvent;
import io.vertx.core.Vertx;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.function.IntSupplier;
import java.util.function.ToDoubleFunction;

/** Exports gauges that read the replicated store when they are scraped. */
@Singleton
@Startup
public class StoreMetrics {
  private static final long MEMBERS_REFRESH_MILLIS = 1_000;

  private final MeterRegistry registry;
  private final ReplicatedStore store;
  private final MultiGauge memberLag;

  @Inject
  StoreMetrics(MeterRegistry registry, ReplicatedStore store, BlockingQueries queries) {
    this(registry, store, queries::sharedWatches);
  }

  StoreMetrics(MeterRegistry registry, ReplicatedStore store, IntSupplier sharedWatches) {
    this.registry = registry;
    this.store = store;
    gauge("muster.revision", "Current store revision", source -> source.local().revision());
    gauge(
        "muster.applied",
        "Last log index applied by this node",
        source -> source.local().applied());
    gauge(
        "muster.committed",
        "Last log index known to be committed",
        source -> source.status().commitPosition());
    gauge(
        "muster.tree.nodes",
        "Nodes in the tree",
        source -> source.local().tree().root().subtreeNodes());
    gauge(
        "muster.tree.bytes",
        "Size of the tree, counted against the data budget",
        source -> source.local().tree().root().subtreeBytes());
    gauge(
        "muster.tree.budget.bytes",
        "The cluster's data budget",
        source -> source.local().settings().dataBudgetBytes());
    gauge(
        "muster.tree.capacity.bytes",
        "The data budget, limited by the smallest member's heap",
        ReplicatedStore::capacityBytes);
    gauge(
        "muster.clock.behind.seconds",
        "Lag of this node's clock behind the latest timestamp in the log",
        source -> Math.max(0, source.local().timeMillis() - System.currentTimeMillis()) / 1_000.0);
    gauge(
        "muster.clock.skew.seconds",
        "How far this node's clock is ahead of the cluster's time; negative if it is behind",
        source -> (System.currentTimeMillis() - source.clock().millis()) / 1_000.0);
    gauge("muster.sessions", "Open sessions", source -> source.local().sessions().size());
    gauge(
        "muster.ready",
        "1 if a leader is known and this node has caught up",
        source -> source.status().ready() ? 1 : 0);
    gauge(
        "muster.leader",
        "1 if this node is the leader",
        source -> source.status().isLeader() ? 1 : 0);
    gauge(
        "muster.watchers.parked",
        "Long polls, streams and other watchers waiting on this node",
        source -> source.waitingWatches() + sharedWatches.getAsInt());
    gauge("muster.log.bytes", "Size of the Raft log", source -> source.status().logBytes());
    gauge(
        "muster.snapshot.bytes",
        "Size of the latest snapshot",
        source -> source.status().snapshotBytes());
    memberLag =
        MultiGauge.builder("muster.member.lag")
            .description("Log entries that a member is behind; NaN if unknown")
            .register(registry);
    refreshMembers();
  }

  void trackMembership(@Observes StartupEvent started, Vertx vertx) {
    vertx.setPeriodic(MEMBERS_REFRESH_MILLIS, timer -> refreshMembers());
  }

  private void refreshMembers() {
    memberLag.register(
        store.status().members().stream()
            .<MultiGauge.Row<?>>map(member ->
                MultiGauge.Row.of(
                    Tags.of("member", member.name()),
                    store,
                    source -> lagOf(source, member.name())))
            .toList());
  }

  private static double lagOf(ReplicatedStore store, String name) {
    for (ClusterStatus.Member member : store.status().members()) {
      Long lag = member.lag();
      if (member.name().equals(name) && lag != null) {
        return lag;
      }
    }
    return Double.NaN;
  }

  private void gauge(String name, String description, ToDoubleFunction<ReplicatedStore> value) {
    Gauge.builder(name, store, value).description(description).register(registry);
  }
}
