package org.jgroups.protocols.raft;

import dev.muster.store.raft.spi.RaftListener;
import dev.muster.store.raft.spi.RaftStatus;
import java.util.Map;
import java.util.Objects;
import org.jgroups.Address;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Publishes the status and notifies the listener after each iteration of the Raft loop. */
@NullMarked
final class StatusReporter {
  private final GuardedRaft raft;
  private RaftListener listener = (leader, term) -> {};
  private volatile @Nullable RaftStatus status;
  private long logBytes;
  private @Nullable Address notifiedLeader;
  private long notifiedTerm;

  StatusReporter(GuardedRaft raft) {
    this.raft = raft;
  }

  void listener(RaftListener listener) {
    this.listener = listener;
  }

  /** Returns the last published status. Thread-safe. */
  RaftStatus status() {
    return Objects.requireNonNull(status, "Raft has not started.");
  }

  /** Refreshes the log size, which is too expensive to compute on every iteration. */
  void tick() {
    logBytes = raft.durableLog().sizeInBytes();
  }

  void report() {
    notifyLeaderChange();
    publish();
  }

  private void notifyLeaderChange() {
    Address leader = raft.leader();
    long term = raft.currentTerm();
    if (Objects.equals(leader, notifiedLeader) && (leader == null || term == notifiedTerm)) {
      return;
    }
    notifiedLeader = leader;
    notifiedTerm = term;
    String leaderId = leader == null ? null : raft.liveMembers.memberName(leader);
    RaftListener.Leader current =
        leader == null || leaderId == null ? null : new RaftListener.Leader(leaderId, leader);
    raft.background().events.execute(() -> listener.leaderChanged(current, term));
  }

  void publish() {
    Address leader = raft.leader();

    long commit = raft.commitIndex();
    GuardedLeader leading = raft.impl() instanceof GuardedLeader role ? role : null;
    status =
        new RaftStatus(
            raft.raftId(),
            leading != null,
            raft.currentTerm(),
            leader == null ? null : raft.liveMembers.memberName(leader),
            raft.recovery.isAbstaining(),
            commit,
            raft.last_appended,
            leading != null ? commit : Math.max(raft.leaderCommit, commit),
            raft.configurations.latest(),
            raft.liveMembers.reachable(),
            leading != null ? leading.matchIndexes() : Map.of(),
            logBytes,
            raft.durableLog().snapshotBytes());
  }
}
