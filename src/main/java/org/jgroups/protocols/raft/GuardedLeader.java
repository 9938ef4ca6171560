package org.jgroups.protocols.raft;

import dev.muster.store.raft.log.DurableLog;
import dev.muster.store.raft.log.SnapshotFile;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.protocols.raft.FollowerProgress.Mode;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Replicates the log to each follower through its own window ({@link FollowerProgress}), and
 * commits the entries that a majority has stored. Confined to the Raft thread. The numbered faults
 * are listed in docs/internals/raft.md.
 */
@NullMarked
final class GuardedLeader extends RaftImpl {
  /** The payload limit of an AppendEntries request. A larger entry is sent alone. */
  static final int CHUNK_BYTES = 2 << 20;

  static final int CHUNK_ENTRIES = 16 << 10;
  static final long HEARTBEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final GuardedRaft guarded;
  private final long term;
  private final Map<Address, FollowerProgress> followers = new LinkedHashMap<>();

  /** The commit index sent to followers. This member may apply it slightly later. */
  private long commitIndex;

  /** See {@link GuardedRaft#leading}. Replaced before a follower can learn of a new commit. */
  volatile CompletableFuture<Boolean> upToDate = new CompletableFuture<>();

  GuardedLeader(GuardedRaft raft) {
    super(raft);
    this.guarded = raft;
    this.term = raft.currentTerm();
    this.commitIndex = raft.commitIndex();
  }

  /** Appends a no-op, because only an entry of this term can commit earlier ones (fault 6). */
  @Override
  public void init() {
    onMembersChanged();
    append(List.of(ConfigurationCommand.noop(term)));
  }

  @Override
  public void destroy() {
    upToDate.complete(false);
    followers.values().forEach(FollowerProgress::endSnapshot);
  }

  /** Updates the followers. A restarted member has a new address and starts without progress. */
  void onMembersChanged() {
    List<Address> live = guarded.liveMembers.live(guarded.configurations.latest()::contains);
    followers.values().stream()
        .filter(p -> !live.contains(p.address))
        .forEach(FollowerProgress::endSnapshot);
    followers.keySet().retainAll(live);
    long now = guarded.nanoTime();
    for (Address address : live) {
      if (!address.equals(guarded.getAddress()) && !followers.containsKey(address)) {
        String id = guarded.liveMembers.memberName(address);
        if (id != null) {
          FollowerProgress follower =
              new FollowerProgress(address, id, guarded.last_appended + 1, now);
          followers.put(address, follower);
          heartbeat(follower, now);
        }
      }
    }
  }

  /** Sends before appending locally, so that all disks write in parallel. */
  void append(List<LogEntry> entries) {
    for (int from = 0; from < entries.size(); ) {
      LogEntries chunk = new LogEntries();
      long bytes = 0;
      int to = from;
      while (to < entries.size()
          && to - from < CHUNK_ENTRIES
          && (to == from || bytes + entries.get(to).length() <= CHUNK_BYTES)) {
        bytes += entries.get(to).length();
        chunk.add(entries.get(to++));
      }
      long prev = guarded.last_appended;
      for (FollowerProgress follower : followers.values()) {
        if (follower.canSend() && follower.nextIndex == prev + 1) {
          send(follower, prev, chunk, bytes);
        }
      }
      apply(); // Apply earlier commits first, so that they do not wait for this fsync.
      guarded.entries.append(entries.subList(from, to));
      from = to;
    }
  }

  /**
   * Appends before sending, so that a member never receives its own removal. It could otherwise
   * hold the best log while being unable to stand for election.
   */
  void appendConfiguration(LogEntry entry) {
    guarded.entries.append(List.of(entry));
    onMembersChanged();
    followers.values().forEach(this::replicate);
  }

  /** Returns the reachable members that have stored the log up to the index, including this one. */
  Set<String> membersStoring(long index) {
    Set<String> names = new HashSet<>(Set.of(guarded.raftId()));
    followers.values().stream()
        .filter(follower -> follower.matchIndex >= index)
        .forEach(follower -> names.add(follower.raftId));
    return names;
  }

  private boolean isVoter(FollowerProgress follower) {
    return guarded.configurations.latest().isVoter(follower.raftId);
  }

