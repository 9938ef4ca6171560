package dev.muster.service.coordination;

import static dev.muster.service.coordination.CoordinationCalls.address;

import dev.muster.coordination.PrimitiveKey;
import dev.muster.coordination.recipe.ItemQueue;
import dev.muster.coordination.recipe.Queues;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.Payload;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ConditionWait;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.session.SessionId;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Work queues. One session at a time holds an item, until it acknowledges or requeues it. */
@Singleton
public class QueueService {
  private final Queues queues;
  private final CoordinationCalls calls;
  private final BlockingQueries queries;

  QueueService(Queues queues, CoordinationCalls calls, BlockingQueries queries) {
    this.queues = queues;
    this.calls = calls;
    this.queries = queries;
  }

  public record QueueSummary(String name, int length, int held) {}

  public record QueuePage(
      List<QueueSummary> queues, @Nullable String next, @Nullable Boolean filtered) {}

  public record ItemHolder(String session, long token, long sinceMillis) {}

  public record QueueItemSummary(
      long id, String contentType, int size, long addedMillis, @Nullable ItemHolder holder) {}

  public record QueueDetail(
      String name, int length, int held, List<QueueItemSummary> items, @Nullable String next) {}

  public record ItemAdded(long id) {}

  public record QueueItem(
      long id,
      String contentType,
      long addedMillis,
      @Nullable String content,
      @Nullable String contentBase64) {}

  public record ItemTaken(QueueItem item, long token) {}

  public record ItemReturned(String session, long token, boolean requeued, long revision) {}

  public Uni<Versioned<QueuePage>> list(
      Call call, String namespace, Cursor cursor, ReadOptions options) {
    return calls.list(
        call,
        namespace,
        Queues.COLLECTION,
        options,
        (state, all, filtered) ->
            cursor.page(
                all,
                QueueService::summaryIfNotEmpty,
                (page, next) -> new QueuePage(page, next, filtered)));
  }

  public Uni<Versioned<QueueDetail>> get(
      Call call, PrimitiveKey key, Cursor cursor, ReadOptions options) {
    StateQuery<QueueDetail> query =
        state -> {
          Node node = key.find(state);
          ItemQueue queue = new ItemQueue(node);
          return CoordinationCalls.stableIfEmpty(
              cursor.after().isEmpty() && queue.length() == 0,
              Observation.ofSubtree(node, () -> detail(key, queue, cursor))
                  .slowIf(CoordinationCalls.isLarge(node)));
        };
    return calls.poll(call, key, options, WatchPoint.subtree(key.path()), query);
  }

  public Uni<Versioned<ItemAdded>> add(
      Call call, PrimitiveKey key, Bytes content, String contentType) {
    return call.perform(Action.QUEUE_CREATE, address(key))
        .submit(
            () -> call.fenced(queues, queues::withStore).add(key, content, contentType),
            id -> Versioned.at(id, new ItemAdded(id)).createdIf(true));
  }

  /** Claims the oldest free item. Fails if there is none by the timeout. */
  public Uni<Versioned<ItemTaken>> take(
      Call call, PrimitiveKey key, Participant participant, Duration timeout) {
    return call.perform(Action.QUEUE_PUT, address(key))
        .run(() ->
            calls
                .withSession(
                    participant,
                    () -> queues.in(participant.epoch()).take(key, participant.session()))
                .onFailure(error -> Queues.isEmptyError(error) && !timeout.isZero())
                .recoverWithUni(() -> new ItemWait(call, key, participant).take(timeout))
                .invoke(() -> call.markWaited(timeout))
                .map(QueueService::taken));
  }

  /** Removes the item that the session holds, or returns it to its position in the queue. */
  public Uni<Versioned<ItemReturned>> acknowledge(
      Call call, PrimitiveKey key, Participant participant, long token, boolean requeue) {
    Supplier<CompletionStage<Long>> write =
        () ->
            requeue
                ? queues.in(participant.epoch()).requeue(key, participant.session(), token)
                : queues.in(participant.epoch()).acknowledge(key, participant.session(), token);
    Function<Long, Versioned<ItemReturned>> returned =
        revision ->
            Versioned.at(revision, new ItemReturned(participant.id(), token, requeue, revision));
    return call.perform(Action.QUEUE_DELETE, address(key))
        .run(() -> calls.withSession(participant, write).map(returned));
  }

  /** Waits until the session can claim an item. */
  private final class ItemWait extends ConditionWait<Optional<Queues.ClaimedItem>> {
    private final PrimitiveKey key;
    private final Participant participant;

    ItemWait(Call call, PrimitiveKey key, Participant participant) {
      super(queries, call);
      this.key = key;
      this.participant = participant;
    }

    /** Waits, then retries once to return an item claimed at the timeout, or the error. */
    Uni<Queues.ClaimedItem> take(Duration timeout) {
      return start(timeout)
          .flatMap(item -> item.isPresent() ? Uni.createFrom().item(item.get()) : claim());
    }

    private Uni<Queues.ClaimedItem> claim() {
      return Uni.createFrom()
          .completionStage(() -> queues.in(participant.epoch()).take(key, participant.session()));
    }

    @Override
    protected void await() {
      endWithSession(participant.session());
      State state = latest();
      if (Queues.canTake(state, key, participant.session())) {
        var turn =
            Uni.createFrom()
                .completionStage(
                    queues.in(participant.epoch()).takeInTurn(key, participant.session()));
        then(
            Workers.resumeOnEventLoop(turn),
            item -> item.ifPresentOrElse(taken -> finish(item), this::await));
      } else {
        watch(WatchPoint.subtree(key.path()), state.revision());
      }
    }

    @Override
    protected Optional<Queues.ClaimedItem> timedOut() {
      return Optional.empty();
    }
  }

  private static Versioned<ItemTaken> taken(Queues.ClaimedItem taken) {
    ItemQueue.Item item = taken.item();
    Payload body = Payload.of(item.content());
    var view =
        new QueueItem(
            item.id(),
            item.contentType(),
            item.addedMillis(),
            body.content(),
            body.contentBase64());
    return Versioned.at(taken.revision(), new ItemTaken(view, taken.token()));
  }

  private static @Nullable QueueSummary summaryIfNotEmpty(String name, Node node) {
    ItemQueue queue = new ItemQueue(node);
    return queue.length() == 0 ? null : new QueueSummary(name, queue.length(), queue.held());
  }

  private static QueueDetail detail(PrimitiveKey key, ItemQueue queue, Cursor cursor) {
    Map<String, ItemQueue.Claim> claims = queue.claims();
    List<ItemQueue.Item> found = queue.itemsAfter(cursor.after(), cursor.limit() + 1);
    List<QueueItemSummary> page =
        found.stream().limit(cursor.limit()).map(item -> summary(item, claims)).toList();
    String next = cursor.next(found, cursor.limit(), ItemQueue.Item::key);
    return new QueueDetail(key.name(), queue.length(), queue.held(), page, next);
  }

  private static QueueItemSummary summary(
      ItemQueue.Item item, Map<String, ItemQueue.Claim> claims) {
    ItemQueue.Claim claim = claims.get(item.key());
    ItemHolder holder =
        claim == null
            ? null
            : new ItemHolder(SessionId.format(claim.session()), claim.token(), claim.sinceMillis());
    return new QueueItemSummary(
        item.id(), item.contentType(), item.content().length(), item.addedMillis(), holder);
  }
}
