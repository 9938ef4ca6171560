package dev.muster.config.transfer.archive;

import dev.muster.config.item.Content;
import dev.muster.file.TextFiles;
import dev.muster.format.Format;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Infers the content type of an imported file. */
public final class ContentTypes {
  private ContentTypes() {}

  /**
   * Infers the type from the name. Otherwise, valid UTF-8 without NUL bytes is text and the rest is
   * binary.
   */
  public static String of(String name, byte[] content) {
    return Content.inferType(name).orElseGet(() -> ofContent(content).contentType());
  }

  /**
   * Removes the charset that a text had before it was edited, if its editor has saved it in another
   * one: the new bytes are UTF-8 with another meaning, or are not valid in the earlier charset.
   */
  static Content withoutOutdatedCharset(Content edited) {
    if (!Format.ofContentType(edited.type()).isText()) {
      return edited;
    }
    Content undeclared = edited.withCharset(null);
    boolean isUtf16 = TextFiles.isUtf16(edited.data().array());
    boolean wasUtf16 = edited.type().toLowerCase(Locale.ROOT).contains("utf-16");
    String asDeclared = edited.text();
    String asUtf8 = undeclared.text();
    boolean isOutdated =
        asDeclared == null || (isUtf16 ? !wasUtf16 : asUtf8 != null && !asUtf8.equals(asDeclared));
    return isOutdated ? undeclared : edited;
  }

  private static Format ofContent(byte[] content) {
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(content)).toString();
      return text.indexOf(0) < 0 ? Format.TEXT : Format.BINARY;
    } catch (CharacterCodingException e) {
      return Format.BINARY;
    }
  }
}
