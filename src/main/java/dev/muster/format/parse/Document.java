package dev.muster.format.parse;

import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.SourceText;
import dev.muster.format.Value;
import dev.muster.format.Value.Mapping;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * One parsed document of a file. YAML and properties files can have several.
 *
 * @param text the whole file without its byte order mark; spans are relative to it
 * @param index the position among the file's non-empty documents, from 0
 * @param root a mapping, except in YAML and JSON, which allow any value
 */
public record Document(Format format, String text, int index, Value root) {
  /**
   * Parses the non-empty documents of a UTF-8 file, skipping a leading byte order mark.
   *
   * @throws FormatException if the file is malformed, exceeds a limit or is not structured
   */
  public static List<Document> parseAll(Format format, byte[] content) {
    SourceText source = decode(format, content);
    return source.isBlank() ? List.of() : parseAll(format, source);
  }

  /**
   * Parses a file with at most one document. Empty YAML or properties yield an empty mapping.
   *
   * @throws FormatException as {@link #parseAll}, or if there are several documents
   */
  public static Document parse(Format format, byte[] content) {
    SourceText source = decode(format, content);
    List<Document> documents = parseAll(format, source);
    if (documents.size() > 1) {
      throw new FormatException(
          documents.get(1).root().span(),
          "Expected one document, but found " + documents.size() + ".");
    }
    return documents.isEmpty() ? empty(format, source) : documents.get(0);
  }

  /**
   * Returns whether YAML aliases or HOCON substitutions could expand the content. This is a quick
   * scan that allows false positives.
   */
  public static boolean mayExpand(Format format, byte[] content) {
    return switch (format) {
      case YAML -> contains(content, '*');
      case HOCON -> contains(content, '$');
      case PROPERTIES, JSON, TOML, XML, TEXT, BINARY -> false;
    };
  }

  private static boolean contains(byte[] content, char c) {
    for (byte b : content) {
      if (b == c) {
        return true;
      }
    }
    return false;
  }

  public static Document parse(Format format, String text) {
    return parse(format, text.getBytes(StandardCharsets.UTF_8));
  }

  public static List<Document> parseAll(Format format, String text) {
    return parseAll(format, text.getBytes(StandardCharsets.UTF_8));
  }

  static List<Document> parseAll(Format format, SourceText source) {
    List<Value> roots =
        ParseLimit.call(
            source,
            () ->
                switch (format) {
                  case PROPERTIES -> PropertiesReader.read(source);
                  case YAML -> YamlReader.read(source);
                  case JSON -> List.of(JsonReader.read(source));
                  case TOML -> List.of(TomlReader.read(source));
                  case XML -> List.of(XmlReader.read(source));
                  case HOCON -> List.of(HoconReader.read(source));
                  case TEXT, BINARY -> throw new IllegalArgumentException(format.toString());
                });
    return IntStream.range(0, roots.size())
        .mapToObj(i -> new Document(format, source.text(), i, roots.get(i)))
        .toList();
  }

  /** Returns an empty mapping at the end of a file that has no documents. */
  static Document empty(Format format, SourceText source) {
    int end = source.text().length();
    return new Document(
        format, source.text(), 0, new Mapping(Map.of(), false, source.span(end, end)));
  }

  private static SourceText decode(Format format, byte[] content) {
    if (!format.isStructured()) {
      throw new FormatException("Content of type " + format.contentType() + " has no properties.");
    }
    return SourceText.decode(content);
  }
}
