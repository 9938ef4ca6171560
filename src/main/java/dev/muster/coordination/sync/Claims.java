package dev.muster.coordination.sync;

import dev.muster.coordination.Primitives;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Refusal;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.Step;
import dev.muster.store.replicated.Steps;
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
 * holder's session expires there is no such write, so {@link Successions} makes the grant on the
 * leader.
 */
public final class Claims {
  private static final Logger LOG = Logger.getLogger(Claims.class);

  private final Steps steps;

  public Claims(Steps steps) {
    this.steps = steps;
  }

  /**
   * Claims one synchronizer, or several locks of a namespace atomically. Idempotent: a holder gets
   * its tokens again, and a waiter keeps its position.
   *
   * @param wait whether to join the queue if the permits are not free, instead of failing with
   *     {@link ErrorCode#NOT_ACQUIRED}
   */
  public CompletableFuture<Standing> claim(
      SortedMap<SyncKey, Claim> claims, long session, boolean wait) {
    return step(claims.keySet(), state -> claim(state, claims, session, wait));
  }

  private Step<Standing> claim(
      State state, SortedMap<SyncKey, Claim> claims, long session, boolean wait) {
    Primitives.demandSession(state, session);
    Plan plan = new Plan(state);
    int held = 0;
    int waiting = 0;
    boolean free = true;
    for (Map.Entry<SyncKey, Claim> each : claims.entrySet()) {
      Synchronizer sync = plan.see(each.getKey());
      Contender holder = sync.holder(session);
      Contender waiter = sync.waiter(session);
      if (holder != null) { // The holder may exceed the capacity if the semaphore has shrunk.
        Refusals.demandCovered(each.getKey(), holder, each.getValue());
        held++;
        continue;
      }
      Refusals.demandPossible(sync, each.getValue());
      if (waiter != null) {
        Refusals.demandSame(each.getKey(), waiter, claims);
        waiting++;
      } else {
        free &= plan.admits(each.getKey(), session, each.getValue().permits());
      }
    }
    if (held + waiting == claims.size() && (held == 0 || waiting == 0)) {
      claims.forEach((key, claim) -> plan.keep(key, session, claim.request()));
      claims.forEach((key, claim) -> plan.restate(key, session, claim.data()));
      if (wait) {
        claims.forEach((key, claim) -> plan.passOn(key, session, claim.request()));
      }
      if (plan.isEmpty()) {
        // Otherwise the grant follows in a separate write, which sees these changes.
        plan.settleAll();
      }
      return tellOrSubmit(state, plan, now -> standing(now, claims.keySet(), session));
    }
    if (held + waiting > 0) {
      throw Refusals.mixed(plan, claims.keySet(), session);
    }
    if (!free && !wait) {
      throw Refusals.notAcquired(state, claims.keySet(), plan);
    }
    SortedMap<String, Integer> together = together(claims);
    if (free) {
      claims.keySet().forEach(key -> Refusals.demandRoom(key, plan.see(key).holdersCount()));
      claims.forEach((key, claim) -> plan.admit(key, session, claim, together));
      return submit(plan, done -> granted(claims.keySet(), done));
    }
    int position = 0;
    for (Map.Entry<SyncKey, Claim> each : claims.entrySet()) {
      Synchronizer sync = plan.see(each.getKey());
      Refusals.demandRoom(each.getKey(), sync.waitersCount());
      plan.enqueue(each.getKey(), session, each.getValue(), together);
      position = Math.max(position, sync.waitersCount() + 1);
    }
    int last = position;
    return submit(plan, done -> Standing.waiting(last, done.revision()));
  }

  static SortedMap<String, Integer> together(SortedMap<SyncKey, Claim> claims) {
    SortedMap<String, Integer> together = new TreeMap<>();
    if (claims.size() > 1) {
      claims.forEach((key, claim) -> together.put(key.name(), claim.permits()));
    }
    return together;
  }

  private static Standing granted(Collection<SyncKey> keys, Reply.Done done) {
    Map<SyncKey, Long> tokens = new HashMap<>();
    keys.forEach(key -> tokens.put(key, done.revision()));
    return Standing.held(tokens, done.revision());
  }

  /** Returns the status of a session's claim, or fails if it neither holds nor waits for a key. */
  public static Standing standing(State state, Collection<SyncKey> keys, long session) {
    Primitives.demandSession(state, session);
    Map<SyncKey, Long> tokens = new HashMap<>();
    int position = 0;
    for (SyncKey key : keys) {
      Synchronizer sync = Synchronizer.of(state, key);
      Contender holder = sync.holder(session);
      Contender waiter = sync.waiter(session);
      if (holder != null) {
        tokens.put(key, holder.revision());
      } else if (waiter != null) {
        int before = 0;
        for (Contender other : sync.waiters()) {
          before += other.revision() < waiter.revision() ? 1 : 0;
        }
        position = Math.max(position, before + 1);
      } else {
        throw Refusals.notHeld(key, session);
      }
    }
    return position == 0
        ? Standing.held(tokens, state.revision())
        : Standing.waiting(position, state.revision());
  }

