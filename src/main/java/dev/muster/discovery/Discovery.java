package dev.muster.discovery;

import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Life;
import dev.muster.store.core.Node;
import dev.muster.store.core.Reply;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import dev.muster.store.leader.Heartbeats;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.RetryLoop;
import dev.muster.store.session.SessionId;
import dev.muster.store.session.Sessions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * Registers instances, renews their leases, deregisters them. Methods return at once, from any
 * thread; futures end as {@link ReplicatedStore}'s do, and with {@link MusterException}, {@link
 * dev.muster.error.MusterException} or {@link dev.muster.store.replicated.RefusedException} where
 * the answer is no.
 *
 * <p>Each write reads this node's state, decides, and submits a transaction that is guarded by what
 * it has read. When a guard no longer holds, it reads again: the refusal came through this node's
 * own log, so the state then shows what was in the way.
 */
public final class Discovery {
  private final ReplicatedStore store;
  private final Sessions sessions;
  private final Heartbeats heartbeats;
  private final AddressPolicy policy;
  private final InstanceLimits limits;
  private final LongSupplier clockMillis;

  /** Uses the default limits. */
  public Discovery(
      ReplicatedStore store,
      Sessions sessions,
      Heartbeats heartbeats,
      AddressPolicy policy,
      LongSupplier clockMillis) {
    this(store, sessions, heartbeats, policy, InstanceLimits.DEFAULT, clockMillis);
  }

  /**
   * @param policy says which addresses may be checked
   * @param clockMillis the clock that entries are stamped with, for people to read
   */
  public Discovery(
      ReplicatedStore store,
      Sessions sessions,
      Heartbeats heartbeats,
      AddressPolicy policy,
      InstanceLimits limits,
      LongSupplier clockMillis) {
    this.store = store;
    this.sessions = sessions;
    this.heartbeats = heartbeats;
    this.policy = policy;
    this.limits = limits;
    this.clockMillis = clockMillis;
  }

  /**
   * An instance that is registered now.
   *
   * @param created whether it was not there before
   * @param session that it lives as long as; absent for a persistent one
   * @param ttlMillis of that session
   * @param modifiedRevision the newest revision that changed it
   * @param revision the state's, after the registration
   */
  public record Registered(
      InstanceKey key,
      boolean created,
      @Nullable Long session,
      @Nullable Long ttlMillis,
      long modifiedRevision,
      long revision) {}

  /** A lease that has just been renewed for {@code ttlMillis} from now. */
  public record Renewed(InstanceKey key, long session, long ttlMillis, long modifiedRevision) {}

  /** An instance that is gone. */
  public record Deregistered(InstanceKey key, long revision) {}

  /**
   * Registers an instance or changes its registration; repeating it is a sign of life and changes
   * nothing.
   *
   * @throws InvalidInstanceException if it asks for checks that may not be made
   */
  public CompletableFuture<Registered> register(InstanceKey key, Registration registration) {
    policy.checkRegistration(registration.instance().address(), registration.checks());
    return RetryLoop.run(
        DiscoveryLimits.ATTEMPTS_MAX,
        () -> DiscoveryErrors.contention(key),
        () ->
            registration.presence() instanceof Presence.Bound bound
                ? sessions
                    .keepAlive(bound.session(), bound.secret())
                    .thenCompose(session -> register(key, registration, session, store.local()))
                : register(key, registration, null, store.local()));
  }

  /**
   * Atomically creates or changes a leased or persistent registration with {@link AgentOptions}.
   *
   * @param update receives the current registration, or null if there is none with such options;
   *     may run several times
   */
  public CompletableFuture<Registered> upsert(
      InstanceKey key, Function<@Nullable Registration, Registration> update) {
    return RetryLoop.run(
        DiscoveryLimits.ATTEMPTS_MAX,
        () -> DiscoveryErrors.contention(key),
        () -> {
          State state = store.local();
          Node node = state.tree().find(key.path());
          Registration wanted =
              update.apply(
                  node == null ? null : Registration.ofAgent(node, sessionOf(node, state)));
          return tryRegister(key, wanted, state);
        });
  }

  /** Stores a leased or persistent registration derived from a state. Yields null on a conflict. */
  public CompletableFuture<@Nullable Registered> tryRegister(
      InstanceKey key, Registration registration, State state) {
    policy.checkRegistration(registration.instance().address(), registration.checks());
    return register(key, registration, null, state);
  }

