package dev.muster.config.change.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.audit.AuditOutbox;
import dev.muster.audit.AuditedOperation;
import dev.muster.audit.PendingEvents;
import dev.muster.config.change.ChangeTimeline;
import dev.muster.config.change.Rollback;
import dev.muster.config.history.UnfinishedChangeReaper;
import dev.muster.config.namespace.Namespaces;
import dev.muster.service.problem.ProblemScans;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/** Tests changes that stop between their batches. Without staging, ten files fill a batch. */
@Tag("gate")
class UnfinishedChangesTest extends PipelineFixture {
  private static final SortedMap<String, String> FILES = fourBatches(1, "x");

  private List<ChangeTimeline.Entry> timeline() {
    return new ChangeTimeline(store.local(), "n", item -> true, null, null)
        .page(Long.MAX_VALUE, 100).entries().stream().filter(entry -> entry.size() > 1).toList();
  }

  private List<String> outcomes() {
    return timeline().stream().map(entry -> entry.outcome().text()).toList();
  }

  private List<String> problems() {
    return new ProblemScans(store).details();
  }

  private List<String> problemsAMinuteLater() {
    skippedMillis += 60_000;
    return problems();
  }

  /** Publishes two batches, and returns their revisions. */
  private List<Long> stopHalfway() {
    Submission submission = prepare(FILES, DIRECT);
    concurrentWrites.add(() -> {});
    concurrentWrites.add(() -> {});
    concurrentWrites.add(() -> {
      throw new IllegalStateException("the server stopped");
    });
    assertThrows(CompletionException.class, () -> submission.run().join());
    assertEquals(300, contents().size());
    return timeline().stream().map(ChangeTimeline.Entry::revision).sorted().toList();
  }

  private void undo(long revision) {
    var changes = new Rollback(store.local(), "n").undo(revision);
    assertNull(prepare(changes, DIRECT).run().join().rejection());
  }

  /** Runs the leader's task, and returns the number of records that it leaves. */
  private int recordsAfterReaping() {
    var claim =
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(LeaderTerm.PATH.parent(), NodeLifetime.persistent()),
                new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, TreePMap.empty())));
    var reaper = new JobRunner(store, Runnable::run, UnfinishedChangeReaper::new);
    reaper.begin(new LeaderTerm(((Reply.Done) store.submit(claim).join()).revision()));
    reaper.tick(0);
    return records();
  }

  private int records() {
    Node all = store.local().tree().find(Path.of("/muster/unfinished-changes/n"));
    return all == null ? 0 : all.children().size();
  }

  @Test
  void theWrittenBatchesOfAnAutomaticChangeAreAudited() {
    Submission submission = prepare(FILES, DIRECT);
    concurrentWrites.add(() -> {});
    concurrentWrites.add(() -> {});
    concurrentWrites.add(() -> {
      throw new IllegalStateException("the server stopped");
    });
    var event = new AuditedOperation("source.apply", "namespaces/n/source", "", "", "", Map.of());
    assertThrows(
        CompletionException.class,
        () -> submission.run(request -> AuditOutbox.recordSuccess(event)).join());
    assertEquals(
        FILES.keySet().stream().limit(300).map("namespaces/n/configs/"::concat).toList(),
        PendingEvents.of(store.local()).stream().flatMap(entry -> entry.items().stream()).toList());
  }

  @Test
  void aSlowChangeThatKeepsWritingIsNoProblem() {
    Submission submission = prepare(FILES, DIRECT);
    List<String> seen = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      concurrentWrites.add(() -> {
        skippedMillis += 15_000;
        seen.addAll(problems());
        assertEquals(contents().isEmpty() ? 0 : 1, recordsAfterReaping());
      });
    }

    assertNull(submission.run().join().rejection());

    assertEquals(List.of(), seen);
    assertEquals(List.of("published", "published", "published", "published"), outcomes());
    assertEquals(List.of(), problemsAMinuteLater());
    assertEquals(0, records());
  }

  @Test
  void aStoppedChangeIsIncompleteUntilItIsRepeated() {
    List<Long> revisions = stopHalfway();
    assertEquals(List.of("incomplete", "incomplete"), outcomes());
    List<String> problem =
        List.of(
            "It has 600 items, and stopped after revisions %d, %d."
                .formatted(revisions.get(0), revisions.get(1)));
    assertEquals(problem, problemsAMinuteLater());

    put("other.txt", "unrelated");
    put(FILES.lastKey(), "only one of the remaining items");
    assertEquals(1, recordsAfterReaping());
    assertEquals(problem, problems());

    assertNull(prepare(FILES, DIRECT).run().join().rejection());
    assertEquals(List.of("published"), outcomes().stream().distinct().toList());
    assertEquals(List.of(), problemsAMinuteLater());
    assertEquals(0, recordsAfterReaping());
  }

  @Test
  void aStoppedChangeIsIncompleteUntilEveryBatchIsRolledBack() {
    List<Long> revisions = stopHalfway();

    undo(revisions.get(1));
    assertEquals(List.of("published", "rolled-back", "incomplete"), outcomes());
    assertEquals(1, problemsAMinuteLater().size());

    undo(revisions.get(0));
    assertEquals(List.of("published", "published", "rolled-back", "rolled-back"), outcomes());
    assertEquals(List.of(), problems());
    assertEquals(0, recordsAfterReaping());
  }

  @Test
  void aRejectedBatchLeavesTheEarlierOnesIncomplete() {
    Submission submission = prepare(FILES, DIRECT);
    concurrentWrites.add(() -> put(FILES.lastKey(), "concurrent"));

    assertNotNull(submission.run().join().rejection());

    assertEquals(List.of("incomplete", "incomplete", "incomplete"), outcomes());
    assertEquals(1, problemsAMinuteLater().size());
  }

  @Test
  void aNewNamespaceDoesNotInheritTheProblem() {
    stopHalfway();

    new Namespaces(store).delete("n", true, ANY).join();
    new Namespaces(store).put("n", "", ANY).join();

    assertEquals(List.of(), problemsAMinuteLater());
    assertEquals(0, recordsAfterReaping());
  }
}
