package dev.muster.coordination.recipe;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.Place;
import dev.muster.coordination.Primitives;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Life;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Reply;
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
 * Small queues: items are taken in the order in which they came, each by one session at a time,
 * until one acknowledges it. What a dead session had is free again, at its old place. Whose session
 * it is was looked at before. Methods return at once, from any thread; futures end as {@link
 * ReplicatedStore}'s do, and with {@link MusterException} or {@link
 * dev.muster.error.MusterException} where the answer is no.
 */
public final class Queues {
  public static final String COLLECTION = "queues";

  private final Steps steps;

  public Queues(Steps steps) {
    this.steps = steps;
  }

  /** The same, submitting by way of another ledger. */
  public Queues over(ReplicatedStore store) {
    return new Queues(steps.over(store));
  }

  /**
   * Where a queue is.
   *
   * @throws MusterException if the name is none
   */
  public static Place place(String namespace, String name) {
    return new Place(namespace, COLLECTION, CoordinationLimits.checkName("queue", name));
  }

  /**
   * An item that a session holds.
   *
   * @param revision that has it so
   */
  public record Taken(ItemQueue.Item item, long token, long revision) {}

  /**
   * Adds an item behind all others.
   *
   * @return the item's id: the revision that created it
   * @throws dev.muster.store.core.LimitExceededException if it is too large
   */
  public CompletableFuture<Long> add(Place place, Bytes content, String contentType) {
    Limits.atMost("queue.item", content.length(), CoordinationLimits.QUEUE_ITEM_BYTES_MAX, "bytes");
    return steps.run(
        place.path(),
        state -> {
          ItemQueue queue = ItemQueue.of(state, place);
          Primitives.demandRoom(
              ErrorCode.QUEUE_FULL,
              "Queue '" + place.name() + "'",
              queue.length(),
              CoordinationLimits.QUEUE_ITEMS_MAX);
          Change create =
              new Change.Create(
                  ItemQueue.item(place, ItemQueue.key(state)),
                  content,
                  ItemQueue.itemAttributes(contentType),
                  Life.persistent(),
                  false);
          return Primitives.submit(state, place, List.of(create), Reply.Done::revision);
        });
  }

  /**
   * Gives a session the oldest item that nobody has; or the one that it has already, so that a lost
   * answer loses nothing. Fails with {@link ErrorCode#QUEUE_EMPTY} if there is none.
   */
  public CompletableFuture<Taken> take(Place place, long session) {
    return steps.run(
        place.path(),
        state -> {
          ItemQueue queue = ItemQueue.of(state, place);
          Primitives.demandSession(state, session);
          ItemQueue.Claim claim = queue.claim(session);
          if (claim != null) {
            return new Step.Tell<>(
                new Taken(queue.item(claim.key()), claim.token(), state.revision()));
          }
          ItemQueue.Item item = queue.firstFree();
          if (item == null) {
            throw new MusterException(
                    ErrorCode.QUEUE_EMPTY, "Queue '" + place.name() + "' has no unclaimed items.")
                .with(Map.of("length", queue.length()));
          }
          Change create =
              new Change.Create(
                  ItemQueue.claim(place, session),
                  Bytes.EMPTY,
                  ItemQueue.claimAttributes(item.key()),
                  new Life.Ephemeral(session),
                  false);
          return Primitives.submit(
              state,
              place,
              List.of(create),
              done ->
                  new Taken(item, Primitives.lastStat(done).createdRevision(), done.revision()));
        });
  }

  /** Whether a session that asks now is likely to get an item; costs next to nothing. */
  public static boolean mayTake(State state, Place place, long session) {
    ItemQueue queue = ItemQueue.of(state, place);
    return queue.length() > queue.held() || queue.claim(session) != null;
  }

  /**
   * Removes the item that a session holds: it is done.
   *
   * @param token that it was given with; another one is refused with {@link ErrorCode#STALE_TOKEN}
   * @return the revision that has it so
   */
  public CompletableFuture<Long> acknowledge(Place place, long session, long token) {
    return end(place, session, token, false);
  }

  /** Puts the item that a session holds back to its place. As {@link #acknowledge} otherwise. */
  public CompletableFuture<Long> requeue(Place place, long session, long token) {
    return end(place, session, token, true);
  }

  private CompletableFuture<Long> end(Place place, long session, long token, boolean stays) {
    return steps.run(
        place.path(),
        state -> {
          ItemQueue queue = ItemQueue.of(state, place);
          Primitives.demandSession(state, session);
          ItemQueue.Claim claim = queue.claim(session);
          if (claim == null || claim.token() != token) {
            throw stale(place, session, token, claim == null ? -1 : claim.token());
          }
          List<Change> changes = new ArrayList<>();
          changes.add(new Change.Delete(ItemQueue.claim(place, session)));
          if (!stays) {
            changes.add(new Change.Delete(ItemQueue.item(place, claim.key())));
          }
          return Primitives.submit(state, place, changes, Reply.Done::revision);
        });
  }

  private static MusterException stale(Place place, long session, long token, long actual) {
    return new MusterException(
            ErrorCode.STALE_TOKEN,
            "Token "
                + token
                + " of queue '"
                + place.name()
                + "' is stale: session "
                + SessionId.format(session)
                + (actual > 0
                    ? " now holds an item with token " + actual + "."
                    : " holds no item. The item was already acknowledged or requeued."))
        .with("token", token)
        .withActual(actual);
  }
}
