package dev.muster.coordination.sync;

import dev.muster.coordination.Primitives;
import dev.muster.coordination.SessionEpoch;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteDecision;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Acquires and releases the permits of locks, elections and semaphores. The caller must have
 * verified the session's secret. Thread-safe and non-blocking. Futures fail with {@link
 * MusterException} if a write is rejected.
 *
 * <p>A write that frees permits grants them to the next waiter in the same revision. When a
 * holder's session expires there is no such write, so {@link HandoverTask} makes the grant on the
 * leader.
 */
public final class Claims {
  /** The token of a session that only waits. No revision grants it. */
  private static final long NO_TOKEN = 0;

  private static final Logger LOG = Logger.getLogger(Claims.class);

  private final OptimisticWriter writer;

  public Claims(OptimisticWriter writer) {
    this.writer = writer;
  }

  /** Returns a copy whose writes fail once the session has a newer epoch. */
  public Claims in(SessionEpoch epoch) {
    return new Claims(writer.requiring(epoch::guards));
  }

  /**
   * Claims one synchronizer, or several locks of a namespace atomically. Idempotent: a holder gets
   * its tokens again, and a waiter keeps its position.
   *
   * @param wait whether to join the queue if the permits are not free, instead of failing with
   *     {@link ErrorCode#NOT_ACQUIRED}
   */
  public CompletableFuture<ClaimStatus> claim(
      SortedMap<SyncKey, Claim> claims, long session, boolean wait) {
    return write(claims.keySet(), state -> claim(state, claims, session, wait));
  }

  private WriteDecision<ClaimStatus> claim(
      State state, SortedMap<SyncKey, Claim> claims, long session, boolean wait) {
    Primitives.requireSession(state, session);
    SyncPlan plan = new SyncPlan(state);
    int held = 0;
    int waiting = 0;
    boolean free = true;
    for (Map.Entry<SyncKey, Claim> entry : claims.entrySet()) {
      Synchronizer sync = plan.read(entry.getKey());
      Contender holder = sync.holder(session);
      Contender waiter = sync.waiter(session);
      if (holder != null) { // The holder may exceed the capacity if the semaphore has shrunk.
        ClaimChecks.requireCovered(entry.getKey(), holder, entry.getValue());
        held++;
        continue;
      }
      ClaimChecks.requireSatisfiable(sync, entry.getValue());
      if (waiter != null) {
        ClaimChecks.requireSame(entry.getKey(), waiter, claims);
        waiting++;
      } else {
        free &= plan.canGrantNow(entry.getKey(), session, entry.getValue().permits());
      }
    }
    if (held + waiting == claims.size() && (held == 0 || waiting == 0)) {
      claims.forEach((key, claim) -> plan.detachHolder(key, session, claim.request()));
      claims.forEach((key, claim) -> plan.updateWaiterData(key, session, claim.data()));
      if (wait) {
        claims.forEach((key, claim) -> plan.reassignWaiter(key, session, claim.request()));
      }
      if (plan.isEmpty()) {
        // Otherwise the grant follows in a separate write, which sees these changes.
        plan.grantNextInAll();
      }
      return submitIfChanged(state, plan, current -> status(current, claims.keySet(), session));
    }
    if (held + waiting > 0) {
      throw ClaimChecks.partialClaim(plan, claims.keySet(), session);
    }
    if (!free && !wait) {
      throw ClaimChecks.notAcquired(state, claims.keySet(), plan);
    }
    SortedMap<String, Integer> lockSet = lockSet(claims);
    if (free) {
      claims
          .keySet()
          .forEach(key -> ClaimChecks.checkContenderLimit(key, plan.read(key).holdersCount()));
      claims.forEach((key, claim) -> plan.grantNow(key, session, claim, lockSet));
      return submit(plan, done -> granted(claims.keySet(), done));
    }
    int position = 0;
    for (Map.Entry<SyncKey, Claim> entry : claims.entrySet()) {
      Synchronizer sync = plan.read(entry.getKey());
      ClaimChecks.checkContenderLimit(entry.getKey(), sync.waitersCount());
      plan.enqueue(entry.getKey(), session, entry.getValue(), lockSet);
      position = Math.max(position, sync.waitersCount() + 1);
    }
    int last = position;
    return submit(plan, done -> ClaimStatus.waiting(last, done.revision()));
  }

