package dev.muster.audit;

import dev.muster.concurrent.Scheduler;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * This node's audit log. Callers queue entries without blocking, and one thread writes them in
 * batches.
 */
public final class AuditLog implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger(AuditLog.class);

  /** Receives a copy of every record, so that operators can forward them. */
  private static final Logger RECORD_LOGGER = Logger.getLogger("muster.audit");

  private static final long CLOSE_SECONDS = 5;

  /** How often an idle log tries to record a loss, which shows that it is writable again. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  private final Path directory;
  private final AuditWriter writer;
  private final AuditFailureLimiter failureLimiter = new AuditFailureLimiter();
  private final ConcurrentLinkedQueue<QueuedEntry> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger queueSize = new AtomicInteger();
  private final AtomicInteger lost = new AtomicInteger();
  private final AtomicBoolean writeScheduled = new AtomicBoolean();
  private final Scheduler writerThread = new Scheduler("muster-audit");

  /** Runs fsync, so that it does not delay the writer thread. */
  private final Scheduler fsyncThread = new Scheduler("muster-audit-disk");

  private volatile boolean failing;
  private volatile @Nullable AuditWatermark watermark;

  private record QueuedEntry(AuditEntry entry, CompletableFuture<Void> written) {}

  /** The age, and the total size without the newest file, at which old files are deleted. */
  public record Retention(Duration time, long bytes) {}

  /** Opens or creates a node's log for appending. */
  public static AuditLog open(Path directory, String node, Retention retention, ClusterClock clock)
      throws IOException {
    AuditLog log = new AuditLog(directory, new AuditWriter(directory, node, retention, clock));
    log.fsyncThread.repeat(Duration.ofMillis(AuditLimits.FSYNC_INTERVAL_MILLIS), log::fsync);
    log.fsyncThread.repeat(
        Duration.ofMillis(AuditLimits.FAILURE_WINDOW_MILLIS), log::endFailureWindow);
    log.writerThread.repeat(RETRY_INTERVAL, log::writeQueued);
    return log;
  }

  private AuditLog(Path directory, AuditWriter writer) {
    this.directory = directory;
    this.writer = writer;
  }

  /**
   * Records the possible gap if the last stop was unclean, and prepares for the next one. Call it
   * before the node handles requests.
   */
  public void detectGaps(ReplicatedStore store) throws IOException {
    watermark = new AuditWatermark(directory, store, this::recordDurably);
    fsync();
  }

  /**
   * Announces an operation that may change something. Run the result once its record is written.
   * Until then, the gap after a crash includes the operation.
   */
  public Runnable expectRecord() {
    AuditWatermark current = watermark;
    return current == null ? () -> {} : current.hold();
  }

  /** Completes once any gap of the last stop is in the log. */
  CompletableFuture<Void> gapRecorded() {
    AuditWatermark current = watermark;
    return current == null ? CompletableFuture.completedFuture(null) : current.gapRecorded();
  }

  /**
   * Checks whether an entry may be recorded. Denied and failed requests are rate-limited per
   * address, and only counted beyond the limit. Call it once per entry, before building the entry.
   */
  public boolean shouldRecord(AuditOutcome outcome, String from) {
    return (outcome != AuditOutcome.REFUSED && outcome != AuditOutcome.FAILED)
        || failureLimiter.tryAcquire(from);
  }

  /**
   * Queues an entry. The future completes on the writer thread once the record is in the file,
   * where it survives a crash of the process. It never fails: an entry that cannot be written is
   * counted, and the next successful write records that count.
   */
  public CompletableFuture<Void> record(AuditEntry entry) {
    QueuedEntry queued = new QueuedEntry(entry, new CompletableFuture<>());
    if (queueSize.incrementAndGet() > AuditLimits.QUEUED_MAX) {
      queueSize.decrementAndGet();
      markLost(List.of(queued));
      return queued.written;
    }
    queue.add(queued);
    if (writeScheduled.compareAndSet(false, true)) {
      try {
        writerThread.execute(this::writeQueued);
      } catch (RejectedExecutionException rejected) {
        markLost(drainQueue());
      }
    }
    return queued.written;
  }

  /**
   * Writes all entries or none, and completes once they are fsynced. On an error the future fails
   * and the entries are not counted as lost, because the caller retries.
   */
  public CompletableFuture<Void> recordDurably(List<AuditEntry> entries) {
    // Starting from a completed future turns a rejection by a closed executor into a failed future.
    return CompletableFuture.completedFuture(entries)
        .thenAcceptAsync(batch -> runOrThrow(() -> forward(writer.write(batch))), writerThread)
        .thenRunAsync(() -> runOrThrow(writer::fsync), fsyncThread);
  }

  private interface IoAction {
    void run() throws IOException;
  }

  private void runOrThrow(IoAction action) {
    try {
      action.run();
    } catch (IOException failure) {
      logFailure(failure);
      throw new UncheckedIOException(failure);
    }
  }

  private List<QueuedEntry> drainQueue() {
    writeScheduled.set(false); // Any entry queued from now on schedules another write.
    List<QueuedEntry> batch = new ArrayList<>();
    for (QueuedEntry queued = queue.poll(); queued != null; queued = queue.poll()) {
      batch.add(queued);
    }
    queueSize.addAndGet(-batch.size());
    return batch;
  }

  private void markLost(List<QueuedEntry> batch) {
    lost.addAndGet(batch.size());
    batch.forEach(queued -> queued.written.complete(null));
  }

  private void writeQueued() {
    List<QueuedEntry> batch = drainQueue();
    int lostCount = lost.get();
    if (batch.isEmpty() && lostCount == 0) {
      return;
    }
    List<AuditEntry> entries = new ArrayList<>(batch.size() + 1);
    if (lostCount > 0) {
      entries.add(AuditEntry.system(AuditLine.LOSS_ACTION, countFacts(lostCount)));
    }
    batch.forEach(queued -> entries.add(queued.entry));
    List<String> lines;
    try {
      lines = writer.write(entries);
    } catch (IOException | RuntimeException failure) {
      markLost(batch);
      logFailure(failure);
      return;
    }
    failing = false;
    lost.addAndGet(-lostCount);
    batch.forEach(queued -> queued.written.complete(null));
    forward(lines);
  }

  private static void forward(List<String> lines) {
    if (RECORD_LOGGER.isInfoEnabled()) {
      lines.forEach(RECORD_LOGGER::info);
    }
  }

  /** Logs only the first of consecutive failures. */
  private void logFailure(Exception failure) {
    if (!failing) {
      failing = true;
      LOG.errorf(
          failure, "Cannot write the audit log to %s; continuing without auditing", directory);
    }
  }

  /** Returns the facts of an entry that reports a number of missing records. */
  static Map<String, String> countFacts(int count) {
    return Map.of("records", Integer.toString(count));
  }

  void fsync() {
    AuditWatermark current = watermark;
    long recorded = current == null ? 0 : current.current();
    boolean isComplete = lost.get() == 0;
    try {
      writer.fsync();
      if (current != null && isComplete) {
        current.advance(recorded);
      }
    } catch (IOException failure) {
      logFailure(failure);
    }
  }

  /** Starts a new rate limit window, and records how many entries the last one suppressed. */
  void endFailureWindow() {
    int count = failureLimiter.startWindow();
    if (count > 0) {
      var _ = record(AuditEntry.system("audit.leave-out", countFacts(count)));
    }
  }

  /** Returns the number of entries that were lost since the log was last writable. */
  public int lostRecords() {
    return lost.get();
  }

  /** Searches the log. Blocks while it reads files. */
  AuditSearchResult search(AuditQuery query) throws IOException {
    return AuditSearch.search(directory, query);
  }

  /**
   * Verifies the hash chain against the last write and the cluster's checkpoint, if there is one.
   * Blocks while it reads all files, but does not block writers.
   */
  ChainVerification verify(@Nullable ChainHead checkpoint) throws IOException {
    // Read first: a loss that is no longer counted is in the files, where it shows as a gap.
    int lostCount = lost.get();
    ChainVerification found = ChainVerifier.verify(writer, checkpoint);
    return lostCount == 0 || !found.fault().isEmpty()
        ? found
        : new ChainVerification(
            found.first(),
            found.last(),
            "The log cannot be written. Records lost so far: " + lostCount + ".",
            found.gaps());
  }

  /** Returns the newest record that is fsynced. */
  ChainHead head() {
    return writer.fsynced();
  }

  /**
   * Checks that the log still contains a checkpointed record. If not, writes and fsyncs an {@code
   * audit.break} record before it returns. Blocks while it reads a file.
   */
  void verifyCheckpoint(ChainHead checkpoint) throws IOException {
    if (!ChainVerifier.contains(directory, checkpoint)) {
      LOG.errorf(
          "Audit log in %s: record %d is missing or was modified. See docs/operations/access.md",
          directory, checkpoint.number());
      Map<String, String> facts =
          Map.of("number", Long.toString(checkpoint.number()), "sha256", checkpoint.hash());
      record(AuditEntry.system("audit.break", facts)).join();
      if (lost.get() > 0) {
        throw new IOException("The audit log is not writable.");
      }
      writer.fsync();
    }
  }

  /** Allows retention to delete the files before a checkpointed record. */
  void markCheckpointed(ChainHead head) {
    writer.markCheckpointed(head.number());
  }

  /** Writes the queued entries and closes the file. */
  @Override
  public void close() {
    fsyncThread.shutdown();
    try {
      writerThread.submit(this::flushAndClose).get(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException failure) {
      LOG.warn("Timed out closing the audit log", failure);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    writerThread.shutdownNow();
    markLost(drainQueue()); // Completes the futures of entries that were queued too late.
  }

  private void flushAndClose() {
    writeQueued();
    try {
      writer.close();
      AuditWatermark current = watermark;
      if (current != null) {
        current.close(lost.get() == 0);
      }
    } catch (IOException failure) {
      logFailure(failure);
    }
  }
}
