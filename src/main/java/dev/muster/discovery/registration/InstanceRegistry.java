package dev.muster.discovery.registration;

import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.instance.Actor;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.DiscoveryErrors;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceLifetime;
import dev.muster.discovery.instance.InstanceLimits;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import dev.muster.store.leader.Heartbeats;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Attempt;
import dev.muster.store.replicated.write.RetryLoop;
import dev.muster.store.session.SessionId;
import dev.muster.store.session.Sessions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Registers instances, renews their leases and deregisters them. Thread-safe and non-blocking.
 * Futures fail like those of {@link ReplicatedStore}, or with a {@link MusterException}.
 */
public final class InstanceRegistry {
  private final ReplicatedStore store;
  private final Sessions sessions;
  private final Heartbeats heartbeats;
  private final AddressPolicy policy;
  private final RegistrationWriter writer;

  /** Creates a registry with the default limits, for a cluster without a master key. */
  public InstanceRegistry(
      ReplicatedStore store,
      Sessions sessions,
      Heartbeats heartbeats,
      AddressPolicy policy,
      LongSupplier clockMillis) {
    this(
        store,
        sessions,
        heartbeats,
        policy,
        InstanceLimits.DEFAULT,
        CheckEncryption.NONE,
        clockMillis);
  }

  /** Creates a registry. {@code clockMillis} is the wall clock for timestamps in the status. */
  public InstanceRegistry(
      ReplicatedStore store,
      Sessions sessions,
      Heartbeats heartbeats,
      AddressPolicy policy,
      InstanceLimits limits,
      CheckEncryption encryption,
      LongSupplier clockMillis) {
    this.store = store;
    this.sessions = sessions;
    this.heartbeats = heartbeats;
    this.policy = policy;
    this.writer =
        new RegistrationWriter(store, sessions, heartbeats, limits, encryption, clockMillis);
  }

  /**
   * A renewed lease, valid for its TTL from now.
   *
   * @param instance the instance's node after the renewal
   * @param isDisplaced whether the lease is another process's, so that it was not renewed
   */
  public record Renewed(InstanceKey key, Session session, Node instance, boolean isDisplaced) {}

  public record Deregistered(InstanceKey key, long revision) {}

  /**
   * Registers an instance or updates its registration. An identical registration only renews the
   * lease.
   *
   * @throws InvalidInstanceException if the address policy does not allow its checks
   */
  public CompletableFuture<Registered> register(InstanceKey key, Registration registration) {
    return register(key, registration, Requester.ANYONE);
  }

  /** Like {@link #register(InstanceKey, Registration)}, but a new process gets a new lease. */
  public CompletableFuture<Registered> register(
      InstanceKey key, Registration registration, Requester requester) {
    policy.checkRegistration(registration.instance().address(), registration.checks());
    return DiscoveryErrors.retryLoop(key)
        .run(() ->
            registration.presence() instanceof Presence.Bound bound
                ? sessions
                    .keepAlive(bound.session(), bound.secret())
                    .thenCompose(session ->
                        writer.write(key, registration, requester, session, store.local()))
                : writer.write(key, registration, requester, null, store.local()));
  }

  /**
   * Registers an instance with its {@linkplain InstanceOverrides override} applied, and repeats the
   * registration if the override changed meanwhile. An override edit that commits later updates the
   * instance itself.
   */
  public CompletableFuture<Registered> registerWithOverride(
      InstanceKey key, Function<Map<String, String>, Registration> withOverride) {
    return DiscoveryErrors.retryLoop(key)
        .run(() -> {
          Map<String, String> override = InstanceOverrides.find(store.local(), key);
          return register(key, withOverride.apply(override))
              .thenApply(done ->
                  override.equals(InstanceOverrides.find(store.local(), key))
                      ? Attempt.done(done)
                      : Attempt.retry());
        });
  }

  /**
   * Atomically creates or changes a leased or persistent registration with {@link AgentOptions}.
   *
   * @param update receives the current registration, or null if there is none with such options;
   *     may run several times
   */
  public CompletableFuture<Registered> upsert(
      InstanceKey key, Function<@Nullable Registration, Registration> update) {
    return DiscoveryErrors.retryLoop(key)
        .run(() -> {
          State state = store.local();
          Node node = state.tree().find(key.path());
          Registration updated =
              update.apply(
                  node == null
                      ? null
                      : Registration.readAgentRegistration(
                          node, InstanceLifetime.sessionOf(node, state)));
          return tryRegister(key, updated, Requester.ANYONE, state);
        });
  }

