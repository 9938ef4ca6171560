package dev.muster.discovery.registration;

import dev.muster.discovery.Registrant;
import dev.muster.discovery.instance.Actor;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.DiscoveryErrors;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceLifetime;
import dev.muster.discovery.instance.InstanceLimits;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.registration.CheckEncryption.Prepared;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import dev.muster.store.leader.Heartbeats;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Attempt;
import dev.muster.store.replicated.write.RetryLoop;
import dev.muster.store.session.Sessions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Makes one attempt to store a registration, and opens and closes the instance's own lease. */
final class RegistrationWriter {
  private final ReplicatedStore store;
  private final Sessions sessions;
  private final Heartbeats heartbeats;
  private final InstanceLimits limits;
  private final CheckEncryption encryption;
  private final LongSupplier clockMillis;

  RegistrationWriter(
      ReplicatedStore store,
      Sessions sessions,
      Heartbeats heartbeats,
      InstanceLimits limits,
      CheckEncryption encryption,
      LongSupplier clockMillis) {
    this.store = store;
    this.sessions = sessions;
    this.heartbeats = heartbeats;
    this.limits = limits;
    this.encryption = encryption;
    this.clockMillis = clockMillis;
  }

  CompletableFuture<Attempt<Registered>> write(
      InstanceKey key,
      Registration registration,
      Requester requester,
      @Nullable Session bound,
      State state) {
    if (!NamespaceNodes.exists(state, key.namespace())) {
      return RetryLoop.retryIfFound(
          store,
          latest -> NamespaceNodes.exists(latest, key.namespace()),
          DiscoveryErrors.unknownNamespace(key.namespace()));
    }
    limits.check(key, registration.instance());
    return encryption
        .prepare(key, registration, state)
        .thenCompose(prepared -> write(key, prepared, requester, bound, state));
  }

  private CompletableFuture<Attempt<Registered>> write(
      InstanceKey key,
      Prepared prepared,
      Requester requester,
      @Nullable Session bound,
      State state) {
    Registration registration = prepared.registration();
    Node node = Copies.findOriginal(state, key);
    Session currentSession = InstanceLifetime.sessionOf(node, state);
    boolean isTakeover =
        node != null && LeaseOwner.isTakeover(node, registration.instance(), requester);
    if (node != null
        && !isTakeover
        && keepsLifetime(node, currentSession, registration.presence())) {
      return update(key, node, state, currentSession, prepared, requester);
    }
    List<Change> replaced = Copies.deleteReplaced(state, key, registration.instance());
    if (node == null && replaced.isEmpty()) {
      Admission.checkQuota(key, state);
    }
    Creation creation = new Creation(key, node, replaced, state, prepared, clockMillis.getAsLong());
    return registration.presence() instanceof Presence.Lease lease
        ? createWithLease(creation, lease, LeaseOwner.opened(isTakeover ? node : null, requester))
        : create(creation, bound);
  }

  /**
   * A registration that creates a new node, which replaces {@code before} if that exists.
   *
   * @param replacedCopies the deletions of the bridges' copies of the same process
   */
  private record Creation(
      InstanceKey key,
      @Nullable Node before,
      List<Change> replacedCopies,
      State state,
      Prepared prepared,
      long nowMillis) {

    List<Guard> guards() {
      List<Guard> guards = new ArrayList<>(prepared.guards());
      guards.add(new Guard.Exists(NamespaceNodes.path(key.namespace())));
      Node occupant = state.tree().find(key.path());
      guards.add(
          occupant == null
              ? new Guard.Absent(key.path())
              : new Guard.Created(key.path(), occupant.stat().createdRevision()));
      guards.addAll(prepared.registration().guards(key, before, state));
      return guards;
    }

    List<Change> changes(InstanceLifetime lifetime) {
      Registration registration = prepared.registration();
      List<Change> changes = new ArrayList<>(prepared.changes());
      changes.add(new Change.Ensure(key.servicePath(), NodeLifetime.container()));
      changes.addAll(replacedCopies);
      if (before != null) {
        changes.add(new Change.Delete(key.path()));
      }
      var attributes = registration.attributes(before, lifetime.attributes(), state, nowMillis);
      if (before == null && !replacedCopies.isEmpty()) {
        // The other registry has checked this process, so it need not wait for its first check.
        Health known = Copies.healthAt(state, key, registration.instance());
        attributes = InstanceStatus.of(attributes).presuming(known).writeTo(attributes);
      }
      changes.add(
          new Change.Create(
              key.path(),
              registration.encode(),
              registration.withRegistrant(attributes),
              lifetime.life(),
              false));
      return changes;
    }
  }

  private static boolean keepsLifetime(Node node, @Nullable Session session, Presence presence) {
    if (presence instanceof Presence.Lease lease) {
      return session != null
          && InstanceLifetime.hasOwnLease(node)
          && session.ttlMillis() == lease.ttlMillis();
    }
    if (presence instanceof Presence.Bound bound) {
      return session != null
          && !InstanceLifetime.hasOwnLease(node)
          && session.id() == bound.session();
    }
    return !node.stat().lifetime().isEphemeral();
  }

