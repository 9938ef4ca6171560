package dev.muster.discovery;

import dev.muster.core.Bytes;
import dev.muster.core.Change;
import dev.muster.core.Command;
import dev.muster.core.Guard;
import dev.muster.core.Life;
import dev.muster.core.Node;
import dev.muster.core.Reply;
import dev.muster.core.Session;
import dev.muster.core.State;
import dev.muster.discovery.check.AddressPolicy;
import dev.muster.duty.Heartbeats;
import dev.muster.ledger.Ledger;
import dev.muster.ledger.RetryLoop;
import dev.muster.namespace.NamespaceNodes;
import dev.muster.session.SessionId;
import dev.muster.session.Sessions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * Registers instances, renews their leases, deregisters them. Methods return at once, from any
 * thread; futures end as {@link Ledger}'s do, and with {@link DiscoveryException}, {@link
 * dev.muster.session.SessionException} or {@link dev.muster.ledger.RefusedException} where the
 * answer is no.
 *
 * <p>Each write reads this node's state, decides, and submits a transaction that is guarded by what
 * it has read. When a guard no longer holds, it reads again: the refusal came through this node's
 * own log, so the state then shows what was in the way.
 */
public final class Discovery {
  private final Ledger ledger;
  private final Sessions sessions;
  private final Heartbeats heartbeats;
  private final AddressPolicy policy;
  private final InstanceLimits limits;
  private final LongSupplier clockMillis;

  /** Uses the default limits. */
  public Discovery(
      Ledger ledger,
      Sessions sessions,
      Heartbeats heartbeats,
      AddressPolicy policy,
      LongSupplier clockMillis) {
    this(ledger, sessions, heartbeats, policy, InstanceLimits.DEFAULT, clockMillis);
  }

  /**
   * @param policy says which addresses may be checked
   * @param clockMillis the clock that entries are stamped with, for people to read
   */
  public Discovery(
      Ledger ledger,
      Sessions sessions,
      Heartbeats heartbeats,
      AddressPolicy policy,
      InstanceLimits limits,
      LongSupplier clockMillis) {
    this.ledger = ledger;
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
        () -> DiscoveryException.contention(key),
        () ->
            registration.presence() instanceof Presence.Bound bound
                ? sessions
                    .keepAlive(bound.session(), bound.secret())
                    .thenCompose(session -> register(key, registration, session, ledger.local()))
                : register(key, registration, null, ledger.local()));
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
        () -> DiscoveryException.contention(key),
        () -> {
          State state = ledger.local();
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
        () -> DiscoveryException.contention(key),
        () -> {
          State state = ledger.local();
          Node node = state.tree().find(key.path());
          return node != null
              ? renew(key, node, state)
              : ledger.confirmed().thenCompose(current -> renew(key, current));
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
        () -> DiscoveryException.contention(key),
        () -> deregisterOnce(key, modifiedRevision));
  }

  // ---- register

  /** One attempt; no answer if a guard did not hold. */
  private CompletableFuture<@Nullable Registered> register(
      InstanceKey key, Registration registration, @Nullable Session bound, State state) {
    if (!NamespaceNodes.exists(state, key.namespace())) {
      return RetryLoop.retryIfFound(
          ledger,
          fresh -> NamespaceNodes.exists(fresh, key.namespace()),
          DiscoveryException.unknownNamespace(key.namespace()));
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
   * @throws DiscoveryException if its namespace has as many as it may
   * @throws dev.muster.core.LimitExceededException if that has as many services as it may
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
        throw DiscoveryException.tooManyInstances(namespace, actual, max);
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
            ? heartbeats.renew(session).thenApply(recorded -> ledger.local())
            : null;
    if (node.data().equals(data) && (!registration.setsStatus() || sameAttributes)) {
      return (renewal == null ? ledger.confirmed() : renewal)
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
        .thenCompose(renewed -> ledger.submit(new Command.Transact(guards, List.of(change))))
        .thenApply(
            reply -> {
              if (!(reply instanceof Reply.Done done)) {
                DiscoveryException.throwUnlessConflict((Reply.Refused) reply);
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
    CompletableFuture<Reply> opening = ledger.submit(open);
    CompletableFuture<Reply> creating = ledger.submit(transact);
    return opening.thenCombine(
        creating,
        (opened, created) -> {
          if (opened instanceof Reply.Refused refused) {
            DiscoveryException.throwUnlessConflict(refused);
            return null;
          }
          if (created instanceof Reply.Refused refused) {
            endQuietly(open.id());
            DiscoveryException.throwUnlessConflict(refused);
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
    return ledger
        .submit(new Command.Transact(start.guards(), start.changes(lifetime)))
        .thenApply(
            reply -> {
              if (!(reply instanceof Reply.Done done)) {
                DiscoveryException.throwUnlessConflict((Reply.Refused) reply);
                return null;
              }
              endOwnSession(start.before, start.state);
              return registered(
                  start.key, start.before == null, bound, done.revision(), done.revision());
            });
  }

  // ---- renew, deregister

  /** To register again helps only where there is a namespace to register in. */
  private static DiscoveryException missing(InstanceKey key, State state) {
    return NamespaceNodes.exists(state, key.namespace())
        ? DiscoveryException.unknownInstance(key)
        : DiscoveryException.unknownNamespace(key.namespace());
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
      return CompletableFuture.failedFuture(DiscoveryException.noLease(key, "it is persistent"));
    }
    if (!Lifetime.isOwn(node)) {
      return CompletableFuture.failedFuture(
          DiscoveryException.noLease(
              key, "keep session " + SessionId.format(session.id()) + " alive instead"));
    }
    return heartbeats
        .renew(session)
        .thenApply(
            recorded -> {
              State now = ledger.local();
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
    State state = ledger.local();
    Node node = state.tree().find(key.path());
    if (node == null) {
      return RetryLoop.retryIfFound(
          ledger,
          fresh -> fresh.tree().find(key.path()) != null,
          DiscoveryException.unknownInstance(key));
    }
    List<Guard> guards = new ArrayList<>();
    guards.add(new Guard.Created(key.path(), node.stat().createdRevision()));
    if (modifiedRevision != null) {
      guards.add(new Guard.Modified(key.path(), modifiedRevision));
    }
    return ledger
        .submit(new Command.Transact(guards, List.of(new Change.Delete(key.path()))))
        .thenApply(
            reply -> {
              if (reply instanceof Reply.Refused refused) {
                if (modifiedRevision != null && refused.index() == guards.size() - 1) {
                  throw DiscoveryException.conflict(key, modifiedRevision, refused.actual());
                }
                DiscoveryException.throwUnlessConflict(refused);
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
    ledger.submit(new Command.CloseSessions(List.of(), List.of(session)));
  }
}