  static SortedMap<String, Integer> lockSet(SortedMap<SyncKey, Claim> claims) {
    SortedMap<String, Integer> lockSet = new TreeMap<>();
    if (claims.size() > 1) {
      claims.forEach((key, claim) -> lockSet.put(key.name(), claim.permits()));
    }
    return lockSet;
  }

  private static ClaimStatus granted(Collection<SyncKey> keys, Reply.Done done) {
    Map<SyncKey, Long> tokens = new HashMap<>();
    keys.forEach(key -> tokens.put(key, done.revision()));
    return ClaimStatus.held(tokens, done.revision());
  }

  /** Returns the status of a session's claim, or fails if it neither holds nor waits for a key. */
  public static ClaimStatus status(State state, Collection<SyncKey> keys, long session) {
    Primitives.requireSession(state, session);
    Map<SyncKey, Long> tokens = new HashMap<>();
    int position = 0;
    for (SyncKey key : keys) {
      Synchronizer sync = Synchronizer.of(state, key);
      Contender holder = sync.holder(session);
      Contender waiter = sync.waiter(session);
      if (holder != null) {
        tokens.put(key, holder.revision());
      } else if (waiter != null) {
        long ahead =
            sync.waiters().stream().filter(each -> each.revision() < waiter.revision()).count();
        position = Math.max(position, (int) ahead + 1);
      } else {
        throw ClaimChecks.notHeld(key, session);
      }
    }
    return position == 0
        ? ClaimStatus.held(tokens, state.revision())
        : ClaimStatus.waiting(position, state.revision());
  }

  /**
   * Returns whether the session holds all keys, and no other request can still cancel its claim.
   */
  public static boolean isHeldFor(
      State state, Collection<SyncKey> keys, long session, long request) {
    return keys.stream()
        .map(key -> Synchronizer.of(state, key).holder(session))
        .allMatch(holder -> holder != null && !holder.belongsToOtherThan(request));
  }

  /**
   * Releases the keys that the session holds, and leaves the queues of those that it waits for.
   * Fails only if neither applies to any key.
   *
   * @param token releases only what was granted with this fencing token, or only leaves the queues
   *     if it is {@link #NO_TOKEN}; null for everything
   */
  public CompletableFuture<ReleasedKeys> release(
      Collection<SyncKey> keys, long session, @Nullable Long token) {
    return release(keys, session, token, state -> List.of());
  }

  /**
   * Like {@link #release(Collection, long, Long)}, for a forced release.
   *
   * @param auditChanges returns the changes that write the audit event in the same transaction
   */
  public CompletableFuture<ReleasedKeys> release(
      Collection<SyncKey> keys,
      long session,
      @Nullable Long token,
      Function<State, List<Change>> auditChanges) {
    return writeWithHandover(
        keys,
        (state, handOver) -> {
          Primitives.requireSession(state, session);
          SyncPlan plan = new SyncPlan(state);
          List<SyncKey> released = new ArrayList<>();
          for (SyncKey key : keys) {
            Contender holder = plan.read(key).holder(session);
            Contender waiter = plan.read(key).waiter(session);
            if (holder != null && (token == null || token == holder.revision())) {
              plan.release(key, holder);
              released.add(key);
            } else if (waiter != null && (token == null || token == NO_TOKEN)) {
              plan.dequeue(key, waiter);
              released.add(key);
            }
          }
          if (released.isEmpty()) {
            SyncKey first = keys.iterator().next();
            if (token != null && token == NO_TOKEN && plan.read(first).holder(session) != null) {
              throw new MusterException(
                  ErrorCode.STALE_TOKEN,
                  "The session no longer waits for " + first + ": it holds it now.");
            }
            throw token == null || token == NO_TOKEN
                ? ClaimChecks.notHeld(first, session)
                : new Fence(first, token).staleError();
          }
          auditChanges.apply(state).forEach(plan::add);
          if (handOver) {
            plan.grantNextInAll();
          }
          return submit(plan, done -> new ReleasedKeys(released, done.revision()));
        });
  }

