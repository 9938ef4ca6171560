package org.jgroups.protocols.raft;

import dev.muster.store.raft.log.SnapshotFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.jgroups.BytesMessage;
import org.jspecify.annotations.NullMarked;

/**
 * Sends a snapshot to one follower, one acknowledged chunk at a time, and resends lost chunks.
 * Reads the file on a background thread, so that replication continues (fault 11 in
 * docs/internals/raft.md).
 */
@NullMarked
final class SnapshotSender {
  static final int CHUNK_BYTES = 2 << 20;

  /**
   * A chunk is lost if the follower responds to heartbeats for this long without acknowledging it.
   */
  private static final long RESEND_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long STALLED_NANOS = TimeUnit.MINUTES.toNanos(2);

  private final GuardedRaft raft;
  private final FollowerProgress follower;
  private final SnapshotFile snapshot;
  private final long term;
  private long offset;
  private long acknowledgedNanos;
  private long respondedNanos;
  private long waitedNanos;
  private volatile boolean ended;

  SnapshotSender(GuardedRaft raft, FollowerProgress follower, SnapshotFile snapshot, long term) {
    this.raft = raft;
    this.follower = follower;
    this.snapshot = snapshot;
    this.term = term;
    this.acknowledgedNanos = raft.nanoTime();
  }

  long index() {
    return snapshot.index();
  }

  void end() {
    ended = true;
  }

  /**
   * Returns whether the transfer has stood still for too long to keep its files from compaction.
   */
  boolean isStalled() {
    return raft.hasPassed(acknowledgedNanos + STALLED_NANOS);
  }

  /**
   * Resends a lost chunk. Heartbeats queue behind the chunk, so a long gap between their responses
   * is the chunk's time on the link, and does not count.
   */
  void onHeartbeatResponse(long now) {
    waitedNanos += Math.min(now - respondedNanos, 2 * GuardedLeader.HEARTBEAT_NANOS);
    respondedNanos = now;
    if (waitedNanos > RESEND_NANOS) {
      sendChunk();
    }
  }

  /** Continues from the offset that the follower reports. */
  void onAck(long index, long receivedBytes) {
    if (index == snapshot.index()
        && receivedBytes >= 0
        && receivedBytes <= snapshot.size()
        && receivedBytes != offset) {
      offset = receivedBytes;
      acknowledgedNanos = raft.nanoTime();
      sendChunk();
    }
  }

  void sendChunk() {
    respondedNanos = raft.nanoTime();
    waitedNanos = 0;
    long from = offset;
    raft.background().transfers.execute(() -> readAndSend(from));
  }

  private void readAndSend(long from) {
    if (ended) {
      return;
    }
    try {
      ByteBuffer chunk = snapshot.read(from, CHUNK_BYTES);
      RaftSignal header =
          new RaftSignal(RaftSignal.SignalType.SNAPSHOT_CHUNK, term)
              .entry(snapshot.index(), snapshot.term())
              .part(from, snapshot.size());
      raft.sendIfAdmitted(
          new BytesMessage(
                  follower.address,
                  chunk.array(),
                  chunk.arrayOffset() + chunk.position(),
                  chunk.remaining())
              .putHeader(raft.getId(), header));
    } catch (IOException e) {
      // A newer snapshot has probably replaced the file. DurableLog detects real disk failures.
      raft.getLog().warn("Cannot read snapshot %d; restarting the transfer: %s", index(), e);
      raft.post(() -> {
        if (follower.snapshot == this) {
          follower.endSnapshot();
        }
      });
    }
  }
}
