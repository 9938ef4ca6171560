package dev.muster.config.delivery;

import dev.muster.config.WriteResult;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.delivery.Deliveries.Recipient;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Runs two nodes' delivery recorders against one store, with a simulated clock. */
abstract class DeliveryFixture {
  static final Precondition NONE = new Precondition.None();

  long clockMillis = 1_000_000;
  final LocalStore store = new LocalStore(() -> clockMillis, Runnable::run);
  private final Queue<Runnable> scheduled = new ArrayDeque<>();
  final DeliveryRecorder one = recorder("one");

  DeliveryRecorder recorder(String node) {
    return new DeliveryRecorder(
        store,
        node,
        () -> clockMillis,
        (task, delayMillis) -> scheduled.add(task),
        () -> {},
        DeliveryRecorder.FailureHandler.NONE);
  }

  /**
   * Creates an item with a pruned history, so that reports about any older revision are accepted.
   */
  @BeforeEach
  void publish() {
    Namespaces namespaces = new Namespaces(store);
    namespaces.put("n", "", NONE).join();
    while (store.local().revision() < 200) {
      namespaces.put("n", "after " + store.local().revision(), NONE).join();
    }
    put("a/x", "0");
    put("a/x", "1");
    Path history = Releases.path("n", "a/x");
    String first = store.local().tree().find(history).children().firstKey();
    store
        .submit(new Command.Transact(List.of(), List.of(new Change.Delete(history.child(first)))))
        .join();
  }

  /** Publishes an item and returns its revision. */
  long put(String item, String content) {
    new DirectChanges(store)
        .put("n", item, "text/plain", Bytes.utf8(content), Publication.ANONYMOUS, NONE)
        .join();
    return store.local().revision();
  }

  @AfterEach
  void close() {
    store.close();
  }

  /** Runs all scheduled tasks. */
  void runScheduled() {
    for (Runnable task = scheduled.poll(); task != null; task = scheduled.poll()) {
      task.run();
    }
  }

  List<String> statusLines() {
    List<String> lines = new ArrayList<>();
    for (Recipient recipient : Deliveries.recipients(store.local(), "n", "a/x")) {
      lines.add(
          recipient.records().stream()
              .map(record ->
                  record.revision() + " " + record.result().text() + " " + record.failure())
              .map(String::strip)
              .collect(Collectors.joining(", ", recipient.client() + ": ", "")));
    }
    return lines;
  }

  CompletableFuture<WriteResult> reportApplied(
      DeliveryRecorder recorder, String client, long revision) {
    clockMillis++;
    return recorder.recordReport("n", "a/x", client, revision, null);
  }
}
