package dev.muster.config.application;

import dev.muster.config.effective.Preview;
import dev.muster.config.item.Content;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.State;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The two states that the analysis of a change compares.
 *
 * @param items the names of the changed items
 * @param secrets the edits of those that are secret on either side. They are empty in {@code after}
 * @param isApplied false if the state machine has rejected an edit, which {@code after} then lacks
 */
public record PreviewedChange(
    String namespace,
    State before,
    State after,
    Set<String> items,
    SortedMap<String, Preview.Edit> secrets,
    boolean isApplied) {
  public static PreviewedChange of(State state, String namespace, List<Preview.Edit> edits) {
    Set<String> items = new HashSet<>();
    SortedMap<String, Preview.Edit> secrets = new TreeMap<>();
    boolean isApplied = true;
    State after = Preview.withoutDataBudget(state);
    // One at a time, because the edits together may exceed the size of a transaction.
    for (Preview.Edit edit : edits) {
      items.add(edit.item());
      Content content = edit.content();
      if (edit.isSecret(state, namespace)) {
        secrets.put(edit.item(), edit);
        content = content == null ? null : content.withData(Bytes.EMPTY, false);
      }
      Preview.PreviewResult result =
          Preview.of(
              after, namespace, List.of(new Preview.Edit(edit.item(), content, edit.metadata())));
      isApplied &= result.rejection() == null;
      after = result.state();
    }
    return new PreviewedChange(namespace, state, after, items, secrets, isApplied);
  }
}
