package dev.muster.config.application;

import dev.muster.config.ChangedChildren;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.effective.parse.Section;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.secret.TextCipher;
import dev.muster.format.Property;
import dev.muster.store.core.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Two versions of an item. Null stands for one that does not exist. */
public record ItemWrite(String item, @Nullable Node before, @Nullable Node after) {
  /** Returns the items that differ in two versions of a namespace's root, up to a limit. */
  public static List<ItemWrite> between(@Nullable Node before, @Nullable Node after, int limit) {
    List<ItemWrite> writes = new ArrayList<>();
    addChildren("", before, after, writes, limit);
    return writes;
  }

  private static void addChildren(
      String prefix,
      @Nullable Node before,
      @Nullable Node after,
      List<ItemWrite> writes,
      int limit) {
    Map<String, Node> old = before == null ? Map.of() : before.children();
    Map<String, Node> now = after == null ? Map.of() : after.children();
    for (String name : ChangedChildren.between(old, now)) {
      if (writes.size() >= limit) {
        return;
      }
      var write =
          new ItemWrite(
              prefix + name, Configs.asItem(old.get(name)), Configs.asItem(now.get(name)));
      if (write.isChange()) {
        writes.add(write);
      }
      addChildren(prefix + name + "/", old.get(name), now.get(name), writes, limit);
    }
  }

  /** An item's node is also replaced when an item below it changes. */
  @SuppressWarnings("ReferenceEquality")
  private boolean isChange() {
    if (before == null || after == null) {
      return before != after;
    }
    return before.data() != after.data() || before.attributes() != after.attributes();
  }

  /**
   * Returns whether both versions are small layers of literal values, and the later one has a value
   * for every key of the earlier one. Fast enough for an event loop.
   */
  public boolean changesOnlyValues(ParsedItemCache.Reader inline) {
    if (before == null || after == null || !keepsKind() || !isStructured()) {
      return false;
    }
    try {
      ParsedItem parsed = inline.read(item, after);
      return isLiteral(parsed)
          && !Content.of(after).contains(TextCipher.MARKER)
          && keepsValues(inline.read(item, before), parsed);
    } catch (ParsedItemCache.NeedsWorkerException large) {
      return false;
    }
  }

  /**
   * Returns whether each section keeps its condition and its keys, selects no other layer, and gets
   * no empty value.
   */
  public static boolean keepsValues(ParsedItem before, ParsedItem after) {
    return before.error() == null
        && before.sections().stream()
            .allMatch(old ->
                Outline.hasOnlyValues(old)
                    && after.sections().stream().anyMatch(next -> keepsKeys(old, next)))
        && after.sections().stream().noneMatch(next -> addsEmptyValue(before, next));
  }

  private static boolean keepsKeys(Section before, Section after) {
    return after.condition().equals(before.condition())
        && after.properties().keySet().containsAll(before.properties().keySet());
  }

  private static boolean addsEmptyValue(ParsedItem before, Section after) {
    Map<String, Property> earlier = before.propertiesUnder(after.condition());
    return after.properties().entrySet().stream()
        .anyMatch(entry -> turnsEmpty(earlier.get(entry.getKey()), entry.getValue()));
  }

  private static boolean turnsEmpty(@Nullable Property before, Property after) {
    return after.value().isEmpty() && (before == null || !before.value().isEmpty());
  }

  /** Returns whether a layer is small, and has neither references nor keys that select layers. */
  public static boolean isLiteral(ParsedItem layer) {
    return layer.error() == null
        && layer.size().references() == 0
        && !layer.size().isLarge()
        && layer.sections().stream().allMatch(Outline::hasOnlyValues);
  }

  /** Returns whether a plain item stays one, with the type and the labels that select it. */
  public boolean keepsKind() {
    return before != null
        && after != null
        && !ItemMetadata.isSecret(before.attributes())
        && !ItemMetadata.isSecret(after.attributes())
        && Configs.contentType(before).equals(Configs.contentType(after))
        && ItemMetadata.of(before.attributes())
            .labels()
            .equals(ItemMetadata.of(after.attributes()).labels());
  }

  /** Returns whether the later version has keys. */
  public boolean isStructured() {
    return after != null && Content.of(after).format(item).isStructured();
  }
}
