package dev.muster.audit;

import dev.muster.file.Platform;
import dev.muster.store.replicated.ReplicatedStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The revision up to which this node has recorded every change that it has handled.
 *
 * <p>A change is committed before its record is written, so a crash in between loses the record.
 * The watermark is therefore kept in a file that a clean stop deletes. A node that finds the file
 * at its start records the revisions from there to the cluster's newest as a possible gap.
 */
final class AuditWatermark {
  static final String FILE_NAME = "running";

  private final Path directory;
  private final Path file;
  private final ReplicatedStore store;
  private final Function<List<AuditEntry>, CompletableFuture<Void>> durableLog;

  /** The operations that may change something and have no record yet. */
  private final Set<Operation> running = ConcurrentHashMap.newKeySet();

  private final CompletableFuture<Void> gapRecorded = new CompletableFuture<>();

  /** The revision in the file, or -1 if there is no file. */
  private long stored = -1;

  private CompletableFuture<?> attempt = CompletableFuture.completedFuture(null);
  private boolean isClosed;

  /** An operation that can only commit revisions after the one at its start. */
  private final class Operation implements Runnable {
    private final long startRevision = store.local().revision();

    @Override
    public void run() {
      running.remove(this);
    }
  }

  AuditWatermark(
      Path directory,
      ReplicatedStore store,
      Function<List<AuditEntry>, CompletableFuture<Void>> durableLog)
      throws IOException {
    this.directory = directory;
    this.file = directory.resolve(FILE_NAME);
    this.store = store;
    this.durableLog = durableLog;
    if (Files.exists(file)) {
      // A power failure can leave the file without its content. Any revision may be missing then.
      String text = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
      stored = text.matches("\\d{18}") ? Long.parseLong(text) : 0;
    } else {
      gapRecorded.complete(null);
    }
  }

  /** Holds the watermark back until the result is run. */
  Runnable hold() {
    Operation operation = new Operation();
    running.add(operation);
    return operation;
  }

  /** Returns the revision up to which all records have been handed to the file system. */
  long current() {
    long revision = store.local().revision(); // An operation that starts later commits after it.
    for (Operation operation : running) {
      revision = Math.min(revision, operation.startRevision);
    }
    return revision;
  }

  /** Completes once the log has the gap of the last stop, or at once if that stop was clean. */
  CompletableFuture<Void> gapRecorded() {
    return gapRecorded.copy();
  }

  /**
   * Stores a revision whose records are fsynced. While the gap of the last stop is not recorded, it
   * tries that instead, so that another crash finds the same start of the gap.
   */
  synchronized void advance(long revision) throws IOException {
    if (isClosed) {
      return;
    }
    if (!gapRecorded.isDone()) {
      recordGap();
    } else if (revision != stored) {
      write(revision);
    }
  }

  private void recordGap() {
    if (attempt.isDone()) {
      long after = stored;
      attempt =
          store
              .linearizable()
              .thenCompose(state -> durableLog.apply(List.of(gap(after, state.revision()))))
              .thenRun(() -> gapRecorded.complete(null));
    }
  }

  private static AuditEntry gap(long after, long through) {
    return AuditEntry.system(
        AuditLine.GAP_ACTION,
        Map.of("afterRevision", Long.toString(after), "throughRevision", Long.toString(through)));
  }

  /**
   * Overwrites the file in place. Only its creation is fsynced, because an older revision merely
   * widens a gap.
   */
  private void write(long revision) throws IOException {
    String text = String.format(Locale.ROOT, "%018d\n", revision);
    Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (stored < 0) {
      Platform.syncDirectory(directory);
    }
    stored = revision;
  }

  /** Marks the stop as clean, unless a record is still missing. */
  synchronized void close(boolean isLogComplete) throws IOException {
    isClosed = true;
    if (isLogComplete && gapRecorded.isDone() && running.isEmpty()) {
      Files.deleteIfExists(file);
    }
  }
}
