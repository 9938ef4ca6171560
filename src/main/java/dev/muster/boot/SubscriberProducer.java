package dev.muster.boot;

import dev.muster.audit.AuditLog;
import dev.muster.config.application.process.Presence;
import dev.muster.config.application.process.ProcessRecorder;
import dev.muster.config.delivery.DeliveryRecorder;
import dev.muster.config.delivery.ServedItem;
import dev.muster.config.item.Configs;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.peer.Peers;
import dev.muster.subscription.ClusterSubscriptions;
import dev.muster.subscription.ItemRevisions;
import dev.muster.subscription.SubscriptionRegistry;
import dev.muster.supervision.controller.RolloutUpdates;
import dev.muster.supervision.traffic.Traffic;
import dev.muster.supervision.traffic.TrafficRelay;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.Startup;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/**
 * Creates the subscription registry, its cluster queries and the recorders of deliveries, processes
 * and request counts.
 */
class SubscriberProducer {
  /** How long unwritten delivery records may delay a shutdown. */
  private static final long FLUSH_MILLIS_MAX = 1_000;

  private static long monotonicMillis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  @Produces
  @Singleton
  SubscriptionRegistry registry(ReplicatedStore store, Peers peers) {
    SubscriptionRegistry registry =
        new SubscriptionRegistry(
            store, peers.self(), new StoredRevisions(), SubscriberProducer::monotonicMillis);
    registry.start();
    return registry;
  }

  void close(@Disposes SubscriptionRegistry registry) {
    registry.close();
  }

  /** Starts eagerly, because other nodes may query this one before it has any clients. */
  @Produces
  @Singleton
  @Startup
  ClusterSubscriptions clusterSubscriptions(
      ReplicatedStore store, Peers peers, SubscriptionRegistry registry) {
    ClusterSubscriptions cluster =
        new ClusterSubscriptions(store, peers, registry, SubscriberProducer::monotonicMillis);
    cluster.start();
    return cluster;
  }

  @Produces
  @Singleton
  DeliveryRecorder deliveryRecorder(
      ReplicatedStore store, Peers peers, Instance<AuditLog> auditLog) {
    var rollouts =
        new RolloutUpdates(
            store,
            new RegisteredInstances(),
            entry -> {
              // The audit log reports its own failures.
              var _ = auditLog.get().record(entry);
            });
    return DeliveryRecorder.open(store, peers.self(), store.clock(), rollouts::haltIfFailed);
  }

  /** Starts eagerly, because the leader asks this node for its clients even if it has none. */
  @Produces
  @Singleton
  @Startup
  ProcessRecorder processRecorder(
      ReplicatedStore store, Peers peers, SubscriptionRegistry registry) {
    ProcessRecorder recorder = ProcessRecorder.open(store);
    Presence.serve(peers, recorder, registry::forEachWaiting);
    return recorder;
  }

  @Produces
  @Singleton
  Traffic traffic(ReplicatedStore store) {
    return new Traffic(store.clock());
  }

  /** Starts eagerly, because other nodes send their counts even if this one has no clients. */
  @Produces
  @Singleton
  @Startup
  TrafficRelay trafficRelay(Traffic traffic, Peers peers, ReplicatedStore store) {
    return TrafficRelay.open(traffic, peers, store);
  }

  void close(@Disposes TrafficRelay relay) {
    relay.close();
  }

  void close(@Disposes ProcessRecorder recorder) {
    recorder.close();
  }

  /**
   * Flushes delivery records before the store closes, with a timeout in case there is no leader.
   */
  void flushDeliveries(@Observes ShutdownEvent event, DeliveryRecorder recorder) {
    recorder.flushAndStop().completeOnTimeout(null, FLUSH_MILLIS_MAX, TimeUnit.MILLISECONDS).join();
  }

  void close(@Disposes DeliveryRecorder recorder) {
    recorder.close();
  }

  private static final class StoredRevisions implements ItemRevisions {
    @Override
    public long published(State state, Path item) {
      return Configs.revision(state, item);
    }

    @Override
    public LongPredicate behind(State state, Path item) {
      return new ServedItem(state, item)::isBehind;
    }
  }
}
