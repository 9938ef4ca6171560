package dev.muster.compat.consul.kv;

import dev.muster.access.permission.Verb;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.ServiceOperation;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteDecision;
import dev.muster.store.session.Sessions;
import dev.muster.store.watch.Scope;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Creates, renews, lists and destroys the sessions that lock keys. */
@Singleton
public class KvSessionService {
  private static final int INLINE_SESSIONS_MAX = 100;

  private final OptimisticWriter writer;
  private final Sessions leases;
  private final BlockingQueries queries;

  KvSessionService(OptimisticWriter writer, Sessions leases, BlockingQueries queries) {
    this.writer = writer;
    this.leases = leases;
    this.queries = queries;
  }

  /**
   * Creates a session and returns its id. As in Consul, it expires after twice its TTL.
   *
   * @param ttl zero for a session that does not expire
   */
  public Uni<Versioned<String>> create(
      Call call, String namespace, KvSession.Spec spec, Duration ttl) {
    String id = UUID.randomUUID().toString();
    return perform(call, Action.SESSION_CREATE, namespace)
        .submit(
            () -> {
              checkLimits(spec);
              // If the second write fails, the unused lease expires.
              return openLease(id, ttl)
                  .thenCompose(lease ->
                      writer.run(
                          KvNodes.SESSIONS.path(namespace, id),
                          state -> store(state, namespace, id, spec, lease)));
            },
            revision -> Versioned.at(revision, id));
  }

  /** Restarts the session's TTL without writing to the Raft log. */
  public Uni<Versioned<KvSession>> renew(Call call, String namespace, String id) {
    return perform(call, Action.SESSION_PUT, namespace)
        .submit(
            () ->
                stateForLookup(namespace, id)
                    .thenCompose(state -> renewLease(state, namespace, id)),
            state -> {
              Node stored = KvSession.findLive(state, namespace, id);
              if (stored == null) {
                throw new MusterException(
                    ErrorCode.UNKNOWN_SESSION, "Session id '" + id + "' not found");
              }
              return Versioned.at(state.revision(), KvSession.of(namespace, id, stored));
            });
  }

  /** Renews the lease, and returns a state that contains the session only if it is still live. */
  private CompletableFuture<State> renewLease(State state, String namespace, String id) {
    Node stored = KvSession.findLive(state, namespace, id);
    return stored == null || KvSession.lease(stored) == 0
        ? writer.store().linearizable()
        : leases.renew(KvSession.lease(stored)).thenApply(renewed -> writer.store().local());
  }

  /** Ends the session if it exists, and releases or deletes its keys. */
  public Uni<Versioned<String>> destroy(Call call, String namespace, String id) {
    return perform(call, Action.SESSION_DELETE, namespace)
        .submit(
            () ->
                stateForLookup(namespace, id)
                    .thenCompose(state ->
                        end(state, namespace, id, SessionInvalidation.Cause.by(call, "destroyed"))),
            revision -> Versioned.at(revision, id));
  }

  /**
   * Ends the sessions of a node that is being deregistered. The caller needs the lock permission
   * only if the node has sessions.
   */
  public Uni<Void> destroyAllOn(Call call, String namespace, String node) {
    return call.perform(Action.SESSION_DELETE)
        .submit(
            () ->
                writer
                    .store()
                    .linearizable()
                    .thenCompose(state ->
                        endAll(
                            state,
                            namespace,
                            stored -> KvSession.isOnNode(stored, node),
                            stored -> {
                              call.require(Verb.LOCK, KvNodes.SESSIONS.address(namespace));
                              return SessionInvalidation.Cause.by(call, "node-deregistered");
                            })),
            done -> Versioned.of(node))
        .replaceWithVoid();
  }

  /**
   * Ends the sessions of a node whose checks have just failed or been removed. The leader would
   * miss a check that recovers before its next scan.
   */
  public Uni<Void> endFailedOn(String namespace, String node) {
    if (KvNodes.SESSIONS.members(writer.store().local(), namespace).isEmpty()) {
      return Uni.createFrom().voidItem();
    }
    return Workers.resumeOnEventLoop(
        Uni.createFrom()
            .completionStage(() -> {
              State state = writer.store().local();
              return endAll(
                  state,
                  namespace,
                  stored ->
                      KvSession.isOnNode(stored, node)
                          && !KvSession.isLive(state, namespace, stored),
                  stored -> SessionInvalidation.Cause.of(state, stored));
            }));
  }

  private CompletableFuture<Void> endAll(
      State state,
      String namespace,
      Predicate<Node> filter,
      Function<Node, SessionInvalidation.Cause> cause) {
    CompletableFuture<Long> last = CompletableFuture.completedFuture(state.revision());
    for (var session : KvNodes.SESSIONS.members(state, namespace).entrySet()) {
      if (filter.test(session.getValue())) {
        last =
            last.thenCompose(
                done -> end(state, namespace, session.getKey(), cause.apply(session.getValue())));
      }
    }
    return last.thenAccept(revision -> {});
  }

