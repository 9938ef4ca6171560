package dev.muster.config.change;

import dev.muster.config.WriteResult;
import dev.muster.config.history.Releases;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.review.ChangeRule.ReviewStatus;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Reply;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import dev.muster.store.replicated.write.LargeTransactions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that was planned against one state, and the conversion of its reply.
 *
 * @param toResult converts the reply to a committed transaction; null makes the write start over
 * @param reviewStatus the approval that the write has, for the namespace's change rule
 */
public record PlannedWrite(
    List<Guard> guards,
    List<Change> changes,
    Function<Reply.Done, @Nullable WriteResult> toResult,
    ReviewStatus reviewStatus) {
  /** Further guards become changes. The rest of the limit is left to fences. */
  private static final int LEADING_GUARDS_MAX = Limits.TRANSACTION_GUARDS_MAX / 2;

  public PlannedWrite(
      List<Guard> guards,
      List<Change> changes,
      Function<Reply.Done, @Nullable WriteResult> toResult) {
    this(guards, changes, toResult, ReviewStatus.NONE);
  }

  /** Plans a write whose last change is to the target node. */
  public static PlannedWrite put(
      List<Guard> guards, List<Change> changes, WriteResult.Effect effect) {
    return new PlannedWrite(guards, changes, done -> written(done, effect, true));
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
    return new PlannedWrite(guards, changes, toResult, other);
  }

  PlannedWrite withResult(Function<Reply.Done, @Nullable WriteResult> other) {
    return new PlannedWrite(guards, changes, other, reviewStatus);
  }

  /** Returns a copy with more guards and changes, which come first. */
  public PlannedWrite with(List<Guard> moreGuards, List<Change> moreChanges) {
    return new PlannedWrite(
        concat(moreGuards, guards), concat(moreChanges, changes), toResult, reviewStatus);
  }

  /**
   * Returns the command, guarded by the change rules of the namespaces that it affects.
   *
   * @throws RejectedWriteException if it violates a rule
   */
  public Command.Transact toCommand(State state) {
    return command(concat(guards, ChangeRule.enforce(state, changes, reviewStatus)));
  }

  /** Throws a {@link LimitExceededException} if this does not fit in one transaction. */
  public void checkSize(State state) {
    LargeTransactions.check(state, command(guards));
  }

  private Command.Transact command(List<Guard> all) {
    if (all.size() <= LEADING_GUARDS_MAX) {
      return new Command.Transact(all, changes);
    }
    List<Guard> distinct = all.stream().distinct().toList();
    Stream<Change> rest = distinct.stream().skip(LEADING_GUARDS_MAX).map(Change.Require::new);
    return new Command.Transact(
        distinct.stream().limit(LEADING_GUARDS_MAX).toList(), concat(rest.toList(), changes));
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    List<T> all = new ArrayList<>(first);
    all.addAll(second);
    return all;
  }

  /** Converts the reply to a transaction whose last change is to the target node. */
  public static WriteResult.Written written(
      Reply.Done done, WriteResult.Effect effect, boolean inPlace) {
    Stat stat = done.results().get(done.results().size() - 1).stat();
    if (stat == null) {
      throw new IllegalStateException("The write returned no node: " + done);
    }
    return new WriteResult.Written(
        effect, done.revision(), stat, Releases.createdRelease(done), inPlace);
  }
}