  /**
   * Renews the instance's lease without writing to the Raft log.
   *
   * <p>Fails if a linearizable read does not find the instance. A local read is not enough: it may
   * have just registered on another node.
   */
  public CompletableFuture<Renewed> renew(InstanceKey key) {
    return RetryLoop.run(
        DiscoveryLimits.ATTEMPTS_MAX,
        () -> DiscoveryErrors.contention(key),
        () -> {
          State state = store.local();
          Node node = state.tree().find(key.path());
          return node != null
              ? renew(key, node, state)
              : store.confirmed().thenCompose(current -> renew(key, current));
        });
  }

  /**
   * Removes an instance and ends the lease that it had.
   *
   * @param modifiedRevision demanded, for compare-and-delete; absent where any is right
   */
  public CompletableFuture<Deregistered> deregister(
      InstanceKey key, @Nullable Long modifiedRevision) {
    return RetryLoop.run(
        DiscoveryLimits.ATTEMPTS_MAX,
        () -> DiscoveryErrors.contention(key),
        () -> deregisterOnce(key, modifiedRevision));
  }

  // ---- register

  /** One attempt; no answer if a guard did not hold. */
  private CompletableFuture<@Nullable Registered> register(
      InstanceKey key, Registration registration, @Nullable Session bound, State state) {
    if (!NamespaceNodes.exists(state, key.namespace())) {
      return RetryLoop.retryIfFound(
          store,
          fresh -> NamespaceNodes.exists(fresh, key.namespace()),
          DiscoveryErrors.unknownNamespace(key.namespace()));
    }
    limits.check(key, registration.instance(), state);
    Node node = state.tree().find(key.path());
    Session kept = node == null ? null : sessionOf(node, state);
    if (node != null && keepsLifetime(node, kept, registration.presence())) {
      return change(key, node, state, kept, registration);
    }
    if (node == null) {
      demandRoom(key, state);
    }
    Start start = new Start(key, node, state, registration, clockMillis.getAsLong());
    return registration.presence() instanceof Presence.Lease lease
        ? createWithLease(start, lease)
        : create(start, bound);
  }

  /**
   * What a door needs that registers instances in transactions of its own.
   *
   * @param standing holds as long as the rest is right
   * @param attributes of the instance's node then
   */
  public record Admission(Guard standing, PSortedMap<String, String> attributes) {}

  /**
   * Lets an instance into the catalog, as far as this state can tell.
   *
   * @throws MusterException if its namespace has as many as it may
   * @throws dev.muster.store.core.LimitExceededException if that has as many services as it may
   */
  public static Admission admit(InstanceKey key, Instance instance, State state) {
    InstanceLimits.requireReadable(key, instance, state);
    Node node = state.tree().find(key.path());
    if (node == null) {
      demandRoom(key, state);
    }
    String maintenance = Hosts.maintenance(state, instance.address());
    Guard standing = Hosts.asSeen(state, instance.address());
    if (node == null) {
      return new Admission(
          standing, InstanceStatus.none().withMaintenance(maintenance).attributes());
    }
    InstanceStatus status = // without what checks said that it has no more
        new Registration(instance, new Presence.Persistent())
            .initialIn(InstanceStatus.of(node), state.timeMillis())
            .withMaintenance(maintenance);
    return new Admission(standing, status.in(node.attributes()));
  }

  /** What registers at the same moment may pass it by a few. */
  private static void demandRoom(InstanceKey key, State state) {
    String namespace = key.namespace();
    Node node = NamespaceNodes.find(state, namespace);
    long max =
        node == null ? NamespaceNodes.INSTANCES_MAX_DEFAULT : NamespaceNodes.instancesMax(node);
    Node services = state.tree().find(InstanceKey.namespacePath(namespace));
    if (services != null && services.child(key.service()) == null) {
      DiscoveryLimits.demandRoomForService(services);
    }
    // All nodes are at least as many as the instances: counting these is seldom needed.
    if (services != null && services.subtreeNodes() > max) {
      long actual = services.children().values().stream().mapToLong(InstanceKey::count).sum();
      if (actual >= max) {
        throw DiscoveryErrors.tooManyInstances(namespace, actual, max);
      }
    }
  }

