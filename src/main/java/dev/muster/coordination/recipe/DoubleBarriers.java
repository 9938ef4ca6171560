package dev.muster.coordination.recipe;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.PrimitiveKey;
import dev.muster.coordination.Primitives;
import dev.muster.coordination.SessionEpoch;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.State;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteDecision;
import dev.muster.store.session.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Double barriers, which make a fixed number of members start and finish a round together. The
 * caller must have verified the session's secret. Thread-safe and non-blocking. Futures fail with
 * {@link MusterException} if a write is rejected.
 */
public final class DoubleBarriers {
  public static final String COLLECTION = "double-barriers";

  private final OptimisticWriter writer;

  public DoubleBarriers(OptimisticWriter writer) {
    this.writer = writer;
  }

  /** Returns a copy whose writes fail once the session has a newer epoch. */
  public DoubleBarriers in(SessionEpoch epoch) {
    return new DoubleBarriers(writer.requiring(epoch::guards));
  }

  /** Returns a double barrier's key, or fails if the name is invalid. */
  public static PrimitiveKey key(String namespace, String name) {
    return new PrimitiveKey(
        namespace, COLLECTION, CoordinationLimits.checkName("double barrier", name));
  }

  /**
   * A member's view of the barrier.
   *
   * @param open whether the member is in the open round
   * @param members the number of members in that round or, if this member waits, the number waiting
   * @param round the revision that opened the member's round, or 0
   */
  public record MemberStatus(boolean open, int members, int needed, long round, long revision) {}

  /**
   * The result of leaving.
   *
   * @param round the member's round, or 0 if it was still waiting
   * @param remaining the number of members that have not left that round
   */
  public record LeaveResult(long round, int remaining, long revision) {}

  /** Enters a round of {@code needed} members, including this one. Idempotent. */
  public CompletableFuture<MemberStatus> enter(PrimitiveKey key, long session, long needed) {
    int max = CoordinationLimits.BARRIER_MEMBERS_MAX;
    if (needed < 1 || needed > max) {
      throw new MusterException(
              ErrorCode.INVALID_MEMBERS,
              "A double barrier must have 1 to " + max + " members, not " + needed + ".")
          .with(Map.of("value", needed, "max", max));
    }
    return writer.run(key.path(), state -> enter(state, key, session, (int) needed));
  }

  private static WriteDecision<MemberStatus> enter(
      State state, PrimitiveKey key, long session, int needed) {
    DoubleBarrier barrier = DoubleBarrier.of(state, key);
    Primitives.requireSession(state, session);
    if (barrier.needed() > 0 && barrier.needed() != needed) {
      throw new MusterException(
              ErrorCode.MEMBERS_DIFFER,
              "Double barrier '%s' is already in use with %s members, not %s."
                  .formatted(key.name(), barrier.needed(), needed))
          .with(Map.of("needed", barrier.needed()));
    }
    if (barrier.isInside(session) || barrier.isWaiting(session)) {
      return barrier.canOpen()
          ? open(state, key, barrier, session)
          : new WriteDecision.Return<>(status(state, key, session));
    }
    Primitives.checkCapacity(
        ErrorCode.TOO_MANY_MEMBERS,
        "Double barrier '" + key.name() + "'",
        barrier.members(),
        CoordinationLimits.BARRIER_MEMBERS_MAX);
    boolean completes = !barrier.isOpen() && barrier.waiting().size() + 1 == needed;
    List<Change> changes = new ArrayList<>();
    changes.add(
        new Change.Create(
            DoubleBarrier.memberPath(key, session),
            Bytes.EMPTY,
            DoubleBarrier.attributes(needed),
            new NodeLifetime.Ephemeral(session),
            false));
    if (barrier.canOpen()) {
      changes.add(barrier.open(key)); // The round is for earlier waiters only.
    } else if (completes) {
      changes.add(DoubleBarrier.openToAll(key));
    }
    int waiting =
        barrier.canOpen() ? barrier.waiting().size() - needed + 1 : barrier.waiting().size() + 1;
    return Primitives.submit(
        state,
        key,
        changes,
        done ->
            new MemberStatus(
                completes, waiting, needed, completes ? done.revision() : 0, done.revision()));
  }

  private static WriteDecision<MemberStatus> open(
      State state, PrimitiveKey key, DoubleBarrier barrier, long session) {
    List<DoubleBarrier.Member> waiting = barrier.waiting();
    int needed = barrier.needed();
    boolean admitted =
        waiting.subList(0, needed).stream().anyMatch(member -> member.session() == session);
    int members = admitted ? needed : waiting.size() - needed;
    return Primitives.submit(
        state,
        key,
        List.of(barrier.open(key)),
        done ->
            new MemberStatus(
                admitted, members, needed, admitted ? done.revision() : 0, done.revision()));
  }

  /**
   * Opens a round if the last one ended by session expiry and enough members wait. Any waiting
   * request that notices this calls the method.
   */
  public CompletableFuture<Boolean> open(PrimitiveKey key) {
    return writer.run(
        key.path(),
        state -> {
          DoubleBarrier barrier = DoubleBarrier.of(state, key);
          return barrier.canOpen()
              ? Primitives.submit(state, key, List.of(barrier.open(key)), done -> true)
              : new WriteDecision.Return<>(false);
        });
  }

  /** Returns a member's status, or fails if the session has ended or is not a member. */
  public static MemberStatus status(State state, PrimitiveKey key, long session) {
    DoubleBarrier barrier = DoubleBarrier.of(state, key);
    Primitives.requireSession(state, session);
    if (barrier.isInside(session)) {
      return new MemberStatus(
          true, barrier.inside().size(), barrier.needed(), barrier.round(), state.revision());
    }
    if (barrier.isWaiting(session)) {
      return new MemberStatus(
          false, barrier.waiting().size(), barrier.needed(), 0, state.revision());
    }
    throw new MusterException(
        ErrorCode.NOT_HELD,
        "Session "
            + SessionId.format(session)
            + " is not in double barrier '"
            + key.name()
            + "'. It may have already left.");
  }

  /**
   * Leaves the barrier. If the member has already left, only reports how many remain.
   *
   * @param round the round to report on in that case, or 0 for the open round
   */
  public CompletableFuture<LeaveResult> leave(PrimitiveKey key, long session, long round) {
    return writer.run(
        key.path(),
        state -> {
          DoubleBarrier barrier = DoubleBarrier.of(state, key);
          Primitives.requireSession(state, session);
          boolean inside = barrier.isInside(session);
          if (!inside && !barrier.isWaiting(session)) {
            long reported = round == 0 ? barrier.round() : round;
            return new WriteDecision.Return<>(
                new LeaveResult(reported, barrier.remaining(reported), state.revision()));
          }
          List<Change> changes = new ArrayList<>();
          changes.add(new Change.Delete(DoubleBarrier.memberPath(key, session)));
          int remaining = barrier.inside().size() - 1;
          if (inside && remaining == 0 && barrier.waiting().size() >= barrier.needed()) {
            changes.add(barrier.open(key));
          }
          return Primitives.submit(
              state,
              key,
              changes,
              done ->
                  inside
                      ? new LeaveResult(barrier.round(), remaining, done.revision())
                      : new LeaveResult(0, 0, done.revision()));
        });
  }
}
