package org.jgroups.protocols.raft;

import dev.muster.store.raft.log.DurableLog;
import dev.muster.store.raft.log.SnapshotFile;
import dev.muster.store.raft.log.SnapshotSink;
import dev.muster.store.raft.membership.Configuration;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How a member comes to have what the others have: its own log at the start, the leader's snapshot
 * later, and when it may vote again after it had nothing. Raft's thread only, once that runs.
 */
@NullMarked
final class Recovery {
  private final GuardedRaft raft;
  private final AtomicLong progress;
  private @Nullable Abstention abstention;
  private boolean recovered;

  /** What the leader of this term had committed when it first spoke to this life of the member. */
  private long caughtUpAt;

  private long caughtUpTerm;

  /** The members that have reported their term since the start, with their latest configuration. */
  private final Map<String, Configuration> told = new HashMap<>();

  private final Set<String> toldAbstaining = new HashSet<>();
  private boolean oriented;

  Recovery(GuardedRaft raft, AtomicLong progress) {
    this.raft = raft;
    this.progress = progress;
  }

  void abstention(Abstention abstention) {
    this.abstention = abstention;
  }

  boolean hasAbstention() {
    return abstention != null;
  }

  boolean isRecovered() {
    return recovered;
  }

  /** Fault 3: nothing at or below the snapshot's index is applied again. */
  void fromLog() {
    DurableLog log = raft.durableLog();
    long stored = raft.commit_index;
    raft.commit_index = 0;
    if (log.snapshot().isPresent()) {
      restore();
    }
    for (long i = raft.commit_index + 1; i <= raft.last_appended; i++) {
      LogEntry entry = raft.entries().get(i);
      raft.snapshots().appended(i, entry.length());
      raft.configurations().appended(i, entry);
    }
    raft.entries().commitTo(stored);
    recovered = true;
    raft.configurations().persist();
  }

  /** A complete snapshot of the leader's takes the place of log and machine. */
  void install(SnapshotSink received) {
    long index = received.index();
    raft.durableLog().installSnapshot(received);
    raft.last_appended = raft.durableLog().lastAppended();
    restore();
    raft.configurations().logReplaced();
    raft.durableLog().commitIndex(raft.commit_index);
    raft.num_snapshot_received++;
    raft.snapshots().installed();
    raft.getLog().info("%s: installed the leader's snapshot of entry %d", raft.raftId(), index);
  }

  /** The machine gets the newest snapshot, and the commit index is the snapshot's. */
  private void restore() {
    SnapshotFile snapshot = raft.durableLog().snapshot().orElseThrow();
    try (var in = new BufferedInputStream(new ProgressStream(snapshot.open(), progress))) {
      raft.configurations().adopt(SnapshotPrefix.read(in));
      raft.machine().restore(snapshot.index(), in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    raft.commit_index = snapshot.index();
  }

  boolean isAbstaining() {
    return Objects.requireNonNull(abstention).abstaining();
  }

  /** Abstains from the beginning, in a new {@link Lineage} or with a new generation. */
  void startOver() {
    if (!isAbstaining()) {
      raft.getLog()
          .warn(
              "%s: another process has used this member name with other data. This member does not"
                  + " vote until it has caught up. If the other process still runs, stop one of them"
                  + " and restart the other.",
              raft.raftId());
      try {
        Objects.requireNonNull(abstention).resume();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    raft.setLeader(null);
    caughtUpTerm = 0;
    told.clear();
    toldAbstaining.clear();
    oriented = false;
  }

  /** A member says in which term it is. What it says is younger than this member's former lives. */
  void heardTerm(String member, RaftSignal ping, Announcement theirs) {
    if (oriented || !isAbstaining() || !raft.generations().isConfirmedBy(member, theirs)) {
      return;
    }
    told.put(member, theirs.latest());
    if (ping.flag) {
      toldAbstaining.add(member);
    } else {
      toldAbstaining.remove(member);
    }
    if (ping.currTerm() > raft.currentTerm()) {
      raft.adoptTerm(ping.currTerm());
    }
    Configuration committed = raft.configurations().committed();
    oriented =
        hasHeardEnough(committed)
            && told.values().stream()
                .filter(pending -> pending.version() > committed.version())
                .allMatch(this::hasHeardEnough);
  }

  /** A majority overlaps every majority of this configuration and of the next one. */
  private boolean hasHeardEnough(Configuration configuration) {
    return configuration.isQuorum(
            told.keySet().stream().filter(member -> !toldAbstaining.contains(member)).toList())
        || configuration.voters().stream()
            .allMatch(voter -> told.containsKey(voter) || voter.equals(raft.raftId()));
  }

  /**
   * Whether this member may be in an older term than its former life was: it must neither take nor
   * acknowledge entries, since their leader may have been replaced with its help.
   */
  boolean isDisoriented() {
    return isAbstaining() && !oriented && !raft.members().equals(List.of(raft.raftId()));
  }

  /** Follower: see {@link Abstention} for when it knows all that it may have forgotten. */
  void heardLeaderCommit(long leaderCommit) {
    if (isAbstaining()) {
      if (caughtUpTerm != raft.currentTerm()) {
        caughtUpTerm = raft.currentTerm();
        caughtUpAt = leaderCommit;
      }
      if (raft.commitIndex() >= caughtUpAt) {
        endAbstentionInOwnTerm();
      }
    }
  }

  /** Leader: it was elected by all members, or it does not abstain. */
  void committedAsLeader() {
    if (isAbstaining() && raft.impl() instanceof GuardedLeader) {
      endAbstentionInOwnTerm();
    }
  }

  private void endAbstentionInOwnTerm() {
    if (!isDisoriented() && raft.durableLog().termAt(raft.commitIndex()) == raft.currentTerm()) {
      if (raft.votedFor() == null) {
        raft.votedFor(raft.leader()); // a former life may have: see Abstention
      }
      try {
        Objects.requireNonNull(abstention).end();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