  /**
   * Returns whether the session holds all keys, and no other request can still cancel its claim.
   */
  public static boolean isKept(State state, Collection<SyncKey> keys, long session, long request) {
    return keys.stream()
        .map(key -> Synchronizer.of(state, key).holder(session))
        .allMatch(holder -> holder != null && !holder.isOfAnother(request));
  }

  /**
   * Releases the keys that the session holds, and leaves the queues of those that it waits for.
   * Fails only if neither applies to any key.
   *
   * @param token releases only what was granted with this fencing token; null for everything
   */
  public CompletableFuture<Released> release(
      Collection<SyncKey> keys, long session, @Nullable Long token) {
    return release(keys, session, token, state -> List.of());
  }

  /**
   * Like {@link #release(Collection, long, Long)}, for a forced release.
   *
   * @param record returns the changes that write the audit event in the same transaction
   */
  public CompletableFuture<Released> release(
      Collection<SyncKey> keys,
      long session,
      @Nullable Long token,
      Function<State, List<Change>> record) {
    return stepWithHandover(
        keys,
        (state, handsOver) -> {
          Primitives.demandSession(state, session);
          Plan plan = new Plan(state);
          List<SyncKey> released = new ArrayList<>();
          for (SyncKey key : keys) {
            Contender holder = plan.see(key).holder(session);
            Contender waiter = plan.see(key).waiter(session);
            if (holder != null && (token == null || token == holder.revision())) {
              plan.release(key, holder);
              released.add(key);
            } else if (waiter != null && token == null) {
              plan.leave(key, waiter);
              released.add(key);
            }
          }
          if (released.isEmpty()) {
            SyncKey first = keys.iterator().next();
            throw token == null
                ? Refusals.notHeld(first, session)
                : new Fence(first, token).stale();
          }
          record.apply(state).forEach(plan::add);
          if (handsOver) {
            plan.settleAll();
          }
          return submit(plan, done -> new Released(released, done.revision()));
        });
  }

  /**
   * Removes the session from the queues after a request has timed out, and then fails with {@link
   * ErrorCode#NOT_ACQUIRED}. Returns the status instead if the claim was just granted, or if a
   * later request has taken it over.
   */
  public CompletableFuture<Standing> withdraw(
      Collection<SyncKey> keys, long session, long request) {
    CompletableFuture<Supplier<Standing>> withdrawn =
        stepWithHandover(
            keys,
            (state, handsOver) -> {
              Primitives.demandSession(state, session);
              Plan plan = new Plan(state);
              boolean holds = true;
              boolean waitsOn = true;
              for (SyncKey key : keys) {
                Contender waiter = plan.see(key).waiter(session);
                if (waiter != null && waiter.isOf(request)) {
                  plan.leave(key, waiter);
                }
                waitsOn &= waiter != null && !waiter.isOf(request);
                holds &= plan.see(key).holder(session) != null;
              }
              if (holds || waitsOn) {
                keys.forEach(key -> plan.keep(key, session, request));
                return tellOrSubmit(
                    state,
                    plan,
                    now -> {
                      Standing status = standing(now, keys, session);
                      return () -> status;
                    });
              }
              MusterException refusal = Refusals.notAcquired(state, keys, plan);
              if (plan.isEmpty()) {
                throw refusal;
              }
              if (handsOver) {
                plan.settleAll();
              }
              // The error is thrown only after the waiter has been removed.
              return submit(
                  plan,
                  done ->
                      () -> {
                        throw refusal;
                      });
            });
    return withdrawn.thenApply(Supplier::get);
  }

