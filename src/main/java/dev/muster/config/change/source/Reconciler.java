package dev.muster.config.change.source;

import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.ConfigWrites;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.Plan;
import dev.muster.config.change.PlannedWrite;
import dev.muster.config.change.Planner;
import dev.muster.config.change.RolloutEnd;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.change.request.ChangePipeline.ReviewMode;
import dev.muster.config.change.request.ChangePipeline.Route;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.change.request.Submission;
import dev.muster.config.change.source.Backlog.FoundCommit;
import dev.muster.config.change.source.ChangeGroups.Group;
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
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Feature;
import dev.muster.store.core.Guard;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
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
 * Moves each independent group of a source's {@link Backlog} as far as it can go: to all clients,
 * into a canary or into review. Every step commits together with the backlog that results from it,
 * so a new leader neither skips nor repeats one. Single-use, and blocks throughout.
 */
public final class Reconciler {
  /** If more changes than this could start at once, they start as one. */
  static final int STARTED_AT_ONCE_MAX = 50;

  private static final String REMEDY = " Fix or revert it in the source, or apply it again.";

  private final ReplicatedStore store;
  private final Secrets secrets;
  private final ChangeSource source;
  private final String namespace;
  private final List<RuntimeException> failures = new ArrayList<>();

  /** The items that this sync has dealt with. */
  private final Set<String> handled = new HashSet<>();

  private Backlog backlog;
  private State state;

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
    var changeSet =
        new ChangeSet(namespace, source.changes(backlog.items()), Publication.ANONYMOUS);
    // Without the right to compare secrets, each sync would publish all of them again.
    Plan whole = new Planner(secrets).plan(state, changeSet.withReveal(item -> true));
    whole.problems().stream()
        .map(Blocker::error)
        .filter(GuardedStore::isInterruption)
        .findFirst()
        .ifPresent(
            conflict -> {
              throw conflict;
            });
    var groups = new ChangeGroups(backlog, source, whole);
    backlog = groups.backlog();
    // Older members know of only one change in progress.
    boolean isSerial = !state.settings().has(Feature.CHANGE_RECORDS);
    boolean combines = isSerial || source.combinesChanges(state);

