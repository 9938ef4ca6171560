package dev.muster.config.change.source;

import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.Plan;
import dev.muster.config.change.Planner;
import dev.muster.config.change.RolloutEnd;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.change.request.ChangePipeline.ReviewMode;
import dev.muster.config.change.request.ChangePipeline.Route;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.change.request.Submission;
import dev.muster.config.change.source.Backlog.FoundCommit;
import dev.muster.config.change.source.ChangeGroups.Group;
import dev.muster.config.change.source.ChangeGroups.Order;
import dev.muster.config.change.source.PendingChange.Obstacle;
import dev.muster.config.change.source.PendingChange.Stage;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.Origin.GitCommit;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.secret.Secrets;
import dev.muster.config.write.PlanWriter;
import dev.muster.config.write.PlannedWrite;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Attempt;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Moves each of a source's {@link ChangeGroups} as far as it can go: to all clients, into a canary
 * or into review. Every step commits together with the backlog that results from it, so a new
 * leader neither skips nor repeats one. Single-use, and blocks throughout.
 */
public final class Reconciler {
  private final ReplicatedStore store;
  private final Secrets secrets;
  private final ChangeSource source;
  private final String namespace;
  private final List<RuntimeException> failures = new ArrayList<>();

  /** The items that this sync has dealt with. */
  private final Set<String> handled = new HashSet<>();

  private Backlog backlog;
  private State state;
  private @Nullable BacklogPlan lastPlans;

  /** The backlog after a sync, which the caller must store, and why changes are held up. */
  public record Result(Backlog backlog, List<RuntimeException> failures) {}

  /**
   * Prepares a sync.
   *
   * @param store must reject writes once the leader is deposed or the source has changed
   * @param backlog includes the source's new changes
   */
  public Reconciler(ReplicatedStore store, Secrets secrets, ChangeSource source, Backlog backlog) {
    this.store = store;
    this.secrets = secrets;
    this.source = source;
    this.state = store.local();
    this.namespace = source.update(state).namespace();
    this.backlog =
        backlog
            .withChanges(
                backlog.changes().stream().map(change -> change.withObstacle(null)).toList())
            .withNeedsSync(true);
  }

  /** Runs the sync. Throws only if the cluster or a concurrent write interrupts it. */
  public Result run() {
    long start = state.revision();
    do {
      state = store.local();
      backlog = source.update(state).applyTo(backlog);
    } while (!handled.containsAll(backlog.items()) && step());
    // A rollback may concern a group that was handled before it.
    boolean mayBeStale =
        !backlog.at(Stage.IN_REVIEW, Stage.ROLLED_BACK).isEmpty()
            && Releases.rolledBackAfter(state, namespace, start).findAny().isPresent();
    return new Result(backlog.withNeedsSync(mayBeStale), failures);
  }

  /** Goes through the groups until one has been written. Returns false if there was none. */
  private boolean step() {
    var plans = new BacklogPlan(new Planner(secrets), state, source, backlog, lastPlans);
    lastPlans = plans;
    backlog = backlog.withChanges(ChangeGroups.splitRollbacks(backlog.changes(), plans));
    for (Group group : ChangeGroups.of(backlog.changes(), order(), plans)) {
      if (handled.containsAll(group.items())) {
        continue;
      }
      if (group.starts()) {
        Plan plan = plans.of(group, backlog.commitsOf(PendingChange.merge(group.changes())));
        BacklogPlan.failureOf(() -> start(group, plan)).ifPresent(cause -> fail(group, cause));
        return true;
      } else if (group.obstacle() != null && !group.open().isEmpty()) {
        withdraw(group, backlog.replacing(group.open(), renewed(group.open())));
        return true;
      } else if (group.failure() != null) {
        fail(group, group.failure());
      } else {
        obstruct(group, Objects.requireNonNull(group.obstacle()));
      }
    }
    return false;
  }

  private Order order() {
    if (source.combinesChanges(state)) {
      return Order.COMBINED;
    }
    boolean hasEvidence = source.canary(state) != null;
    return hasEvidence && source.allowsOvertaking() ? Order.OVERTAKING : Order.STRICT;
  }

