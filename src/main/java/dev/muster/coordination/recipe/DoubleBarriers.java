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
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.Step;
import dev.muster.store.replicated.Steps;
import dev.muster.store.session.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Double barriers: so many begin together, and end together. Who comes while a round is open waits
 * for the next one. Whose session it is was looked at before. Methods return at once, from any
 * thread; futures end as {@link ReplicatedStore}'s do, and with {@link MusterException} or {@link
 * dev.muster.error.MusterException} where the answer is no.
 */
public final class DoubleBarriers {
  public static final String COLLECTION = "double-barriers";

  private final Steps steps;

  public DoubleBarriers(Steps steps) {
    this.steps = steps;
  }

  /**
   * Where a double barrier is.
   *
   * @throws MusterException if the name is none
   */
  public static Place place(String namespace, String name) {
    return new Place(namespace, COLLECTION, CoordinationLimits.checkName("double barrier", name));
  }

  /**
   * How it stands with a member.
   *
   * @param open whether it is open to this member
   * @param members how many are inside with it, or wait with it
   * @param round the revision that opened it to this member; 0 if it is not open
   * @param revision that has it so
   */
  public record Standing(boolean open, int members, int needed, long round, long revision) {}

  /**
   * That a member has left.
   *
   * @param round that it was in; 0 if it was not open to it
   * @param remaining how many of that round have not left
   * @param revision that has it so
   */
  public record Left(long round, int remaining, long revision) {}

  // ---- entering

  /**
   * Enters. Asking again changes nothing, and tells how it stands.
   *
   * @param needed how many a round has, this member included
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
      changes.add(barrier.open(place)); // to others, who waited before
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
   * Opens it to those who have waited longest, if the round before has ended by a death and enough
   * of them wait. Whoever waits for it and sees that calls this.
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

  /**
   * How it stands with a member in a state.
   *
   * @throws MusterException if it is none
   * @throws dev.muster.error.MusterException if its session has ended
   */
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

  // ---- leaving

  /**
   * Leaves. One who has left already is told how many of a round are still in.
   *
   * @param round that it was in; 0 for the one that is open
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
