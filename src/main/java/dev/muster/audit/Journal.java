package dev.muster.audit;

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
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * This node's audit log. Callers queue entries without blocking, and one thread writes them in
 * batches.
 */
public final class Journal implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger(Journal.class);

  /** Receives a copy of every record, so that operators can forward them. */
  private static final Logger RECORDS = Logger.getLogger("muster.audit");

  private static final long CLOSE_SECONDS = 5;

  private final Path directory;
  private final JournalWriter writer;
  private final Undone undone = new Undone();
  private final ConcurrentLinkedQueue<Waiting> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicInteger lost = new AtomicInteger();
  private final AtomicBoolean awake = new AtomicBoolean();
  private final ScheduledExecutorService writerThread = thread("muster-audit");

  /** Runs fsync, so that it does not delay the writer thread. */
  private final ScheduledExecutorService disk = thread("muster-audit-disk");

  private volatile boolean failing;

  private record Waiting(Attempt attempt, CompletableFuture<Void> written) {}

  /**
   * Old files are deleted when either limit is reached.
   *
   * @param bytes the total size of the files, excluding the newest
   */
  public record Retention(Duration time, long bytes) {}

  /**
   * Opens a node's log for appending, and creates the directory if necessary.
   *
   * @param clock returns epoch milliseconds
   */
  public static Journal open(Path directory, String node, Retention retention, LongSupplier clock)
      throws IOException {
    Journal journal = new Journal(directory, new JournalWriter(directory, node, retention, clock));
    journal.every(AuditLimits.FORCE_MILLIS, journal::force);
    journal.every(AuditLimits.UNDONE_MILLIS, journal::tellLeftOut);
    return journal;
  }

  private Journal(Path directory, JournalWriter writer) {
    this.directory = directory;
    this.writer = writer;
  }

  static ScheduledExecutorService thread(String name) {
    return Executors.newSingleThreadScheduledExecutor(
        task -> {
          Thread created = new Thread(task, name);
          created.setDaemon(true);
          return created;
        });
  }

  private void every(long millis, Runnable task) {
    var unused = disk.scheduleWithFixedDelay(task, millis, millis, TimeUnit.MILLISECONDS);
  }

  /**
   * Checks whether an entry may be recorded. Denied and failed requests are rate-limited per
   * address, and only counted beyond the limit. Call it once per entry, before building the entry.
   */
  public boolean admits(Outcome outcome, String from) {
    return (outcome != Outcome.REFUSED && outcome != Outcome.FAILED) || undone.admits(from);
  }

  /**
   * Queues an entry. The future completes on the writer thread once the record is in the file,
   * where it survives a crash of the process. It never fails: an entry that cannot be written is
   * counted, and the next successful write records that count.
   */
  public CompletableFuture<Void> record(Attempt attempt) {
    Waiting one = new Waiting(attempt, new CompletableFuture<>());
    if (waiting.incrementAndGet() > AuditLimits.WAITING_MAX) {
      waiting.decrementAndGet();
      lose(List.of(one));
      return one.written;
    }
    queue.add(one);
    if (awake.compareAndSet(false, true)) {
      try {
        writerThread.execute(this::writeWaiting);
      } catch (RejectedExecutionException closed) {
        lose(take());
      }
    }
    return one.written;
  }

  /**
   * Writes all entries or none, and completes once they are fsynced. On an error the future fails
   * and the entries are not counted as lost, because the caller retries.
   */
  public CompletableFuture<Void> keep(List<Attempt> attempts) {
    // Starting from a completed future turns a rejection by a closed executor into a failed future.
    return CompletableFuture.completedFuture(attempts)
        .thenAcceptAsync(all -> insist(() -> log(writer.write(all))), writerThread)
        .thenRunAsync(() -> insist(writer::force), disk);
  }

  private interface Writing {
    void run() throws IOException;
  }

  private void insist(Writing writing) {
    try {
      writing.run();
    } catch (IOException failed) {
      tell(failed);
      throw new UncheckedIOException(failed);
    }
  }

  private List<Waiting> take() {
    awake.set(false); // Any entry queued from now on schedules another write.
    List<Waiting> some = new ArrayList<>();
    for (Waiting one = queue.poll(); one != null; one = queue.poll()) {
      some.add(one);
    }
    waiting.addAndGet(-some.size());
    return some;
  }

  private void lose(List<Waiting> some) {
    lost.addAndGet(some.size());
    some.forEach(one -> one.written.complete(null));
  }

  private void writeWaiting() {
    List<Waiting> some = take();
    if (some.isEmpty()) {
      return;
    }
    int missing = lost.get();
    List<Attempt> attempts = new ArrayList<>(some.size() + 1);
    if (missing > 0) {
      attempts.add(Attempt.byNode("audit.lose", records(missing)));
    }
    some.forEach(one -> attempts.add(one.attempt));
    List<String> lines;
    try {
      lines = writer.write(attempts);
    } catch (IOException | RuntimeException failed) {
      lose(some);
      tell(failed);
      return;
    }
    failing = false;
    lost.addAndGet(-missing);
    some.forEach(one -> one.written.complete(null));
    log(lines);
  }

  private static void log(List<String> lines) {
    if (RECORDS.isInfoEnabled()) {
      lines.forEach(RECORDS::info);
    }
  }

  /** Logs only the first of consecutive failures. */
  private void tell(Exception failed) {
    if (!failing) {
      failing = true;
      LOG.errorf(
          failed, "Cannot write the audit log to %s; continuing without auditing", directory);
    }
  }

  /** Returns the facts of an entry that reports a number of missing records. */
  static Map<String, String> records(int count) {
    return Map.of("records", Integer.toString(count));
  }

  void force() {
    try {
      writer.force();
    } catch (IOException failed) {
      tell(failed);
    }
  }

  /** Starts a new rate limit window, and records how many entries the last one suppressed. */
  void tellLeftOut() {
    int count = undone.next();
    if (count > 0) {
      var unused = record(Attempt.byNode("audit.leave-out", records(count)));
    }
  }

  /** Searches the log. Blocks while it reads files. */
  Found find(Wish wish) throws IOException {
    return JournalSearch.find(directory, wish);
  }

  /**
   * Verifies the hash chain against the last write and the cluster's checkpoint, if there is one.
   * Blocks while it reads all files, but does not block writers.
   */
  Verdict check(@Nullable Head remembered) throws IOException {
    return ChainCheck.of(writer, remembered);
  }

  /** Returns the newest record that is fsynced. */
  Head head() {
    return writer.forced();
  }

  /**
   * Checks that the log still contains a checkpointed record. If not, writes and fsyncs an {@code
   * audit.break} record before it returns. Blocks while it reads a file.
   */
  void demand(Head remembered) throws IOException {
    if (!ChainCheck.has(directory, remembered)) {
      LOG.errorf(
          "Audit log in %s: record %d is missing or was modified. See docs/audit.md",
          directory, remembered.number());
      Map<String, String> facts =
          Map.of("number", Long.toString(remembered.number()), "sha256", remembered.hash());
      record(Attempt.byNode("audit.break", facts)).join();
      if (lost.get() > 0) {
        throw new IOException("The audit log is not writable.");
      }
      writer.force();
    }
  }

  /** Allows retention to delete the files before a checkpointed record. */
  void remembered(Head head) {
    writer.remembered(head.number());
  }

  /** Writes the queued entries and closes the file. */
  @Override
  public void close() {
    disk.shutdown();
    try {
      writerThread.submit(this::finish).get(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException failed) {
      LOG.warn("Timed out closing the audit log", failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    writerThread.shutdownNow();
    lose(take()); // Completes the futures of entries that were queued too late.
  }

  private void finish() {
    writeWaiting();
    try {
      writer.close();
    } catch (IOException failed) {
      tell(failed);
    }
  }
}
