package dev.muster.store.leader;

import dev.muster.store.core.Change;
import dev.muster.store.core.State;
import java.util.List;

/**
 * A job that is due whenever it has something to write. It plans in the leader's tick, so it takes
 * a thread only to commit. A transaction that fails is planned again.
 */
public abstract class WriteJob extends Job {
  private List<Change> planned = List.of();

  protected WriteJob(Leadership leader, String description) {
    super(leader, description);
  }

  /** Returns the changes of one transaction, or none. It must be cheap and not block. */
  protected abstract List<Change> plan(State state);

  @Override
  protected final boolean isDue(State state) {
    planned = plan(state);
    return !planned.isEmpty();
  }

  @Override
  protected final void run(State state) {
    submit(List.of(), planned);
  }
}
