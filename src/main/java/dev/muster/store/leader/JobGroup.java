package dev.muster.store.leader;

import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Keeps one job for each definition in a subtree, such as for each Git source. The job that has
 * waited longest gets a free slot first, because slow jobs could otherwise keep every slot.
 *
 * @param <D> a definition
 * @param <J> its job
 */
public final class JobGroup<D, J extends Job> implements Schedule {
  private static final Comparator<Job> LONGEST_WAITING_FIRST =
      Comparator.comparingLong(job -> -job.millisSinceStart());

  private final Path subtree;
  private final Function<State, Collection<D>> definitions;
  private final Function<D, Object> key;
  private final Function<D, J> create;
  private Map<Object, J> jobs = new LinkedHashMap<>();
  private long listedRevision = -1;

  /**
   * Creates a group.
   *
   * @param definitions lists them, after each change of the subtree
   * @param key identifies a definition. A new key gets a new job, and a job is cancelled when its
   *     key is gone.
   */
  public JobGroup(
      Path subtree,
      Function<State, Collection<D>> definitions,
      Function<D, Object> key,
      Function<D, J> create) {
    this.subtree = subtree;
    this.definitions = definitions;
    this.key = key;
    this.create = create;
  }

  /** Returns the jobs of the latest tick. Only the leader's thread may call this. */
  public Collection<J> jobs() {
    return jobs.values();
  }

  @Override
  public void tick(State state) {
    long revision = state.tree().subtreeRevision(subtree);
    if (revision != listedRevision) {
      update(state);
      listedRevision = revision;
    }
    if (!jobs.isEmpty()) {
      jobs.values().stream().sorted(LONGEST_WAITING_FIRST).forEachOrdered(job -> job.tick(state));
    }
  }

  private void update(State state) {
    Map<Object, J> current = new LinkedHashMap<>();
    for (D definition : definitions.apply(state)) {
      Object id = key.apply(definition);
      J known = jobs.get(id);
      current.put(id, known == null ? create.apply(definition) : known);
    }
    jobs.keySet().removeAll(current.keySet());
    cancel();
    jobs = current;
  }

  @Override
  public void cancel() {
    jobs.values().forEach(Job::cancel);
  }
}
