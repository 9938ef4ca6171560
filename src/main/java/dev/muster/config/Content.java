package dev.muster.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.core.Bytes;
import dev.muster.core.LimitExceededException;
import dev.muster.core.Limits;
import dev.muster.core.Node;
import dev.muster.format.Encoding;
import dev.muster.format.Format;
import dev.muster.format.FormatException;
import java.nio.charset.Charset;
import java.util.regex.Pattern;

/**
 * What an item holds.
 *
 * @param type the media type that it is kept and delivered with
 * @param isSealed whether the data is what is kept of a secret, rather than what it says
 */
public record Content(String type, Bytes data, boolean isSealed) {
  /** Of bytes that nobody has said anything about. */
  public static final String TYPE_DEFAULT = "application/octet-stream";

  /** What a type must be, which is delivered as the header {@code Content-Type}. */
  public static final String TYPE_RULE =
      "a media type of at most "
          + ConfigLimits.CONTENT_TYPE_BYTES_MAX
          + " characters, such as 'application/yaml' or 'text/plain; charset=utf-8'";

  private static final String TOKEN = "[A-Za-z0-9!#$&^_.+'`|~%-]{1,127}";
  private static final Pattern TYPE =
      Pattern.compile(
          TOKEN
              + "/"
              + TOKEN
              + "(?:[ \\t]*;[ \\t]*"
              + TOKEN
              + "=(?:"
              + TOKEN
              + "|\"[\\x20\\x21\\x23-\\x5B\\x5D-\\x7E]{0,127}\")){0,8}");

  /** Of what everybody may read who gets to see it. */
  public Content(String type, Bytes data) {
    this(type, data, false);
  }

  /** Whether a content may be kept with this type; see {@link #TYPE_RULE}. */
  public static boolean isType(String type) {
    return type.length() <= ConfigLimits.CONTENT_TYPE_BYTES_MAX
        && type.indexOf('*') < 0
        && TYPE.matcher(type).matches();
  }

  /**
   * This, if it may be written; what was written once is read whatever the rules are now.
   *
   * @throws InvalidMetadataException if its type is none
   * @throws LimitExceededException if it is too large
   */
  Content checked() {
    if (!isType(type)) {
      throw new InvalidMetadataException("contentType", "the content type is " + TYPE_RULE);
    }
    Limits.atMost("node.data", data.length(), Limits.NODE_DATA_BYTES_MAX, "bytes");
    return this;
  }

  /**
   * With the type that it is kept with: the one said, or, if that is {@link #TYPE_DEFAULT}, the one
   * that the item's name stands for.
   */
  public static Content of(String saidType, String item, Bytes data) {
    return new Content(
        saidType.equals(TYPE_DEFAULT)
            ? Format.ofName(item).map(Format::contentType).orElse(saidType)
            : saidType,
        data);
  }

  /** What an item holds. */
  public static Content of(Node item) {
    return new Content(
        Configs.contentType(item), item.data(), ItemMetadata.isSecret(item.attributes()));
  }

  /** The same content as it is kept, or as it is told. */
  public Content with(Bytes otherData, boolean sealed) {
    return new Content(type, otherData, sealed);
  }

  /**
   * Returns the format given by the content type or, for plain text and the default type, by the
   * item's extension.
   */
  public Format format(String item) {
    Format said = Format.ofContentType(type);
    boolean saysLittle = said == Format.TEXT || type.equals(TYPE_DEFAULT);
    return saysLittle ? Format.ofName(item).filter(Format::isStructured).orElse(said) : said;
  }

  /**
   * Returns the data transcoded from its declared charset. UTF-8 data is returned as is, neither
   * copied nor validated.
   *
   * @throws FormatException if the charset is unsupported or the data is invalid in it
   */
  public byte[] utf8() {
    return charset().equals(UTF_8) ? data.array() : text().getBytes(UTF_8);
  }

  /**
   * Decodes the data, keeping a byte order mark.
   *
   * @throws FormatException if the charset is unsupported or the data is invalid in it
   */
  public String text() {
    return Encoding.decode(data.array(), charset());
  }

  /**
   * Returns this content with edited text, in the same charset and with the same byte order mark.
   */
  Content withText(String edited) {
    return new Content(type, Bytes.wrap(Encoding.encodeLike(data.array(), charset(), edited)));
  }

  Charset charset() {
    return Encoding.charset(type, data.array());
  }
}
