package org.jgroups.protocols.raft;

import dev.muster.store.raft.membership.ChangeFailures;
import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.membership.MemberHealth;
import dev.muster.store.raft.membership.MembershipChange;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Executes one membership change or leadership transfer at a time on the leader. Confined to the
 * Raft thread, except for {@link #isTransferring}.
 *
 * <p>Every request first commits a no-op. That settles any change left by an earlier leader, which
 * single-server changes need in order to be safe across terms. Its acknowledgments also show which
 * members are healthy now. A leader never removes itself: it transfers leadership, and the caller
 * repeats the request.
 */
@NullMarked
final class Reconfiguration {
  /** How long members get to acknowledge the no-op, and a successor to receive the whole log. */
  private static final long CATCH_UP_NANOS = Election.TIMEOUT_NANOS;

  /** The additional time for a reachable member, whose disk or link may be slow. */
  private static final long SLOW_MEMBER_NANOS = Election.TIMEOUT_NANOS;

  private final GuardedRaft raft;
  private @Nullable Request request;
  private volatile @Nullable String successor;
  private long deadlineNanos;
  private long probeIndex;
  private long changeIndex;

  private record Request(MembershipChange change, long term, CompletableFuture<Void> result) {}

  Reconfiguration(GuardedRaft raft) {
    this.raft = raft;
  }

  /** Returns whether proposals are paused so that a successor can catch up. */
  boolean isTransferring() {
    return successor != null;
  }

  void begin(MembershipChange change, CompletableFuture<Void> result) {
    if (request != null) {
      result.completeExceptionally(ChangeFailures.inProgress());
      return;
    }
    request = new Request(change, raft.currentTerm(), result);
    deadlineNanos = raft.nanoTime() + CATCH_UP_NANOS;
    probeIndex = 0;
    changeIndex = 0;
  }

  /** Takes the next step that is possible. Called once per loop iteration. */
  void advance(long now) {
    Request current = request;
    if (current == null) {
      return;
    }
    String target = successor;
    if (!(raft.impl() instanceof GuardedLeader leader) || raft.currentTerm() != current.term) {
      finish(
          current,
          changeIndex == 0 ? ChangeFailures.notApplied() : ChangeFailures.outcomeUnknown());
    } else if (probeIndex == 0) {
      probeIndex = raft.lastAppended() + 1;
      leader.append(List.of(ConfigurationCommand.noop(current.term)));
    } else if (changeIndex != 0) {
      if (raft.commitIndex() >= changeIndex) {
        finish(current, null);
      }
    } else if (target == null && raft.commitIndex() >= probeIndex) {
      decide(current, leader, now);
    } else if (target != null && leader.membersStoring(raft.lastAppended()).contains(target)) {
      raft.election.transferTo(target);
      finish(
          current,
          current.change.kind() == MembershipChange.ChangeType.TRANSFER
              ? null
              : ChangeFailures.notApplied());
    } else if (hasTimedOut(leader)) {
      finish(current, ChangeFailures.notApplied());
    }
  }

  private void decide(Request current, GuardedLeader leader, long now) {
    MembershipChange change = current.change;
    Configuration before = raft.configurations.latest();
    MemberHealth health = raft.liveMembers.health(leader.membersStoring(probeIndex));
    Configuration after;
    try {
      after = change.applyTo(before);
    } catch (RuntimeException rejected) {
      finish(current, rejected);
      return;
    }
    try {
      change.checkHealth(before, health);
    } catch (RuntimeException notYet) {
      if (hasTimedOut(leader)) {
        finish(current, notYet);
      }
      return;
    }
    String target = change.successor(before, health);
    if (!target.equals(raft.raftId())) {
      successor = target;
      deadlineNanos = now + CATCH_UP_NANOS;
    } else if (after.equals(before)) {
      finish(current, null);
    } else {
      changeIndex = raft.lastAppended() + 1;
      leader.appendConfiguration(
          ConfigurationCommand.entry(current.term, change.name(), before, after));
    }
  }

  private boolean hasTimedOut(GuardedLeader leader) {
    long index = successor == null ? probeIndex : raft.lastAppended();
    boolean isSettled =
        raft.commitIndex() >= probeIndex
            && leader.membersStoring(index).containsAll(raft.liveMembers.reachable().keySet());
    return raft.hasPassed(deadlineNanos + (isSettled ? 0 : SLOW_MEMBER_NANOS));
  }

  private void finish(Request finished, @Nullable RuntimeException failure) {
    request = null;
    successor = null;
    if (failure == null) {
      finished.result.complete(null);
    } else {
      finished.result.completeExceptionally(failure);
    }
  }
}