  /**
   * Commits the highest index that a majority has stored, if its entry is from this term (Raft
   * paper, section 5.4.2; fault 6). The leader's own log counts, because it is fsynced.
   */
  private void advanceCommit() {
    long[] match = new long[guarded.members().size()];
    match[0] = guarded.last_appended;
    int i = 1;
    for (FollowerProgress follower : followers.values()) {
      if (isVoter(follower)) {
        match[i++] = follower.matchIndex;
      }
    }
    Arrays.sort(match);
    long quorumIndex = match[match.length - guarded.majority()];
    if (quorumIndex > commitIndex && guarded.durableLog().termAt(quorumIndex) == term) {
      upToDate = upToDate.isDone() ? new CompletableFuture<>() : upToDate;
      commitIndex = quorumIndex;
    }
  }

  /**
   * Ignores responses from other terms, non-members and replaced processes. Late or duplicate
   * responses are harmless, because a match index never decreases (fault 6).
   */
  @Override
  public void handleAppendEntriesResponse(Address sender, long responseTerm, AppendResult result) {
    FollowerProgress follower = followers.get(sender);
    if (follower == null || responseTerm != term || follower.diverged) {
      return;
    }
    long now = guarded.nanoTime();

    long index = result.index();
    if (result.success()) {
      if (index > guarded.last_appended) {
        onDivergedFollower(follower, index, now);
        return;
      }
      follower.onMatched(index);
      if (follower.mode == Mode.PROBE
          || (follower.mode == Mode.SNAPSHOT && canReplicateFrom(follower.nextIndex))) {
        follower.endSnapshot();
        follower.mode = Mode.REPLICATE;
      }
      if (follower.snapshot != null) {
        follower.snapshot.onHeartbeatResponse(now);
      }
      advanceCommit();
      replicate(follower);
    } else if (follower.mode != Mode.SNAPSHOT) {
      long next =
          result.result == AppendResult.Result.FAIL_ENTRY_NOT_FOUND
              ? index + 1
              : Math.max(index, follower.matchIndex + 1);
      if (next > follower.matchIndex
          && next < follower.nextIndex) { // Otherwise the response is stale.
        follower.probe(next);
        heartbeat(follower, now);
      }
    }
  }

  /**
   * Handles a follower whose commit index is beyond the leader's log, which means that its disk is
   * from another cluster or a copy. The leader ignores it until it restarts, and sends it the last
   * entry so that it detects the divergence and halts.
   */
  private void onDivergedFollower(FollowerProgress follower, long index, long now) {
    follower.diverged = true;
    follower.endSnapshot();
    follower.mode = Mode.PROBE;
    guarded
        .getLog()
        .error(
            "%s: %s reports commit index %d, but the leader's log ends at %d; ignoring that"
                + " member until it restarts",
            guarded.raftId(), follower.raftId, index, guarded.last_appended);
    heartbeat(follower, now);
  }

  /** Sends chunks of missing entries until the follower's window is full (fault 7). */
  private void replicate(FollowerProgress follower) {
    while (follower.canSend() && follower.nextIndex <= guarded.last_appended) {
      if (!canReplicateFrom(follower.nextIndex)) {
        sendSnapshot(follower);
        return;
      }
      LogEntries chunk = new LogEntries();
      long bytes = 0;
      int count = 0;
      for (long i = follower.nextIndex; i <= guarded.last_appended && count < CHUNK_ENTRIES; i++) {
        LogEntry entry = guarded.entries.get(i);
        if (count > 0 && bytes + entry.length() > CHUNK_BYTES) {
          break;
        }
        chunk.add(entry);
        bytes += entry.length();
        count++;
      }
      guarded.num_resends++;
      send(follower, follower.nextIndex - 1, chunk, bytes);
    }
  }

  /** Returns whether the log still has the entry and the term of the previous one. */
  private boolean canReplicateFrom(long next) {
    DurableLog log = guarded.durableLog();
    return log.termAt(next - 1) != DurableLog.UNKNOWN_TERM
        && (next > guarded.last_appended || log.termAt(next) != DurableLog.UNKNOWN_TERM);
  }

  private void send(FollowerProgress follower, long prev, LogEntries entries, long bytes) {
    long now = guarded.nanoTime();
    sendAppend(follower, prev, entries, now);
    follower.onSent(prev + entries.size(), bytes);
  }

