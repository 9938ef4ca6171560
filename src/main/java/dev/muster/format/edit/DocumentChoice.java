package dev.muster.format.edit;

import dev.muster.format.FormatException;
import dev.muster.format.KeySpelling;
import dev.muster.format.ParseStrings;
import dev.muster.format.SourceText;
import dev.muster.format.Span;
import dev.muster.format.parse.Document;
import dev.muster.format.parse.DocumentName;
import dev.muster.format.parse.Documents;
import dev.muster.format.parse.Documents.Flattened;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Says which document of a file a read or an edit means.
 *
 * @param name the {@link DocumentName}; null if not given
 * @param line a line of the document; null if not given. It means the same document only in the
 *     text that the caller has seen, so an edit must also require that text.
 */
public record DocumentChoice(@Nullable String name, @Nullable Integer line) {
  /** Leaves the choice to the file, in which only one document may fit. */
  public static final DocumentChoice ANY = new DocumentChoice(null, null);

  private static final int LISTED_MAX = 20;

  public static DocumentChoice named(String name) {
    return new DocumentChoice(name, null);
  }

  /**
   * Returns the chosen document.
   *
   * @throws FormatException if none fits, or several do
   */
  public Document in(Documents documents) {
    if (name == null && documents.all().size() == 1) {
      return documents.all().get(0);
    }
    List<Flattened> candidates = candidates(documents);
    if (candidates.size() > 1) {
      throw ambiguous("The item has several documents", candidates);
    }
    return candidates.get(0).document();
  }

  /**
   * Returns the document in which to look for a key. If several fit, it is the one that defines the
   * key.
   *
   * @return empty if several documents fit and none defines the key
   * @throws FormatException if none fits, or several define the key
   */
  public Optional<Document> forKey(Documents documents, String key) {
    if (documents.all().size() == 1) {
      return Optional.of(in(documents));
    }
    List<Flattened> candidates = candidates(documents);
    if (candidates.size() > 1) {
      candidates = defining(candidates, key);
    }
    if (candidates.size() > 1) {
      throw ambiguous(
          "Key '" + ParseStrings.shorten(key) + "' is defined in several documents", candidates);
    }
    return candidates.stream().findFirst().map(Flattened::document);
  }

  /** Returns the documents that have a key or, if none has, another {@link KeySpelling} of it. */
  private static List<Flattened> defining(List<Flattened> documents, String key) {
    List<Flattened> exact =
        documents.stream().filter(each -> each.properties().containsKey(key)).toList();
    return exact.isEmpty()
        ? documents.stream()
            .filter(each -> KeySpelling.find(each.properties().keySet(), key).isPresent())
            .toList()
        : exact;
  }

  private List<Flattened> candidates(Documents documents) {
    List<Flattened> all = documents.flatten();
    if (name != null) {
      String wanted = DocumentName.normalize(name);
      return requireAny(
          all.stream().filter(each -> each.name().equals(wanted)).toList(),
          "The item has no document '" + ParseStrings.shorten(wanted) + "'.",
          all);
    }
    if (line != null) {
      int wanted = line;
      SourceText source = new SourceText(all.get(0).document().text());
      return requireAny(
          all.stream().filter(each -> contains(each.document(), wanted, source)).toList(),
          "Line " + wanted + " is not inside a document.",
          all);
    }
    return all;
  }

  private static boolean contains(Document document, int line, SourceText source) {
    Span span = document.root().span();
    return span.line() <= line && line <= source.lineOf(span.end() - 1);
  }

  private static List<Flattened> requireAny(
      List<Flattened> matches, String failure, List<Flattened> all) {
    if (matches.isEmpty()) {
      throw new FormatException(failure + " Its documents are " + describe(all) + ".");
    }
    return matches;
  }

  private static FormatException ambiguous(String subject, List<Flattened> choices) {
    boolean haveOwnNames =
        choices.stream().map(Flattened::name).distinct().count() == choices.size();
    return new FormatException(
        choices.get(1).document().root().span(),
        "%s: %s. %s"
            .formatted(
                subject,
                describe(choices),
                haveOwnNames
                    ? "Name one with 'document'."
                    : "Their profiles do not tell them apart. Edit the whole file, or select one with 'line'."));
  }

  private static String describe(List<Flattened> documents) {
    return documents.stream()
        .limit(LISTED_MAX)
        .map(each ->
            "'%s' (line %s)"
                .formatted(ParseStrings.shorten(each.name()), each.document().root().span().line()))
        .collect(Collectors.joining(", ", "", documents.size() > LISTED_MAX ? " and more" : ""));
  }
}
