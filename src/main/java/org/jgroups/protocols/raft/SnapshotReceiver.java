package org.jgroups.protocols.raft;

import dev.muster.store.raft.log.NoSpaceException;
import dev.muster.store.raft.log.SnapshotSink;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Receives a snapshot in chunks. A background thread writes them to a staged file, and the Raft
 * thread, which owns all fields, installs it. A new leader or snapshot restarts the transfer.
 */
@NullMarked
final class SnapshotReceiver {
  private final GuardedRaft raft;
  private @Nullable Transfer transfer;
  private int openSinks;

  SnapshotReceiver(GuardedRaft raft) {
    this.raft = raft;
  }

  /** A transfer in progress. It is {@code busy} while the background thread uses the sink. */
  private static final class Transfer {
    final Address leader;
    final long term;
    final SnapshotSink sink;
    final long size;
    long receivedBytes;
    boolean busy;

    Transfer(Address leader, long term, SnapshotSink sink, long size) {
      this.leader = leader;
      this.term = term;
      this.sink = sink;
      this.size = size;
    }

    boolean matches(Address from, RaftSignal chunk) {
      return leader.equals(from)
          && term == chunk.currTerm()
          && sink.index() == chunk.index
          && sink.term() == chunk.logTerm
          && size == chunk.size;
    }
  }

  void onChunk(Message message, RaftSignal chunk) {
    Address from = message.src();
    if (chunk.index <= raft.commitIndex()) {
      // A stale snapshot would roll this member back (fault 6 in docs/internals/raft.md). Report
      // the commit
      // index.
      abort();
      raft.respond(from, new AppendResult(AppendResult.Result.OK, raft.commitIndex()));
      return;
    }
    try {
      Transfer current = transfer;
      if (current == null || !current.matches(from, chunk)) {
        abort();
        if (openSinks > 0 || raft.snapshots().isWriting()) {
          return; // Only one snapshot can be written at a time. The leader retries.
        }
        current =
            new Transfer(
                from,
                chunk.currTerm(),
                raft.durableLog().beginSnapshot(chunk.index, chunk.logTerm),
                chunk.size);
        transfer = current;
        openSinks++;
      }
      if (current.busy) {
        return; // The acknowledgment follows when the write ends.
      }
      if (chunk.offset != current.receivedBytes
          || current.receivedBytes + message.getLength() > current.size) {
        acknowledge(current);
        return;
      }
      current.busy = true;
      Transfer writing = current;
      raft.background().transfers.execute(() -> write(writing, message));
    } catch (NoSpaceException e) {
      logDiskFull(e);
    }
  }

  private void write(Transfer writing, Message message) {
    try {
      writing.sink.write(message.getArray(), message.getOffset(), message.getLength());
      raft.post(() -> onWritten(writing, message.getLength()));
    } catch (NoSpaceException e) {
      raft.post(() -> {
        writing.busy = false;
        abort();
        logDiskFull(e);
      });
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void onWritten(Transfer writing, int bytes) {
    writing.busy = false;
    if (writing != transfer) {
      close(writing); // The transfer was aborted during the write.
      return;
    }
    writing.receivedBytes += bytes;
    if (writing.receivedBytes < writing.size) {
      acknowledge(writing);
      return;
    }
    transfer = null;
    if (writing.term != raft.currentTerm() || writing.sink.index() <= raft.commitIndex()) {
      close(writing);
      return;
    }
    raft.recovery.install(writing.sink);
    openSinks--;
    raft.respond(writing.leader, new AppendResult(AppendResult.Result.OK, raft.commitIndex()));
  }

  private void acknowledge(Transfer current) {
    raft.send(
        current.leader,
        null,
        new RaftSignal(RaftSignal.SignalType.SNAPSHOT_ACK, raft.currentTerm())
            .entry(current.sink.index(), current.sink.term())
            .part(current.receivedBytes, current.size));
  }

  void abort() {
    Transfer current = transfer;
    transfer = null;
    if (current != null && !current.busy) {
      close(current);
    }
  }

  boolean isReceiving() {
    return openSinks > 0;
  }

  private void close(Transfer finished) {
    finished.sink.close();
    openSinks--;
  }

  private void logDiskFull(NoSpaceException e) {
    raft.getLog().error("%s: cannot receive a snapshot: %s", raft.raftId(), e.getMessage());
  }
}
