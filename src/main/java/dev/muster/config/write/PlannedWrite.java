package dev.muster.config.write;

import dev.muster.config.WriteResult;
import dev.muster.config.history.Releases;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.review.ChangeRule.ReviewStatus;
import dev.muster.outbox.Notification;
import dev.muster.outbox.Outbox;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import dev.muster.store.replicated.WhenFull;
import dev.muster.store.replicated.write.LargeTransactions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A transaction that was planned against one state, and the conversion of its reply.
 *
 * @param events are queued for the namespace's webhooks by the same transaction
 * @param toResult converts the reply to a committed transaction
 * @param reviewStatus the approval that the write has, for the namespace's change rule
 */
public record PlannedWrite(
    List<Guard> guards,
    List<Change> changes,
    List<Notification> events,
    WhenFull whenFull,
    Function<Reply.Done, WriteResult> toResult,
    ReviewStatus reviewStatus) {
  /** Further guards become changes. The rest of the limit is left to fences. */
  private static final int LEADING_GUARDS_MAX = Limits.TRANSACTION_GUARDS_MAX / 2;

  public PlannedWrite(
      List<Guard> guards, List<Change> changes, Function<Reply.Done, WriteResult> toResult) {
    this(guards, changes, List.of(), WhenFull.REJECT, toResult, ReviewStatus.NONE);
  }

  /** Plans a write whose last change is to the target node. */
  public static PlannedWrite put(
      List<Guard> guards, List<Change> changes, WriteResult.Effect effect) {
    return new PlannedWrite(guards, changes, done -> written(done, effect, 0, true));
  }

  /** Plans a transaction that only confirms that the target already has the requested value. */
  public static PlannedWrite unchanged(List<Guard> guards, Node target) {
    return new PlannedWrite(
        guards,
        List.of(),
        done ->
            new WriteResult.Written(
                WriteResult.Effect.UNCHANGED, done.revision(), target.stat(), 0, true));
  }

  public static PlannedWrite deletion(List<Guard> guards, List<Change> changes) {
    return new PlannedWrite(guards, changes, done -> new WriteResult.Deleted(done.revision()));
  }

  public PlannedWrite withReviewStatus(ReviewStatus other) {
    return new PlannedWrite(guards, changes, events, whenFull, toResult, other);
  }

  public PlannedWrite withWhenFull(WhenFull other) {
    return new PlannedWrite(guards, changes, events, other, toResult, reviewStatus);
  }

  /** Returns a copy that reports one more event, after its others. */
  public PlannedWrite withEvent(Notification event) {
    return new PlannedWrite(
        guards, changes, concat(events, List.of(event)), whenFull, toResult, reviewStatus);
  }

  /**
   * Returns a copy that also does what another write does. The other's changes come first, and its
   * events last.
   */
  public PlannedWrite including(PlannedWrite other) {
    return new PlannedWrite(
        concat(other.guards, guards),
        concat(other.changes, changes),
        concat(events, other.events),
        whenFull == WhenFull.EVICT ? whenFull : other.whenFull,
        toResult,
        reviewStatus);
  }

  public PlannedWrite withResult(Function<Reply.Done, WriteResult> other) {
    return new PlannedWrite(guards, changes, events, whenFull, other, reviewStatus);
  }

  /** Returns a copy with more guards and changes, which come first. */
  public PlannedWrite with(List<Guard> moreGuards, List<Change> moreChanges) {
    return new PlannedWrite(
        concat(moreGuards, guards),
        concat(moreChanges, changes),
        events,
        whenFull,
        toResult,
        reviewStatus);
  }

  /**
   * Returns the command with its events, guarded by the change rules of the namespaces that it
   * affects.
   *
   * @throws RejectedWriteException if it violates a rule
   */
  public Command.Transact toCommand(State state) {
    return command(state, concat(guards, ChangeRule.enforce(state, changes, reviewStatus)));
  }

  /** Throws a {@link LimitExceededException} if this does not fit in one transaction. */
  public void checkSize(State state) {
    LargeTransactions.check(command(state, guards));
  }

  private Command.Transact command(State state, List<Guard> all) {
    List<Change> body = new ArrayList<>();
    events.forEach(event -> body.addAll(Outbox.emit(state, event)));
    body.addAll(changes);
    if (all.size() <= LEADING_GUARDS_MAX) {
      return new Command.Transact(all, body);
    }
    List<Guard> distinct = all.stream().distinct().toList();
    Stream<Change> rest = distinct.stream().skip(LEADING_GUARDS_MAX).map(Change.Require::new);
    return new Command.Transact(
        distinct.stream().limit(LEADING_GUARDS_MAX).toList(), concat(rest.toList(), body));
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    List<T> all = new ArrayList<>(first);
    all.addAll(second);
    return all;
  }

  /** Converts the reply to a transaction that adds a release to the history at this path. */
  public static WriteResult.Written released(Reply.Done done, Path history) {
    var release =
        done.results().stream()
            .filter(result -> result.path().parent().equals(history))
            .reduce((pruned, created) -> created)
            .orElseThrow();
    return new WriteResult.Written(
        WriteResult.Effect.REPLACED,
        done.revision(),
        Objects.requireNonNull(release.stat()),
        Releases.numberOf(release.path().name()),
        true);
  }

  /** Converts the reply to a transaction whose last change is to the target node. */
  public static WriteResult.Written written(
      Reply.Done done, WriteResult.Effect effect, long release, boolean inPlace) {
    Stat stat = done.results().get(done.results().size() - 1).stat();
    if (stat == null) {
      throw new IllegalStateException("The write returned no node: " + done);
    }
    return new WriteResult.Written(effect, done.revision(), stat, release, inPlace);
  }
}
