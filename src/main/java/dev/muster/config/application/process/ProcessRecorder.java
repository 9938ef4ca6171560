package dev.muster.config.application.process;

import dev.muster.concurrent.Scheduler;
import dev.muster.config.ParseExecutor;
import dev.muster.config.ProcessNodes;
import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.WhenFull;
import dev.muster.store.replicated.write.LargeTransactions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Writes the {@link ProcessRecord}s of this node's clients, and their applications' reads, in
 * batches. A request that tells nothing new costs two lookups. Non-blocking and thread-safe.
 */
public final class ProcessRecorder implements AutoCloseable {
  private static final Duration FLUSH_INTERVAL = Duration.ofMillis(250);

  private static final long REPORT_DELAY_MILLIS = 1_500;

  /** The pause after the store has refused a write, for example because it is full. */
  private static final long REFUSED_PAUSE_MILLIS = 10_000;

  private final ReplicatedStore store;
  private final Scheduler timer = new Scheduler("muster-processes");

  /** Guarded by this, as are the fields below. */
  private final Set<Sighting> pending = new LinkedHashSet<>();

  /** The reports that no read has covered so far, and when each is due. */
  private final Map<Sighting, Long> reports = new LinkedHashMap<>();

  private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);
  private long pausedUntilMillis = Long.MIN_VALUE;

  /** The records whose clients have sent a request since the leader asked. */
  private final Set<Heard> heard = ConcurrentHashMap.newKeySet();

  private record Heard(String namespace, String client, String application) {}

  private record Sighting(
      String namespace, Identity identity, Reading reading, boolean isStart, boolean isSingleRead) {
    Sighting(String namespace, Identity identity, Reading reading, boolean isStart) {
      this(namespace, identity, reading, isStart, false);
    }
  }

  /** Creates a recorder that writes only when it is {@linkplain #flush flushed}. */
  ProcessRecorder(ReplicatedStore store) {
    this.store = store;
  }

  /** Creates a recorder that flushes itself until it is closed. */
  public static ProcessRecorder open(ReplicatedStore store) {
    ProcessRecorder recorder = new ProcessRecorder(store);
    recorder.timer.repeat(
        FLUSH_INTERVAL,
        () -> {
          var _ = recorder.flush();
        });
    return recorder;
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }

  /**
   * Records that a client has read something.
   *
   * @param isStart whether the client was sent the content, instead of confirming that it has it
   */
  public void record(String namespace, Identity identity, Reading reading, boolean isStart) {
    if (!confirm(namespace, identity, reading, isStart)) {
      enqueue(List.of(new Sighting(namespace, identity, reading, isStart)));
    }
  }

  /** Records one of the {@link SingleReads} of a client that is not {@linkplain #isKnown known}. */
  public void recordSingleRead(String namespace, Identity identity, Reading reading) {
    Node node = store.local().tree().find(ProcessRecord.path(namespace, identity));
    // The leader counts the reads of a marked record, but would revive any other that has ended.
    if (node != null && SingleReads.isMarked(node)) {
      markHeard(namespace, identity);
      if (SingleReads.isRecent(node, store.clock()) && ProcessRecord.of(node).covers(reading)) {
        return;
      }
    }
    enqueue(List.of(new Sighting(namespace, identity, reading, true, true)));
  }

  /** Notes that a client still runs, and returns whether its read leaves nothing to record. */
  public boolean confirm(String namespace, Identity identity, Reading reading, boolean isStart) {
    markHeard(namespace, identity);
    Node node = store.local().tree().find(ProcessRecord.path(namespace, identity));
    ProcessRecord known = node == null || needsRewrite(node) ? null : ProcessRecord.of(node);
    return known != null
        && known.covers(reading)
        && !hasNewCredential(known.identity(), identity)
        && (!isStart || hasSameTraits(known.identity(), identity));
  }

  /** Returns whether a record has an attribute that a request of its process disproves. */
  private boolean needsRewrite(Node record) {
    return ProcessRecord.isEnded(record) || ProcessMark.areOver(record, store.clock());
  }

  /**
   * Records that a client has reported on an item, unless one of its reads covers the item. That
   * read may still be queued, even on another node, so the decision is delayed.
   */
  public void recordReport(String namespace, Identity identity, String item, long revision) {
    markHeard(namespace, identity);
    var sighting = new Sighting(namespace, identity, Reading.ofItem(item, revision), false);
    if (!isCovered(sighting)) {
      long dueMillis = store.clock().monotonicMillis() + REPORT_DELAY_MILLIS;
      synchronized (this) {
        if (reports.size() < Heap.scaled(ProcessLimits.PENDING_MAX)) {
          reports.putIfAbsent(sighting, dueMillis);
        }
      }
    }
  }

  /** Updates the credential of a process that has a record, after a request that read nothing. */
  public void recordCredential(String namespace, Identity identity) {
    Node node = store.local().tree().find(ProcessRecord.path(namespace, identity));
    if (node != null && hasNewCredential(ProcessRecord.of(node).identity(), identity)) {
      ProcessRecord.of(node).readings().values().stream()
          .findFirst()
          .ifPresent(known -> enqueue(List.of(new Sighting(namespace, identity, known, false))));
    }
  }

  private static boolean hasNewCredential(Identity known, Identity now) {
    Credential credential = now.credential();
    return credential != null && !credential.after(known.credential()).equals(known.credential());
  }

  private static boolean hasSameTraits(Identity known, Identity now) {
    return known.labels().equals(now.labels())
        && Objects.equals(known.mayRegister(), now.mayRegister());
  }

  private boolean isCovered(Sighting report) {
    return covers(
        report.namespace, report.identity.client(), report.reading.revisions().firstKey());
  }

  /** Returns whether a client's report on an item leaves nothing to record. */
  public boolean covers(String namespace, String client, String item) {
    for (Node node : ProcessNodes.of(store.local(), namespace, client)) {
      ProcessRecord record = ProcessRecord.of(node);
      if (record.isPartial() || record.reads(item)) {
        return true;
      }
    }
    return false;
  }

  /** Notes that a client still runs. Writes nothing. */
  public void markHeard(String namespace, Identity identity) {
    if (heard.size() < Heap.scaled(ProcessLimits.PENDING_MAX)) {
      heard.add(new Heard(namespace, identity.client(), identity.application()));
    }
  }

  /** Returns whether a client has a record that has not ended. */
  public boolean isKnown(String namespace, String client) {
    return ProcessNodes.isRunning(store.local(), namespace, client);
  }

  /** Passes on and forgets the namespace and the name of each record that has been heard of. */
  void takeHeard(BiConsumer<String, String> action) {
    for (var iterator = heard.iterator(); iterator.hasNext(); ) {
      Heard each = iterator.next();
      iterator.remove();
      action.accept(each.namespace, ProcessNodes.name(each.client, each.application));
    }
  }

  private synchronized void enqueue(List<Sighting> sightings) {
    for (Sighting sighting : sightings) {
      if (pending.size() < Heap.scaled(ProcessLimits.PENDING_MAX)) {
        pending.remove(sighting); // The order decides which effective configuration stays.
        pending.add(sighting);
      }
    }
  }

  /** Writes what is queued now, after any batch in flight. The future never fails. */
  public CompletableFuture<Void> flushQueued() {
    return flush().thenCompose(_ -> CompletableFuture.allOf(flush()));
  }

  /** Writes a batch for each namespace, unless the last ones are still being written. */
  synchronized CompletableFuture<?> flush() {
    if (!inFlight.isDone() || store.clock().monotonicMillis() < pausedUntilMillis) {
      return inFlight;
    }
    long now = store.clock().monotonicMillis();
    List<Sighting> due =
        reports.entrySet().stream()
            .takeWhile(report -> report.getValue() <= now)
            .map(Map.Entry::getKey)
            .toList();
    due.forEach(reports::remove);
    enqueue(due.stream().filter(report -> !isCovered(report)).toList());
    Map<String, List<Sighting>> batches = new LinkedHashMap<>();
    pending.removeIf(each -> {
      List<Sighting> batch = batches.computeIfAbsent(each.namespace, any -> new ArrayList<>());
      return batch.size() < ProcessLimits.BATCH_MAX && batch.add(each);
    });
    inFlight =
        CompletableFuture.allOf(
            batches.values().stream().map(this::write).toArray(CompletableFuture[]::new));
    return inFlight;
  }

  /** Writes a batch. After a conflict or a failure, the next flush plans it again. */
  private CompletableFuture<?> write(List<Sighting> batch) {
    List<Sighting> deferred = new ArrayList<>();
    State state = store.local();
    return ParseExecutor.run(true, () -> plan(state, batch, deferred))
        .thenCompose(changes ->
            changes.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : LargeTransactions.submit(
                    store,
                    new Command.Transact(
                        List.of(new Guard.Exists(NamespaceNodes.path(batch.get(0).namespace))),
                        changes),
                    WhenFull.REJECT))
        .handle((reply, failure) -> {
          if (reply instanceof Reply.Rejected rejected
              && rejected.reason() == RejectionReason.DATA_BUDGET) {
            pause();
            enqueue(deferred);
          } else {
            retry(failure != null || reply instanceof Reply.Rejected ? batch : deferred);
          }
          return null;
        });
  }

  /** Queues sightings again, before the ones that have arrived since. */
  private synchronized void retry(List<Sighting> sightings) {
    if (!sightings.isEmpty()) {
      List<Sighting> newer = List.copyOf(pending);
      enqueue(sightings);
      enqueue(newer);
    }
  }

  private synchronized void pause() {
    pausedUntilMillis = store.clock().monotonicMillis() + REFUSED_PAUSE_MILLIS;
  }

  /** Plans a batch's write, and leaves in {@code deferred} what does not fit in the transaction. */
  private List<Change> plan(State state, List<Sighting> batch, List<Sighting> deferred) {

    String namespace = batch.get(0).namespace;
    if (!NamespaceNodes.exists(state, namespace)) {
      return List.of();
    }
    Map<Path, List<Sighting>> byPath = new LinkedHashMap<>();
    for (Sighting each : batch) {
      byPath
          .computeIfAbsent(ProcessRecord.path(namespace, each.identity), any -> new ArrayList<>())
          .add(each);
    }
    List<Change> changes = new ArrayList<>();
    ReadWriter reads = new ReadWriter(store, state, namespace);
    long freeBytes = Processes.freeBytes(state, store.capacityBytes());
    long writtenBytes = 0;
    for (Map.Entry<Path, List<Sighting>> entry : byPath.entrySet()) {
      if (writtenBytes > Limits.ENTRY_BYTES_MAX / 2) {
        deferred.addAll(entry.getValue());
        continue;
      }
      Path path = entry.getKey();
      Node node = state.tree().find(path);
      boolean runs =
          (node != null && !ProcessRecord.isEnded(node))
              || !entry.getValue().stream().allMatch(Sighting::isSingleRead);
      for (Sighting each : entry.getValue()) {
        if (runs && !each.identity.application().isEmpty()) {
          reads.add(each.identity.application(), each.reading);
        }
      }
      Bytes data = merge(node, entry.getValue()).encode();
      long growth =
          (long) data.length()
              - (node == null ? -Limits.NODE_OVERHEAD_BYTES : node.data().length());
      boolean isSame = node != null && !needsRewrite(node) && node.data().equals(data);
      if (!isSame && (growth <= 0 || freeBytes > 0)) {
        freeBytes -= growth;
        writtenBytes += data.length();
        changes.add(
            new Change.Require(
                node == null
                    ? new Guard.Absent(path)
                    : new Guard.Modified(path, node.stat().modifiedRevision())));
        changes.add(new Change.Put(path, data, runs ? TreePMap.empty() : SingleReads.ATTRIBUTES));
      }
    }
    if (!changes.isEmpty()) {
      changes.add(
          0, new Change.Ensure(NamespaceNodes.processes(namespace), NodeLifetime.container()));
    }
    changes.addAll(reads.changes());
    return Collections.unmodifiableList(changes);
  }

  /** A client that loads its configuration under the name of an ended process starts afresh. */
  private ProcessRecord merge(@Nullable Node node, List<Sighting> sightings) {
    Sighting first = sightings.get(0);
    ProcessRecord record =
        node == null || (first.isStart && isOfEarlierStart(node))
            ? new ProcessRecord(first.identity, Map.of(), false)
            : ProcessRecord.of(node);
    for (Sighting each : sightings) {
      record =
          (each.isStart ? record.withLabelsOf(each.identity) : record)
              .withCredentialOf(each.identity)
              .with(each.reading, each.isStart);
    }
    return record;
  }

  private boolean isOfEarlierStart(Node record) {
    return ProcessRecord.isEnded(record) && !SingleReads.isRecent(record, store.clock());
  }
}