  /**
   * Removes the session from the queues after a request has timed out, and then fails with {@link
   * ErrorCode#NOT_ACQUIRED}. Returns the status instead if the claim was just granted, or if a
   * later request has taken it over.
   */
  public CompletableFuture<ClaimStatus> withdraw(
      Collection<SyncKey> keys, long session, long request) {
    CompletableFuture<Supplier<ClaimStatus>> withdrawn =
        writeWithHandover(
            keys,
            (state, handOver) -> {
              Primitives.requireSession(state, session);
              SyncPlan plan = new SyncPlan(state);
              boolean holdsAll = true;
              boolean stillWaits = true;
              for (SyncKey key : keys) {
                Contender waiter = plan.read(key).waiter(session);
                if (waiter != null && waiter.belongsTo(request)) {
                  plan.dequeue(key, waiter);
                }
                stillWaits &= waiter != null && !waiter.belongsTo(request);
                holdsAll &= plan.read(key).holder(session) != null;
              }
              if (holdsAll || stillWaits) {
                keys.forEach(key -> plan.detachHolder(key, session, request));
                return submitIfChanged(
                    state,
                    plan,
                    current -> {
                      ClaimStatus status = status(current, keys, session);
                      return () -> status;
                    });
              }
              MusterException error = ClaimChecks.notAcquired(state, keys, plan);
              if (plan.isEmpty()) {
                throw error;
              }
              if (handOver) {
                plan.grantNextInAll();
              }
              // The error is thrown only after the waiter has been removed.
              return submit(
                  plan,
                  done ->
                      () -> {
                        throw error;
                      });
            });
    return withdrawn.thenApply(Supplier::get);
  }

  /**
   * Cancels the claim of a request whose client has disconnected, because the client would never
   * learn that it holds the permits. Returns whether there was such a claim.
   */
  public CompletableFuture<Boolean> abandon(Collection<SyncKey> keys, long session, long request) {
    return writeWithHandover(
        keys,
        (state, handOver) -> {
          SyncPlan plan = new SyncPlan(state);
          for (SyncKey key : keys) {
            Contender holder = plan.read(key).holder(session);
            Contender waiter = plan.read(key).waiter(session);
            if (holder != null && holder.belongsTo(request)) {
              plan.release(key, holder);
            } else if (waiter != null && waiter.belongsTo(request)) {
              plan.dequeue(key, waiter);
            }
          }
          if (plan.isEmpty()) {
            return new WriteDecision.Return<>(false);
          }
          if (handOver) {
            plan.grantNextInAll();
          }
          return submit(plan, done -> true);
        });
  }

  /**
   * Replaces the value that an election's leader proclaims, and returns the revision.
   *
   * @param token the leader's term, or null to check only the session
   */
  public CompletableFuture<Long> proclaim(
      SyncKey key, long session, @Nullable Long token, Claim claim) {
    return write(
        List.of(key),
        state -> {
          Primitives.requireSession(state, session);
          SyncPlan plan = new SyncPlan(state);
          Contender holder = plan.read(key).holder(session);
          if (holder == null) {
            throw token != null
                ? new Fence(key, token).staleError()
                : plan.read(key).waiter(session) != null
                    ? ClaimChecks.stillWaiting(key, session)
                    : ClaimChecks.notHeld(key, session);
          }
          if (token != null && holder.revision() != token) {
            throw new Fence(key, token).staleError();
          }
          if (holder.data().equals(claim.data())) {
            return new WriteDecision.Return<>(state.revision());
          }
          plan.add(new Change.SetData(key.holderPath(session), claim.data()));
          return submit(plan, Reply.Done::revision);
        });
  }