  private void sendAppend(
      FollowerProgress follower, long prev, @Nullable LogEntries entries, long now) {
    long prevTerm = guarded.durableLog().termAt(prev);
    guarded.send(
        follower.address,
        entries,
        new AppendEntriesRequest(guarded.getAddress(), term, prev, prevTerm, term, commitIndex));
    follower.sentNanos = now;
    follower.sentCommitIndex = commitIndex;
  }

  /** Sends the term and commit index, and checks whether the logs match. */
  private void heartbeat(FollowerProgress follower, long now) {
    if (follower.diverged && canReplicateFrom(guarded.last_appended)) {
      LogEntries last = LogEntries.create(guarded.entries.get(guarded.last_appended));
      sendAppend(follower, guarded.last_appended - 1, last, now);
    } else if (follower.mode == Mode.SNAPSHOT) {
      sendAppend(follower, 0, null, now);
    } else if (guarded.durableLog().termAt(follower.nextIndex - 1) == DurableLog.UNKNOWN_TERM) {
      sendSnapshot(follower);
    } else {
      sendAppend(follower, follower.nextIndex - 1, null, now);
    }
  }

  /** Announces and applies new commits without waiting for the next entry. */
  void flush() {
    advanceCommit();
    for (FollowerProgress follower : followers.values()) {
      if (follower.sentCommitIndex < commitIndex && follower.mode == Mode.REPLICATE) {
        heartbeat(follower, guarded.nanoTime());
      }
    }
    apply();
  }

  private void apply() {
    guarded.entries.commitTo(commitIndex);
    if (!upToDate.isDone() && guarded.durableLog().termAt(commitIndex) == term) {
      upToDate.complete(true);
    }
  }

  /** Tells the followers that this member still leads, without using the log. */
  void keepAlive(long now) {
    for (FollowerProgress follower : followers.values()) {
      if (now - follower.sentNanos > HEARTBEAT_NANOS) {
        guarded.send(
            follower.address,
            null,
            new AppendEntriesRequest(guarded.getAddress(), term, 0, 0, term, commitIndex));
      }
    }
  }

  /**
   * Sends heartbeats, whose responses reveal lost entries and replace lost acknowledgments (fault
   * 7). No timeout resends entries, because that would only add to the queue of a slow disk or
   * link.
   */
  void tick(long now) {
    for (FollowerProgress follower : followers.values()) {
      if (follower.mode == Mode.SNAPSHOT && follower.snapshot == null) {
        sendSnapshot(follower);
      }
      replicate(follower);
      if (now - follower.sentNanos > HEARTBEAT_NANOS) {
        heartbeat(follower, now);
      }
    }
  }

  private void sendSnapshot(FollowerProgress follower) {
    follower.endSnapshot();
    follower.mode = Mode.SNAPSHOT;
    Optional<SnapshotFile> newest = guarded.durableLog().snapshot();
    if (newest.isPresent() && canReplicateFrom(newest.get().index() + 1)) {
      follower.snapshot = new SnapshotSender(guarded, follower, newest.get(), term);
      follower.snapshot.sendChunk();
    } else {
      var _ = guarded.snapshots().start(); // A later tick sends it.
    }
  }

  void onSnapshotAck(Address sender, long index, long offset) {
    FollowerProgress follower = followers.get(sender);
    if (follower != null && follower.snapshot != null) {
      follower.snapshot.onAck(index, offset);
    }
  }

  /** Returns the indexes of the snapshots whose transfers are making progress. */
  Set<Long> snapshotsInUse() {
    Set<Long> indexes = new HashSet<>();
    for (FollowerProgress follower : followers.values()) {
      if (follower.snapshot != null && !follower.snapshot.isStalled()) {
        indexes.add(follower.snapshot.index());
      }
    }
    return indexes;
  }

  /** Returns whether all entries are committed and another voter, if any, has the whole log. */
  boolean canLeave() {
    return guarded.commitIndex() == guarded.last_appended
        && (guarded.members().size() == 1
            || followers.values().stream()
                .anyMatch(
                    follower -> isVoter(follower) && follower.matchIndex == guarded.last_appended));
  }

  Map<String, Long> matchIndexes() {
    Map<String, Long> indexes = new HashMap<>();
    followers.values().forEach(follower -> indexes.put(follower.raftId, follower.matchIndex));
    return indexes;
  }
}
