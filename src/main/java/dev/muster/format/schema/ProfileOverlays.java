package dev.muster.format.schema;

import dev.muster.format.FormatException;
import dev.muster.format.FormatLimits;
import dev.muster.format.Value;
import dev.muster.format.Value.Mapping;
import dev.muster.format.Value.Member;
import dev.muster.format.Values;
import dev.muster.format.parse.Document;
import dev.muster.format.parse.Documents;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Combines a file's documents for schema validation. A profile's document holds only overrides, so
 * on its own it would lack the keys that a schema requires.
 */
final class ProfileOverlays {
  /** Returns, for each activation condition, its documents merged with the unconditional ones. */
  static List<Value> of(Documents documents) {
    List<Document> all = documents.all();
    if (all.size() == 1) {
      return List.of(all.get(0).root());
    }
    if (all.size() > FormatLimits.SCHEMA_DOCUMENTS_MAX) {
      throw new FormatException(
          "An item with a schema can have at most "
              + FormatLimits.SCHEMA_DOCUMENTS_MAX
              + " documents.");
    }
    List<List<String>> conditions =
        documents.flatten().stream().map(Documents.Flattened::condition).toList();
    List<Value> overlays = new ArrayList<>();
    for (List<String> active : conditions.stream().distinct().toList()) {
      all.stream()
          .filter(document -> List.of(List.of(), active).contains(conditions.get(document.index())))
          .map(Document::root)
          .reduce(ProfileOverlays::merge)
          .ifPresent(overlays::add);
    }
    return Collections.unmodifiableList(overlays);
  }

  private static Value merge(Value lower, Value upper) {
    if (!(lower instanceof Mapping defaults)) {
      return upper;
    }
    if (!(upper instanceof Mapping overrides)) {
      return Values.isNull(upper) ? lower : upper; // An empty section overrides nothing.
    }
    Map<String, Member> members = new LinkedHashMap<>(defaults.members());
    overrides
        .members()
        .forEach((name, member) ->
            members.merge(
                name,
                member,
                (old, override) ->
                    new Member(override.name(), merge(old.value(), override.value()))));
    return new Mapping(members, false, overrides.span());
  }

  private ProfileOverlays() {}
}
