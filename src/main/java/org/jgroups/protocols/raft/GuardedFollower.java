package org.jgroups.protocols.raft;

import static dev.muster.store.raft.log.DurableLog.UNKNOWN_TERM;

import dev.muster.store.raft.log.DurableLog;
import java.util.ArrayList;
import java.util.List;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.protocols.raft.AppendResult.Result;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The AppendEntries receiver from figure 2 of the Raft paper. */
@NullMarked
final class GuardedFollower extends RaftImpl {
  private final GuardedRaft guarded;

  /** The last index known to match the log of the leader of {@link #matchedTerm}. */
  private long matchIndex;

  private long matchedTerm;

  /** The leader's commit index, capped at the match index. */
  private long commitIndex;

  GuardedFollower(GuardedRaft raft) {
    super(raft);
    this.guarded = raft;
  }

  /**
   * Commits only entries that matched this term's leader, even on a heartbeat (fault 2 in
   * docs/internals/raft.md). Compares the term of every entry, deletes only conflicting ones and
   * never deletes a committed one.
   */
  @Override
  public AppendResult handleAppendEntriesRequest(
      @Nullable LogEntries entries,
      Address leader,
      long prevIndex,
      long prevTerm,
      long entryTerm,
      long leaderCommit) {
    long term = guarded.currentTerm();
    if (term != matchedTerm) {
      matchedTerm = term;
      matchIndex = 0;
    }
    List<LogEntry> received = new ArrayList<>();
    if (entries != null) {
      entries.forEach(received::add);
    }
    DurableLog log = guarded.durableLog();
    long commit = guarded.commitIndex();
    long last = prevIndex + received.size();
    if (prevIndex >= commit) {
      if (prevIndex > guarded.last_appended) {
        guarded.num_failed_append_requests_not_found++;
        return new AppendResult(Result.FAIL_ENTRY_NOT_FOUND, guarded.last_appended);
      }
      long localTerm = log.termAt(prevIndex);
      if (localTerm != prevTerm) {
        if (prevIndex == commit) {
          throw diverged(prevIndex, localTerm, prevTerm, leader);
        }
        guarded.num_failed_append_requests_wrong_term++;
        return new AppendResult(
            Result.FAIL_CONFLICTING_PREV_TERM,
            getFirstIndexOfConflictingTerm(prevIndex, localTerm),
            localTerm);
      }
    }
    if (prevIndex < commit && contradicts(log.termAt(prevIndex), prevTerm)) {
      throw diverged(prevIndex, log.termAt(prevIndex), prevTerm, leader);
    }
    if (!received.isEmpty()) {
      // Apply earlier commits first, so that reads do not wait for this fsync.
      guarded.entries.commitTo(Math.min(leaderCommit, matchIndex));
    }
    append(prevIndex, received, leader);
    // Committed entries match, because every leader has them (Leader Completeness).
    matchIndex = Math.max(matchIndex, Math.max(last, commit));
    guarded.leaderCommit = Math.max(guarded.leaderCommit, leaderCommit);
    commitIndex = Math.min(leaderCommit, matchIndex);
    return new AppendResult(Result.OK, matchIndex);
  }

  /**
   * Takes a request that only commits the entries that have already matched, and returns whether it
   * was one. A response would tell the leader nothing new, and every lone write causes such a
   * request.
   */
  boolean takeCommitNotice(Message message, AppendEntriesRequest request) {
    boolean isNotice =
        message.getObject() == null
            && matchedTerm == guarded.currentTerm()
            && request.prev_log_index == matchIndex
            && request.leader_commit == matchIndex
            && commitIndex < matchIndex;
    if (isNotice) {
      commitIndex = matchIndex;
      guarded.leaderCommit = Math.max(guarded.leaderCommit, commitIndex);
    }
    return isNotice;
  }

  void applyCommitted() {
    guarded.entries.commitTo(commitIndex);
  }

  private static boolean contradicts(long localTerm, long leaderTerm) {
    return localTerm != UNKNOWN_TERM && leaderTerm != UNKNOWN_TERM && localTerm != leaderTerm;
  }

  /** Appends the missing entries, after deleting a conflicting tail. */
  private void append(long prevIndex, List<LogEntry> received, Address leader) {
    DurableLog log = guarded.durableLog();
    long commit = guarded.commitIndex();
    for (int i = 0; i < received.size(); i++) {
      long index = prevIndex + 1 + i;
      long localTerm = index <= guarded.last_appended ? log.termAt(index) : UNKNOWN_TERM;
      long leaderTerm = received.get(i).term();
      if (localTerm == leaderTerm || (index <= commit && localTerm == UNKNOWN_TERM)) {
        continue; // The entry is already in the log or in a snapshot.
      }
      if (index <= Math.max(commit, matchIndex)) {
        throw diverged(index, localTerm, leaderTerm, leader);
      }
      if (index <= guarded.last_appended) {
        guarded.deleteAllLogEntriesStartingFrom(index);
        guarded.configurations.onLogReplaced();
      }
      guarded.entries.append(received.subList(i, received.size()));
      guarded.num_successful_append_requests++;
      return;
    }
  }

  private static DivergedException diverged(
      long index, long localTerm, long leaderTerm, Address leader) {
    return new DivergedException(
        "Entry %d is committed here with term %d, but the leader %s has it with term %d"
            .formatted(index, localTerm, leader, leaderTerm));
  }
}
