package dev.muster.store.leader;

import dev.muster.store.core.State;
import java.util.List;

/** The background work of one term: a {@link Job}, or several. Its methods must not block. */
public interface Schedule {
  /** Starts the jobs that are due. */
  void tick(State state);

  /** Says that no tick will follow, because the term has ended or the work is obsolete. */
  void cancel();

  /** Returns a schedule that ticks its parts in order. */
  static Schedule of(Schedule... parts) {
    List<Schedule> all = List.of(parts);
    return new Schedule() {
      @Override
      public void tick(State state) {
        all.forEach(part -> part.tick(state));
      }

      @Override
      public void cancel() {
        all.forEach(Schedule::cancel);
      }
    };
  }
}
