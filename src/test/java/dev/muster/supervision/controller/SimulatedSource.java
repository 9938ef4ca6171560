package dev.muster.supervision.controller;

import static dev.muster.config.harm.Harm.DROP;

import dev.muster.config.change.Blocker;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.ItemEdit;
import dev.muster.config.change.ItemEdits;
import dev.muster.config.change.ItemVersion;
import dev.muster.config.change.Plan;
import dev.muster.config.change.PlanReaders;
import dev.muster.config.change.source.Backlog;
import dev.muster.config.change.source.BacklogUpdate;
import dev.muster.config.change.source.ChangeSource;
import dev.muster.config.change.source.PendingChange;
import dev.muster.config.change.source.PendingChange.Obstacle;
import dev.muster.config.change.source.Reconciler;
import dev.muster.config.check.Regressions;
import dev.muster.config.history.Origin;
import dev.muster.config.item.Content;
import dev.muster.config.item.Publication;
import dev.muster.config.rollout.DefaultRollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A repository in memory, whose commits the real {@link Reconciler} delivers to a {@link Fleet}.
 */
final class SimulatedSource implements ChangeSource {
  private final Fleet fleet;
  private final Map<String, Content> files = new HashMap<>();
  private final boolean allowsOvertaking;
  private Backlog backlog;
  private int commits;

  SimulatedSource(Fleet fleet, boolean allowsOvertaking) {
    this.allowsOvertaking = allowsOvertaking;
    this.fleet = fleet;
    this.backlog = new Backlog(List.of(), List.of(), fleet.store.local().revision(), false);
  }

  /** Commits a file, or its intended deletion for null, and syncs. */
  void commit(String item, Content content) {
    files.put(item, content);
    State state = fleet.store.local();
    var commit = new Origin.GitCommit("%040x".formatted(++commits), "ann", "Change " + item);
    var change =
        PendingChange.of(List.of(item), List.of(commit.id()))
            .allowing(content == null ? Set.of(DROP) : Set.of());
    sync(update(state).applyTo(backlog).plus(List.of(change), List.of(commit), state.revision()));
  }

  /** Syncs if a canary, a review or a rollback calls for that. */
  void syncIfNeeded() {
    Backlog current = update(fleet.store.local()).applyTo(backlog);
    if (current.needsSync()) {
      sync(current);
    }
  }

  private void sync(Backlog pending) {
    backlog =
        new Reconciler(fleet.store, new Secrets(MasterKeys.NONE), this, pending).run().backlog();
    fleet.store.submitFromOtherNode(new Command.Transact(List.of(), store(backlog)));
  }

  List<PendingChange> pending() {
    return update(fleet.store.local()).applyTo(backlog).changes();
  }

  @Override
  public boolean allowsOvertaking() {
    return allowsOvertaking;
  }

  @Override
  public Path path() {
    return Path.of("/muster");
  }

  @Override
  public BacklogUpdate update(State state) {
    return new BacklogUpdate(state, Fleet.NS, Origin.Kind.GIT, files::containsKey);
  }

  @Override
  public String editor() {
    return "git";
  }

  @Override
  public List<ItemChange> changes(Set<String> items) {
    return items.stream().map(item -> new ItemChange(item, edit(files.get(item)))).toList();
  }

  private static ItemEdit edit(Content content) {
    return content == null
        ? ItemEdits.DELETE
        : current -> new ItemVersion(content, current.metadata(), 0, ItemVersion.Validation.STRICT);
  }

  @Override
  public Publication publication(List<Origin.GitCommit> all) {
    return new Publication("ann", "A commit");
  }

  @Override
  public RolloutPlan canary(State state) {
    return DefaultRollout.of(state, Fleet.NS);
  }

  @Override
  public boolean usesDefaultRollout() {
    return true;
  }

  @Override
  public void check(Plan plan) {
    Blocker.throwFirstWithItem(plan.problems());
    var edits = plan.changedSteps().stream().map(PlanReaders::edit).toList();
    Regressions.of(plan.state(), Fleet.NS, edits)
        .found()
        .forEach(failure -> {
          throw failure.error();
        });
  }

  @Override
  public Obstacle describe(RuntimeException failure) {
    boolean isBlocked =
        failure instanceof MusterException error && error.code() == ErrorCode.SYNC_BLOCKED;
    return new Obstacle(
        isBlocked ? Obstacle.Kind.BLOCKED : Obstacle.Kind.FAILED, failure.toString());
  }

  @Override
  public List<Change> store(Backlog next) {
    return List.of(next.put(path()));
  }

  @Override
  public List<Change> audit(Plan plan, long request) {
    return List.of();
  }
}
