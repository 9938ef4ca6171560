package dev.muster.config.change.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.WriteResult;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.Releases;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Limits;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.Scope;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Deletes namespaces that have more nodes than a recursive deletion may remove. */
@Tag("gate")
class NamespaceDeletionTest extends ChangeRequestFixture {
  private static final int MANY = Limits.SUBTREE_DELETE_NODES_MAX;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void changeRequestsDoNotPreventIt(boolean force) {
    Proposal[] items =
        IntStream.range(0, 30).mapToObj(i -> proposal("item-" + i, "1")).toArray(Proposal[]::new);
    for (int i = 0; i < 340; i++) {
      requests.withdraw("n", createRequest(items), actor("ann")).join();
    }
    assertInstanceOf(WriteResult.Deleted.class, namespaces.delete("n", force, NONE).join());
    namespaces.put("n", "", NONE).join();
    assertEquals(1, createRequest(items));
  }

  @Test
  void everythingGoesInOneRevision() {
    List<Path> branches =
        List.of(
            NamespaceNodes.configs("n"),
            Releases.path("n"),
            Rollouts.path("n"),
            NamespaceNodes.services("n"),
            NamespaceNodes.processes("n"),
            ChangeRecord.path("n"),
            NamespaceNodes.coordination("n").resolve("queues/jobs"));
    branches.forEach(branch -> fill(store, branch, 2 * MANY));
    long revision = store.local().revision();

    assertEquals(new WriteResult.Deleted(revision + 1), namespaces.delete("n", true, NONE).join());

    branches.forEach(branch -> assertNull(store.local().tree().find(branch), branch.toString()));
    assertRejected(ErrorCode.UNKNOWN_NAMESPACE, namespaces.delete("n", true, NONE).join());
    assertInstanceOf(WriteResult.Written.class, namespaces.put("n", "", NONE).join());
  }

  @Test
  void watchersOfOtherNamespacesKeepWaiting() throws Exception {
    namespaces.put("other", "", NONE).join();
    fill(store, NamespaceNodes.configs("n"), MANY);
    long revision = store.local().revision();
    var own = store.changes(Scope.NODE, NamespaceNodes.item("n", "c7"), revision);
    var other = store.changes(Scope.SUBTREE, NamespaceNodes.configs("other"), revision);

    namespaces.delete("n", true, NONE).join();

    assertInstanceOf(Changes.Batch.class, own.get(30, TimeUnit.SECONDS));
    assertFalse(other.isDone());
  }

  @Test
  void watchersReadAgainIfThereAreTooManyEvents() throws Exception {
    fill(store, NamespaceNodes.configs("n"), Limits.DROP_EVENTS_MAX);
    long revision = store.local().revision();
    Path item = NamespaceNodes.item("n", "c7");
    var waiting = store.changes(Scope.NODE, item, revision);

    namespaces.delete("n", true, NONE).join();

    var late = store.changes(Scope.NODE, item, revision);
    assertEquals(new Changes.Compacted(revision + 1), waiting.get(30, TimeUnit.SECONDS));
    assertEquals(new Changes.Compacted(revision + 1), late.get(30, TimeUnit.SECONDS));
  }

  @Test
  void concurrentWritesLeaveNothingBehind() {
    fill(store, NamespaceNodes.configs("n"), MANY);
    concurrentWrites.add(() -> put(configs, "late", "1").join());

    WriteResult result = new Namespaces(interleaving).delete("n", true, NONE).join();

    assertInstanceOf(WriteResult.Deleted.class, result);
    assertTrue(concurrentWrites.isEmpty());
    assertRejected(ErrorCode.UNKNOWN_NAMESPACE, put(configs, "later", "1").join());
    assertNull(store.local().tree().find(NamespaceNodes.configs("n")));
    assertNull(store.local().tree().find(Releases.path("n")));
  }

  @Test
  void aRefusedDeletionRemovesNothing() {
    createRequest(proposal("a", "1"));
    fill(store, NamespaceNodes.configs("n"), MANY);
    State before = store.local();
    assertRejected(ErrorCode.NAMESPACE_NOT_EMPTY, namespaces.delete("n", false, NONE).join());
    assertEquals(before.revision(), store.local().revision());
  }

  private static void fill(LocalStore store, Path parent, int children) {
    commit(store, List.of(new Change.Ensure(parent, NodeLifetime.persistent())));
    for (int from = 0; from < children; from += MANY) {
      commit(
          store,
          IntStream.range(from, from + MANY)
              .<Change>mapToObj(i -> Change.Create.persistent(parent.child("c" + i), Bytes.EMPTY))
              .toList());
    }
  }

  private static void commit(LocalStore store, List<Change> changes) {
    assertInstanceOf(
        Reply.Done.class, store.submit(new Command.Transact(List.of(), changes)).join());
  }
}