  /**
   * The first registration of a process.
   *
   * @param before the instance that it takes the place of; absent for none
   */
  private record Start(
      InstanceKey key,
      @Nullable Node before,
      State state,
      Registration registration,
      long nowMillis) {

    List<Guard> guards() {
      List<Guard> guards = new ArrayList<>();
      guards.add(new Guard.Exists(NamespaceNodes.path(key.namespace())));
      guards.add(
          before == null
              ? new Guard.Absent(key.path())
              : new Guard.Created(key.path(), before.stat().createdRevision()));
      guards.addAll(registration.guards(key, before, state));
      return guards;
    }

    List<Change> changes(Lifetime lifetime) {
      List<Change> changes = new ArrayList<>();
      changes.add(new Change.Ensure(key.servicePath(), Life.container()));
      if (before != null) {
        changes.add(new Change.Delete(key.path()));
      }
      changes.add(
          new Change.Create(
              key.path(),
              StoredInstance.encode(registration),
              registration.attributes(before, lifetime.attributes(), state, nowMillis),
              lifetime.life(),
              false));
      return changes;
    }
  }

  private static boolean keepsLifetime(Node node, @Nullable Session session, Presence wanted) {
    if (wanted instanceof Presence.Lease lease) {
      return session != null && Lifetime.isOwn(node) && session.ttlMillis() == lease.ttlMillis();
    }
    if (wanted instanceof Presence.Bound bound) {
      return session != null && !Lifetime.isOwn(node) && session.id() == bound.session();
    }
    return !node.stat().life().isEphemeral();
  }

  /** The instance stays the same one and keeps its session; only what it says may change. */
  private CompletableFuture<@Nullable Registered> change(
      InstanceKey key,
      Node node,
      State state,
      @Nullable Session session,
      Registration registration) {
    Bytes data = StoredInstance.encode(registration);
    var attributes =
        registration.attributes(node, node.attributes(), state, clockMillis.getAsLong());
    boolean sameAttributes = attributes.equals(node.attributes());
    // The lease is renewed before the write, so that a failed renewal means that nothing was done.
    CompletableFuture<State> renewal =
        session != null && registration.presence() instanceof Presence.Lease
            ? heartbeats.renew(session).thenApply(recorded -> store.local())
            : null;
    if (node.data().equals(data) && (!registration.setsStatus() || sameAttributes)) {
      return (renewal == null ? store.confirmed() : renewal)
          .thenApply(current -> ifUnchanged(key, node, session, current));
    }
    List<Guard> guards = new ArrayList<>();
    guards.add(new Guard.Created(key.path(), node.stat().createdRevision()));
    if (session != null) {
      guards.add(new Guard.SessionAlive(session.id()));
    }
    guards.addAll(registration.guards(key, node, state));
    guards.add(new Guard.AttributesVersion(key.path(), node.stat().attributesVersion()));
    Change change =
        sameAttributes
            ? new Change.SetData(key.path(), data)
            : new Change.Put(key.path(), data, attributes);
    return (renewal == null ? CompletableFuture.completedFuture(state) : renewal)
        .thenCompose(renewed -> store.submit(new Command.Transact(guards, List.of(change))))
        .thenApply(
            reply -> {
              if (!(reply instanceof Reply.Done done)) {
                DiscoveryErrors.throwUnlessConflict((Reply.Refused) reply);
                return null;
              }
              return registered(key, false, session, done.revision(), done.revision());
            });
  }

  /**
   * Completes an identical registration without writing to the Raft log. Yields null if a
   * linearizable read shows that the instance has changed or expired, because this node may lag.
   */
  private static @Nullable Registered ifUnchanged(
      InstanceKey key, Node node, @Nullable Session session, State linearizable) {
    long modified = node.stat().modifiedRevision();
    Node current = linearizable.tree().find(key.path());
    return current != null && current.stat().modifiedRevision() == modified
        ? registered(key, false, session, modified, linearizable.revision())
        : null;
  }

  /** Both commands are under way at once: a registration costs one round of the log. */
  private CompletableFuture<@Nullable Registered> createWithLease(
      Start start, Presence.Lease lease) {
    Command.OpenSession open = sessions.newSession(lease.ttlMillis(), Lifetime.owner(start.key));
    Command.Transact transact =
        new Command.Transact(start.guards(), start.changes(Lifetime.own(open.id())));
    CompletableFuture<Reply> opening = store.submit(open);
    CompletableFuture<Reply> creating = store.submit(transact);
    return opening.thenCombine(
        creating,
        (opened, created) -> {
          if (opened instanceof Reply.Refused refused) {
            DiscoveryErrors.throwUnlessConflict(refused);
            return null;
          }
          if (created instanceof Reply.Refused refused) {
            endQuietly(open.id());
            DiscoveryErrors.throwUnlessConflict(refused);
            return null;
          }
          endOwnSession(start.before, start.state);
          long revision = ((Reply.Done) created).revision();
          return new Registered(
              start.key, start.before == null, open.id(), open.ttlMillis(), revision, revision);
        });
  }

