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
 * What was tried on this node. One thread writes down together what has come meanwhile; whoever
 * records something goes on at once.
 */
public final class Journal implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger(Journal.class);

  /** Every record goes here too: to wherever an operator has this category sent. */
  private static final Logger RECORDS = Logger.getLogger("muster.audit");

  private static final long CLOSE_SECONDS = 5;

  private final Path directory;
  private final JournalWriter writer;
  private final Undone undone = new Undone();
  private final ConcurrentLinkedQueue<Waiting> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicInteger lost = new AtomicInteger();
  private final AtomicBoolean awake = new AtomicBoolean();
  private final ScheduledExecutorService thread = thread("muster-audit");

  /** Waits for the disk, so that those who record something need not. */
  private final ScheduledExecutorService disk = thread("muster-audit-disk");

  private volatile boolean failing;

  private record Waiting(Attempt attempt, CompletableFuture<Void> written) {}

  /**
   * How long records are kept: whichever is reached first.
   *
   * @param bytes of all files, but for the newest one
   */
  public record Retention(Duration time, long bytes) {}

  /**
   * Opens the journal of a node, and goes on where it ended.
   *
   * @param directory of its own; created if it is not there
   * @param clock the time in milliseconds since 1970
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

  // ---- recording

  /**
   * Whether there is room to record one more attempt that came to this; else it is counted. To be
   * asked once for each, before its record is made.
   *
   * @param from the address that it was asked from
   */
  public boolean admits(Outcome outcome, String from) {
    return (outcome != Outcome.REFUSED && outcome != Outcome.FAILED) || undone.admits(from);
  }

  /**
   * Records an attempt.
   *
   * @return ends well, on the writer's thread, when the record is in the file: there it outlives
   *     this process. If it cannot be written it is counted, and the next one that can tells so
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
        thread.execute(this::writeWaiting);
      } catch (RejectedExecutionException closed) {
        lose(take());
      }
    }
    return one.written;
  }

  /**
   * Records what must not be missing, all of it or nothing.
   *
   * @return ends well when the records outlive a power failure; else they do not count as lost, for
   *     who gave them tries again
   */
  public CompletableFuture<Void> keep(List<Attempt> attempts) {
    return CompletableFuture.completedFuture(attempts) // a thread that has ended fails what follows
        .thenAcceptAsync(all -> insist(() -> log(writer.write(all))), thread)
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
    awake.set(false); // who comes from now on wakes the thread again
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

  /** Once, and not for each of many that fail alike. */
  private void tell(Exception failed) {
    if (!failing) {
      failing = true;
      LOG.errorf(
          failed, "Cannot write the audit log to %s; continuing without auditing", directory);
    }
  }

  /** The fact that tells how many. */
  static Map<String, String> records(int count) {
    return Map.of("records", Integer.toString(count));
  }

  // ---- from time to time

  void force() {
    try {
      writer.force();
    } catch (IOException failed) {
      tell(failed);
    }
  }

  /** Tells what was left out since the last time. */
  void tellLeftOut() {
    int count = undone.next();
    if (count > 0) {
      var unused = record(Attempt.byNode("audit.leave-out", records(count)));
    }
  }

  // ---- looking

  /** Looks for records. Reads files, and takes a while. */
  Found find(Wish wish) throws IOException {
    return JournalSearch.find(directory, wish);
  }

  /**
   * Compares the files with themselves, with what was written last, and with what the cluster
   * remembers; null if nothing. Takes a while, and others can write meanwhile.
   */
  Verdict check(@Nullable Head remembered) throws IOException {
    return ChainCheck.of(writer, remembered);
  }

  /** The newest record that outlives a power failure. */
  Head head() {
    return writer.forced();
  }

  /**
   * Sees to it that a record that the cluster remembers is still there. If it is not, then this is
   * recorded, and on the disk when this returns. Takes a while.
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

  /** The cluster remembers this record: those in older files may be forgotten. */
  void remembered(Head head) {
    writer.remembered(head.number());
  }

  /** Writes what waits, and ends. */
  @Override
  public void close() {
    disk.shutdown();
    try {
      thread.submit(this::finish).get(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException failed) {
      LOG.warn("Timed out closing the audit log", failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    thread.shutdownNow();
    lose(take()); // whoever came too late does not wait for ever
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
