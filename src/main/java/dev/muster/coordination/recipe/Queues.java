package dev.muster.coordination.recipe;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.PrimitiveKey;
import dev.muster.coordination.Primitives;
import dev.muster.coordination.SessionEpoch;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Limits;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteDecision;
import dev.muster.store.replicated.write.WriteQueues;
import dev.muster.store.session.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Small FIFO work queues. One session at a time holds an item, until it acknowledges or requeues
 * it. If the session ends, the item becomes available at its original position.
 *
 * <p>The caller must have verified the session's secret. Thread-safe and non-blocking. Futures fail
 * with {@link MusterException} if a write is rejected.
 */
public final class Queues {
  public static final String COLLECTION = "queues";

  private final OptimisticWriter writer;
  private final WriteQueues consumers;

  public Queues(OptimisticWriter writer) {
    this(writer, new WriteQueues());
  }

  private Queues(OptimisticWriter writer, WriteQueues consumers) {
    this.writer = writer;
    this.consumers = consumers;
  }

  /** Returns a copy whose writes fail once the session has a newer epoch. */
  public Queues in(SessionEpoch epoch) {
    return new Queues(writer.requiring(epoch::guards), consumers);
  }

  /** Returns a copy that writes through another store, such as a fenced one. */
  public Queues withStore(ReplicatedStore store) {
    return new Queues(writer.withStore(store), consumers);
  }

  /** Returns a queue's key, or fails if the name is invalid. */
  public static PrimitiveKey key(String namespace, String name) {
    return new PrimitiveKey(namespace, COLLECTION, CoordinationLimits.checkName("queue", name));
  }

  /** A claimed item, with the token that acknowledges it. */
  public record ClaimedItem(ItemQueue.Item item, long token, long revision) {}

  /** Appends an item and returns its id. Fails if the item is too large or the queue is full. */
  public CompletableFuture<Long> add(PrimitiveKey key, Bytes content, String contentType) {
    Limits.requireAtMost(
        "queue.item", content.length(), CoordinationLimits.QUEUE_ITEM_BYTES_MAX, "bytes");
    return writer.run(
        key.path(),
        state -> {
          ItemQueue queue = ItemQueue.of(state, key);
          Primitives.checkCapacity(
              ErrorCode.QUEUE_FULL,
              "Queue '" + key.name() + "'",
              queue.length(),
              CoordinationLimits.QUEUE_ITEMS_MAX);
          Change create =
              new Change.Create(
                  ItemQueue.item(key, ItemQueue.nextKey(state)),
                  content,
                  ItemQueue.itemAttributes(contentType),
                  NodeLifetime.persistent(),
                  false);
          return Primitives.submit(state, key, List.of(create), Reply.Done::revision);
        });
  }

  /**
   * Like {@link #take}, for a waiting consumer, but returns empty if no item is free. A new item
   * wakes every consumer, so their attempts run one after another, and only one writes to the log.
   */
  public CompletableFuture<Optional<ClaimedItem>> takeInTurn(PrimitiveKey key, long session) {
    CompletableFuture<Optional<ClaimedItem>> none =
        CompletableFuture.completedFuture(Optional.empty());
    return consumers.run(
        key.path(),
        () ->
            !canTake(writer.store().local(), key, session)
                ? none
                : take(key, session)
                    .thenApply(Optional::of)
                    .exceptionallyCompose(failure ->
                        isEmptyError(failure.getCause())
                            ? none
                            : CompletableFuture.failedFuture(failure)));
  }

  /** Returns whether {@link #take} failed because no item was free. */
  public static boolean isEmptyError(@Nullable Throwable failure) {
    return failure instanceof MusterException error && error.code() == ErrorCode.QUEUE_EMPTY;
  }

  /**
   * Claims the oldest free item, or fails with {@link ErrorCode#QUEUE_EMPTY}. A session that
   * already holds an item gets it again, so a lost response is safe to retry.
   */
  public CompletableFuture<ClaimedItem> take(PrimitiveKey key, long session) {
    return writer.run(
        key.path(),
        state -> {
          ItemQueue queue = ItemQueue.of(state, key);
          Primitives.requireSession(state, session);
          ItemQueue.Claim claim = queue.claim(session);
          if (claim != null) {
            return new WriteDecision.Return<>(
                new ClaimedItem(queue.item(claim.key()), claim.token(), state.revision()));
          }
          ItemQueue.Item item = queue.firstFree();
          if (item == null) {
            throw new MusterException(
                    ErrorCode.QUEUE_EMPTY, "Queue '" + key.name() + "' has no unclaimed items.")
                .with(Map.of("length", queue.length()));
          }
          Change create =
              new Change.Create(
                  ItemQueue.claim(key, session),
                  Bytes.EMPTY,
                  ItemQueue.claimAttributes(item.key()),
                  new NodeLifetime.Ephemeral(session),
                  false);
          return Primitives.submit(
              state,
              key,
              List.of(create),
              done ->
                  new ClaimedItem(
                      item, Primitives.lastStat(done).createdRevision(), done.revision()));
        });
  }

  /**
   * Returns whether {@link #take} would succeed in this state. Cheap enough to call on every
   * change.
   */
  public static boolean canTake(State state, PrimitiveKey key, long session) {
    ItemQueue queue = ItemQueue.of(state, key);
    return queue.length() > queue.held() || queue.claim(session) != null;
  }

  /**
   * Removes the item that the session holds, and returns the revision. Fails with {@link
   * ErrorCode#STALE_TOKEN} if the token is not that of the session's claim.
   */
  public CompletableFuture<Long> acknowledge(PrimitiveKey key, long session, long token) {
    return releaseClaim(key, session, token, false);
  }

  /** Like {@link #acknowledge}, but returns the item to its original position. */
  public CompletableFuture<Long> requeue(PrimitiveKey key, long session, long token) {
    return releaseClaim(key, session, token, true);
  }

  private CompletableFuture<Long> releaseClaim(
      PrimitiveKey key, long session, long token, boolean keepItem) {
    return writer.run(
        key.path(),
        state -> {
          ItemQueue queue = ItemQueue.of(state, key);
          Primitives.requireSession(state, session);
          ItemQueue.Claim claim = queue.claim(session);
          if (claim == null || claim.token() != token) {
            throw staleToken(key, session, token, claim == null ? -1 : claim.token());
          }
          List<Change> changes = new ArrayList<>();
          changes.add(new Change.Delete(ItemQueue.claim(key, session)));
          if (!keepItem) {
            changes.add(new Change.Delete(ItemQueue.item(key, claim.key())));
          }
          return Primitives.submit(state, key, changes, Reply.Done::revision);
        });
  }

  private static MusterException staleToken(
      PrimitiveKey key, long session, long token, long actual) {
    String holds =
        actual > 0
            ? "now holds an item with token " + actual
            : "holds no item. The item was already acknowledged or requeued";
    return new MusterException(
            ErrorCode.STALE_TOKEN,
            "Token %s of queue '%s' is stale: session %s %s."
                .formatted(token, key.name(), SessionId.format(session), holds))
        .with("token", token)
        .withActual(actual);
  }
}
