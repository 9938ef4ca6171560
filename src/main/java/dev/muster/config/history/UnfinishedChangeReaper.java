package dev.muster.config.history;

import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.leader.Job;
import dev.muster.store.leader.Leadership;
import java.util.List;

/**
 * Forgets an {@link UnfinishedChange} once it has been repeated or rolled back, or its namespace
 * has been deleted. The histories that show this do not last forever.
 */
public final class UnfinishedChangeReaper extends Job {
  private static final long PASS_INTERVAL_MILLIS = 10_000;

  public UnfinishedChangeReaper(Leadership leader) {
    super(leader, "the removal of unfinished changes");
  }

  @Override
  protected boolean isDue(State state) {
    return millisSinceStart() >= PASS_INTERVAL_MILLIS
        && !state.tree().children(UnfinishedChange.ALL).isEmpty();
  }

  @Override
  protected void run(State state) {
    for (String namespace : state.tree().children(UnfinishedChange.ALL).keySet()) {
      List<UnfinishedChange> changes = UnfinishedChange.list(state, namespace);
      if (changes.isEmpty()) {
        delete(state, UnfinishedChange.ALL.child(namespace));
      }
      changes.stream()
          .filter(change -> !change.isIncomplete(state))
          .forEach(change -> delete(state, change.path()));
    }
  }

  /** Deletes a node unless a batch has written to it since. The next pass repeats a failure. */
  private void delete(State state, Path path) {
    submit(
        List.of(new Guard.Unchanged(path, state.revision())),
        List.of(new Change.DeleteSubtree(path)));
  }
}
