package dev.muster.config.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.WriteResult;
import dev.muster.config.change.ItemWriter;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PruningStoreTest {
  private static final Precondition ANY = new Precondition.None();
  private static final Path HISTORY = Releases.path("n", "item");
  private static final int WRITERS = 200;
  private static final int ROUNDS = 5;

  private final LocalStore store = new LocalStore(() -> 1, Runnable::run);
  private int serial;
  private int conflicts;

  @BeforeEach
  void createItem() {
    new Namespaces(store).put("n", "", ANY).join();
    publish(store).join();
  }

  @AfterEach
  void close() {
    store.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void concurrentWritesNeedOneAttemptAndTheHistoryStaysBounded(int nodes) {
    publishInRounds(
        IntStream.range(0, nodes).mapToObj(node -> counting(new PruningStore(store))).toList());

    assertEquals(0, conflicts);
    assertEquals(1 + ROUNDS * WRITERS, history().stat().childrenCreated());
    assertTrue(history().children().size() <= Retention.DEFAULT.releasesMax() + WRITERS);
  }

  @Test
  void writesConflictWithoutPruningStore() {
    publishInRounds(List.of(counting(store)));
    assertTrue(conflicts >= WRITERS - 1);
  }

  @Test
  void aNodeProposesEachWriteOnce() {
    publishInRounds(List.of(new PruningStore(counting(store))));
    assertEquals(0, conflicts);
  }

  @Test
  void pruningLeavesSpaceForTheLargestContent() {
    String item = "x".repeat(1_000);
    for (int i = 0; i < 1_000; i++) {
      Path release = Releases.path("n", item).child("r");
      var create =
          new Change.Create(
              release,
              Bytes.EMPTY,
              Change.attributes(Map.of("action", "published")),
              NodeLifetime.persistent(),
              true);
      var ensure = new Change.Ensure(release.parent(), NodeLifetime.persistent());
      store.submit(new Command.Transact(List.of(), List.of(ensure, create))).join();
    }
    Bytes largest = Bytes.wrap(new byte[Limits.NODE_DATA_BYTES_MAX]);
    var write =
        new ItemWriter(store).put("n", item, "image/png", largest, new Publication("", ""), ANY);
    assertInstanceOf(WriteResult.Written.class, write.join());
  }

  @Test
  void repliesReferToTheOriginalChanges() {
    Change prune = new Change.DeleteSubtree(HISTORY.child("gone"));
    Change create = Change.Create.persistent(HISTORY.child("new"), Bytes.EMPTY);
    var write = new Command.Transact(List.of(), List.of(prune, create));
    var pruning = new PruningStore(store);

    Reply.Done done = assertInstanceOf(Reply.Done.class, pruning.submit(write).join());
    assertEquals(
        List.of(prune.path(), create.path()),
        done.results().stream().map(Reply.ChangeResult::path).toList());
    assertEquals(1, assertInstanceOf(Reply.Rejected.class, pruning.submit(write).join()).index());
  }

  @Test
  void otherDeletionsStillRequireTheirRelease() {
    var purge =
        new Command.Transact(List.of(), List.of(new Change.DeleteSubtree(HISTORY.child("gone"))));
    assertInstanceOf(Reply.Rejected.class, new PruningStore(store).submit(purge).join());
  }

  /** In each round, all writers plan on the same state. */
  private void publishInRounds(List<ReplicatedStore> nodes) {
    for (int round = 0; round < ROUNDS; round++) {
      store.stall();
      var writes =
          IntStream.range(0, WRITERS).mapToObj(i -> publish(nodes.get(i % nodes.size()))).toList();
      store.resume();
      writes.forEach(write -> assertInstanceOf(WriteResult.Written.class, write.join()));
    }
  }

  private CompletableFuture<WriteResult> publish(ReplicatedStore node) {
    Bytes content = Bytes.utf8("value " + serial++);
    return new ItemWriter(node)
        .put("n", "item", "text/plain", content, new Publication("", ""), ANY);
  }

  private ReplicatedStore counting(ReplicatedStore delegate) {
    return new ForwardingStore(delegate) {
      @Override
      public CompletableFuture<Applied> propose(Command command) {
        return super.propose(command)
            .whenComplete(
                (applied, failure) -> conflicts += applied.reply() instanceof Reply.Done ? 0 : 1);
      }
    };
  }

  private Node history() {
    return store.local().tree().find(HISTORY);
  }
}
