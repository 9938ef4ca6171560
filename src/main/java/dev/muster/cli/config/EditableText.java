package dev.muster.cli.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.cli.api.CliException;
import dev.muster.format.FormatException;
import dev.muster.format.TextEncoding;
import java.nio.charset.Charset;
import java.util.regex.Pattern;

/**
 * Converts between an item's bytes and the text that an editor gets. The item keeps its charset,
 * its byte order mark and its line ends, whatever the editor does to them.
 */
final class EditableText {
  private static final Pattern BARE_LF = Pattern.compile("(?<!\r)\n");

  private final String type;
  private final byte[] original;
  private final Charset charset;
  private final String text;

  /** Fails if the content is not text, or would not survive the conversion. */
  EditableText(String item, String type, byte[] original) {
    this.type = type;
    this.original = original;
    try {
      charset = TextEncoding.charset(type, original);
      text = TextEncoding.withoutBom(TextEncoding.decode(original, charset));
    } catch (FormatException binary) {
      throw notText(item);
    }
    if (text.indexOf('\0') >= 0) {
      throw notText(item);
    }
    TextEncoding.encodeLike(original, charset, text);
  }

  private static CliException notText(String item) {
    return new CliException(item + " is not text. Replace it with 'config put'.");
  }

  String text() {
    return text;
  }

  /** Returns the type to write. The server would convert UTF-16 that is not declared. */
  String type() {
    return charset.equals(UTF_8) || TextEncoding.declaredName(type) != null
        ? type
        : TextEncoding.withCharset(type, charset.name());
  }

  boolean isChangedBy(String edited) {
    return !withOriginalLineEnds(edited).equals(text);
  }

  /** Returns the item's new content. Fails if its charset lacks one of the characters. */
  byte[] encode(String edited) {
    return TextEncoding.encodeLike(original, charset, withOriginalLineEnds(edited));
  }

  /**
   * Editors such as vim end the last line when they save, which would change a password. That line
   * end stays only if the item has one. An item with both kinds of line ends, or with none, takes
   * the kind that the editor has saved.
   */
  private String withOriginalLineEnds(String saved) {
    String edited = text.endsWith("\n") ? saved : saved.replaceFirst("\r?\n\\z", "");
    boolean hasCrLf = text.contains("\r\n");
    if (hasCrLf == BARE_LF.matcher(text).find()) {
      return edited;
    }
    return hasCrLf ? BARE_LF.matcher(edited).replaceAll("\r\n") : edited.replace("\r\n", "\n");
  }
}
