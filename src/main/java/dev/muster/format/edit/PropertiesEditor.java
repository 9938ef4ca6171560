package dev.muster.format.edit;

import dev.muster.format.FormatException;
import dev.muster.format.SourceText;
import dev.muster.format.parse.Document;
import dev.muster.format.parse.PropertiesReader;
import dev.muster.format.parse.PropertiesReader.Entry;
import java.util.List;
import java.util.Optional;

/**
 * Sets or removes one key of a properties file and leaves all other bytes unchanged.
 *
 * <p>If all keys and values are written in ASCII, so are new ones. The file's reader may be Java's
 * {@code Properties}, which takes any other byte for ISO-8859-1.
 */
final class PropertiesEditor {
  static String set(Document document, String key, String value) {
    String text = document.text();
    SourceText source = new SourceText(text);
    List<List<Entry>> documents = PropertiesReader.allEntries(source);
    boolean ascii =
        documents.stream()
            .flatMap(List::stream)
            .allMatch(each -> isAscii(text.substring(each.keySpan().start(), each.valueEnd())));
    List<Entry> definitions = definitions(documents, document, key);
    if (definitions.isEmpty()) {
      String line = ascii ? toAscii(line(key, value)) : line(key, value);
      // The end of the file may belong to another document.
      int end = source.nextLineStart(document.root().span().end());
      return text.indexOf("---", end) < 0
          ? appendLine(source, line)
          : text.substring(0, end) + line + source.lineTerminator() + text.substring(end);
    }
    Entry entry = definitions.get(definitions.size() - 1);
    if (entry.value().equals(value)) {
      return text;
    }
    String separator = entry.bare() ? "=" : "";
    boolean afterWhitespace = !entry.separated() && !entry.bare();
    String escaped = escapeValue(value, afterWhitespace);
    return text.substring(0, entry.valueStart())
        + separator
        + (ascii ? toAscii(escaped) : escaped)
        + text.substring(entry.valueEnd());
  }

  /** Removes every definition of the key in the document. Returns empty if there is none. */
  static Optional<String> remove(Document document, String key) {
    String text = document.text();
    SourceText source = new SourceText(text);
    List<List<Entry>> documents = PropertiesReader.allEntries(source);
    List<Entry> removed = definitions(documents, document, key);
    if (removed.isEmpty()) {
      return Optional.empty();
    }
    boolean emptiesDocument = removed.size() == documents.get(document.index()).size();
    int remaining = documents.size() - (emptiesDocument ? 1 : 0);
    // A comment that ends up next to a separator disables it. A blank line may keep them apart.
    for (boolean leavesBlankLine : List.of(false, true)) {
      StringBuilder prefix = new StringBuilder();
      int from = 0;
      for (Entry entry : removed) {
        prefix.append(text, from, source.lineStart(entry.keySpan().line()));
        from = leavesBlankLine ? entry.valueEnd() : source.nextLineStart(entry.valueEnd());
      }
      String edited = prefix + text.substring(from);
      if (PropertiesReader.countDocuments(new SourceText(edited)) == remaining) {
        return Optional.of(edited);
      }
    }
    throw new FormatException(
        "Removing this key would put a comment after a document separator and join two documents. Publish the whole file instead.");
  }

  private static List<Entry> definitions(
      List<List<Entry>> documents, Document document, String key) {
    return documents.isEmpty()
        ? List.of()
        : documents.get(document.index()).stream()
            .filter(entry -> entry.key().equals(key))
            .toList();
  }

  /** Formats a property as a line without a terminator. */
  static String line(String key, String value) {
    return escapeKey(key) + "=" + escapeValue(value, false);
  }

  private static String appendLine(SourceText source, String line) {
    String text = source.text();
    String terminator = source.lineTerminator();
    String end = text.isEmpty() || text.endsWith("\n") || text.endsWith("\r") ? "" : terminator;
    int lineEnd = source.lineEnd(source.lineStart(source.lineOf(Math.max(0, text.length() - 1))));
    int backslashes = lineEnd;
    while (backslashes > 0 && text.charAt(backslashes - 1) == '\\') {
      backslashes--;
    }
    if ((lineEnd - backslashes) % 2 == 1) {
      end += terminator; // A blank line ends the last line's continuation.
    }
    return text + end + line + terminator;
  }

  static boolean isAscii(String text) {
    return text.chars().allMatch(c -> c < 0x80);
  }

  /** Replaces the chars outside ASCII by Unicode escapes. */
  static String toAscii(String text) {
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < 0x80) {
        out.append(c);
      } else {
        escape(out, c, true);
      }
    }
    return out.toString();
  }

  private static String escapeKey(String key) {
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < key.length(); i++) {
      char c = key.charAt(i);
      if (c == ' ' || c == ':' || c == '=' || (i == 0 && (c == '#' || c == '!'))) {
        out.append('\\').append(c);
      } else {
        escape(out, c, false);
      }
    }
    return out.toString();
  }

  /**
   * Escapes a value. If only whitespace separates it from its key, a leading {@code =} or {@code :}
   * must be escaped too.
   */
  private static String escapeValue(String value, boolean afterWhitespace) {
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      if (i == 0 && (c == ' ' || (afterWhitespace && (c == '=' || c == ':')))) {
        out.append('\\').append(c);
      } else {
        escape(out, c, false);
      }
    }
    return out.toString();
  }

  /**
   * Appends a char with the escapes that keys and values share.
   *
   * @param ascii whether to also escape non-ASCII chars
   */
  static void escape(StringBuilder out, char c, boolean ascii) {
    switch (c) {
      case '\\' -> out.append("\\\\");
      case '\n' -> out.append("\\n");
      case '\r' -> out.append("\\r");
      case '\t' -> out.append("\\t");
      case '\f' -> out.append("\\f");
      default -> {
        if (c < ' ' || c == 0x7F || c == '\uFEFF' || (ascii && c > '~')) {
          out.append(String.format("\\u%04X", (int) c));
        } else {
          out.append(c);
        }
      }
    }
  }

  private PropertiesEditor() {}
}
