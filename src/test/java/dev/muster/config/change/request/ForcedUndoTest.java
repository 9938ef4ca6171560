package dev.muster.config.change.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.RejectedWriteException;
import dev.muster.config.change.ForcedUndo;
import dev.muster.config.change.Rollback;
import dev.muster.config.history.Point;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.namespace.Namespaces;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Errors;
import dev.muster.store.core.State;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Which rollbacks an administrator may publish without approvals. */
class ForcedUndoTest extends PipelineFixture {
  private long publishItems(Map<String, String> files) {
    return prepare(files, DIRECT).run().join().revision();
  }

  private void force(long revision) {
    State state = store.local();
    ForcedUndo.check(
        state, "n", Point.ofRevision(revision - 1), new Rollback(state, "n").undo(revision));
  }

  private void forceTo(long revision, @Nullable String application) {
    Point point = Point.ofRevision(revision);
    ForcedUndo.check(
        store.local(), "n", point, new Rollback(store.local(), "n").to(point, application, true));
  }

  private static void assertRefused(String reason, Executable rollback) {
    MusterException refusal = Errors.of(assertThrows(RejectedWriteException.class, rollback));
    assertEquals(ErrorCode.REVIEW_NEEDED, refusal.code());
    assertTrue(refusal.detail().contains(reason), refusal::detail);
  }

  @Test
  void onlyTheWholeOfTheLatestChangeIsForced() {
    long first = publishItems(Map.of("cart.yml", "a: 1", "pay.yml", "a: 1"));
    long second = publishItems(Map.of("cart.yml", "a: 2", "pay.yml", "a: 2"));
    long latest = publishItems(Map.of("cart.yml", "a: 3", "pay.yml", "a: 3"));

    force(latest);
    forceTo(second, null);
    assertRefused("exactly the latest", () -> forceTo(first, null));
    assertRefused("exactly the latest", () -> forceTo(second, "cart"));
    put("other.txt", "later");
    assertRefused("exactly the latest", () -> force(latest));
  }

  @Test
  void aChangeIsForcedBackForADay() {
    long revision = publishItems(Map.of("cart.yml", "a: 1"));
    passHours(23);
    force(revision);
    passHours(2);
    assertRefused("a day old", () -> force(revision));
  }

  private void passHours(int hours) {
    skippedMillis += hours * 3_600_000L;
    new Namespaces(store).put("n", "after " + skippedMillis, ANY).join();
  }

  @Test
  void aSecretNeedsItsApprovals() {
    var secret = new MetadataChange(null, null, null, true);
    put("db.yml", "application/yaml", "password: old", secret);
    put("db.yml", "application/yaml", "password: new", secret);

    assertRefused("secret", () -> force(store.local().revision()));
  }
}
