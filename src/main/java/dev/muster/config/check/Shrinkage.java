package dev.muster.config.check;

import dev.muster.config.application.Outline;
import dev.muster.config.application.RevealedEnvFiles;
import dev.muster.config.application.process.EnvFileReaders;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.ConfigSize;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.effective.parse.Section;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.format.Property;
import dev.muster.format.Property.ValueKind;
import dev.muster.store.core.Node;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What an edit removes from its own item.
 *
 * @param removed the keys that no section has any more
 * @param emptied the keys that have become empty, or are new and have no value. In YAML, that
 *     happens to an unquoted value that starts with an ampersand or a hash
 * @param conditions the new condition, such as a profile, of each key that has got one
 * @param isOpaque whether it deletes or empties an item whose keys cannot be named
 */
record Shrinkage(
    List<String> removed, List<String> emptied, Map<String, String> conditions, boolean isOpaque) {
  private static final Shrinkage OPAQUE = new Shrinkage(List.of(), List.of(), Map.of(), true);
  private static final ParsedItem NO_KEYS = new ParsedItem(List.of(), null, ConfigSize.NONE);

  /** Returns null if no reader can lose anything. */
  static @Nullable Shrinkage of(ChangeImpact impact, Preview.Edit edit, RevealedEnvFiles revealed) {
    Node node = Configs.find(impact.state, impact.namespace, edit.item());
    Shrinkage found = of(node, edit);
    return found == null
            && node != null
            && EnvFileReaders.isEnvFile(impact.state, impact.namespace, edit.item())
        ? ofEnvFile(node, edit, revealed)
        : found;
  }

  /** The node is null for a new item, whose empty values may override those of other layers. */
  private static @Nullable Shrinkage of(@Nullable Node node, Preview.Edit edit) {
    String item = edit.item();
    Content next = edit.content();
    boolean isCleared = next == null || next.data().isEmpty();
    if ((node != null && !hasKeys(item, Content.of(node))) || edit.writesSecret()) {
      return isCleared && node != null && !node.data().isEmpty() ? OPAQUE : null;
    }
    ParsedItem before = node == null ? NO_KEYS : ParsedItemCache.SHARED.peekOrParse(item, node);
    ParsedItem after =
        next != null && hasKeys(item, next) ? ParsedItemCache.SHARED.parse(item, next) : NO_KEYS;
    if (isCleared && before.error() != null) {
      return OPAQUE;
    }
    return keepsValues(before, after) ? null : between(before, after);
  }

  /**
   * Compares two versions of a {@code .env} file. Returns null after a syntax error, or for a
   * secret that has not been revealed.
   */
  private static @Nullable Shrinkage ofEnvFile(
      Node node, Preview.Edit edit, RevealedEnvFiles revealed) {
    ParsedItem before = revealed.before().get(edit.item());
    ParsedItem after = revealed.after().get(edit.item());
    if (before == null || after == null) {
      Content next = edit.content();
      if (next == null || Content.of(node).isEncrypted() || edit.writesSecret()) {
        return null;
      }
      before = ParsedItem.ofEnvFile(Content.of(node));
      after = ParsedItem.ofEnvFile(next);
    }
    return after.error() == null ? between(before, after) : null;
  }

  private static Shrinkage between(ParsedItem before, ParsedItem after) {
    Set<String> removed = new TreeSet<>();
    before.forEach((key, property) -> removed.add(key));
    Set<String> emptied = new TreeSet<>();
    Map<String, String> conditions = new HashMap<>();
    for (Section section : after.sections()) {
      String condition = section.condition();
      Map<String, Property> earlier = before.propertiesUnder(condition);
      section
          .properties()
          .forEach((key, property) -> {
            removed.remove(key);
            Property old = earlier.get(key);
            if (old == null ? property.kind() == ValueKind.NULL : turnsEmpty(old, property)) {
              emptied.add(key);
            }
            if (old == null && !condition.isEmpty()) {
              conditions.putIfAbsent(key, condition);
            }
          });
    }
    return new Shrinkage(List.copyOf(removed), List.copyOf(emptied), conditions, false);
  }

  /**
   * Returns whether each section keeps its condition and its keys, selects no other layer, and gets
   * no empty value.
   */
  static boolean keepsValues(ParsedItem before, ParsedItem after) {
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

  private static boolean hasKeys(String item, Content content) {
    return !content.isEncrypted() && content.format(item).isStructured();
  }
}