  /** Takes the next step of a group that may start. */
  private void start(Group group, Plan plan) {
    List<PendingChange> replaced = concat(group.at(Stage.ROLLING_OUT), group.at(Stage.HALTED));
    // The source's rollback would abort these canaries for good. They start again instead.
    Set<Long> ended =
        plan.endedRollouts().stream().map(at -> at.first().request()).collect(Collectors.toSet());
    List<PendingChange> interrupted =
        backlog.at(Stage.ROLLING_OUT).stream()
            .filter(change -> ended.contains(change.request()))
            .toList();
    if (!replaced.isEmpty()) {
      endRollouts(concat(replaced, group.at(Stage.NEW)), plan);
    } else if (!interrupted.isEmpty()) {
      endRollouts(interrupted.subList(0, 1), plan);
    } else if (plan.changedSteps().isEmpty()) {
      settle(group);
    } else {
      submit(group, plan);
    }
  }

  /** Ends the rollouts of some changes, which become one new change. */
  private void endRollouts(List<PendingChange> replaced, Plan successor) {
    PendingChange merged = PendingChange.merge(replaced);
    Backlog next = backlog.replacing(replaced, List.of(merged));
    String author = successor.changeSet().publication().author();
    var reason = new Publication(author, "Replaced by a later change of the source");
    PlannedWrite write = PlannedWrite.deletion(List.of(), source.store(next));
    for (ChangeRollout rollout : ChangeRollout.list(state, namespace)) {
      if (replaced.stream()
          .anyMatch(change ->
              change.stage() != Stage.NEW
                  && !Collections.disjoint(change.items(), rollout.itemNames()))) {
        write =
            write.including(RolloutEnd.abort(state, rollout, ChangeRecord.End.REPLACED, reason));
      }
    }
    var attempt = PlanWriter.submit(fenced(List.of()), state, write).join();
    // After a conflict the rollout has moved on, which the next step sees.
    if (attempt instanceof Attempt.Done<WriteResult> done) {
      done.result().orThrow();
      backlog = next;
    }
  }

  /** Drops a group whose items are as the source has them, and withdraws its requests. */
  private void settle(Group group) {
    PendingChange merged = PendingChange.merge(group.changes());
    List<PendingChange> kept =
        group.changes().stream()
            .filter(change -> !Collections.disjoint(change.items(), source.unavailable()))
            .map(change -> PendingChange.of(change.items(), change.commits()))
            .toList();
    List<String> commits = backlog.commitsOf(merged).stream().map(GitCommit::id).toList();
    Backlog next =
        backlog
            .replacing(group.changes(), kept)
            .withPublished(commits, state.revision())
            .withPublished(
                commits.subList(0, Math.max(0, commits.size() - 1)), FoundCommit.REVERTED);
    withdraw(group, next);
    handled.addAll(merged.items());
  }

  /** Publishes a group, or stores it as a request and starts its canary if it needs no approval. */
  private void submit(Group group, Plan plan) {
    long number = group.open().isEmpty() ? 0 : group.open().get(0).request();
    ChangeRule rule = ChangeRule.of(state, namespace);
    // During a freeze there is a request, so that an administrator can force it.
    Rejected freeze = rule.freezeRejection(state, namespace);
    var route =
        new Route(
            freeze == null ? ReviewMode.AUTO : ReviewMode.ALWAYS,
            plan.isRollback() ? null : source.canary(state),
            source.usesDefaultRollout() && !group.overtakes(),
            source.editor(),
            number);
    var requests = new ChangeRequests(fenced(group.open()), secrets);
    Submission submission = new ChangePipeline(requests).prepare(plan, route);
    Blocker.throwFirstWithItem(submission.blockers());
    if (rule.approvals() == 0) {
      Blocker.throwFirstWithItem(
          submission.requestBlockers().stream().filter(at -> !isFreeze(at)).toList());
    }
    List<String> items = plan.changedSteps().stream().map(Plan.Step::item).toList();
    if (!submission.opensRequest() || !isStored(group, submission, requests)) {
      number = write(group, PendingChange.merge(group.changes()).withItems(items), submission);
    }
    handled.addAll(items);
    if (number != 0 && rule.approvals() == 0) {
      Rejected.throwIfPresent(freeze);
      var actor = new ChangeRequests.Actor(source.editor(), any -> {});
      new ChangeRequests(store, secrets).publish(namespace, number, actor, null).join().orThrow();
    }
  }

