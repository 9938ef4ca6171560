package dev.muster.discovery.simulation;

import dev.muster.discovery.health.HealthReports;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.registration.DisplacedProcesses;
import dev.muster.discovery.registration.InstanceDrains;
import dev.muster.discovery.registration.InstanceRegistry;
import dev.muster.discovery.registration.Leases;
import dev.muster.store.core.Command;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import dev.muster.store.leader.Heartbeats;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.replicated.WhenFull;
import dev.muster.store.replicated.peer.Peers;
import dev.muster.store.session.Sessions;
import java.security.SecureRandom;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * One node with the real code of registrations. Its state lags until it next talks to the leader,
 * and it fails such calls while it has none.
 */
final class SimulatedNode extends ForwardingStore implements Heartbeats {
  final InstanceRegistry registry;
  final InstanceDrains drains;
  final Leases leases;

  private final SimulatedCluster cluster;
  private State seen;
  long cutOffUntilMillis;

  SimulatedNode(SimulatedCluster cluster, Peers peers, SecureRandom ids) {
    super(cluster.store);
    this.cluster = cluster;
    seen = cluster.store.local();
    var sessions = new Sessions(this, this, ids);
    var statusWriter = new InstanceStatusWriter(this, cluster::now);
    registry =
        new InstanceRegistry(
            this, sessions, this, AddressPolicy.of(List.of("10.0.0.0/8")), cluster::now);
    drains = new InstanceDrains(this, statusWriter, cluster::now);
    leases =
        new Leases(
            this,
            registry,
            new HealthReports(this, statusWriter, cluster::now),
            sessions,
            new DisplacedProcesses(this, peers));
  }

  boolean hasLeader() {
    return cluster.hasLeader() && cluster.now() >= cutOffUntilMillis;
  }

  void catchUp() {
    if (hasLeader()) {
      seen = cluster.store.local();
    }
  }

  @Override
  public State local() {
    return seen;
  }

  @Override
  public CompletableFuture<Applied> propose(Command command, WhenFull whenFull) {
    return askLeader(() -> super.propose(command, whenFull));
  }

  @Override
  public CompletableFuture<State> linearizable() {
    return askLeader(super::linearizable);
  }

  @Override
  public CompletableFuture<Void> renew(Session session) {
    return askLeader(() -> {
      cluster.recordHeartbeat(session.id());
      return CompletableFuture.completedFuture(null);
    });
  }

  @Override
  public OptionalLong millisLeft(long sessionId) {
    return OptionalLong.empty();
  }

  private <T> CompletableFuture<T> askLeader(Supplier<CompletableFuture<T>> call) {
    if (!hasLeader()) {
      return CompletableFuture.failedFuture(
          new UnavailableException(UnavailableException.Outcome.NOT_DONE, "No leader."));
    }
    return call.get().whenComplete((result, failure) -> catchUp());
  }
}
