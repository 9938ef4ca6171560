package dev.muster.coordination.recipe;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.Place;
import dev.muster.coordination.Primitives;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Life;
import dev.muster.store.core.State;
import dev.muster.store.replicated.Step;
import dev.muster.store.replicated.Steps;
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

  private final Steps steps;

  public DoubleBarriers(Steps steps) {
    this.steps = steps;
  }

  /** Returns a double barrier's key, or fails if the name is invalid. */
  public static Place place(String namespace, String name) {
    return new Place(namespace, COLLECTION, CoordinationLimits.checkName("double barrier", name));
  }

  /**
   * A member's view of the barrier.
   *
   * @param open whether the member is in the open round
   * @param members the number of members in that round or, if this member waits, the number waiting
   * @param round the revision that opened the member's round, or 0
   */
  public record Standing(boolean open, int members, int needed, long round, long revision) {}

  /**
   * The result of leaving.
   *
   * @param round the member's round, or 0 if it was still waiting
   * @param remaining the number of members that have not left that round
   */
  public record Left(long round, int remaining, long revision) {}

  /**
   * Enters the barrier and returns the member's status. Idempotent.
   *
   * @param needed the size of a round, including this member
   */
  public CompletableFuture<Standing> enter(Place place, long session, long needed) {
    if (needed < 1 || needed > CoordinationLimits.BARRIER_MEMBERS_MAX) {
      throw new MusterException(
              ErrorCode.INVALID_MEMBERS,
              "A double barrier must have 1 to "
                  + CoordinationLimits.BARRIER_MEMBERS_MAX
                  + " members, not "
                  + needed
                  + ".")
          .with(Map.of("value", needed, "max", CoordinationLimits.BARRIER_MEMBERS_MAX));
    }
    return steps.run(place.path(), state -> enter(state, place, session, (int) needed));
  }

  private static Step<Standing> enter(State state, Place place, long session, int needed) {
    DoubleBarrier barrier = DoubleBarrier.of(state, place);
    Primitives.demandSession(state, session);
    if (barrier.needed() > 0 && barrier.needed() != needed) {
      throw new MusterException(
              ErrorCode.MEMBERS_DIFFER,
              "Double barrier '"
                  + place.name()
                  + "' is already in use with "
                  + barrier.needed()
                  + " members, not "
                  + needed
                  + ".")
          .with(Map.of("needed", barrier.needed()));
    }
    if (barrier.isInside(session) || barrier.isWaiting(session)) {
      return barrier.canOpen()
          ? open(state, place, barrier, session)
          : new Step.Tell<>(standing(state, place, session));
    }
    Primitives.demandRoom(
        ErrorCode.TOO_MANY_MEMBERS,
        "Double barrier '" + place.name() + "'",
        barrier.members(),
        CoordinationLimits.BARRIER_MEMBERS_MAX);
    boolean completes = !barrier.isOpen() && barrier.waiting().size() + 1 == needed;
    List<Change> changes = new ArrayList<>();
    changes.add(
        new Change.Create(
            DoubleBarrier.member(place, session),
            Bytes.EMPTY,
            DoubleBarrier.attributes(needed),
            new Life.Ephemeral(session),
            false));
    if (barrier.canOpen()) {
      changes.add(barrier.open(place)); // The round is for earlier waiters only.
    } else if (completes) {
      changes.add(DoubleBarrier.openToAll(place));
    }
    int waiting =
        barrier.canOpen() ? barrier.waiting().size() - needed + 1 : barrier.waiting().size() + 1;
    return Primitives.submit(
        state,
        place,
        changes,
        done ->
            new Standing(
                completes, waiting, needed, completes ? done.revision() : 0, done.revision()));
  }

  private static Step<Standing> open(
      State state, Place place, DoubleBarrier barrier, long session) {
    List<DoubleBarrier.Member> waiting = barrier.waiting();
    int needed = barrier.needed();
    boolean mine =
        waiting.subList(0, needed).stream().anyMatch(member -> member.session() == session);
    return Primitives.submit(
        state,
        place,
        List.of(barrier.open(place)),
        done ->
            new Standing(
                mine,
                mine ? needed : waiting.size() - needed,
                needed,
                mine ? done.revision() : 0,
                done.revision()));
  }

  /**
   * Opens a round if the last one ended by session expiry and enough members wait. Any waiting
   * request that notices this calls the method.
   */
  public CompletableFuture<Boolean> open(Place place) {
    return steps.run(
        place.path(),
        state -> {
          DoubleBarrier barrier = DoubleBarrier.of(state, place);
          return barrier.canOpen()
              ? Primitives.submit(state, place, List.of(barrier.open(place)), done -> true)
              : new Step.Tell<>(false);
        });
  }

  /** Returns a member's status, or fails if the session has ended or is not a member. */
  public static Standing standing(State state, Place place, long session) {
    DoubleBarrier barrier = DoubleBarrier.of(state, place);
    Primitives.demandSession(state, session);
    if (barrier.isInside(session)) {
      return new Standing(
          true, barrier.inside().size(), barrier.needed(), barrier.round(), state.revision());
    }
    if (barrier.isWaiting(session)) {
      return new Standing(false, barrier.waiting().size(), barrier.needed(), 0, state.revision());
    }
    throw new MusterException(
        ErrorCode.NOT_HELD,
        "Session "
            + SessionId.format(session)
            + " is not in double barrier '"
            + place.name()
            + "'. It may have already left.");
  }

  /**
   * Leaves the barrier. If the member has already left, only reports how many remain.
   *
   * @param round the round to report on in that case, or 0 for the open round
   */
  public CompletableFuture<Left> leave(Place place, long session, long round) {
    return steps.run(
        place.path(),
        state -> {
          DoubleBarrier barrier = DoubleBarrier.of(state, place);
          Primitives.demandSession(state, session);
          boolean inside = barrier.isInside(session);
          if (!inside && !barrier.isWaiting(session)) {
            long asked = round == 0 ? barrier.round() : round;
            return new Step.Tell<>(new Left(asked, barrier.remaining(asked), state.revision()));
          }
          List<Change> changes = new ArrayList<>();
          changes.add(new Change.Delete(DoubleBarrier.member(place, session)));
          int remaining = barrier.inside().size() - 1;
          if (inside && remaining == 0 && barrier.waiting().size() >= barrier.needed()) {
            changes.add(barrier.open(place));
          }
          return Primitives.submit(
              state,
              place,
              changes,
              done ->
                  inside
                      ? new Left(barrier.round(), remaining, done.revision())
                      : new Left(0, 0, done.revision()));
        });
  }
}
