package dev.muster.format.parse;

import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.FormatLimits;
import dev.muster.format.Property;
import dev.muster.format.SourceText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The documents of one file. There is at least one: an empty file is an empty mapping. */
public final class Documents {
  private static final Pattern ACTIVATION_KEY =
      Pattern.compile("(?i)spring\\.(config\\.activate\\..+|profiles(\\[\\d+])?)");

  /** A document and its properties. */
  public record Flattened(Document document, Map<String, Property> properties) {
    /** Returns its {@link DocumentName}. */
    public String name() {
      return DocumentName.of(properties.values());
    }

    /** Returns the values of Spring's activation keys; empty if the document always applies. */
    public List<String> condition() {
      return properties.values().stream()
          .filter(property -> ACTIVATION_KEY.matcher(property.key()).matches())
          .map(Property::value)
          .filter(value -> !value.isBlank())
          .toList();
    }
  }

  private final List<Document> all;

  private Documents(List<Document> all) {
    this.all = all;
  }

  /** Parses a file as {@link Document#parseAll(Format, byte[])} does. */
  public static Documents parse(Format format, byte[] content) {
    List<Document> all = Document.parseAll(format, content);
    if (!all.isEmpty()) {
      return new Documents(all);
    }
    // JSON needs braces before a member can be added.
    return new Documents(
        List.of(
            format == Format.JSON
                ? Document.parse(format, "{}\n")
                : Document.empty(format, SourceText.decode(content))));
  }

  public Format format() {
    return all.get(0).format();
  }

  public List<Document> all() {
    return all;
  }

  /** Identifies a document by its activation condition and its position among those with it. */
  public record Condition(String text, int occurrence) {}

  /**
   * Flattens the documents, in order, by a key that matches them with those of another file.
   *
   * @param hasSeveral whether either file has several documents; single ones always match
   */
  public Map<Condition, Flattened> byCondition(boolean hasSeveral) {
    Map<Condition, Flattened> documents = new LinkedHashMap<>();
    Map<String, Integer> occurrences = new HashMap<>();
    for (Flattened document : flatten()) {
      String text = hasSeveral ? document.name() : "";
      documents.put(new Condition(text, occurrences.merge(text, 1, Integer::sum)), document);
    }
    return documents;
  }

  /** Flattens every document, applying the limit on key length to the file as a whole. */
  public List<Flattened> flatten() {
    List<Flattened> flattened = new ArrayList<>();
    long keyChars = 0;
    for (Document document : all) {
      Map<String, Property> properties = PropertyView.of(document);
      keyChars += properties.keySet().stream().mapToLong(String::length).sum();
      if (keyChars > FormatLimits.KEY_CHARS_MAX) {
        throw new FormatException(
            "The keys exceed " + FormatLimits.KEY_CHARS_MAX + " characters in total.");
      }
      flattened.add(new Flattened(document, properties));
    }
    return flattened;
  }
}
