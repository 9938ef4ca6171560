package dev.muster.store.leader;

import dev.muster.store.replicated.ReplicatedStore;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@link Job}s on the leader. It creates them anew for each term, so a job keeps what it has
 * observed in ordinary fields, and never resets them.
 */
public final class JobRunner implements LeaderTask {
  private final ReplicatedStore store;
  private final Executor threads;
  private final Slots slots;
  private final Function<Leadership, Schedule> jobs;
  private @Nullable Term term;

  private record Term(Leadership leader, Schedule schedule) {}

  /** Creates a runner for jobs that take no slot. */
  public JobRunner(ReplicatedStore store, Executor threads, Function<Leadership, Schedule> jobs) {
    this(store, threads, 0, jobs);
  }

  /**
   * Creates a runner.
   *
   * @param threads runs the jobs, which block
   * @param slotsMax how many jobs that take a {@link Job.Slot} run at once, including those of
   *     earlier terms
   */
  public JobRunner(
      ReplicatedStore store, Executor threads, int slotsMax, Function<Leadership, Schedule> jobs) {
    this.store = store;
    this.threads = threads;
    this.slots = new Slots(slotsMax);
    this.jobs = jobs;
  }

  @Override
  public void begin(LeaderTerm leaderTerm) {
    end();
    var leader = new Leadership(store, leaderTerm, threads, slots);
    term = new Term(leader, jobs.apply(leader));
  }

  @Override
  public void tick(long termMillis) {
    if (term != null) {
      term.leader.advanceTo(termMillis);
      term.schedule.tick(store.local());
    }
  }

  @Override
  public void end() {
    if (term != null) {
      term.schedule.cancel();
      term = null;
    }
  }

  /** Counts the running jobs that take a slot. Only the leader's thread takes one. */
  static final class Slots {
    private final int count;
    private final AtomicInteger taken = new AtomicInteger();

    private Slots(int count) {
      this.count = count;
    }

    boolean isFree(Job.Slot slot) {
      return switch (slot) {
        case NONE -> true;
        case ANY -> taken.get() < count;
        case SPARE -> taken.get() < count / 2;
      };
    }

    void take(Job.Slot slot) {
      taken.addAndGet(slot == Job.Slot.NONE ? 0 : 1);
    }

    void release(Job.Slot slot) {
      taken.addAndGet(slot == Job.Slot.NONE ? 0 : -1);
    }
  }
}