  private CompletableFuture<@Nullable Registered> create(Start start, @Nullable Session bound) {
    Lifetime lifetime = bound == null ? Lifetime.persistent() : Lifetime.boundTo(bound.id());
    return store
        .submit(new Command.Transact(start.guards(), start.changes(lifetime)))
        .thenApply(
            reply -> {
              if (!(reply instanceof Reply.Done done)) {
                DiscoveryErrors.throwUnlessConflict((Reply.Refused) reply);
                return null;
              }
              endOwnSession(start.before, start.state);
              return registered(
                  start.key, start.before == null, bound, done.revision(), done.revision());
            });
  }

  // ---- renew, deregister

  /** To register again helps only where there is a namespace to register in. */
  private static MusterException missing(InstanceKey key, State state) {
    return NamespaceNodes.exists(state, key.namespace())
        ? DiscoveryErrors.unknownInstance(key)
        : DiscoveryErrors.unknownNamespace(key.namespace());
  }

  private CompletableFuture<@Nullable Renewed> renew(InstanceKey key, State linearizable) {
    Node node = linearizable.tree().find(key.path());
    return node == null
        ? CompletableFuture.failedFuture(missing(key, linearizable))
        : renew(key, node, linearizable);
  }

  /** Yields null if the instance has meanwhile registered with another lease. */
  private CompletableFuture<@Nullable Renewed> renew(InstanceKey key, Node node, State state) {
    Session session = sessionOf(node, state);
    if (session == null) {
      return CompletableFuture.failedFuture(DiscoveryErrors.noLease(key, "it is persistent"));
    }
    if (!Lifetime.isOwn(node)) {
      return CompletableFuture.failedFuture(
          DiscoveryErrors.noLease(
              key, "keep session " + SessionId.format(session.id()) + " alive instead"));
    }
    return heartbeats
        .renew(session)
        .thenApply(
            recorded -> {
              State now = store.local();
              Node current = now == state ? node : now.tree().find(key.path());
              if (current == null) {
                throw missing(key, now);
              }
              return Lapse.isOf(current, session.id())
                  ? new Renewed(
                      key, session.id(), session.ttlMillis(), current.stat().modifiedRevision())
                  : null;
            });
  }

  private CompletableFuture<@Nullable Deregistered> deregisterOnce(
      InstanceKey key, @Nullable Long modifiedRevision) {
    State state = store.local();
    Node node = state.tree().find(key.path());
    if (node == null) {
      return RetryLoop.retryIfFound(
          store,
          fresh -> fresh.tree().find(key.path()) != null,
          DiscoveryErrors.unknownInstance(key));
    }
    List<Guard> guards = new ArrayList<>();
    guards.add(new Guard.Created(key.path(), node.stat().createdRevision()));
    if (modifiedRevision != null) {
      guards.add(new Guard.Modified(key.path(), modifiedRevision));
    }
    return store
        .submit(new Command.Transact(guards, List.of(new Change.Delete(key.path()))))
        .thenApply(
            reply -> {
              if (reply instanceof Reply.Refused refused) {
                if (modifiedRevision != null && refused.index() == guards.size() - 1) {
                  throw DiscoveryErrors.conflict(key, modifiedRevision, refused.actual());
                }
                DiscoveryErrors.throwUnlessConflict(refused);
                return null;
              }
              endOwnSession(node, state);
              return new Deregistered(key, ((Reply.Done) reply).revision());
            });
  }

  // ---- helpers

  private static @Nullable Session sessionOf(Node node, State state) {
    return node.stat().life() instanceof Life.Ephemeral ephemeral
        ? state.sessions().get(ephemeral.session())
        : null;
  }

  private static Registered registered(
      InstanceKey key, boolean created, @Nullable Session session, long modified, long revision) {
    return new Registered(
        key,
        created,
        session == null ? null : session.id(),
        session == null ? null : session.ttlMillis(),
        modified,
        revision);
  }

  /** Ends the lease of an instance that was replaced or removed. */
  private void endOwnSession(@Nullable Node node, State state) {
    Session session = node == null ? null : sessionOf(node, state);
    if (session != null && node != null && Lifetime.isOwn(node)) {
      endQuietly(session.id());
    }
  }

  /** Nobody waits: a session that owns nothing harms nobody, and silence ends it as well. */
  @SuppressWarnings("FutureReturnValueIgnored")
  private void endQuietly(long session) {
    store.submit(new Command.CloseSessions(List.of(), List.of(session)));
  }
}
