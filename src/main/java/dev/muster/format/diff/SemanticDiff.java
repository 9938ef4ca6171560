package dev.muster.format.diff;

import dev.muster.format.Format;
import dev.muster.format.Property;
import dev.muster.format.parse.DocumentName;
import dev.muster.format.parse.Documents;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Compares two files property by property, ignoring format, comments and order. */
public final class SemanticDiff {
  public enum KeyChangeKind {
    ADDED,
    REMOVED,
    CHANGED
  }

  /**
   * A key that differs.
   *
   * @param document the name of its document
   * @param before null if the key was added
   * @param after null if the key was removed
   */
  public record KeyChange(
      String document,
      String key,
      KeyChangeKind kind,
      @Nullable Property before,
      @Nullable Property after) {}

  /**
   * Returns removed and changed keys in the old file's order, then added keys in the new file's
   * order. A change of type counts: {@code "1"} differs from {@code 1}. If either format has only
   * strings, only the values are compared.
   *
   * <p>Documents are paired by activation condition and then by order, so adding a profile's
   * document does not shift the others. A key is reported once for each document it changed in.
   */
  public static List<KeyChange> between(Documents before, Documents after) {
    return compare(before, after, false);
  }

  /** Like {@link #between}, for people to read: it leaves out the {@link MovedEntries}. */
  public static List<KeyChange> edits(Documents before, Documents after) {
    return compare(before, after, true);
  }

  private static List<KeyChange> compare(Documents before, Documents after, boolean skipsMoves) {
    boolean typed = isTyped(before.format()) && isTyped(after.format());
    boolean byCondition = before.all().size() > 1 || after.all().size() > 1;
    Map<DocumentKey, Property> oldProperties = properties(before, byCondition);
    Map<DocumentKey, Property> newProperties = properties(after, byCondition);
    String single = byCondition ? "" : DocumentName.of(newProperties.values());
    Function<DocumentKey, String> document = key -> byCondition ? key.condition().text() : single;
    if (skipsMoves) {
      removeMoved(oldProperties, newProperties);
    }
    List<KeyChange> changes = new ArrayList<>();
    oldProperties.forEach((key, old) -> {
      Property current = newProperties.get(key);
      if (current == null) {
        changes.add(
            new KeyChange(document.apply(key), key.name(), KeyChangeKind.REMOVED, old, null));
      } else if (typed ? !old.hasSameValue(current) : !old.value().equals(current.value())) {
        changes.add(
            new KeyChange(document.apply(key), key.name(), KeyChangeKind.CHANGED, old, current));
      }
    });
    newProperties.forEach((key, current) -> {
      if (!oldProperties.containsKey(key)) {
        changes.add(
            new KeyChange(document.apply(key), key.name(), KeyChangeKind.ADDED, null, current));
      }
    });
    return List.copyOf(changes);
  }

  private record DocumentKey(Documents.Condition condition, String name) {}

  private static Map<DocumentKey, Property> properties(Documents documents, boolean byCondition) {
    Map<DocumentKey, Property> all = new LinkedHashMap<>();
    documents
        .byCondition(byCondition)
        .forEach((condition, document) ->
            document
                .properties()
                .forEach((key, property) -> all.put(new DocumentKey(condition, key), property)));
    return all;
  }

  private static void removeMoved(
      Map<DocumentKey, Property> before, Map<DocumentKey, Property> after) {
    var newValues = values(after);
    values(before)
        .forEach((condition, old) -> {
          var moved = MovedEntries.between(old, newValues.getOrDefault(condition, Map.of()));
          moved.before().forEach(name -> before.remove(new DocumentKey(condition, name)));
          moved.after().forEach(name -> after.remove(new DocumentKey(condition, name)));
        });
  }

  private static Map<Documents.Condition, Map<String, String>> values(
      Map<DocumentKey, Property> properties) {
    return properties.entrySet().stream()
        .collect(
            Collectors.groupingBy(
                each -> each.getKey().condition(),
                Collectors.toMap(each -> each.getKey().name(), each -> each.getValue().value())));
  }

  private static boolean isTyped(Format format) {
    return format != Format.PROPERTIES && format != Format.XML;
  }

  private SemanticDiff() {}
}
