package dev.muster.boot;

import dev.muster.config.delivery.DeliveryRecorder;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.Peers;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.subscription.ClusterListeners;
import dev.muster.subscription.ClusterSubscribers;
import dev.muster.subscription.Items;
import dev.muster.subscription.Listeners;
import dev.muster.subscription.Subscribers;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.Startup;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.concurrent.TimeUnit;

/** Makes what knows who follows what, on this node and on all. */
class SubscriberProducer {
  /** By which what is still to be written may delay a stop. */
  private static final long FINISH_MILLIS_MAX = 1_000;

  private static long monotonicMillis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  @Produces
  @Singleton
  Subscribers subscribers(ReplicatedStore store, Peers peers) {
    Subscribers subscribers =
        new Subscribers(store, peers.self(), SubscriberProducer::monotonicMillis);
    subscribers.start();
    return subscribers;
  }

  void close(@Disposes Subscribers subscribers) {
    subscribers.close();
  }

  /** At once: other nodes may ask before the first client of this one. */
  @Produces
  @Singleton
  @Startup
  ClusterSubscribers clusterSubscribers(
      ReplicatedStore store, Peers peers, Subscribers subscribers) {
    ClusterSubscribers all =
        new ClusterSubscribers(store, peers, subscribers, SubscriberProducer::monotonicMillis);
    all.listen();
    return all;
  }

  @Produces
  @Singleton
  Listeners listeners() {
    return new Listeners(SubscriberProducer::monotonicMillis);
  }

  /** At once, as above. */
  @Produces
  @Singleton
  @Startup
  ClusterListeners clusterListeners(
      ReplicatedStore store, Peers peers, Listeners listeners, Subscribers subscribers) {
    ClusterListeners all =
        new ClusterListeners(
            store,
            peers,
            listeners,
            subscribers,
            new ItemsOfState(),
            SubscriberProducer::monotonicMillis);
    all.listen();
    all.start();
    return all;
  }

  @Produces
  @Singleton
  DeliveryRecorder deliveryNotes(ReplicatedStore store, Peers peers) {
    return DeliveryRecorder.open(store, peers.self(), System::currentTimeMillis);
  }

  /** While there is a ledger to write to, but not for long: there may be no leader. */
  void finish(@Observes ShutdownEvent event, DeliveryRecorder notes) {
    notes.finish().completeOnTimeout(null, FINISH_MILLIS_MAX, TimeUnit.MILLISECONDS).join();
  }

  void close(@Disposes DeliveryRecorder notes) {
    notes.close();
  }

  private static final class ItemsOfState implements Items {
    @Override
    public long revision(State state, Path item) {
      return Configs.revision(state, item);
    }

    @Override
    public long ofRollout(State state, Path item) {
      return Rollouts.revision(state, item);
    }
  }

  void close(@Disposes ClusterListeners listeners) {
    listeners.close();
  }
}
