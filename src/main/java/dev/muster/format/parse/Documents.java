package dev.muster.format.parse;

import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.FormatLimits;
import dev.muster.format.ParseStrings;
import dev.muster.format.Problem;
import dev.muster.format.Property;
import dev.muster.format.SourceText;
import dev.muster.format.Span;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The documents of one file. There is at least one: an empty file is an empty mapping. */
public final class Documents {
  /** Passed instead of a line number when the caller has not selected a document. */
  public static final int NO_LINE = 0;

  private static final int LINES_LISTED_MAX = 20;

  private static final Pattern ACTIVATION_KEY =
      Pattern.compile("(?i)spring\\.(config\\.activate\\..+|profiles(\\[\\d+])?)");

  /** A document and its properties. */
  public record Flattened(Document document, Map<String, Property> properties) {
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

  /**
   * Returns the only document, or the one that contains the line.
   *
   * @throws FormatException if there are several and none contains the line
   */
  public Document at(int line) {
    if (all.size() == 1) {
      return all.get(0);
    }
    SourceText source = new SourceText(all.get(0).text());
    for (Document document : all) {
      Span span = document.root().span();
      if (span.line() <= line && line <= source.lineOf(span.end() - 1)) {
        return document;
      }
    }
    throw ambiguous(
        (line == NO_LINE ? "" : "Line " + line + " is not inside a document. ")
            + "The item has documents starting",
        all,
        document -> document.root().span().line());
  }

  /**
   * Returns the document in which to look for a key: the one {@link #at} the line or, without a
   * line, the one that defines the key.
   *
   * @return empty if there are several documents and none defines the key
   * @throws FormatException if the choice is ambiguous
   */
  public Optional<Document> forKey(String key, int line) {
    if (all.size() == 1 || line != NO_LINE) {
      return Optional.of(at(line));
    }
    List<Property> definitions =
        flatten().stream()
            .flatMap(document -> Optional.ofNullable(document.properties().get(key)).stream())
            .toList();
    if (definitions.size() > 1) {
      throw ambiguous(
          "Key '" + ParseStrings.shorten(key) + "' is defined in several documents,",
          definitions,
          Property::line);
    }
    return definitions.stream().findFirst().map(property -> at(property.line()));
  }

  private static <T> FormatException ambiguous(
      String subject, List<T> choices, ToIntFunction<T> line) {
    String lines =
        choices.stream()
            .limit(LINES_LISTED_MAX)
            .map(choice -> String.valueOf(line.applyAsInt(choice)))
            .collect(
                Collectors.joining(", ", "", choices.size() > LINES_LISTED_MAX ? " and more" : ""));
    return new FormatException(
        new Problem(
            line.applyAsInt(choices.get(1)),
            0,
            subject + " on lines " + lines + ". Select one with the 'line' parameter."));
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
      String text = hasSeveral ? String.join(",", document.condition()) : "";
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
