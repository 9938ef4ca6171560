package org.jgroups.protocols.raft;

import dev.muster.store.raft.log.DurableLog;
import dev.muster.store.raft.log.SnapshotFile;
import dev.muster.store.raft.log.SnapshotSink;
import dev.muster.store.raft.membership.Configuration;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Restores a member's state from its own log or the leader's snapshot, and decides when an
 * abstaining member may vote again. Confined to the Raft thread.
 */
@NullMarked
final class Recovery {
  private final GuardedRaft raft;
  private @Nullable Abstention abstention;
  private boolean recovered;

  /** The first commit index that this process received from the leader of the term. */
  private long catchUpIndex;

  private long catchUpTerm;

  /** The members that have reported their term since the start, with their latest configuration. */
  private final Map<String, Configuration> reported = new HashMap<>();

  private final Set<String> reportedAbstaining = new HashSet<>();
  private boolean termKnown;

  Recovery(GuardedRaft raft) {
    this.raft = raft;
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

  /**
   * Restores the snapshot and applies only later committed entries (fault 3 in
   * docs/internals/raft.md).
   */
  void recoverFromLog() {
    DurableLog log = raft.durableLog();
    long stored = raft.commit_index;
    raft.commit_index = 0;
    if (log.snapshot().isPresent()) {
      restore();
    }
    for (long i = raft.commit_index + 1; i <= raft.last_appended; i++) {
      LogEntry entry = raft.entries.get(i);
      raft.snapshots().onAppended(i, entry.length());
      raft.configurations.onAppended(i, entry);
    }
    raft.entries.commitTo(stored);
    recovered = true;
    raft.configurations.persist();
  }

  /** Replaces the log and the state with a snapshot received from the leader. */
  void install(SnapshotSink received) {
    long index = received.index();
    raft.durableLog().installSnapshot(received);
    raft.last_appended = raft.durableLog().lastAppended();
    restore();
    raft.configurations.onLogReplaced();
    raft.durableLog().commitIndex(raft.commit_index);
    raft.num_snapshot_received++;
    raft.snapshots().onInstalled();
    raft.getLog().info("%s: installed the leader's snapshot of entry %d", raft.raftId(), index);
  }

  /** Loads the newest snapshot into the state machine and resets the commit index to it. */
  private void restore() {
    SnapshotFile snapshot = raft.durableLog().snapshot().orElseThrow();
    try (var in = new BufferedInputStream(reportingProgress(snapshot.open()))) {
      raft.configurations.adopt(SnapshotPrefix.read(in));
      raft.machine().setIndex(snapshot.index());
      raft.machine().readContentFrom(new DataInputStream(in));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    raft.commit_index = snapshot.index();
    raft.identity.onStateChanged();
  }

  /** Counts each read as progress, so that the watchdog tolerates a long restore. */
  private InputStream reportingProgress(InputStream source) {
    return new FilterInputStream(source) {
      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        raft.recordProgress();
        return super.read(bytes, offset, length);
      }
    };
  }

  boolean isAbstaining() {
    return Objects.requireNonNull(abstention).isAbstaining();
  }

  /** Abstains from the beginning, in a new {@link Lineage} or with a new generation. */
  void restartAbstention() {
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
    catchUpTerm = 0;
    reported.clear();
    reportedAbstaining.clear();
    termKnown = false;
  }

  /** Records a member's term. The ping is newer than anything this member's lost disk held. */
  void onPing(String member, RaftSignal ping, Announcement theirs) {
    if (termKnown || !isAbstaining() || !raft.generations.isConfirmedBy(member, theirs)) {
      return;
    }
    reported.put(member, theirs.latest());
    if (ping.flag) {
      reportedAbstaining.add(member);
    } else {
      reportedAbstaining.remove(member);
    }
    if (ping.currTerm() > raft.currentTerm()) {
      raft.adoptTerm(ping.currTerm());
    }
    Configuration committed = raft.configurations.committed();
    termKnown =
        hasEnoughReports(committed)
            && reported.values().stream()
                .filter(pending -> pending.version() > committed.version())
                .allMatch(this::hasEnoughReports);
  }

  /**
   * Returns whether a non-abstaining majority, which overlaps every quorum, or all voters reported.
   */
  private boolean hasEnoughReports(Configuration configuration) {
    return configuration.isQuorum(
            reported.keySet().stream()
                .filter(member -> !reportedAbstaining.contains(member))
                .toList())
        || configuration.voters().stream()
            .allMatch(voter -> reported.containsKey(voter) || voter.equals(raft.raftId()));
  }

  /**
   * Returns whether this member may be in an older term than its lost disk was. It must not accept
   * entries then, because it may have voted to depose their leader.
   */
  boolean isTermUnknown() {
    return isAbstaining() && !termKnown && !raft.members().equals(List.of(raft.raftId()));
  }

  /** Ends a follower's abstention once it has caught up, as defined in {@link Abstention}. */
  void onLeaderCommit(long leaderCommit) {
    if (isAbstaining()) {
      if (catchUpTerm != raft.currentTerm()) {
        catchUpTerm = raft.currentTerm();
        catchUpIndex = leaderCommit;
      }
      if (raft.commitIndex() >= catchUpIndex) {
        endAbstentionInOwnTerm();
      }
    }
  }

  /** Ends a leader's abstention. An abstaining member can only have been elected unanimously. */
  void onCommitAsLeader() {
    if (isAbstaining() && raft.impl() instanceof GuardedLeader) {
      endAbstentionInOwnTerm();
    }
  }

  private void endAbstentionInOwnTerm() {
    if (!isTermUnknown() && raft.durableLog().termAt(raft.commitIndex()) == raft.currentTerm()) {
      if (raft.votedFor() == null) {
        raft.votedFor(raft.leader()); // The lost disk may have voted in this term.
      }
      try {
        Objects.requireNonNull(abstention).end();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      raft.recordProgress();
    }
  }
}
