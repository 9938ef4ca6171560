package dev.muster.config.history;

import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.List;

/**
 * A leader task that forgets an {@link UnfinishedChange} once it has been repeated or rolled back,
 * or its namespace has been deleted. The histories that show this do not last forever.
 */
public final class UnfinishedChangeReaper implements LeaderTask {
  private static final long PASS_INTERVAL_MILLIS = 10_000;

  private final ReplicatedStore store;
  private LeaderTerm leaderTerm = new LeaderTerm(0);
  private long nextPassMillis;

  public UnfinishedChangeReaper(ReplicatedStore store) {
    this.store = store;
  }

  @Override
  public void begin(LeaderTerm newTerm) {
    leaderTerm = newTerm;
    nextPassMillis = 0;
  }

  @Override
  public void tick(long termMillis) {
    if (termMillis < nextPassMillis) {
      return;
    }
    nextPassMillis = termMillis + PASS_INTERVAL_MILLIS;
    State state = store.local();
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
    var _ =
        store.submit(
            new Command.Transact(
                List.of(leaderTerm.fence(), new Guard.Unchanged(path, state.revision())),
                List.of(new Change.DeleteSubtree(path))));
  }

  @Override
  public void end() {}
}
