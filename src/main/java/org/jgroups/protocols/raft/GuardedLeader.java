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
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.protocols.raft.Peer.Progress;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Replicates the log to each follower through its own window ({@link Peer}), and commits the
 * entries that a majority has stored. Confined to the Raft thread.
 */
@NullMarked
final class GuardedLeader extends RaftImpl {
  /** The payload limit of an AppendEntries request. A larger entry is sent alone. */
  static final int CHUNK_BYTES = 2 << 20;

  static final int CHUNK_ENTRIES = 16 << 10;
  private static final long HEARTBEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** A follower that acknowledges nothing for this long is probed again. */
  private static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final GuardedRaft guarded;
  private final long term;
  private final Map<Address, Peer> peers = new LinkedHashMap<>();

  /** The commit index sent to followers. This member may apply it slightly later. */
  private long committed;

  GuardedLeader(GuardedRaft raft) {
    super(raft);
    this.guarded = raft;
    this.term = raft.currentTerm();
    this.committed = raft.commitIndex();
  }

  /** Appends a no-op, because only an entry of this term can commit earlier ones (fault 6). */
  @Override
  public void init() {
    membersChanged();
    append(List.of(ConfigurationCommand.noop(term)));
  }

  @Override
  public void destroy() {
    peers.values().forEach(Peer::endSnapshot);
  }

