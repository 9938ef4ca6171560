package org.jgroups.protocols.raft;

import dev.muster.store.raft.log.DurableLog;
import dev.muster.store.raft.log.NoSpaceException;
import dev.muster.store.raft.log.SnapshotFile;
import dev.muster.store.raft.log.SnapshotSink;
import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.spi.IndexedStateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Takes this member's snapshots. The Raft thread captures the immutable state, a background thread
 * writes it, and the Raft thread then compacts the log (faults 3 and 11 in docs/internals/raft.md).
 *
 * <p>A snapshot is due when the log has grown by the configured limit or half the last snapshot,
 * whichever is larger. That avoids constantly rewriting a large state, yet bounds the replay at a
 * restart. Each member raises its first limit by its rank (by 1/3 and 2/3 for the second and third
 * of three), so that members take their snapshots at different times.
 */
@NullMarked
final class Snapshotter {
  /** How much of the log is retained, so that slightly lagging followers need no snapshot. */
  static final long TAIL_BYTES = 16L << 20;

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final GuardedRaft raft;
  private final long limitBytes;
  private final double stagger;
  private final long tailBytes;

  /** Maps an index to the bytes appended up to it. There are 16 marks per retained tail. */
  private record Mark(long index, long bytes) {}

  private final ArrayDeque<Mark> marks = new ArrayDeque<>();
  private long appendedBytes;
  private long snapshotAtBytes;
  private boolean staggered = true;
  private long notBeforeNanos;
  private @Nullable CompletableFuture<Long> running;

  Snapshotter(GuardedRaft raft, long limitBytes, int rank, int members, long tailBytes) {
    this.raft = raft;
    this.limitBytes = limitBytes;
    this.tailBytes = tailBytes;
    this.notBeforeNanos = raft.nanoTime();
    this.stagger = (double) rank / members;
  }

  void onAppended(long index, long bytes) {
    appendedBytes += bytes;
    Mark last = marks.peekLast();
    if (last == null || appendedBytes - last.bytes >= tailBytes / 16) {
      marks.add(new Mark(index, appendedBytes));
    }
  }

  private long limit() {
    long limit = Math.max(limitBytes, raft.durableLog().snapshotBytes() / 2);
    return staggered ? limit + (long) (limit * stagger) : limit;
  }

  void tick(long now) {
    if (running == null
        && appendedBytes - snapshotAtBytes > limitBytes
        && now - notBeforeNanos >= 0
        && appendedBytes - snapshotAtBytes > limit()
        && !raft.receiver.isReceiving()) {
      var _ = start();
    }
  }

  boolean isWriting() {
    return running != null;
  }

  /** Starts a snapshot unless one is in progress, and completes with its last index. */
  CompletableFuture<Long> start() {
    CompletableFuture<Long> current = running;
    if (current != null) {
      return current;
    }
    if (raft.receiver.isReceiving()) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("A snapshot is being received from the leader."));
    }
    long index = raft.commitIndex();
    DurableLog log = raft.durableLog();
    if (index == log.snapshot().map(SnapshotFile::index).orElse(0L)) {
      return CompletableFuture.completedFuture(index);
    }
    CompletableFuture<Long> future = new CompletableFuture<>();
    running = future;
    long term = log.termAt(index);
    long atBytes = appendedBytes;
    Configuration configuration = raft.configurations.committed();
    IndexedStateMachine.Snapshot state = raft.machine().snapshot();
    raft.background()
        .snapshots
        .execute(() -> {
          try (SnapshotSink sink = log.beginSnapshot(index, term)) {
            SnapshotPrefix.write(configuration, sink);
            state.writeTo(sink);
            sink.commit();
            raft.post(() -> onWritten(index, atBytes, future));
          } catch (NoSpaceException e) {
            raft.post(() -> onDiskFull(e, future));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    return future;
  }

  void request(CompletableFuture<Long> future) {
    var _ =
        start()
            .whenComplete((index, failure) -> {
              if (failure != null) {
                future.completeExceptionally(failure);
              } else {
                future.complete(index);
              }
            });
  }

  private void onWritten(long index, long atBytes, CompletableFuture<Long> future) {
    running = null;
    snapshotAtBytes = atBytes;
    staggered = false;
    raft.num_snapshots++;
    compact(index, atBytes);
    future.complete(index);
  }

  private void compact(long index, long atBytes) {
    long upTo = 0;
    for (Mark first = marks.peek();
        first != null && first.bytes <= atBytes - tailBytes;
        first = marks.peek()) {
      upTo = first.index;
      marks.remove();
    }
    upTo = Math.min(upTo, index);
    if (upTo > 0) {
      raft.durableLog()
          .compact(
              upTo,
              raft.impl() instanceof GuardedLeader leader ? leader.snapshotsInUse() : Set.of());
    }
  }

  private void onDiskFull(NoSpaceException e, CompletableFuture<Long> future) {
    running = null;
    notBeforeNanos = raft.nanoTime() + RETRY_NANOS;
    raft.getLog().error("%s: cannot create a snapshot: %s", raft.raftId(), e.getMessage());
    future.completeExceptionally(e);
  }

  /** Resets the counters after a snapshot from the leader has replaced the log. */
  void onInstalled() {
    snapshotAtBytes = appendedBytes;
    marks.clear();
    staggered = true;
  }
}
