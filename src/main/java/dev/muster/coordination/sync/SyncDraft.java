package dev.muster.coordination.sync;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A synchronizer with the changes of a {@link SyncPlan} applied so far. */
final class SyncDraft {
  final Synchronizer before;

  /** The sessions that the plan removes from the queue. */
  final Set<Long> dequeued = new HashSet<>();

  /** The sessions whose permits the plan releases. */
  final Set<Long> released = new HashSet<>();

  long freePermits;
  boolean granted;

  SyncDraft(Synchronizer before) {
    this.before = before;
    this.freePermits = before.freePermits();
  }

  @Nullable Contender firstWaiter() {
    if (dequeued.isEmpty()) {
      return before.firstWaiter();
    }
    List<Contender> waiters = waiters();
    return waiters.isEmpty() ? null : waiters.get(0);
  }

  @Nullable Contender waiter(long session) {
    return dequeued.contains(session) ? null : before.waiter(session);
  }

  List<Contender> waiters() {
    return without(before.waiters(), dequeued);
  }

  /** Returns the remaining holders, without any that the plan adds. */
  List<Contender> holders() {
    return without(before.holders(), released);
  }

  private static List<Contender> without(List<Contender> all, Set<Long> removed) {
    return removed.isEmpty()
        ? all
        : all.stream().filter(each -> !removed.contains(each.session())).toList();
  }

  /** Returns whether the waiter's permits can be granted in this plan, ignoring its position. */
  boolean hasPermitsFor(long session) {
    Contender waiter = waiter(session);
    return !granted && waiter != null && waiter.permits() <= freePermits;
  }
}