  /** Updates the instance in place. It keeps its node and its session. */
  private CompletableFuture<Attempt<Registered>> update(
      InstanceKey key,
      Node node,
      State state,
      @Nullable Session session,
      Prepared prepared,
      Requester requester) {
    Registration registration = prepared.registration();
    Bytes data = registration.encode();
    Registrant registrant = registration.registrant();
    boolean isRepeated = node.data().equals(data);
    var attributes = LeaseOwner.kept(node, requester);
    if (isRepeated && registrant != null && registrant.isRestartOf(node, clockMillis.getAsLong())) {
      attributes = Registrant.countRestart(node, attributes);
    } else if (!isRepeated || registration.setsStatus()) {
      attributes = registration.attributes(node, attributes, state, clockMillis.getAsLong());
    }
    // The lease is renewed before the write, so that a failed renewal means that nothing was done.
    CompletableFuture<State> renewal =
        session != null && registration.presence() instanceof Presence.Lease
            ? heartbeats.renew(session).thenApply(recorded -> store.local())
            : null;
    if (isRepeated && attributes.equals(node.attributes())) {
      return (renewal == null ? store.linearizable() : renewal)
          .thenApply(current -> ifUnchanged(key, node, session, current));
    }
    List<Guard> guards = new ArrayList<>(prepared.guards());
    guards.add(new Guard.Created(key.path(), node.stat().createdRevision()));
    if (session != null) {
      guards.add(new Guard.SessionAlive(session.id()));
    }
    guards.addAll(registration.guards(key, node, state));
    guards.add(new Guard.AttributesVersion(key.path(), node.stat().attributesVersion()));
    var written = registration.withRegistrant(LeaseOwner.withOpener(attributes, node, requester));
    List<Change> changes = new ArrayList<>(prepared.changes());
    changes.addAll(Copies.deleteReplaced(state, key, registration.instance()));
    changes.add(
        written.equals(node.attributes())
            ? new Change.SetData(key.path(), data)
            : new Change.Put(key.path(), data, written));
    return (renewal == null ? CompletableFuture.completedFuture(state) : renewal)
        .thenCompose(renewed ->
            RetryLoop.commit(
                Actor.attributing(store, requester.actor()),
                DiscoveryErrors.CONFLICTS,
                guards,
                changes))
        .thenApply(attempt ->
            attempt.map(revision -> Registered.of(key, false, session, revision, revision)));
  }

  /**
   * Completes an identical registration without writing to the Raft log. Retries if a linearizable
   * read shows that the instance has changed or expired, because this node may lag.
   */
  private static Attempt<Registered> ifUnchanged(
      InstanceKey key, Node node, @Nullable Session session, State linearizable) {
    long modified = node.stat().modifiedRevision();
    Node current = linearizable.tree().find(key.path());
    return current != null && current.stat().modifiedRevision() == modified
        ? Attempt.done(Registered.of(key, false, session, modified, linearizable.revision()))
        : Attempt.retry();
  }

  /**
   * Submits the session and the node together, so that a registration takes one Raft round trip.
   */
  private CompletableFuture<Attempt<Registered>> createWithLease(
      Creation creation, Presence.Lease lease, Map<String, String> owner) {
    Command.OpenSession open =
        sessions.newSession(lease.ttlMillis(), InstanceLifetime.owner(creation.key));
    Command.Transact transact =
        new Command.Transact(
            creation.guards(), creation.changes(InstanceLifetime.ownLease(open.id()).with(owner)));
    CompletableFuture<Reply> openReply = store.submit(open);
    CompletableFuture<Reply> createReply = store.submit(transact);
    return openReply.thenCombine(
        createReply,
        (opened, created) -> {
          if (Attempt.of(opened, DiscoveryErrors.CONFLICTS).isRetry()) {
            return Attempt.retry();
          }
          if (created instanceof Reply.Rejected) {
            closeSession(open.id());
          } else {
            closeOwnSession(creation.before, creation.state);
          }
          boolean isNew = creation.before == null;
          return Attempt.of(created, DiscoveryErrors.CONFLICTS)
              .map(Reply.Done::revision)
              .map(at -> new Registered(creation.key, isNew, open.id(), open.ttlMillis(), at, at));
        });
  }

  private CompletableFuture<Attempt<Registered>> create(
      Creation creation, @Nullable Session bound) {
    InstanceLifetime lifetime =
        bound == null ? InstanceLifetime.persistent() : InstanceLifetime.boundTo(bound.id());
    return RetryLoop.commit(
            store, DiscoveryErrors.CONFLICTS, creation.guards(), creation.changes(lifetime))
        .thenApply(attempt -> {
          if (!attempt.isRetry()) {
            closeOwnSession(creation.before, creation.state);
          }
          return attempt.map(
              at -> Registered.of(creation.key, creation.before == null, bound, at, at));
        });
  }

  /** Ends the lease of an instance that was replaced or removed. */
  void closeOwnSession(@Nullable Node node, State state) {
    Session session = InstanceLifetime.sessionOf(node, state);
    if (session != null && node != null && InstanceLifetime.hasOwnLease(node)) {
      closeSession(session.id());
    }
  }

  /** Closes a session without waiting. If that fails, the session owns nothing and expires. */
  @SuppressWarnings("FutureReturnValueIgnored")
  private void closeSession(long session) {
    store.submit(new Command.CloseSessions(List.of(), List.of(session)));
  }
}
