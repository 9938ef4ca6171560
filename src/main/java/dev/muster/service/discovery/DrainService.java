package dev.muster.service.discovery;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.muster.discovery.catalog.Failover;
import dev.muster.discovery.catalog.TrafficCounts;
import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.registration.InstanceDrains;
import dev.muster.discovery.registration.InstanceDrains.Drain;
import dev.muster.discovery.registration.Requester;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.discovery.SubscriberService.Subscriber;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.subscription.ClusterSubscriptions;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** Takes instances out of traffic, and checks that no subscriber still uses them. */
@Singleton
public class DrainService {
  private final ReplicatedStore store;
  private final InstanceDrains draining;
  private final ClusterSubscriptions subscribers;
  private final BlockingQueries queries;
  private final WaitingCalls waiting;

  DrainService(
      ReplicatedStore store,
      InstanceDrains draining,
      ClusterSubscriptions subscribers,
      BlockingQueries queries,
      WaitingCalls waiting) {
    this.store = store;
    this.draining = draining;
    this.subscribers = subscribers;
    this.queries = queries;
    this.waiting = waiting;
  }

  @Schema(requiredProperties = {"id", "draining", "revision"})
  public record DrainStatus(
      String id,
      boolean draining,
      @Nullable Long drainingSinceMillis,
      long revision,
      @JsonUnwrapped @Nullable DrainProgress progress,
      @Nullable Boolean lastServing,
      @Nullable List<String> warnings) {}

  public record DrainProgress(
      boolean drained,
      List<Subscriber> unconfirmed,
      long unconfirmedTotal,
      long notKept,
      List<String> silentNodes) {
    static DrainProgress of(
        ClusterSubscriptions.DrainCheckResult result, List<Subscriber> unconfirmed) {
      return new DrainProgress(
          result.isComplete(),
          unconfirmed,
          result.unconfirmedTotal(),
          result.untracked(),
          List.copyOf(result.silentNodes()));
    }
  }

  /** Starts a drain, and waits until every subscriber has confirmed it or the timeout passes. */
  public Uni<Versioned<DrainStatus>> drain(
      Call call, InstanceKey key, Requester requester, Duration timeout) {
    return call.perform(Action.DRAIN_PUT, ServiceKey.addressOf(key))
        .run(() -> drainAndWait(call, key, requester, timeout));
  }

  public Uni<Versioned<DrainStatus>> get(Call call, InstanceKey key, ReadOptions options) {
    return call.perform(Action.READ, ServiceKey.addressOf(key))
        .run(() -> queries.state(call, options).flatMap(state -> current(call, state, key)));
  }

  public Uni<Versioned<DrainStatus>> cancel(Call call, InstanceKey key, Requester requester) {
    return call.perform(Action.DRAIN_DELETE, ServiceKey.addressOf(key))
        .submit(() -> draining.end(key, requester.by(call.actor())), drain -> status(drain, null));
  }

  private Uni<Versioned<DrainStatus>> drainAndWait(
      Call call, InstanceKey key, Requester requester, Duration timeout) {
    AtomicBoolean stopped = new AtomicBoolean();
    Uni<Versioned<DrainStatus>> result =
        Uni.createFrom()
            .completionStage(() -> draining.begin(key, requester.by(call.actor())))
            .flatMap(drain ->
                progress(call, drain, timeout, stopped::get)
                    .flatMap(progress -> verifyStillDraining(drain, requester, progress)));
    if (timeout.isZero()) {
      return result;
    }
    WaitingCalls.Ticket ticket = waiting.enter(call);
    ticket.whenDraining(() -> stopped.set(true));
    return result
        .invoke(() -> call.markWaited(timeout))
        .onTermination()
        .invoke(() -> {
          stopped.set(true);
          ticket.release();
        });
  }

  private Uni<Versioned<DrainStatus>> current(Call call, State state, InstanceKey key) {
    NamespaceChecks.requireExists(state, key.namespace());
    Drain drain = find(state, key);
    return drain.sinceMillis() == null
        ? Uni.createFrom().item(status(drain, null))
        : progress(call, drain, Duration.ZERO, () -> false)
            .map(progress -> status(drain, progress));
  }

  private Uni<DrainProgress> progress(
      Call call, Drain drain, Duration timeout, BooleanSupplier stopped) {
    var check =
        new ClusterSubscriptions.DrainCheck(
            drain.key().servicePath(), drain.createdRevision(), drain.revision());
    BooleanSupplier abandoned = () -> stopped.getAsBoolean() || !drain.isInEffect(store.local());
    return Uni.createFrom()
        .completionStage(() -> subscribers.awaitConfirmations(check, timeout.toMillis(), abandoned))
        .flatMap(result ->
            Subscriber.allOf(call, store.local(), drain.key().namespace(), result.unconfirmed())
                .map(unconfirmed -> DrainProgress.of(result, unconfirmed)));
  }

  /**
   * Discards the progress if a linearizable read shows that the drain was cancelled meanwhile.
   * Fails if another process has taken the id from the requester, as a later drain would.
   */
  private Uni<Versioned<DrainStatus>> verifyStillDraining(
      Drain drain, Requester requester, DrainProgress progress) {
    InstanceKey key = drain.key();
    return Uni.createFrom()
        .completionStage(store::linearizable)
        .invoke(state -> requester.requireNotDisplaced(key, state.tree().find(key.path())))
        .map(state ->
            drain.isInEffect(state) ? status(drain, progress) : status(find(state, key), null));
  }

  private static boolean isLastServing(State state, InstanceKey key) {
    TrafficStatus traffic = TrafficStatus.find(state, key);
    return traffic != null
        && traffic.isServing()
        && Failover.OWN.includes(Objects.requireNonNull(state.tree().find(key.path())))
        && TrafficCounts.of(state.tree().find(key.servicePath())).serving() == 1;
  }

  private static Drain find(State state, InstanceKey key) {
    Drain drain = InstanceDrains.find(state, key);
    if (drain == null) {
      throw CatalogService.unknownInstance(key).at(state.revision());
    }
    return drain;
  }

  private Versioned<DrainStatus> status(Drain drain, @Nullable DrainProgress progress) {
    Long since = drain.sinceMillis();
    return Versioned.at(
        store.local().revision(),
        new DrainStatus(
            drain.key().id(),
            since != null,
            since,
            drain.revision(),
            progress,
            (since == null && isLastServing(store.local(), drain.key())) ? true : null,
            since == null ? null : DownWarning.of(store.local(), drain.key().servicePath())));
  }
}
