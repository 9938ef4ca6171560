package dev.muster.config.item;

import dev.muster.store.core.Node;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A metadata field that differs between two versions of an item. An unset value is null.
 *
 * @param field {@code contentType}, {@code description}, {@code labels.NAME}, {@code owner} or
 *     {@code secret}
 */
public record MetadataDiff(String field, @Nullable String before, @Nullable String after) {
  /** Compares an item with its next version, by field name. A new item's type is not listed. */
  public static List<MetadataDiff> between(
      @Nullable Node item, Content content, ItemMetadata metadata) {
    Map<String, String> after = fields(content.type(), metadata);
    Map<String, String> before =
        item == null
            ? fields(content.type(), ItemMetadata.NONE)
            : fields(Configs.contentType(item), ItemMetadata.of(item.attributes()));
    return Stream.concat(before.keySet().stream(), after.keySet().stream())
        .distinct()
        .sorted()
        .map(field -> new MetadataDiff(field, before.get(field), after.get(field)))
        .filter(diff -> !Objects.equals(diff.before, diff.after))
        .toList();
  }

  private static Map<String, String> fields(String contentType, ItemMetadata metadata) {
    Map<String, String> fields = new HashMap<>();
    fields.put("contentType", contentType);
    fields.put("description", metadata.description());
    fields.put("owner", metadata.owner());
    fields.put("secret", Boolean.toString(metadata.isSecret()));
    fields.values().removeIf(String::isEmpty);
    metadata.labels().forEach((name, value) -> fields.put("labels." + name, value));
    return fields;
  }
}
