package dev.muster.door.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.door.rest.ChangeRequestBody.WantedItem;
import dev.muster.door.rest.PreviewBody.ItemChange;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** What is tried in a preview and what is requested name their items alike. */
class ItemChangesTest {
  private static Executable requested(String... items) {
    List<WantedItem> changes =
        Arrays.stream(items)
            .map(
                item ->
                    new WantedItem(
                        item, null, "1", null, null, null, null, null, null, null, null, null))
            .toList();
    return () -> new ChangeRequestBody(changes).wishes(item -> false);
  }

  private static Executable tried(String... items) {
    List<ItemChange> changes =
        Arrays.stream(items).map(item -> new ItemChange(item, null, "1", null)).toList();
    return () -> new PreviewBody(changes, null).edits();
  }

  private static void refused(Code code, Executable read) {
    Problem problem = assertThrows(Problem.class, read);
    assertEquals(code, problem.code());
    assertEquals("changes[1].item", problem.members().get("field"));
  }

  @Test
  void eachChangeNamesAnItemOfItsOwn() {
    refused(Code.MISSING_FIELD, requested("a", null));
    refused(Code.MISSING_FIELD, tried("a", null));
    refused(Code.INVALID_FIELD, requested("a", "a"));
    refused(Code.INVALID_FIELD, tried("a", "a"));
  }
}
