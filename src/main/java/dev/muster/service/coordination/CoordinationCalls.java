package dev.muster.service.coordination;

import dev.muster.access.permission.Address;
import dev.muster.coordination.PrimitiveKey;
import dev.muster.coordination.SessionEpochs;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.Visibility;
import dev.muster.service.Workers;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ConditionWait;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.Read;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.Watch;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.session.Sessions;
import dev.muster.subscription.Subscription;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The reads, session checks and waits that all coordination services share. */
@Singleton
class CoordinationCalls {
  private final BlockingQueries queries;
  private final Sessions sessions;
  private final SessionEpochs epochs;
  private final ReplicatedStore store;

  CoordinationCalls(
      BlockingQueries queries, Sessions sessions, SessionEpochs epochs, ReplicatedStore store) {
    this.queries = queries;
    this.sessions = sessions;
    this.epochs = epochs;
    this.store = store;
  }

  static Address address(PrimitiveKey key) {
    return Addresses.namespace(key.namespace(), key.collection(), key.name());
  }

  static NavigableMap<String, Node> children(@Nullable Node node) {
    return node == null ? Collections.emptyNavigableMap() : node.children();
  }

  static boolean isLarge(@Nullable Node node) {
    return node != null && node.subtreeNodes() > RequestLimits.PAGE_ITEMS_MAX;
  }

  /** Keeps a poll waiting when the node of an empty queue or group is garbage-collected. */
  static <T> Observation<T> stableIfEmpty(boolean empty, Observation<T> observation) {
    return empty ? observation.withFingerprint(() -> new byte[0]) : observation;
  }

  /** Builds a page from the nodes that the caller may read, and the flag {@code filtered}. */
  interface PageReader<P> {
    P read(State state, NavigableMap<String, Node> visible, @Nullable Boolean filtered);
  }

  /** Long-polls the part of a collection that the caller may read. */
  <P> Uni<Versioned<P>> list(
      Call call, String namespace, String collection, ReadOptions options, PageReader<P> page) {
    Path path = PrimitiveKey.parentPath(NamespaceChecks.requireName(namespace), collection);
    StateQuery<P> query =
        state -> {
          Node all = state.tree().find(path);
          Visibility visibility = call.visibility(Addresses.namespace(namespace, collection));
          Function<String, Address> address =
              name -> Addresses.namespace(namespace, collection, name);
          return Observation.ofSubtree(
                  all,
                  () ->
                      page.read(
                          state, visibility.retain(children(all), address), visibility.flag()))
              .slowIf(isLarge(all));
        };
    return call.list(Addresses.namespace(namespace, collection))
        .run(() ->
            queries.poll(call, options, WatchPoint.subtree(path), inNamespace(namespace, query)));
  }

  <T> Uni<Versioned<T>> poll(
      Call call, PrimitiveKey key, ReadOptions options, WatchPoint point, StateQuery<T> query) {
    return read(key, point, query).run(call, options);
  }

  <T> Read<T> read(PrimitiveKey key, WatchPoint point, StateQuery<T> query) {
    StateQuery<T> checked = inNamespace(key.namespace(), query);
    return new Read<>(
        queries,
        (call, options) -> call.perform(Action.READ, address(key)),
        (call, options) -> new Watch<>(call, options, point, Subscription.NONE, checked));
  }

  private static <T> StateQuery<T> inNamespace(String namespace, StateQuery<T> query) {
    return state -> {
      NamespaceChecks.requireExists(state, namespace);
      return query.observe(state);
    };
  }

  /**
   * Verifies and renews the session and stores a new epoch, then runs the work. The result arrives
   * on the event loop.
   */
  <T> Uni<T> withSession(Participant participant, Supplier<CompletionStage<T>> work) {
    return Workers.resumeOnEventLoop(
        Uni.createFrom()
            .completionStage(() ->
                sessions
                    .keepAlive(participant.session(), participant.secret())
                    .thenCompose(session -> epochs.advance(participant.epoch())))
            .chain(() -> Uni.createFrom().completionStage(work)));
  }

  Uni<State> linearizable() {
    return Workers.resumeOnEventLoop(Uni.createFrom().completionStage(store::linearizable));
  }

  /**
   * Waits for a state that meets the condition, or returns the latest state at the timeout.
   *
   * @param points returns the paths to watch, one of which must change before the condition can
   *     hold
   */
  Uni<State> awaitState(
      Call call,
      Duration timeout,
      Predicate<State> condition,
      Function<State, List<WatchPoint>> points) {
    return new ConditionWait<State>(queries, call) {
      @Override
      protected void await() {
        State state = latest();
        if (condition.test(state)) {
          finish(state);
        } else {
          points.apply(state).forEach(point -> watch(point, state.revision()));
        }
      }

      @Override
      protected State timedOut() {
        return latest();
      }
    }.start(timeout);
  }
}