  /**
   * Cancels the claim of a request whose client has disconnected, because the client would never
   * learn that it holds the permits. Returns whether there was such a claim.
   */
  public CompletableFuture<Boolean> abandon(Collection<SyncKey> keys, long session, long request) {
    return stepWithHandover(
        keys,
        (state, handsOver) -> {
          Plan plan = new Plan(state);
          for (SyncKey key : keys) {
            Contender holder = plan.see(key).holder(session);
            Contender waiter = plan.see(key).waiter(session);
            if (holder != null && holder.isOf(request)) {
              plan.release(key, holder);
            } else if (waiter != null && waiter.isOf(request)) {
              plan.leave(key, waiter);
            }
          }
          if (plan.isEmpty()) {
            return new Step.Tell<>(false);
          }
          if (handsOver) {
            plan.settleAll();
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
    return step(
        List.of(key),
        state -> {
          Primitives.demandSession(state, session);
          Plan plan = new Plan(state);
          Contender holder = plan.see(key).holder(session);
          if (holder == null) {
            throw token != null
                ? new Fence(key, token).stale()
                : plan.see(key).waiter(session) != null
                    ? Refusals.onlyWaits(key, session)
                    : Refusals.notHeld(key, session);
          }
          if (token != null && holder.revision() != token) {
            throw new Fence(key, token).stale();
          }
          if (holder.data().equals(claim.data())) {
            return new Step.Tell<>(state.revision());
          }
          plan.add(new Change.SetData(key.holder(session), claim.data()));
          return submit(plan, Reply.Done::revision);
        });
  }

  public CompletableFuture<Long> configure(SyncKey key, SyncSettings settings) {
    return step(
        List.of(key),
        state -> {
          Plan plan = new Plan(state);
          Synchronizer sync = plan.see(key);
          if (sync.isConfigured() && sync.settings().equals(settings)) {
            return new Step.Tell<>(state.revision());
          }
          plan.prepare(key);
          plan.add(new Change.Put(key.settings(), Bytes.EMPTY, settings.attributes()));
          return submit(plan, Reply.Done::revision);
        });
  }

  /** Deletes a synchronizer with its settings. Fails if it is in use. */
  public CompletableFuture<Long> delete(SyncKey key) {
    return step(
        List.of(key),
        state -> {
          Plan plan = new Plan(state);
          Synchronizer sync = plan.see(key);
          if (sync.node() == null) {
            return new Step.Tell<>(state.revision());
          }
          if (sync.holdersCount() + sync.waitersCount() + sync.embargoes().size() > 0) {
            throw new MusterException(
                    ErrorCode.IN_USE,
                    Refusals.inTheWay(state, sync, sync.waitersCount())
                        + " It can be deleted only when it has no holders or waiters.")
                .with(Refusals.members(state, List.of(key), plan));
          }
          plan.add(new Change.DeleteSubtree(key.path()));
          return submit(plan, Reply.Done::revision);
        });
  }

  private <T> CompletableFuture<T> step(Collection<SyncKey> keys, Function<State, Step<T>> decide) {
    return steps.run(keys.iterator().next().path(), decide);
  }

  /**
   * Runs a write that frees permits and grants them to the next waiters. If the grants exceed the
   * data budget, runs it again without them; the leader grants the permits once there is space.
   *
   * @param decide takes the state and whether to include the grants
   */
  private <T> CompletableFuture<T> stepWithHandover(
      Collection<SyncKey> keys, BiFunction<State, Boolean, Step<T>> decide) {
    return step(keys, state -> decide.apply(state, true))
        .exceptionallyCompose(
            failure -> {
              Throwable cause =
                  failure instanceof CompletionException && failure.getCause() != null
                      ? failure.getCause()
                      : failure;
              boolean full =
                  cause instanceof RejectedException refused
                      && refused.refused().why() == Refusal.DATA_BUDGET;
              return full
                  ? step(keys, state -> decide.apply(state, false))
                  : CompletableFuture.failedFuture(cause);
            });
  }

  /** Submits the plan unless it is empty, and computes the result from the resulting state. */
  private <T> Step<T> tellOrSubmit(State state, Plan plan, Function<State, T> answer) {
    return plan.isEmpty()
        ? new Step.Tell<>(answer.apply(state))
        : submit(plan, done -> answer.apply(steps.store().local()));
  }

  /** Submits a plan, and then starts the further grants that it has made possible. */
  private <T> Step<T> submit(Plan plan, Function<Reply.Done, T> answer) {
    return new Step.Submit<>(
        plan.command(),
        done -> {
          Set<SyncKey> places = new TreeSet<>(plan.seen());
          State now = steps.store().local();
          plan.moved().forEach(session -> places.addAll(Blockers.affectedKeys(now, session)));
          places.forEach(this::settle);
          return answer.apply(done);
        });
  }

  private void settle(SyncKey key) {
    State now = steps.store().local();
    if (!canSettle(now, key)) {
      return;
    }
    var unused =
        steps
            .run(
                key.path(),
                state -> {
                  Plan plan = new Plan(state);
                  if (!plan.settle(key)) {
                    return new Step.Tell<>(false);
                  }
                  return submit(plan, done -> true);
                })
            .whenComplete(
                (granted, failure) -> {
                  if (failure != null) { // The leader's handover task retries.
                    LOG.debugf(failure, "Failed to grant %s to the next waiters", key);
                  }
                });
  }

  /** Returns whether a waiter can be granted its permits, or has to be removed from the queue. */
  static boolean canSettle(State state, SyncKey key) {
    return state.tree().find(key.path()) != null && new Plan(state).settle(key);
  }
}