  /** Reads or watches a session. The list is empty if it does not exist. */
  public Uni<Versioned<List<KvSession>>> get(
      Call call, String namespace, String id, ReadOptions options) {
    return poll(call, namespace, options, all -> all.subMap(id, id + '\0'), session -> true);
  }

  /** Reads or watches the sessions that pass a filter, sorted by id. */
  public Uni<Versioned<List<KvSession>>> list(
      Call call, String namespace, Predicate<KvSession> filter, ReadOptions options) {
    return poll(call, namespace, options, all -> all, filter);
  }

  private Uni<Versioned<List<KvSession>>> poll(
      Call call,
      String namespace,
      ReadOptions options,
      UnaryOperator<SortedMap<String, Node>> range,
      Predicate<KvSession> filter) {
    Path path = KvNodes.SESSIONS.path(namespace);
    StateQuery<List<KvSession>> query =
        state -> {
          NamespaceChecks.requireExists(state, namespace);
          Node all = state.tree().find(path);
          SortedMap<String, Node> selected =
              range.apply(KvNodes.SESSIONS.members(state, namespace));
          return Observation.of(
                  all == null ? Versioned.ABSENT : all.stat().childrenRevision(),
                  () ->
                      selected.entrySet().stream()
                          .map(each -> KvSession.of(namespace, each.getKey(), each.getValue()))
                          .filter(filter)
                          .toList())
              .slowIf(selected.size() > INLINE_SESSIONS_MAX);
        };
    return call.perform(Action.READ, KvNodes.SESSIONS.address(namespace))
        .run(() -> queries.poll(call, options, new WatchPoint(Scope.CHILDREN, path), query));
  }

  private static ServiceOperation perform(Call call, Action action, String namespace) {
    return call.perform(action).requiring(Verb.LOCK, KvNodes.SESSIONS.address(namespace));
  }

  private static void checkLimits(KvSession.Spec spec) {
    for (String name : List.of(spec.name(), spec.node())) {
      Limits.requireAtMost(
          "kv.session.name", Bytes.utf8(name).length(), KvLimits.SESSION_NAME_BYTES_MAX, "bytes");
    }
    Limits.requireAtMost(
        "kv.session.checks", spec.serviceChecks().size(), KvLimits.SESSION_CHECKS_MAX, "checks");
  }

  private CompletableFuture<Long> openLease(String id, Duration ttl) {
    if (ttl.isZero()) {
      return CompletableFuture.completedFuture(0L);
    }
    long maxMillis = Limits.SESSION_TTL_MILLIS_MAX;
    Limits.requireBetween(
        "kv.session.ttl", ttl.toMillis(), KvLimits.SESSION_TTL_MILLIS_MIN, maxMillis, "ms");
    return leases
        .open(Math.min(2 * ttl.toMillis(), maxMillis), "Consul session " + id)
        .thenApply(Sessions.Opened::id);
  }

  private static WriteDecision<Long> store(
      State state, String namespace, String id, KvSession.Spec spec, long lease) {
    NamespaceChecks.requireExists(state, namespace);
    if (KvNodes.SESSIONS.members(state, namespace).size() >= KvLimits.SESSIONS_MAX) {
      throw new MusterException(
          ErrorCode.TOO_MANY_SESSIONS,
          "A namespace can have at most " + KvLimits.SESSIONS_MAX + " Consul sessions.");
    }
    spec.serviceChecks()
        .forEach((check, instance) -> {
          if (!KvSession.isHealthy(state, check, instance)) {
            throw new MusterException(
                ErrorCode.INVALID_FIELD, "Check '" + check + "' is in critical state");
          }
        });
    return new WriteDecision.Submit<>(
        new Command.Transact(
            List.of(new Guard.Exists(NamespaceNodes.path(namespace))),
            List.of(
                KvNodes.SESSIONS.ensure(namespace),
                new Change.Put(
                    KvNodes.SESSIONS.path(namespace, id), Bytes.EMPTY, spec.attributes(lease)))),
        Reply.Done::revision);
  }

  /**
   * Ends a session. The lease is closed last, or the leader could record the session as expired.
   */
  private CompletableFuture<Long> end(
      State state, String namespace, String id, SessionInvalidation.Cause cause) {
    Node stored = KvNodes.SESSIONS.find(state, namespace, id);
    if (stored == null) {
      return CompletableFuture.completedFuture(state.revision());
    }
    long lease = KvSession.lease(stored);
    return SessionInvalidation.run(writer, namespace, id, cause, List.of())
        .thenCompose(revision ->
            lease == 0
                ? CompletableFuture.completedFuture(revision)
                : leases.end(lease).thenApply(closed -> revision));
  }

  /**
   * Returns a state in which to look up the session. A local miss needs a linearizable read,
   * because the session may have just been created on another node.
   */
  private CompletableFuture<State> stateForLookup(String namespace, String id) {
    State local = writer.store().local();
    return KvSession.findLive(local, namespace, id) != null
        ? CompletableFuture.completedFuture(local)
        : writer.store().linearizable();
  }
}
