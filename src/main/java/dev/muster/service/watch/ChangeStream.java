package dev.muster.service.watch;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.store.core.Event;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ChangeFeed;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.Scope;
import dev.muster.subscription.Subscription;
import io.smallrye.mutiny.Uni;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The changes that one caller watches. A service opens the stream, and an adapter pulls from it.
 */
public final class ChangeStream {
  private final BlockingQueries queries;
  private final Call call;
  private final WatchPoint point;
  private final Function<Event, @Nullable StreamEvent> describe;
  private ChangeFeed feed;
  private Subscription subscription = Subscription.NONE;
  private long start;

  /** Creates a stream. The function returns null for an event that the caller does not get. */
  public ChangeStream(
      BlockingQueries queries,
      Call call,
      WatchPoint point,
      Function<Event, @Nullable StreamEvent> describe) {
    this.queries = queries;
    this.call = call;
    this.point = point;
    this.describe = describe;
    this.feed = treeFeed();
  }

  private ChangeFeed treeFeed() {
    return ChangeFeed.of(queries.store(), point.scope(), point.path());
  }

  /** Wraps the source of changes, for example to add canaries. */
  public ChangeStream wrapFeed(UnaryOperator<ChangeFeed> wrap) {
    feed = wrap.apply(feed);
    return this;
  }

  /** Reports progress to a subscription, which is closed when the stream ends or fails to open. */
  public ChangeStream trackedBy(Subscription tracked) {
    subscription = tracked;
    return this;
  }

  /**
   * Opens the stream.
   *
   * @param after the revision to resume after, or -1 to start now
   * @param check throws if the state has nothing to watch
   */
  public Uni<Versioned<ChangeStream>> open(ReadOptions options, long after, Consumer<State> check) {
    return queries
        .storedState(call, options.atLeast(after))
        .call(state -> BlockingQueries.evaluate(state, at -> seek(at, after, check)))
        .map(state -> Versioned.at(state.revision(), this))
        .onFailure()
        .invoke(subscription::close)
        .onCancellation()
        .invoke(subscription::close);
  }

  private Uni<?> seek(State state, long after, Consumer<State> check) {
    check.accept(state);
    queries.waiting().checkCapacity(call);
    boolean current = after < 0 || feed.isCurrent(state, after);
    start = current ? state.revision() : after;
    if (current || state.tree().find(point.path()) == null || treeFeed().isCurrent(state, after)) {
      return Uni.createFrom().voidItem();
    }
    // Detects compaction on the subtree, which has changed. A narrower scope could block.
    return Uni.createFrom()
        .completionStage(queries.store().changes(Scope.SUBTREE, point.path(), after))
        .invoke(changes -> requireRetained(changes, after));
  }

  private static void requireRetained(Changes changes, long after) {
    if (changes instanceof Changes.Compacted compacted) {
      throw new MusterException(
              ErrorCode.REVISION_GONE,
              "The changes after revision "
                  + after
                  + " were compacted. Read again, then watch from the Muster-Revision of that response.")
          .with("oldest", compacted.oldest());
    }
  }

  /** Returns the revision that the stream starts after. */
  public long start() {
    return start;
  }

  public WaitingCalls.Ticket enter() {
    return queries.waiting().enter(call);
  }

  public static long contentBytes(List<Event> events) {
    return events.stream().mapToLong(event -> event.node().data().length()).sum();
  }

  public Call call() {
    return call;
  }

  public Subscription subscription() {
    return subscription;
  }

  /** Returns the next changes. Cancel the future to stop waiting. */
  public CompletableFuture<Changes> changes(long after) {
    return feed.changes(after);
  }

  public @Nullable StreamEvent describe(Event event) {
    return describe.apply(event);
  }

  /**
   * Returns the latest revision if nothing watched has changed since {@code after}, otherwise -1.
   */
  public long bookmark(long after) {
    State state = queries.store().local();
    return feed.isCurrent(state, after) ? Math.max(after, state.revision()) : -1;
  }
}
