package org.jgroups.protocols.raft;

import java.util.ArrayDeque;
import org.jgroups.Address;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The leader's view of a follower, like etcd's {@code tracker.Progress}. The window bounds the
 * memory and flow control credits that a hung follower can hold, so that it cannot stall the others
 * (fault 8). Confined to the Raft thread.
 */
@NullMarked
final class Peer {
  /** The limit on unacknowledged entries: several chunks, and well below UFC's credits. */
  static final long WINDOW_BYTES = 8L << 20;

  static final int WINDOW_MESSAGES = 256;

  final Address address;
  final String raftId;

  /** The last index that the follower is known to have stored. */
  long match;

  long next;

  /** The commit index last sent. */
  long toldCommit;

  /** Whether it claims a commit beyond the leader's log. Its responses are then ignored. */
  boolean contradicts;

  Progress progress = Progress.REPLICATE;
  long sentNanos;

  /** When the match index last advanced, or the window was last empty. */
  long progressNanos;

  @Nullable SnapshotSender snapshot;
  private final ArrayDeque<Sent> window = new ArrayDeque<>();
  private long windowBytes;

  enum Progress {
    /** The leader is searching for the last entry on which both logs agree. */
    PROBE,
    /** The leader sends entries without waiting for each acknowledgment. */
    REPLICATE,
    /** The leader sends a snapshot, because it has compacted entries that the follower needs. */
    SNAPSHOT
  }

  private record Sent(long lastIndex, long bytes) {}

  Peer(Address address, String raftId, long next, long nowNanos) {
    this.address = address;
    this.raftId = raftId;
    this.next = next;

    this.progressNanos = nowNanos;
    this.sentNanos = nowNanos;
  }

  boolean hasRoom() {
    return progress == Progress.REPLICATE
        && windowBytes < WINDOW_BYTES
        && window.size() < WINDOW_MESSAGES;
  }

  boolean waits() {
    return !window.isEmpty();
  }

  void sent(long lastIndex, long bytes, long nowNanos) {
    if (window.isEmpty()) {
      progressNanos = nowNanos;
    }
    window.add(new Sent(lastIndex, bytes));
    windowBytes += bytes;
    next = lastIndex + 1;
  }

  /** Records that the follower has stored the log up to the index. */
  void matched(long index, long nowNanos) {
    if (index > match) {
      match = index;
      progressNanos = nowNanos;
    }
    next = Math.max(next, match + 1);
    for (Sent first = window.peek(); first != null && first.lastIndex <= match; ) {
      windowBytes -= first.bytes;
      window.remove();
      first = window.peek();
    }
  }

  /** Lowers the next index, and pauses replication until the follower confirms a match. */
  void probe(long next) {
    progress = Progress.PROBE;
    this.next = Math.max(match + 1, next);
    window.clear();
    windowBytes = 0;
    endSnapshot();
  }

  void endSnapshot() {
    if (snapshot != null) {
      snapshot.end();
      snapshot = null;
    }
  }
}