    List<Group> all = groups.list(!combines);
    List<Group> ready = new ArrayList<>();
    for (Group group : all) {
      if (groups.mayGoOn(group.changes()) && !handled.containsAll(group.merged().items())) {
        if (holdIfStopped(group, groups.stopping(group.changes()), all)) {
          return true;
        }
        if (!handled.containsAll(group.merged().items()) && attempt(group, () -> check(group))) {
          ready.add(group);
        }
      }
    }
    if (ready.size() > (combines ? 0 : STARTED_AT_ONCE_MAX)) {
      ready =
          List.of(groups.group(ready.stream().flatMap(group -> group.changes().stream()).toList()));
    }
    if (ready.isEmpty()) {
      return false;
    }
    Group next = ready.get(0);
    attempt(next, () -> advance(next, all, isSerial));
    return true;
  }

  /**
   * Holds back a group that has a stopped change, or shares an application with a rollback that is
   * still under way. Returns whether that took a write, to withdraw the group's open requests.
   */
  private boolean holdIfStopped(Group group, @Nullable PendingChange stopped, List<Group> all) {
    boolean awaitsRollback =
        !group.plan().isRollback()
            && all.stream()
                .anyMatch(
                    other ->
                        other.plan().isRollback()
                            && other.sharesApplication(group)
                            && handled.containsAll(other.merged().items()));
    if (stopped == null && !awaitsRollback) {
      return false;
    }
    List<PendingChange> open = group.open();
    if (!open.isEmpty()) {
      Backlog next = backlog.replacing(open, renewed(open));
      write(group, concat(withdrawals(open), source.store(next)), next);
      return true;
    }
    if (stopped == null) {
      fail(group, blocked("It waits for a rollback of the same application."));
    } else if (group.at(Stage.NEW).stream()
        .allMatch(change -> stopped.items().containsAll(change.items()))) {
      obstruct(
          group,
          new Obstacle(
              Obstacle.Kind.HALTED,
              stopped.reason()
                  + " The cause is '%s'.".formatted(stopped.causes().iterator().next())));
    } else {
      fail(
          group,
          blocked(
              stopped.reason()
                  + " Later changes to the same items or applications wait for it."
                  + REMEDY));
    }
    return false;
  }

  private void check(Group group) {
    source.check(group.plan());
    for (String item : group.merged().items()) {
      if (source.unavailable().contains(item) && !group.plan().changedSteps().isEmpty()) {
        throw blocked("It changed together with '%s', which is not followed.".formatted(item));
      }
    }
  }

  /** Takes the next step of a valid group. */
  private void advance(Group group, List<Group> all, boolean isSerial) {
    // The source's own rollouts start again afterwards, whereas those that a rollback ends stay
    // stopped.
    List<PendingChange> replaced = new ArrayList<>(group.at(Stage.ROLLING_OUT));
    replaced.addAll(group.at(Stage.HALTED));
    all.stream()
        .filter(other -> group.plan().isRollback() && other.sharesApplication(group))
        .flatMap(other -> other.at(Stage.ROLLING_OUT).stream())
        .filter(change -> !replaced.contains(change))
        .forEach(replaced::add);
    if (isSerial && !replaced.containsAll(backlog.at(Stage.ROLLING_OUT))) {
      throw blocked("It waits for the previous rollout, because a member has not been upgraded.");
    }
    if (!replaced.isEmpty()) {
      endRollouts(group, replaced);
    } else if (group.plan().changedSteps().isEmpty()) {
      settle(group);
    } else {
      submit(group);
    }
  }

  private void endRollouts(Group group, List<PendingChange> replaced) {
    Backlog next = backlog.replacing(replaced, renewed(replaced));
    Publication later = group.plan().changeSet().publication();
    var reason = new Publication(later.author(), "Replaced by a later change of the source");
    PlannedWrite write = PlannedWrite.deletion(List.of(), source.store(next));
    Set<String> items = PendingChange.merge(replaced).items();
    for (ChangeRollout rollout : ChangeRollout.list(state, namespace)) {
      if (!Collections.disjoint(items, rollout.itemNames())) {
        write =
            write.including(RolloutEnd.abort(state, rollout, ChangeRecord.End.REPLACED, reason));
      }
    }
    WriteResult result = ConfigWrites.submit(fenced(List.of()), state, write).join();
    if (result != null) { // Otherwise the rollout has moved on, which the next step sees.
      requireDone(result);
      backlog = next;
    }
  }

  /** Drops a group whose items are as the source has them, and withdraws its requests. */
  private void settle(Group group) {
    PendingChange merged = group.merged();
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
    List<Change> withdrawals = withdrawals(group.open());
    write(
        group, withdrawals.isEmpty() ? withdrawals : concat(withdrawals, source.store(next)), next);
    handled.addAll(merged.items());
  }

  /** Publishes a group, or stores it as a request and starts its canary if it needs no approval. */
  private void submit(Group group) {
    Plan plan = group.plan();
    List<PendingChange> open = group.open();
    long first = open.isEmpty() ? 0 : open.get(0).request();
    ChangeRule rule = ChangeRule.of(state, namespace);
    // During a freeze there is a request, so that an administrator can force it.
    Rejected freeze = rule.freezeRejection(state, namespace);
    var route =
        new Route(
            freeze == null ? ReviewMode.AUTO : ReviewMode.ALWAYS,
            plan.isRollback() ? null : source.canary(state),
            source.usesDefaultRollout(),
            source.editor(),
            first);
    var requests = new ChangeRequests(fenced(open), secrets);
    Submission submission = new ChangePipeline(requests).prepare(plan, route);
    Blocker.throwFirstWithItem(submission.blockers());
    if (rule.approvals() == 0) {
      Blocker.throwFirstWithItem(
          submission.requestBlockers().stream()
              .filter(
                  at ->
                      !(at.error() instanceof MusterException error
                          && error.code() == ErrorCode.FROZEN))
              .toList());
    }
    PendingChange change =
        group.merged().withItems(plan.changedSteps().stream().map(Plan.Step::item).toList());
    LongFunction<Backlog> after =
        request ->
            backlog.replacing(
                group.changes(),
                request == 0
                    ? List.of()
                    : List.of(change.withStage(Stage.IN_REVIEW, request, List.of())));

    long number = first;
    if (!submission.opensRequest() || !isStored(group, submission, requests)) {
      Submission.Outcome outcome =
          submission
              .run(
                  request ->
                      concat(
                          concat(
                              withdrawals(
                                  open.stream()
                                      .filter(other -> other.request() != request)
                                      .toList()),
                              source.audit(plan, request)),
                          source.store(after.apply(request))))
              .join();
      Rejected.throwIfPresent(outcome.rejection());
      number = outcome.request();
      backlog =
          number == 0
              ? after.apply(0).withPublished(change.commits(), outcome.revision())
              : after.apply(number);
    }
    handled.addAll(change.items());
    if (number != 0 && rule.approvals() == 0) {
      Rejected.throwIfPresent(freeze);
      var actor = new ChangeRequests.Actor(source.editor(), any -> {});
      requireDone(
          new ChangeRequests(store, secrets).publish(namespace, number, actor, null).join());
    }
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
        && request.items().stream()
            .allMatch(
                item ->
                    Objects.equals(
                        item.plan(), Objects.requireNonNull(planned.get(item.name())).canary()))
        && requests.plan(state, namespace, request).problems().isEmpty();
  }

  /** Runs a step, and turns its failure into an obstacle. Returns whether it has succeeded. */
  private boolean attempt(Group group, Runnable step) {
    try {
      step.run();
      return true;
    } catch (RuntimeException thrown) {
      if (GuardedStore.isInterruption(thrown)) {
        throw thrown;
      }
      fail(group, GuardedStore.unwrap(thrown) instanceof RuntimeException cause ? cause : thrown);
      return false;
    }
  }

  private void fail(Group group, RuntimeException cause) {
    obstruct(group, source.describe(cause));
    failures.add(cause);
  }

  /** Gives an obstacle to the changes that wait. Their stages may be newer than the group's. */
  private void obstruct(Group group, Obstacle obstacle) {
    Set<String> items = group.merged().items();
    handled.addAll(items);
    boolean hasNew =
        !backlog.at(Stage.NEW).stream()
            .allMatch(change -> Collections.disjoint(items, change.items()));
    backlog =
        backlog.withChanges(
            backlog.changes().stream()
                .map(
                    change ->
                        change.stage() == (hasNew ? Stage.NEW : Stage.IN_REVIEW)
                                && items.containsAll(change.items())
                            ? change.withObstacle(obstacle)
                            : change)
                .toList());
  }

  /** Returns changes as they are once their requests or rollouts have been ended. */
  private static List<PendingChange> renewed(List<PendingChange> changes) {
    return changes.stream()
        .map(
            change ->
                change.stage() == Stage.OVERRIDDEN
                    ? change.withStage(Stage.OVERRIDDEN, 0, change.suspects())
                    : change.withStage(Stage.NEW, 0, List.of()))
        .toList();
  }

  private List<Change> withdrawals(List<PendingChange> open) {
    return open.stream()
        .map(
            change ->
                Objects.requireNonNull(ChangeRequest.find(state, namespace, change.request())))
        .flatMap(request -> ChangeRequests.withdrawal(state, namespace, request).stream())
        .toList();
  }

  private void write(Group group, List<Change> changes, Backlog next) {
    if (!changes.isEmpty()) {
      RejectedException.requireDone(
          fenced(group.open()).submit(new Command.Transact(List.of(), changes)).join());
    }
    backlog = next;
  }

  /**
   * Returns a store that interrupts the sync after a rollback, or a write to one of the requests.
   */
  private ReplicatedStore fenced(List<PendingChange> open) {
    Stream<Guard> requests =
        open.stream()
            .map(
                change ->
                    new Guard.Unchanged(
                        ChangeRequest.path(namespace, change.request()), state.revision()));
    return new GuardedStore(
        store,
        Stream.concat(requests, Stream.of(ChangeRecord.noneAdded(state, namespace)))
            .toArray(Guard[]::new));
  }

  private static MusterException blocked(String reason) {
    return new MusterException(ErrorCode.SYNC_BLOCKED, reason);
  }

  private static void requireDone(WriteResult result) {
    if (result instanceof Rejected rejected) {
      throw rejected.toException();
    }
  }

  private static List<Change> concat(List<Change> first, List<Change> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