  /**
   * Replaces a group with one change. Returns the number of its request, or 0 if it is published.
   */
  private long write(Group group, PendingChange change, Submission submission) {
    LongFunction<Backlog> after =
        request ->
            backlog.replacing(
                group.changes(),
                request == 0
                    ? List.of()
                    : List.of(change.withStage(Stage.IN_REVIEW, request, List.of())));
    LongFunction<List<Change>> alongside =
        request -> {
          var superseded = group.open().stream().filter(at -> at.request() != request).toList();
          List<Change> audit = source.audit(submission.plan(), request);
          return concat(concat(withdrawals(superseded), audit), source.store(after.apply(request)));
        };
    Submission.Outcome outcome = submission.run(alongside).join();
    Rejected.throwIfPresent(outcome.rejection());
    backlog = after.apply(outcome.request());
    if (outcome.request() == 0) {
      backlog = backlog.withPublished(change.commits(), outcome.revision());
    }
    return outcome.request();
  }

  private static boolean isFreeze(Blocker blocker) {
    return blocker.error() instanceof MusterException error && error.code() == ErrorCode.FROZEN;
  }

  /**
   * Returns whether the group is an open request that is up to date, and so keeps its approvals.
   */
  private boolean isStored(Group group, Submission submission, ChangeRequests requests) {
    PendingChange only = group.changes().get(0);
    ChangeRequest request = ChangeRequest.find(state, namespace, only.request());
    if (group.changes().size() > 1 || only.stage() != Stage.IN_REVIEW || request == null) {
      return false;
    }
    Map<String, ItemChange> planned =
        submission.plan().changedSteps().stream()
            .collect(Collectors.toMap(Plan.Step::item, Plan.Step::change));
    return request.itemNames().collect(Collectors.toSet()).equals(planned.keySet())
        && request.publication().allowed().containsAll(only.allowed())
        && request.items().stream()
            .allMatch(item ->
                Objects.equals(
                    item.plan(), Objects.requireNonNull(planned.get(item.name())).canary()))
        && requests.plan(state, namespace, request).problems().isEmpty();
  }

  private void fail(Group group, RuntimeException cause) {
    obstruct(group, source.describe(cause));
    failures.add(cause);
  }

  /** Gives an obstacle to the changes that wait. Their stages may be newer than the group's. */
  private void obstruct(Group group, Obstacle obstacle) {
    Set<String> items = group.items();
    handled.addAll(items);
    List<PendingChange> own =
        backlog.changes().stream().filter(change -> items.containsAll(change.items())).toList();
    boolean hasNew =
        !backlog.at(Stage.NEW).stream()
            .allMatch(change -> Collections.disjoint(items, change.items()));
    Stage stage = hasNew ? Stage.NEW : Stage.IN_REVIEW;
    List<PendingChange> waiting = own.stream().filter(change -> change.stage() == stage).toList();
    // A stopped change goes on once its cause is gone, and somebody must be able to allow its harm.
    var held = new HashSet<>(waiting.isEmpty() && obstacle.mayBeAllowed() ? own : waiting);
    backlog =
        backlog.withChanges(
            backlog.changes().stream()
                .map(change -> held.contains(change) ? change.withObstacle(obstacle) : change)
                .toList());
  }

  /** Returns changes as they are once their requests have been withdrawn. */
  private static List<PendingChange> renewed(List<PendingChange> changes) {
    return changes.stream()
        .map(change ->
            change.stage() == Stage.OVERRIDDEN
                ? change.withStage(Stage.OVERRIDDEN, 0, change.suspects())
                : change.withStage(Stage.NEW, 0, List.of()))
        .toList();
  }

  private List<Change> withdrawals(List<PendingChange> open) {
    return open.stream()
        .map(change ->
            Objects.requireNonNull(ChangeRequest.find(state, namespace, change.request())))
        .flatMap(request -> ChangeRequests.withdrawal(state, namespace, request).stream())
        .toList();
  }

  /** Goes on with another backlog, in which a group has no open requests. */
  private void withdraw(Group group, Backlog next) {
    if (!group.open().isEmpty()) {
      var command =
          new Command.Transact(List.of(), concat(withdrawals(group.open()), source.store(next)));
      RejectedException.requireDone(fenced(group.open()).submit(command).join());
    }
    backlog = next;
  }

  /**
   * Returns a store that interrupts the sync after a rollback, or a write to one of the requests.
   */
  private ReplicatedStore fenced(List<PendingChange> open) {
    Stream<Guard> requests =
        open.stream()
            .map(change ->
                new Guard.Unchanged(
                    ChangeRequest.path(namespace, change.request()), state.revision()));
    return new GuardedStore(
        store,
        Stream.concat(requests, Stream.of(ChangeRecord.noneAdded(state, namespace)))
            .toArray(Guard[]::new));
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
