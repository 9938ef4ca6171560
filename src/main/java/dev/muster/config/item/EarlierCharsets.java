package dev.muster.config.item;

import dev.muster.format.Format;
import dev.muster.format.parse.Syntax;
import dev.muster.store.core.Bytes;

/**
 * Declares the charset in which releases up to 0.9.0 read an item that is not valid UTF-8, so that
 * it keeps its values. The upgrade and the restore of an earlier backup use it.
 *
 * <p>Those releases read a properties file without a charset as ISO-8859-1 for Spring clients, even
 * if an import had stored it as opaque because it is not valid UTF-8. They also parsed an item of
 * the default type in its declared charset, but searched and compared it as UTF-8.
 */
public final class EarlierCharsets {
  private EarlierCharsets() {}

  /** Returns false if the name and the type show that {@link #declare} changes nothing. */
  public static boolean mayApply(String item, Content content) {
    if (content.declaredCharset() != null) {
      return content.type().startsWith(Content.TYPE_DEFAULT) && content.format(item).isStructured();
    }
    // A write has validated a secret that is not opaque, so that need not be decrypted.
    return content.isOpaque()
        ? Format.ofName(item).orElse(Format.BINARY) == Format.PROPERTIES
        : content.format(item) == Format.PROPERTIES && !content.isEncrypted();
  }

  /**
   * Returns the content with the type that it needs now, or unchanged.
   *
   * @param plain its data, decrypted if it is a secret
   */
  public static Content declare(String item, Content content, Bytes plain) {
    if (!mayApply(item, content)) {
      return content;
    }
    String charset = content.declaredCharset();
    Format format = charset == null ? Format.PROPERTIES : content.format(item);
    var typed = new Content(format.contentType(), plain);
    Content declared = typed.withCharset(charset == null ? "ISO-8859-1" : charset);
    return typed.text() != null || !Syntax.check(format, declared.type(), plain.array()).isEmpty()
        ? content
        : declared.withData(content.data(), content.isEncrypted());
  }
}