  /** Updates the followers. A restarted member has a new address and starts without progress. */
  void membersChanged() {
    List<Address> live = guarded.contacts.live(guarded.configurations.latest()::contains);
    peers.values().stream().filter(p -> !live.contains(p.address)).forEach(Peer::endSnapshot);
    peers.keySet().retainAll(live);
    long now = guarded.nanoTime();
    for (Address address : live) {
      if (!address.equals(guarded.getAddress()) && !peers.containsKey(address)) {
        String id = guarded.contacts.idOf(address);
        if (id != null) {
          Peer peer = new Peer(address, id, guarded.last_appended + 1, now);
          peers.put(address, peer);
          heartbeat(peer, now);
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
      for (Peer peer : peers.values()) {
        if (peer.hasRoom() && peer.next == prev + 1) {
          send(peer, prev, chunk, bytes);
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
    membersChanged();
    peers.values().forEach(peer -> feed(peer, guarded.nanoTime()));
  }

  /** Returns the reachable members that have stored the log up to the index, including this one. */
  Set<String> holders(long index) {
    Set<String> names = new HashSet<>(Set.of(guarded.raftId()));
    peers.values().stream()
        .filter(peer -> peer.match >= index)
        .forEach(peer -> names.add(peer.raftId));
    return names;
  }

  private boolean isVoter(Peer peer) {
    return guarded.configurations.latest().isVoter(peer.raftId);
  }

  /**
   * Commits the highest index that a majority has stored, if its entry is from this term (Raft
   * paper, section 5.4.2; fault 6). The leader's own log counts, because it is fsynced.
   */
  private void advanceCommit() {
    long[] match = new long[guarded.members().size()];
    match[0] = guarded.last_appended;
    int i = 1;
    for (Peer peer : peers.values()) {
      if (isVoter(peer)) {
        match[i++] = peer.match;
      }
    }
    Arrays.sort(match);
    long held = match[match.length - guarded.majority()];
    if (held > committed && guarded.durableLog().termAt(held) == term) {
      committed = held;
    }
  }

  /**
   * Ignores responses from other terms, non-members and replaced processes. Late or duplicate
   * responses are harmless, because a match index never decreases (fault 6).
   */
  @Override
  public void handleAppendEntriesResponse(Address sender, long answerTerm, AppendResult result) {
    Peer peer = peers.get(sender);
    if (peer == null || answerTerm != term || peer.contradicts) {
      return;
    }
    long now = guarded.nanoTime();

    long index = result.index();
    if (result.success()) {
      if (index > guarded.last_appended) {
        contradicted(peer, index, now);
        return;
      }
      peer.matched(index, now);
      if (peer.progress == Progress.PROBE
          || (peer.progress == Progress.SNAPSHOT && canFeed(peer.next))) {
        peer.endSnapshot();
        peer.progress = Progress.REPLICATE;
      }
      advanceCommit();
      feed(peer, now);
    } else if (peer.progress != Progress.SNAPSHOT) {
      long next = result.result == AppendResult.Result.FAIL_ENTRY_NOT_FOUND ? index + 1 : index;
      if (next > peer.match && next < peer.next) { // Otherwise the response is stale.
        peer.probe(next);
        heartbeat(peer, now);
      }
    }
  }

  /**
   * Handles a follower whose commit index is beyond the leader's log, which means that its disk is
   * from another cluster or a copy. The leader ignores it until it restarts, and sends it the last
   * entry so that it detects the divergence and halts.
   */
  private void contradicted(Peer peer, long index, long now) {
    peer.contradicts = true;
    peer.endSnapshot();
    peer.progress = Progress.PROBE;
    guarded
        .getLog()
        .error(
            "%s: %s reports commit index %d, but the leader's log ends at %d; ignoring that"
                + " member until it restarts",
            guarded.raftId(), peer.raftId, index, guarded.last_appended);
    heartbeat(peer, now);
  }

  /** Sends chunks of missing entries until the follower's window is full (fault 7). */
  private void feed(Peer peer, long now) {
    while (peer.hasRoom() && peer.next <= guarded.last_appended) {
      if (!canFeed(peer.next)) {
        sendSnapshot(peer, now);
        return;
      }
      LogEntries chunk = new LogEntries();
      long bytes = 0;
      int count = 0;
      for (long i = peer.next; i <= guarded.last_appended && count < CHUNK_ENTRIES; i++) {
        LogEntry entry = guarded.entries.get(i);
        if (count > 0 && bytes + entry.length() > CHUNK_BYTES) {
          break;
        }
        chunk.add(entry);
        bytes += entry.length();
        count++;
      }
      guarded.num_resends++;
      send(peer, peer.next - 1, chunk, bytes);
    }
  }

  /** Returns whether the log still has the entry and the term of the previous one. */
  private boolean canFeed(long next) {
    DurableLog log = guarded.durableLog();
    return log.termAt(next - 1) != DurableLog.UNKNOWN_TERM
        && (next > guarded.last_appended || log.termAt(next) != DurableLog.UNKNOWN_TERM);
  }

  private void send(Peer peer, long prev, LogEntries entries, long bytes) {
    long now = guarded.nanoTime();
    sendAppend(peer, prev, entries, now);
    peer.sent(prev + entries.size(), bytes, now);
  }

  private void sendAppend(Peer peer, long prev, @Nullable LogEntries entries, long now) {
    long prevTerm = guarded.durableLog().termAt(prev);
    guarded.send(
        peer.address,
        entries,
        new AppendEntriesRequest(guarded.getAddress(), term, prev, prevTerm, term, committed));
    peer.sentNanos = now;
    peer.toldCommit = committed;
  }

  /** Sends the term and commit index, and checks whether the logs match. */
  private void heartbeat(Peer peer, long now) {
    if (peer.contradicts && canFeed(guarded.last_appended)) {
      LogEntries last = LogEntries.create(guarded.entries.get(guarded.last_appended));
      sendAppend(peer, guarded.last_appended - 1, last, now);
    } else if (peer.progress == Progress.SNAPSHOT) {
      sendAppend(peer, 0, null, now);
    } else if (guarded.durableLog().termAt(peer.next - 1) == DurableLog.UNKNOWN_TERM) {
      sendSnapshot(peer, now);
    } else {
      sendAppend(peer, peer.next - 1, null, now);
    }
  }

  /** Announces and applies new commits without waiting for the next entry. */
  void flush() {
    advanceCommit();
    for (Peer peer : peers.values()) {
      if (peer.toldCommit < committed && peer.progress == Progress.REPLICATE) {
        heartbeat(peer, guarded.nanoTime());
      }
    }
    apply();
  }

  private void apply() {
    guarded.entries.commitTo(committed);
  }

  /** Retries and sends heartbeats on a timer, so that a lost response stalls nothing (fault 7). */
  void tick(long now) {
    for (Peer peer : peers.values()) {
      SnapshotSender sender = peer.snapshot;
      if (peer.progress == Progress.REPLICATE
          && peer.waits()
          && now - peer.progressNanos > STALLED_NANOS) {
        peer.probe(peer.match + 1);
      }
      if (peer.progress == Progress.SNAPSHOT) {
        if (sender == null) {
          sendSnapshot(peer, now);
        } else {
          sender.tick(now);
        }
      } else {
        feed(peer, now);
      }
      if (now - peer.sentNanos > HEARTBEAT_NANOS) {
        heartbeat(peer, now);
      }
    }
  }

  private void sendSnapshot(Peer peer, long now) {
    peer.endSnapshot();
    peer.progress = Progress.SNAPSHOT;
    Optional<SnapshotFile> newest = guarded.durableLog().snapshot();
    if (newest.isPresent() && canFeed(newest.get().index() + 1)) {
      peer.snapshot = new SnapshotSender(guarded, peer, newest.get(), term);
      peer.snapshot.tick(now);
    } else {
      var unused = guarded.snapshots().start(); // A later tick sends it.
    }
  }

  void snapshotAcknowledged(Address sender, long index, long offset) {
    Peer peer = peers.get(sender);
    if (peer != null && peer.snapshot != null) {
      peer.snapshot.acknowledged(index, offset);
    }
  }

  /** Returns the highest index that may be compacted while snapshots are being sent. */
  long neededAfter() {
    return peers.values().stream()
        .filter(peer -> peer.snapshot != null)
        .mapToLong(peer -> peer.snapshot.index())
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Returns whether all entries are committed and another voter, if any, has the whole log. */
  boolean canLeave() {
    return guarded.commitIndex() == guarded.last_appended
        && (guarded.members().size() == 1
            || peers.values().stream()
                .anyMatch(peer -> isVoter(peer) && peer.match == guarded.last_appended));
  }

  Map<String, Long> matchIndexes() {
    Map<String, Long> indexes = new HashMap<>();
    peers.values().forEach(peer -> indexes.put(peer.raftId, peer.match));
    return indexes;
  }
}
