package dev.muster.protocol.rest.config.promotion;

import dev.muster.config.promotion.Pick;
import dev.muster.config.transfer.TransferLimits;
import dev.muster.error.MusterException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The items and keys to promote. */
public record PromotionBody(
    @Schema(minItems = 1, maxItems = TransferLimits.FILES_MAX) List<@Nullable PromotedItem> items) {

  public record PromotedItem(String name, @Nullable List<@Nullable String> keys) {}

  List<Pick> picks() {
    if (items.isEmpty() || items.size() > TransferLimits.FILES_MAX) {
      throw MusterException.invalidField(
          "items", "must list 1 to " + TransferLimits.FILES_MAX + " items");
    }
    List<Pick> picks = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (PromotedItem item : items) {
      String field = "items[" + picks.size() + "]";
      if (item == null || !names.add(item.name)) {
        throw MusterException.invalidField(field, "must name an item that is not yet listed");
      }
      List<String> keys =
          item.keys == null ? List.of() : item.keys.stream().filter(Objects::nonNull).toList();
      // An empty selection must not be taken for the whole item.
      if (item.keys != null && (keys.isEmpty() || keys.size() < item.keys.size())) {
        throw MusterException.invalidField(
            field + ".keys", "must list at least one key. Omit it to promote the whole item");
      }
      picks.add(new Pick(item.name, keys));
    }
    return picks;
  }
}
