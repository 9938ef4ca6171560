package dev.muster.config.change.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.muster.config.WriteResult;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Limits;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Deletes namespaces that have more nodes than one transaction can delete. */
class NamespaceDeletionTest extends ChangeRequestFixture {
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
  void queuesAndServicesDoNotPreventIt() {
    fill(NamespaceNodes.coordination("n").resolve("queues/jobs"));
    fill(NamespaceNodes.services("n"));
    assertInstanceOf(WriteResult.Deleted.class, namespaces.delete("n", true, NONE).join());
  }

  @Test
  void aRefusedDeletionRemovesNothing() {
    createRequest(proposal("a", "1"));
    fill(NamespaceNodes.configs("n"));
    long revision = store.local().revision();
    assertRejected(ErrorCode.NAMESPACE_NOT_EMPTY, namespaces.delete("n", false, NONE).join());
    assertRejected(ErrorCode.SUBTREE_TOO_LARGE, namespaces.delete("n", true, NONE).join());
    assertEquals(revision, store.local().revision());
  }

  private void fill(Path parent) {
    List<Change> children =
        IntStream.range(0, Limits.SUBTREE_DELETE_NODES_MAX)
            .<Change>mapToObj(
                i -> new Change.Ensure(parent.child("c" + i), NodeLifetime.persistent()))
            .toList();
    assertInstanceOf(
        Reply.Done.class, store.submit(new Command.Transact(List.of(), children)).join());
  }
}
