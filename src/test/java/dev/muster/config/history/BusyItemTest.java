package dev.muster.config.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.WriteResult;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.format.edit.DocumentChoice;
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
import dev.muster.store.replicated.WhenFull;
import dev.muster.store.replicated.write.Precondition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Many writers of one item, which all plan on the same state. */
class BusyItemTest {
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

  @Test
  void writesNeedOneAttemptAndTheHistoryStaysBounded() {

    publishInRounds();

    assertEquals(0, conflicts);
  }

  @Test
  void deletionDoesNotConflictWithWrites() {
    store.stall();
    var write = publish(store);
    var deletion =
        new DirectChanges(counting(store)).delete("n", "item", Publication.ANONYMOUS, ANY);
    store.resume();

    assertInstanceOf(WriteResult.Written.class, write.join());
    assertInstanceOf(WriteResult.Deleted.class, deletion.join());
    assertEquals(0, conflicts);
  }

  @Test
  void editsOfOneNodeTakeTurns() {
    DirectChanges writer = new DirectChanges(counting(store));
    writer
        .put("n", "a.properties", "text/x-java-properties", Bytes.EMPTY, Publication.ANONYMOUS, ANY)
        .join();
    store.stall();
    var edits =
        IntStream.range(0, WRITERS)
            .mapToObj(i ->
                writer.setProperty(
                    "n",
                    "a.properties",
                    "key" + i,
                    "1",
                    DocumentChoice.ANY,
                    Publication.ANONYMOUS,
                    ANY))
            .toList();
    store.resume();

    edits.forEach(edit -> assertInstanceOf(WriteResult.Written.class, edit.join()));
    assertEquals(
        WRITERS, Configs.find(store.local(), "n", "a.properties").data().utf8().lines().count());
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
        new DirectChanges(store).put("n", item, "image/png", largest, new Publication("", ""), ANY);
    assertInstanceOf(WriteResult.Written.class, write.join());
  }

  private void publishInRounds() {
    for (int round = 0; round < ROUNDS; round++) {
      store.stall();
      var writes = IntStream.range(0, WRITERS).mapToObj(i -> publish(counting(store))).toList();
      store.resume();
      writes.forEach(write -> assertInstanceOf(WriteResult.Written.class, write.join()));
    }
    assertEquals(1 + ROUNDS * WRITERS, history().stat().childrenCreated());
    assertTrue(history().children().size() <= Retention.DEFAULT.releasesMax() + WRITERS);
  }

  /** Each write has another description, so no guard on the attributes would hold. */
  private CompletableFuture<WriteResult> publish(ReplicatedStore node) {
    Bytes content = Bytes.utf8("value " + serial++);
    return new DirectChanges(node)
        .put(
            "n",
            "item",
            new Content("text/plain", content),
            new MetadataChange(null, content.utf8(), null, null),
            new Publication("", ""),
            ANY);
  }

  private ReplicatedStore counting(ReplicatedStore delegate) {
    return new ForwardingStore(delegate) {
      @Override
      public CompletableFuture<Applied> propose(Command command, WhenFull whenFull) {
        return super.propose(command, whenFull)
            .whenComplete(
                (applied, failure) -> conflicts += applied.reply() instanceof Reply.Done ? 0 : 1);
      }
    };
  }

  private Node history() {
    return store.local().tree().find(HISTORY);
  }
}