  public CompletableFuture<Long> configure(SyncKey key, SyncSettings settings) {
    return write(
        List.of(key),
        state -> {
          SyncPlan plan = new SyncPlan(state);
          Synchronizer sync = plan.read(key);
          if (sync.isConfigured() && sync.settings().equals(settings)) {
            return new WriteDecision.Return<>(state.revision());
          }
          plan.ensureNode(key);
          plan.add(new Change.Put(key.settingsPath(), Bytes.EMPTY, settings.attributes()));
          return submit(plan, Reply.Done::revision);
        });
  }

  /** Deletes a synchronizer with its settings. Fails if it is in use. */
  public CompletableFuture<Long> delete(SyncKey key) {
    return write(
        List.of(key),
        state -> {
          SyncPlan plan = new SyncPlan(state);
          Synchronizer sync = plan.read(key);
          if (sync.node() == null) {
            return new WriteDecision.Return<>(state.revision());
          }
          if (sync.holdersCount() + sync.waitersCount() + sync.lockDelays().size() > 0) {
            throw new MusterException(
                    ErrorCode.IN_USE,
                    ClaimChecks.describeContention(state, sync, sync.waitersCount())
                        + " It can be deleted only when it has no holders or waiters.")
                .with(ClaimChecks.errorDetails(state, List.of(key), plan));
          }
          plan.add(new Change.DeleteSubtree(key.path()));
          return submit(plan, Reply.Done::revision);
        });
  }

  private <T> CompletableFuture<T> write(
      Collection<SyncKey> keys, Function<State, WriteDecision<T>> decide) {
    return writer.run(keys.iterator().next().path(), decide);
  }

  /**
   * Runs a write that frees permits and grants them to the next waiters. If the grants exceed the
   * data budget, runs it again without them; the leader grants the permits once there is space.
   *
   * @param decide takes the state and whether to include the grants
   */
  private <T> CompletableFuture<T> writeWithHandover(
      Collection<SyncKey> keys, BiFunction<State, Boolean, WriteDecision<T>> decide) {
    return write(keys, state -> decide.apply(state, true))
        .exceptionallyCompose(failure -> {
          Throwable cause =
              failure instanceof CompletionException && failure.getCause() != null
                  ? failure.getCause()
                  : failure;
          boolean full =
              cause instanceof RejectedException rejected
                  && rejected.rejection().reason() == RejectionReason.DATA_BUDGET;
          return full
              ? write(keys, state -> decide.apply(state, false))
              : CompletableFuture.failedFuture(cause);
        });
  }

  /** Submits the plan unless it is empty, and computes the result from the resulting state. */
  private <T> WriteDecision<T> submitIfChanged(
      State state, SyncPlan plan, Function<State, T> toResult) {
    return plan.isEmpty()
        ? new WriteDecision.Return<>(toResult.apply(state))
        : submit(plan, done -> toResult.apply(writer.store().local()));
  }

  /** Submits a plan, and then starts the further grants that it has made possible. */
  private <T> WriteDecision<T> submit(SyncPlan plan, Function<Reply.Done, T> toResult) {
    return new WriteDecision.Submit<>(
        plan.command(),
        done -> {
          Set<SyncKey> affected = new TreeSet<>(plan.readKeys());
          State current = writer.store().local();
          plan.addedSessions()
              .forEach(session -> affected.addAll(WaitForGraph.affectedKeys(current, session)));
          affected.forEach(this::grantNext);
          return toResult.apply(done);
        });
  }

  private void grantNext(SyncKey key) {
    State current = writer.store().local();
    if (!canGrantNext(current, key)) {
      return;
    }
    var _ =
        writer
            .run(
                key.path(),
                state -> {
                  SyncPlan plan = new SyncPlan(state);
                  return plan.grantNext(key)
                      ? submit(plan, done -> true)
                      : new WriteDecision.Return<>(false);
                })
            .whenComplete((granted, failure) -> {
              if (failure != null) { // The leader's handover task retries.
                LOG.debugf(failure, "Failed to grant %s to the next waiters", key);
              }
            });
  }

  /** Returns whether a waiter can be granted its permits, or has to be removed from the queue. */
  static boolean canGrantNext(State state, SyncKey key) {
    return state.tree().find(key.path()) != null && new SyncPlan(state).grantNext(key);
  }
}
