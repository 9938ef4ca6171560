package dev.muster.protocol.rest.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.rest.config.effective.PreviewBody;
import dev.muster.protocol.rest.config.effective.PreviewBody.ItemChange;
import dev.muster.protocol.rest.config.review.ChangeRequestBody;
import dev.muster.protocol.rest.config.review.ChangeRequestBody.ProposedChange;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Checks that previews and change requests validate their item names in the same way. */
class ItemChangesTest {
  private static Executable changeRequest(String... items) {
    List<ProposedChange> changes =
        Arrays.stream(items)
            .map(item ->
                new ProposedChange(
                    item, null, "1", null, null, null, null, null, null, null, null, null, null,
                    null))
            .toList();
    return () -> new ChangeRequestBody(changes).toChanges();
  }

  private static Executable preview(String... items) {
    List<ItemChange> changes =
        Arrays.stream(items).map(item -> new ItemChange(item, null, "1", null)).toList();
    return () -> new PreviewBody(changes, null).edits();
  }

  private static void assertRejected(ErrorCode code, Executable read) {
    MusterException problem = assertThrows(MusterException.class, read);
    assertEquals(code, problem.code());
    assertEquals("changes[1].item", problem.members().get("field"));
  }

  @Test
  void rejectsMissingOrRepeatedItemNames() {
    assertRejected(ErrorCode.MISSING_FIELD, changeRequest("a", null));
    assertRejected(ErrorCode.MISSING_FIELD, preview("a", null));
    assertRejected(ErrorCode.INVALID_FIELD, changeRequest("a", "a"));
    assertRejected(ErrorCode.INVALID_FIELD, preview("a", "a"));
  }
}
