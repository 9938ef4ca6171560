package dev.muster.format.edit;

import dev.muster.format.FormatException;
import dev.muster.format.KeySpelling;
import dev.muster.format.ParseStrings;
import dev.muster.format.parse.Document;
import dev.muster.format.parse.Documents;
import dev.muster.format.parse.PropertyView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Sets or removes one property in one document of a file. A value goes to the document's own {@link
 * KeySpelling} of the key. A removal needs the exact key, so that repeating it removes no other.
 *
 * @param value null to remove the property
 */
public record ValueEdit(String key, @Nullable String value, DocumentChoice document) {
  /**
   * Applies edits to a file. Each chooses its document in the original text, so that no edit can
   * redirect another.
   *
   * @return the whole new text, or empty if a property to remove does not exist
   * @throws FormatException if a document is missing or ambiguous, or an edit is not possible
   */
  public static Optional<String> applyAll(Documents original, List<ValueEdit> edits) {
    NavigableMap<Integer, List<ValueEdit>> byDocument = new TreeMap<>();
    for (ValueEdit edit : edits) {
      Optional<Document> found = edit.document.forKey(original, edit.key);
      if (found.isEmpty() && edit.value == null) {
        return Optional.empty();
      }
      int index = found.orElseGet(() -> edit.document.in(original)).index();
      byDocument.computeIfAbsent(index, first -> new ArrayList<>()).add(edit);
    }

    // Last document first: one that becomes empty disappears, which shifts the later indexes.
    Documents current = original;
    for (var group : byDocument.descendingMap().entrySet()) {
      int count = current.all().size();
      for (ValueEdit edit : group.getValue()) {
        if (current.all().size() < count) {
          throw new FormatException(
              "An edit removes the last key of a document that a later one needs. Reverse their order.");
        }
        Optional<String> text = edit.applyTo(current.all().get(group.getKey()));
        if (text.isEmpty()) {
          return text;
        }
        current = Documents.parse(original.format(), text.get().getBytes(StandardCharsets.UTF_8));
      }
    }
    return Optional.of(current.all().get(0).text());
  }

  private Optional<String> applyTo(Document target) {
    return value == null
        ? SingleProperty.remove(target, key)
        : Optional.of(SingleProperty.set(target, spellingIn(target), value));
  }

  /** Returns the key to set. Fails if it is unclear whether an existing key is meant. */
  private String spellingIn(Document target) {
    Set<String> keys = PropertyView.of(target).keySet();
    Optional<String> existing = KeySpelling.find(keys, key);
    if (existing.isPresent()) {
      return existing.get();
    }
    List<String> alike = KeySpelling.alike(keys, key);
    if (!alike.isEmpty()) {
      throw new FormatException(
          "The item has '%s', which Spring reads as the same key as '%s'. Set that key, or publish the whole file to have both."
              .formatted(ParseStrings.shorten(alike.getFirst()), ParseStrings.shorten(key)));
    }
    return key;
  }
}
