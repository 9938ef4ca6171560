package dev.muster.store.leader;

import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** What the {@link Job}s of one term share: the store, the fence and the clock. Thread-safe. */
public final class Leadership {
  private final ReplicatedStore store;
  private final LeaderTerm term;
  final Executor threads;
  final JobRunner.Slots slots;
  private volatile long termMillis;

  Leadership(ReplicatedStore store, LeaderTerm term, Executor threads, JobRunner.Slots slots) {
    this.store = store;
    this.term = term;
    this.threads = threads;
    this.slots = slots;
  }

  /** Returns the store without a fence. A command for it must carry the {@link #fence}. */
  public ReplicatedStore store() {
    return store;
  }

  public LeaderTerm term() {
    return term;
  }

  public Guard fence() {
    return term.fence();
  }

  /** Returns the time of the latest {@linkplain LeaderTask#tick tick}. */
  public long termMillis() {
    return termMillis;
  }

  void advanceTo(long millis) {
    termMillis = millis;
  }

  /** Submits a transaction that is rejected once this leader is deposed. */
  public CompletableFuture<Reply> submit(List<Guard> guards, List<Change> changes) {
    List<Guard> fenced = new ArrayList<>(guards);
    fenced.addFirst(fence());
    return store.submit(new Command.Transact(fenced, changes));
  }

  /**
   * Like {@link #submit}, but waits, and returns whether the transaction was applied. Throws if its
   * outcome is unknown.
   */
  public boolean commit(List<Guard> guards, List<Change> changes) {
    return submit(guards, changes).join() instanceof Reply.Done;
  }
}
