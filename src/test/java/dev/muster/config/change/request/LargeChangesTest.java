package dev.muster.config.change.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.ConfigLimits;
import dev.muster.config.WriteResult;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.request.ChangeRequests.Actor;
import dev.muster.config.change.request.Submission.Outcome;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.review.ChangeRequest;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests changes that exceed one log entry. */
@Tag("gate")
class LargeChangesTest extends PipelineFixture {
  private static final Path STAGED = Path.of("/muster/staged");
  private static final Map<String, String> LARGE = files(1_000, 8_000, "x");

  private Set<Long> revisions() {
    return contents().keySet().stream()
        .map(item -> node(item).stat().modifiedRevision())
        .collect(Collectors.toSet());
  }

  private Node staged() {
    return Objects.requireNonNull(store.local().tree().find(STAGED));
  }

  private String exceededLimit(Map<String, String> files) {
    Submission submission = prepare(files, REVIEWED);
    assertEquals(List.of(ErrorCode.LIMIT_EXCEEDED), codes(submission.blockers()));
    return assertThrows(LimitExceededException.class, submission::run).limit();
  }

  @Test
  void publishesTheLargestRequestInOneRevision() {
    prepare(files(1_000, 1, "old"), DIRECT).run().join();
    var longest = new Publication("ann", "語".repeat(ConfigLimits.REQUEST_MESSAGE_BYTES_MAX / 3));
    List<ItemChange> changes = prepare(LARGE, DIRECT).plan().changeSet().changes();
    long number =
        pipeline
            .prepare(store.local(), new ChangeSet("n", changes, longest), REVIEWED)
            .run()
            .join()
            .request();
    assertEquals(files(1_000, 1, "old"), contents());

    var result = assertInstanceOf(WriteResult.RequestUpdated.class, publish(number));

    assertEquals(LARGE, contents());
    assertEquals(Set.of(result.revision()), revisions());
    assertEquals(ChangeRequest.Resolution.PUBLISHED, request(number).resolution());
    var release = Objects.requireNonNull(Releases.find(store.local(), "n", "app-7/file-7.txt", 2));
    assertEquals(LARGE.get("app-7/file-7.txt"), release.content().utf8());
    assertEquals(longest.message() + "\nchange request 1", release.publication().message());
    assertEquals(Map.of(), staged().children());
  }

  @Test
  void limitsARequest() {
    assertEquals("request.items", exceededLimit(files(1_001, 1, "x")));
    assertEquals("request.bytes", exceededLimit(files(9, 1_000_000, "x")));
  }

  @Test
  void rejectsARequestThatCouldNeverBePublished() {
    assertEquals("transaction.bytes", exceededLimit(withLongerNames(600)));
    long number = prepare(withLongerNames(130), REVIEWED).run().join().request();
    assertInstanceOf(WriteResult.RequestUpdated.class, publish(number));
  }

  private static Map<String, String> withLongerNames(int bytes) {
    Map<String, String> renamed = new TreeMap<>();
    files(1_000, 100, "x").forEach((name, text) -> renamed.put("x".repeat(bytes) + name, text));
    return renamed;
  }

  @Test
  void aFailureWhileStagingPublishesNothing() {
    Submission submission = prepare(LARGE, DIRECT);
    for (int i = 0; i < 5; i++) {
      concurrentWrites.add(() -> {});
    }
    concurrentWrites.add(() -> {
      throw new IllegalStateException("the server stopped");
    });

    assertThrows(CompletionException.class, () -> submission.run().join());

    assertEquals(Map.of(), contents());
    Node folder = staged().children().values().iterator().next();
    assertTrue(folder.stat().lifetime().isExpirable());
    assertTrue(folder.children().size() > 100);
    assertTrue(
        folder.children().values().stream().allMatch(node -> node.stat().lifetime().isExpirable()));
  }

  @Test
  void aConflictWhileStagingPublishesNothingAndFreesTheSpace() {
    Submission submission = prepare(LARGE, DIRECT);
    concurrentWrites.add(() -> put("app-49/file-999.txt", "concurrent"));

    assertNotNull(submission.run().join().rejection());

    assertEquals(Map.of("app-49/file-999.txt", "concurrent"), contents());
    assertEquals(Map.of(), staged().children());
  }

  @Test
  void publishesInBatchesWhatDoesNotFitAndReportsAnInterruption() {
    SortedMap<String, String> files = fourBatches(1, "x");
    Submission submission = prepare(files, DIRECT);
    concurrentWrites.add(() -> put(files.lastKey(), "concurrent"));

    Outcome outcome = submission.run().join();

    assertNotNull(outcome.rejection());
    assertEquals(450, outcome.published().size());
    assertEquals(451, contents().size());
    assertNull(prepare(files, DIRECT).run().join().rejection());
    assertEquals(files, contents());
  }

  @Test
  void closedLargeRequestsDoNotPreventDeletingTheNamespace() {
    Actor ann = new Actor("ann", any -> {});
    requests.withdraw("n", prepare(files(32, 1, "x"), REVIEWED).run().join().request(), ann).join();
    for (int i = 0; i < 11; i++) {
      long number = prepare(files(1_000, 1, "x"), REVIEWED).run().join().request();
      requests.withdraw("n", number, ann).join();
    }
    assertEquals(32, request(1).items().size());
    assertEquals(1_000, request(11).items().size());
    assertInstanceOf(
        WriteResult.Deleted.class, new Namespaces(store).delete("n", true, ANY).join());
  }
}
