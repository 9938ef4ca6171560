package dev.muster.discovery.registration;

import dev.muster.discovery.health.HealthReports;
import dev.muster.discovery.health.HealthReports.HealthReport;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.DiscoveryErrors;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceLifetime;
import dev.muster.discovery.registration.InstanceRegistry.Renewed;
import dev.muster.store.core.Node;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Attempt;
import dev.muster.store.session.KeptSession;
import dev.muster.store.session.Sessions;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Serves the heartbeats and lease streams of Muster's own protocol. Thread-safe and non-blocking.
 * Futures fail like those of {@link InstanceRegistry}.
 *
 * <p>A process whose id has been {@linkplain LeaseOwner taken over} renews nothing, but gets no
 * error either: after one, it would register again and take the id back. It learns that it is not
 * registered once the id is free, and so returns if its successor is rolled back.
 */
public final class Leases {
  private final ReplicatedStore store;
  private final InstanceRegistry registry;
  private final HealthReports reports;
  private final Sessions sessions;
  private final DisplacedProcesses displaced;

  public Leases(
      ReplicatedStore store,
      InstanceRegistry registry,
      HealthReports reports,
      Sessions sessions,
      DisplacedProcesses displaced) {
    this.store = store;
    this.registry = registry;
    this.reports = reports;
    this.sessions = sessions;
    this.displaced = displaced;
  }

  /**
   * The response to a heartbeat.
   *
   * @param session the instance's session, which is the successor's for a displaced process
   * @param revision the revision that modified the instance last
   * @param heldBackMillis how much longer flap damping delays a reported recovery
   */
  public record Heartbeat(
      long session, long ttlMillis, long revision, long heldBackMillis, boolean isDisplaced) {}

  /** Renews a lease, and records the health that the instance reports, if any. */
  public CompletableFuture<Heartbeat> renew(
      InstanceKey key, Requester requester, @Nullable HealthReport health) {
    if (health == null) {
      return renewLease(key, requester).thenApply(lease -> heartbeat(lease, 0));
    }
    return DiscoveryErrors.retryLoop(key)
        .run(() -> renewLease(key, requester).thenCompose(lease -> report(lease, health)));
  }

  private CompletableFuture<Renewed> renewLease(InstanceKey key, Requester requester) {
    return registry
        .renew(key, requester)
        .thenApply(lease -> {
          if (lease.isDisplaced()) {
            displaced.record(key, lease.instance(), requester, lease.session().ttlMillis());
          }
          return lease;
        });
  }

  /** Retries if the instance was replaced or removed between the renewal and the report. */
  private CompletableFuture<Attempt<Heartbeat>> report(Renewed lease, HealthReport health) {
    long created = lease.instance().stat().createdRevision();
    return lease.isDisplaced()
        ? CompletableFuture.completedFuture(Attempt.done(heartbeat(lease, 0)))
        : reports
            .record(lease.key(), health, revision -> revision == created)
            .thenApply(result ->
                result == null
                    ? Attempt.retry()
                    : Attempt.done(heartbeat(lease, result.heldBackMillis())));
  }

  private static Heartbeat heartbeat(Renewed lease, long heldBackMillis) {
    return new Heartbeat(
        lease.session().id(),
        lease.session().ttlMillis(),
        lease.instance().stat().modifiedRevision(),
        heldBackMillis,
        lease.isDisplaced());
  }

  /** Renews a lease, and returns the handle with which an open stream keeps renewing it. */
  public CompletableFuture<KeptSession> keep(InstanceKey key, Requester requester) {
    return registry.renew(key, requester).thenApply(lease -> new KeptLease(lease, requester));
  }

  /** The lease of an open stream. It outlasts a takeover, and then waits until the id is free. */
  private final class KeptLease implements KeptSession {
    private final Renewed opened;
    private final Requester requester;
    private volatile boolean isDisplaced;

    KeptLease(Renewed opened, Requester requester) {
      this.opened = opened;
      this.requester = requester;
      this.isDisplaced = opened.isDisplaced();
    }

    @Override
    public long id() {
      return opened.session().id();
    }

    @Override
    public long ttlMillis() {
      return opened.session().ttlMillis();
    }

    @Override
    public boolean hasEnded() {
      Node instance = Copies.findOriginal(store.local(), opened.key());
      if (instance == null) {
        return true;
      }
      if (!isDisplaced && InstanceLifetime.belongsTo(instance, id())) {
        return false;
      }
      // A second successor has forgotten this stream's source, but must not be replaced either.
      isDisplaced =
          LeaseOwner.hasDisplaced(instance, requester)
              || (isDisplaced && LeaseOwner.hasOtherOpener(instance, requester));
      return !isDisplaced || LeaseOwner.isVacant(instance);
    }

    @Override
    public CompletableFuture<Boolean> renew() {
      if (!isDisplaced) {
        return sessions.renew(id()).thenApply(recorded -> recorded || (!hasEnded() && isDisplaced));
      }
      // The read fails on a node that is cut off, which would never learn that the id is free.
      return store
          .linearizable()
          .thenApply(state -> {
            Node successor = state.tree().find(opened.key().path());
            if (successor != null && !hasEnded()) {
              displaced.record(opened.key(), successor, requester, ttlMillis());
            }
            return true;
          });
    }

    @Override
    public CompletableFuture<?> end() {
      return opened.isDisplaced() ? CompletableFuture.completedFuture(null) : sessions.end(id());
    }
  }
}
