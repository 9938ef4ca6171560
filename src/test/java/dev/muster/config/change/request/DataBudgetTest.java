package dev.muster.config.change.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.RejectedWriteException;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.request.ChangePipeline.Route;
import dev.muster.config.history.EvictingStore;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Command;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a change is refused before its first write if, and only if, it does not fit. */
@Tag("gate")
class DataBudgetTest extends PipelineFixture {
  private static final long MB = 1_000_000;

  /** With their releases, these take 8 MB. */
  private static final Map<String, String> FILES = files(40, 100_000, "x");

  @BeforeEach
  void evictHistory() {
    pipeline = new ChangePipeline(requests).withStore(new EvictingStore(store, Runnable::run));
  }

  private long size() {
    return store.local().tree().root().subtreeBytes();
  }

  private void setBudget(long bytes) {
    store.submit(new Command.SetDataBudget(bytes)).join();
  }

  private void assertRefused(Map<String, String> files, Route route) {
    long revision = store.local().revision();
    Submission submission = prepare(files, route);
    var refusal = assertThrows(RejectedWriteException.class, submission::check);
    assertEquals(ErrorCode.DATA_BUDGET_EXCEEDED, refusal.code());
    assertThrows(RejectedWriteException.class, submission::run);
    assertEquals(revision, store.local().revision());
  }

  private void assertPublished(Map<String, String> files) {
    assertNull(prepare(files, DIRECT).run().join().rejection());
    assertEquals(files, contents());
  }

  /** Sets the smallest budget with which the files pass the check, and returns it. */
  private long setSmallestBudget(Map<String, String> files) {
    return setSmallestBudget(files, 1_000);
  }

  private long setSmallestBudget(Map<String, String> files, long precisionBytes) {
    long refused = 2 * MB;
    long accepted = 20 * MB;
    while (accepted - refused > precisionBytes) {
      long middle = (refused + accepted) / 2;
      setBudget(middle);
      if (Blocker.from(null, prepare(files, DIRECT)::check).isEmpty()) {
        accepted = middle;
      } else {
        refused = middle;
      }
    }
    setBudget(accepted);
    return accepted;
  }

  @Test
  void refusesBatchesThatDoNotFitTogether() {
    Map<String, String> files = fourBatches(6_000, "x");
    setBudget(8 * MB);
    assertRefused(files, DIRECT);
    long budget = setSmallestBudget(files, MB / 3);
    assertPublished(files);
    assertTrue(budget < size() + 2 * MB, budget + " for " + size());
  }

  @Test
  void refusesASingleTransactionAndAChangeRequest() {
    setBudget(3 * MB);
    assertRefused(FILES, DIRECT);
    assertRefused(FILES, REVIEWED);
    setSmallestBudget(FILES);
    assertPublished(FILES);
  }

  @Test
  void countsEvictableHistoryAsFree() {
    for (int i = 0; i < 8; i++) {
      put("app-0/file-0.txt", i + "y".repeat(900_000));
    }
    assertTrue(size() > 8 * MB);
    assertTrue(setSmallestBudget(FILES) < 10 * MB);
    assertPublished(FILES);
  }

  @Test
  void countsTheReleasesThatEarlierBatchesSupersedeAsFree() {
    assertPublished(fourBatches(6_000, "x"));
    Map<String, String> edited = fourBatches(6_000, "y");
    setBudget(size() + MB / 2);
    assertRefused(edited, DIRECT);
    long extraBytes = setSmallestBudget(edited, MB / 3) - size();
    assertTrue(extraBytes < 4 * MB, extraBytes + " bytes");
    assertPublished(edited);
  }

  @Test
  void countsTheSpaceThatStagingTakes() {
    assertPublished(FILES);
    Map<String, String> edited = files(40, 100_000, "y");
    setBudget(size() + 6 * MB);
    assertRefused(edited, DIRECT);

    // The store rejects the same change if the budget shrinks after the check.
    setBudget(size() + 9 * MB);
    Submission checked = prepare(edited, DIRECT);
    checked.check();
    setBudget(size() + 6 * MB);
    assertNotNull(checked.run().join().rejection());

    setSmallestBudget(edited);
    assertPublished(edited);
  }

  @Test
  void aFullClusterCanStillDelete() {
    assertPublished(FILES);
    setBudget(2 * MB);
    assertPublished(Map.of());
  }
}
