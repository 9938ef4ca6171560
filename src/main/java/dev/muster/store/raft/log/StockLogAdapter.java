package dev.muster.store.raft.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.function.ObjLongConsumer;
import org.jgroups.protocols.raft.Log;
import org.jgroups.protocols.raft.LogEntry;
import org.jspecify.annotations.Nullable;

/**
 * Implements the {@link Log} methods that only unmodified ("stock") jgroups-raft calls.
 *
 * <p>It passes a snapshot first and its index later, through {@link #truncate} or {@link
 * #reinitializeTo}. The snapshot stays in memory until its index is known.
 */
abstract class StockLogAdapter extends AbstractDurableLog {
  private byte @Nullable [] pendingSnapshot;
  private long pendingIndex;

  StockLogAdapter(LogOptions options) {
    super(options);
  }

  abstract SnapshotSink beginSnapshot(long index, long term);

  abstract void installSnapshot(SnapshotSink received);

  abstract void compact(long index);

  abstract long termAt(long index);

  abstract @Nullable SnapshotFile newestSnapshot();

  @Override
  public final synchronized void setSnapshot(ByteBuffer content) {
    byte[] copy = new byte[content.remaining()];
    content.duplicate().get(copy);
    pendingSnapshot = copy;
    pendingIndex = commitIndex();
  }

  @Override
  public final synchronized @Nullable ByteBuffer getSnapshot() {
    if (pendingSnapshot != null) {
      return ByteBuffer.wrap(pendingSnapshot);
    }
    SnapshotFile newest = newestSnapshot();
    if (newest == null) {
      return null;
    }
    try (var in = newest.open()) {
      return ByteBuffer.wrap(in.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException("Failed to read " + newest, e);
    }
  }

  /** Stores the pending snapshot at the commit index it was taken at, and compacts the log. */
  @Override
  public final synchronized void truncate(long indexExclusive) {
    if (pendingSnapshot != null && pendingIndex > firstAppended()) {
      try (SnapshotSink out = beginSnapshot(pendingIndex, termAt(pendingIndex))) {
        out.write(pendingSnapshot);
        out.commit();
      } catch (IOException e) {
        throw new UncheckedIOException("Failed to write a snapshot", e);
      }
      pendingSnapshot = null;
    }
    compact(indexExclusive - 1);
  }

  /** Installs the pending snapshot at this index. Fails without one, as entries would be lost. */
  @Override
  public final synchronized void reinitializeTo(long index, LogEntry entry) {
    if (pendingSnapshot == null) {
      throw new IllegalStateException(
          "The log cannot begin after entry %d without a snapshot of it".formatted(index));
    }
    try (SnapshotSink out = beginSnapshot(index, entry.term())) {
      out.write(pendingSnapshot);
      installSnapshot(out);
    } catch (IOException e) {
      throw new UncheckedIOException("Failed to write a snapshot", e);
    }
    pendingSnapshot = null;
    deleteAllEntriesStartingFrom(index + 1);
  }

  @Override
  public final void forEach(ObjLongConsumer<LogEntry> function, long start, long end) {
    long from = Math.max(Math.max(1, firstAppended()), start);
    long to = Math.min(end, lastAppended());
    for (long index = from; index <= to; index++) {
      LogEntry entry = get(index);
      if (entry != null) {
        function.accept(entry, index);
      }
    }
  }

  @Override
  public final void forEach(ObjLongConsumer<LogEntry> function) {
    forEach(function, 1, lastAppended());
  }
}
