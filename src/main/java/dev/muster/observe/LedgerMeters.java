package dev.muster.observe;

import dev.muster.ledger.ClusterStatus;
import dev.muster.ledger.Ledger;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.quarkus.runtime.Startup;
import io.quarkus.runtime.StartupEvent;
import io.vertx.core.Vertx;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.function.ToDoubleFunction;

/** Meters of what this node has applied, read from the ledger when they are scraped. */
@Singleton
@Startup
public class LedgerMeters {
  private static final long MEMBERS_REFRESH_MILLIS = 1_000;

  private final Ledger ledger;
  private final MultiGauge memberLag;

  LedgerMeters(MeterRegistry registry, Ledger ledger) {
    this.ledger = ledger;
    gauge(registry, ledger, "muster.revision", "Current store revision", l -> l.local().revision());
    gauge(
        registry,
        ledger,
        "muster.applied",
        "Last log index applied by this node",
        l -> l.local().applied());
    gauge(
        registry,
        ledger,
        "muster.committed",
        "Last log index known to be committed",
        l -> l.status().commitPosition());
    gauge(
        registry,
        ledger,
        "muster.tree.nodes",
        "Nodes in the tree",
        l -> l.local().tree().root().subtreeNodes());
    gauge(
        registry,
        ledger,
        "muster.tree.bytes",
        "Size of the tree, counted against the data budget",
        l -> l.local().tree().root().subtreeBytes());
    gauge(
        registry,
        ledger,
        "muster.tree.budget.bytes",
        "The cluster's data budget",
        l -> l.local().settings().dataBudgetBytes());
    gauge(
        registry,
        ledger,
        "muster.tree.capacity.bytes",
        "The data budget, limited by the smallest member's heap",
        Ledger::capacityBytes);
    gauge(
        registry,
        ledger,
        "muster.clock.behind.seconds",
        "Lag of this node's clock behind the latest timestamp in the log",
        l -> Math.max(0, l.local().timeMillis() - System.currentTimeMillis()) / 1_000.0);
    gauge(registry, ledger, "muster.sessions", "Open sessions", l -> l.local().sessions().size());
    gauge(
        registry,
        ledger,
        "muster.ready",
        "1 if a leader is known and this node has caught up",
        l -> l.status().ready() ? 1 : 0);
    gauge(
        registry,
        ledger,
        "muster.leader",
        "1 if this node is the leader",
        l -> l.status().isLeader() ? 1 : 0);
    gauge(
        registry,
        ledger,
        "muster.watchers.parked",
        "Long polls, streams and other watchers waiting on this node",
        Ledger::parked);
    gauge(registry, ledger, "muster.log.bytes", "Size of the Raft log", l -> l.status().logBytes());
    gauge(
        registry,
        ledger,
        "muster.snapshot.bytes",
        "Size of the latest snapshot",
        l -> l.status().snapshotBytes());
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
        ledger.status().members().stream()
            .<MultiGauge.Row<?>>map(
                member ->
                    MultiGauge.Row.of(
                        Tags.of("member", member.name()), ledger, l -> lagOf(l, member.name())))
            .toList());
  }

  private static double lagOf(Ledger ledger, String name) {
    for (ClusterStatus.Member member : ledger.status().members()) {
      Long lag = member.lag();
      if (member.name().equals(name) && lag != null) {
        return lag;
      }
    }
    return Double.NaN;
  }

  private static void gauge(
      MeterRegistry registry,
      Ledger ledger,
      String name,
      String description,
      ToDoubleFunction<Ledger> value) {
    Gauge.builder(name, ledger, value).description(description).register(registry);
  }
}
