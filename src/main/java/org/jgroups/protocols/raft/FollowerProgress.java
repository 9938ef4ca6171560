package org.jgroups.protocols.raft;

import java.util.ArrayDeque;
import org.jgroups.Address;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The leader's view of a follower, like etcd's {@code tracker.Progress}. The window bounds the
 * memory and flow control credits that a hung follower can hold, so that it cannot stall the others
 * (fault 8 in docs/internals/raft.md). Confined to the Raft thread.
 */
@NullMarked
final class FollowerProgress {
  /** The limit on unacknowledged entries: several chunks, and well below UFC's credits. */
  static final long WINDOW_BYTES = 8L << 20;

  static final int WINDOW_MESSAGES = 256;

  final Address address;
  final String raftId;

  /** The last index that the follower is known to have stored. */
  long matchIndex;

  long nextIndex;

  /** The commit index last sent. */
  long sentCommitIndex;

  /** Whether it reported a commit beyond the leader's log. Its responses are then ignored. */
  boolean diverged;

  Mode mode = Mode.REPLICATE;
  long sentNanos;

  @Nullable SnapshotSender snapshot;
  private final ArrayDeque<InFlight> window = new ArrayDeque<>();
  private long windowBytes;

  enum Mode {
    /** The leader is searching for the last entry on which both logs agree. */
    PROBE,
    /** The leader sends entries without waiting for each acknowledgment. */
    REPLICATE,
    /** The leader sends a snapshot, because it has compacted entries that the follower needs. */
    SNAPSHOT
  }

  private record InFlight(long lastIndex, long bytes) {}

  FollowerProgress(Address address, String raftId, long nextIndex, long nowNanos) {
    this.address = address;
    this.raftId = raftId;
    this.nextIndex = nextIndex;

    this.sentNanos = nowNanos;
  }

  boolean canSend() {
    return mode == Mode.REPLICATE && windowBytes < WINDOW_BYTES && window.size() < WINDOW_MESSAGES;
  }

  void onSent(long lastIndex, long bytes) {
    window.add(new InFlight(lastIndex, bytes));
    windowBytes += bytes;
    nextIndex = lastIndex + 1;
  }

  /** Records that the follower has stored the log up to the index. */
  void onMatched(long index) {
    matchIndex = Math.max(matchIndex, index);
    nextIndex = Math.max(nextIndex, matchIndex + 1);
    for (InFlight first = window.peek(); first != null && first.lastIndex <= matchIndex; ) {
      windowBytes -= first.bytes;
      window.remove();
      first = window.peek();
    }
  }

  /** Lowers the next index, and pauses replication until the follower confirms a match. */
  void probe(long nextIndex) {
    mode = Mode.PROBE;
    this.nextIndex = Math.max(matchIndex + 1, nextIndex);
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