  /** Makes one attempt to store a leased or persistent registration derived from a state. */
  public CompletableFuture<Attempt<Registered>> tryRegister(
      InstanceKey key, Registration registration, Requester requester, State state) {
    policy.checkRegistration(registration.instance().address(), registration.checks());
    return writer.write(key, registration, requester, null, state);
  }

  /**
   * Renews the instance's lease without writing to the Raft log.
   *
   * <p>Fails if a linearizable read does not find the instance. A local read is not enough: it may
   * have just registered on another node.
   */
  public CompletableFuture<Renewed> renew(InstanceKey key) {
    return renew(key, Requester.ANYONE);
  }

  /** Like {@link #renew(InstanceKey)}, but renews nothing for a displaced process. */
  CompletableFuture<Renewed> renew(InstanceKey key, Requester requester) {
    return DiscoveryErrors.retryLoop(key)
        .run(() ->
            requester.read(store, key).thenCompose(state -> renewOnce(key, requester, state)));
  }

  /** Removes an instance and closes its lease. Fails if the requester may not change it. */
  public CompletableFuture<Deregistered> deregister(InstanceKey key, Requester requester) {
    return DiscoveryErrors.retryLoop(key)
        .run(() ->
            requester.read(store, key).thenCompose(state -> deregisterOnce(key, requester, state)));
  }

  /** Reports a missing namespace as such, because registering again would not help the client. */
  private static MusterException notFound(InstanceKey key, State state) {
    return NamespaceNodes.exists(state, key.namespace())
        ? Copies.unknownOriginal(state, key)
        : DiscoveryErrors.unknownNamespace(key.namespace());
  }

  /** Retries if the instance has meanwhile changed so that the request may not apply. */
  private CompletableFuture<Attempt<Renewed>> renewOnce(
      InstanceKey key, Requester requester, State state) {
    Node node = Copies.findOriginal(state, key);
    if (node == null) {
      throw notFound(key, state);
    }
    Session session = InstanceLifetime.sessionOf(node, state);
    if (session == null) {
      throw DiscoveryErrors.noLease(key, "it is persistent");
    }
    if (!InstanceLifetime.hasOwnLease(node)) {
      throw DiscoveryErrors.noLease(
          key, "keep session " + SessionId.format(session.id()) + " alive instead");
    }
    if (LeaseOwner.hasDisplaced(node, requester)) {
      if (LeaseOwner.isVacant(node)) {
        throw DiscoveryErrors.unknownInstance(key);
      }
      return CompletableFuture.completedFuture(Attempt.done(new Renewed(key, session, node, true)));
    }
    requester.requireMayChange(key, node);
    return (requester.isRoutine() ? heartbeats.renewRoutinely(session) : heartbeats.renew(session))
        .thenApply(recorded -> {
          State now = store.local();
          Node current = now == state ? node : Copies.findOriginal(now, key);
          if (current == null) {
            throw notFound(key, now);
          }
          return InstanceLifetime.belongsTo(current, session.id()) && requester.mayChange(current)
              ? Attempt.done(new Renewed(key, session, current, false))
              : Attempt.retry();
        });
  }

  private CompletableFuture<Attempt<Deregistered>> deregisterOnce(
      InstanceKey key, Requester requester, State state) {
    Node node = Copies.findOriginal(state, key);
    if (node == null) {
      throw Copies.unknownOriginal(state, key);
    }
    requester.requireMayChange(key, node);
    List<Guard> guards = new ArrayList<>(requester.guards(key));
    guards.add(new Guard.Created(key.path(), node.stat().createdRevision()));
    return RetryLoop.commit(
            Actor.attributing(store, requester.actor()),
            DiscoveryErrors.CONFLICTS,
            guards,
            List.of(new Change.Delete(key.path())))
        .thenApply(attempt -> {
          if (!attempt.isRetry()) {
            writer.closeOwnSession(node, state);
          }
          return attempt.map(revision -> new Deregistered(key, revision));
        });
  }
}
