package dev.muster.protocol.rest.config.promotion;

import dev.muster.config.promotion.Pick;
import dev.muster.config.transfer.TransferLimits;
import dev.muster.error.MusterException;
import dev.muster.format.edit.SelectedKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The items and keys to promote. */
public record PromotionBody(
    @Schema(minItems = 1, maxItems = TransferLimits.FILES_MAX) List<@Nullable PromotedItem> items) {

  public record PromotedItem(
      String name, @Nullable List<@Nullable String> keys, @Nullable String document) {

    /** Returns the selected keys, or none for the whole item. */
    private List<SelectedKey> selection(String field) {
      if (keys == null && document == null) {
        return List.of();
      }
      // An empty selection must not be taken for the whole item.
      if (keys == null || keys.isEmpty() || keys.stream().anyMatch(Objects::isNull)) {
        throw MusterException.invalidField(
            field + ".keys",
            "must list at least one key. Omit it and 'document' to promote the whole item");
      }
      return keys.stream()
          .map(key -> new SelectedKey(Objects.requireNonNull(key), document))
          .toList();
    }
  }

  List<Pick> picks() {
    if (items.isEmpty() || items.size() > TransferLimits.FILES_MAX) {
      throw MusterException.invalidField(
          "items", "must list 1 to " + TransferLimits.FILES_MAX + " items");
    }
    Map<String, List<SelectedKey>> selections = new LinkedHashMap<>();
    for (int i = 0; i < items.size(); i++) {
      PromotedItem item = items.get(i);
      String field = "items[" + i + "]";
      if (item == null || !mayAdd(item, selections.get(item.name))) {
        throw MusterException.invalidField(
            field, "must name an item that is not yet listed, unless each entry has a 'document'");
      }
      selections
          .computeIfAbsent(item.name, first -> new ArrayList<>())
          .addAll(item.selection(field));
    }
    return selections.entrySet().stream()
        .map(each -> new Pick(each.getKey(), each.getValue()))
        .toList();
  }

  private static boolean mayAdd(PromotedItem item, @Nullable List<SelectedKey> earlier) {
    return earlier == null
        || (item.document != null && !earlier.isEmpty() && earlier.get(0).document() != null);
  }
}
