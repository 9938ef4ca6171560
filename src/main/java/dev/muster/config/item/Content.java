package dev.muster.config.item;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.config.ConfigLimits;
import dev.muster.error.MusterException;
import dev.muster.file.TextFiles;
import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.Problem;
import dev.muster.format.SourceText;
import dev.muster.format.TextEncoding;
import dev.muster.format.parse.Documents;
import dev.muster.format.parse.PropertiesReader;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Stat;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** An item's media type and data. The data of a secret is stored encrypted. */
public record Content(String type, Bytes data, boolean isEncrypted) {
  public static final String TYPE_DEFAULT = "application/octet-stream";

  /** The type of an imported file that does not parse. It is stored and served as it is. */
  public static final String TYPE_OPAQUE = "application/vnd.muster.opaque";

  /** The type of opaque content that a Nacos client has declared as JSON. */
  public static final String TYPE_OPAQUE_JSON = TYPE_OPAQUE + "; format=json";

  /** The type of a Consul value that is not valid in the format that its name implies. */
  public static final String TYPE_OPAQUE_VALUE = "application/x-consul-value";

  /** Describes the valid types, which must be usable as a {@code Content-Type} header. */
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

  /**
   * Matches {@code .conf} files not named {@code application*}, which need not be HOCON (nginx).
   */
  private static final Pattern GENERIC_CONF = Pattern.compile("(?!application[-+.]).*\\.(?i:conf)");

  private static final Pattern BLANK = Pattern.compile("\\uFEFF?[ \\t\\r\\n]*");

  public Content(String type, Bytes data) {
    this(type, data, false);
  }

  /** Returns whether the type satisfies {@link #TYPE_RULE}. */
  public static boolean isType(String type) {
    return type.length() <= ConfigLimits.CONTENT_TYPE_BYTES_MAX
        && type.indexOf('*') < 0
        && TYPE.matcher(type).matches();
  }

  /**
   * Validates the content for a write. Reads skip this, because the rules may have changed.
   *
   * @throws MusterException if its type is invalid
   * @throws LimitExceededException if it is too large
   */
  public Content validated() {
    if (!isType(type)) {
      throw MusterException.field("contentType", "The content type must be " + TYPE_RULE + ".");
    }
    Limits.requireAtMost("node.data", data.length(), Limits.NODE_DATA_BYTES_MAX, "bytes");
    return this;
  }

  /**
   * Creates the content of an upload. If its type is the default, the type is inferred from the
   * name. Undeclared UTF-16 is {@linkplain #convertUtf16 converted}.
   */
  public static Content of(String declaredType, String item, Bytes data) {
    var sent = new Content(declaredType, data);
    // Some clients add a charset to every type. It counts if the content is parsed.
    boolean isUntyped =
        declaredType.equals(TYPE_DEFAULT)
            || (declaredType.startsWith(TYPE_DEFAULT + ";")
                && sent.declaredCharset() != null
                && sent.requiredFormat(item).isStructured());
    return inferType(item)
        .filter(type -> isUntyped)
        .map(type -> new Content(type, data).withCharset(sent.declaredCharset()))
        .orElse(sent)
        .convertUtf16(item);
  }

  public static Content of(Node item) {
    return new Content(
        Configs.contentType(item), item.data(), ItemMetadata.isSecret(item.attributes()));
  }

  /**
   * Converts UTF-16 text, which Windows PowerShell writes by default, to the UTF-8 that clients
   * expect. Binary content and text with a declared charset keep their bytes.
   */
  public Content convertUtf16(String item) {
    return isUndeclaredUtf16(item) ? new Content(type, Bytes.wrap(utf8())) : this;
  }

  /** Returns whether this is valid text that only its byte order mark identifies as UTF-16. */
  public boolean isUndeclaredUtf16(String item) {
    return TextFiles.isUtf16(data.array()) && format(item).isText() && declaredCharset() == null;
  }

  /** Returns the name of the charset that the type declares, or null. */
  public @Nullable String declaredCharset() {
    return TextEncoding.declaredName(type);
  }

  /** Returns the same bytes with a type that declares this charset, or none for null. */
  public Content withCharset(@Nullable String name) {
    return new Content(TextEncoding.withCharset(type, name), data, isEncrypted);
  }

  /**
   * Returns the content that a write without a type gives this item. It keeps the media type, but a
   * charset other than UTF-8 belongs to the old bytes.
   */
  public Content replacedBy(Bytes next) {
    var replaced = new Content(type, next);
    return next.equals(data) || "utf-8".equalsIgnoreCase(declaredCharset())
        ? replaced
        : replaced.withCharset(null);
  }

  /** Returns an item's node with this content, which must not be encrypted, and no metadata. */
  public Node toNode() {
    return Node.assemble(
        data, TreePMap.singleton(Configs.CONTENT_TYPE, type), Stat.ROOT, TreePMap.empty());
  }

  public Content withData(Bytes otherData, boolean encrypted) {
    return new Content(type, otherData, encrypted);
  }

  /**
   * Returns the format given by the content type or, for plain text and the default type, by the
   * item's extension.
   */
  public Format format(String item) {
    Format declared = Format.ofContentType(type);
    return hasGenericType()
        ? Format.ofName(item).filter(Format::isStructured).orElse(declared)
        : declared;
  }

  /** Returns the content type that an item's extension implies. */
  public static Optional<String> inferType(String item) {
    return Format.ofName(item)
        .map(format -> isGenericConf(item) ? Format.TEXT : format)
        .map(Format::contentType);
  }

  /**
   * Returns the format that the content must be valid in. A generic {@code .conf} only has to be
   * text, but is still read as HOCON when a layer includes it or a caller asks for a property.
   */
  public Format requiredFormat(String item) {
    return hasGenericType() && isGenericConf(item) ? Format.TEXT : format(item);
  }

  private boolean hasGenericType() {
    return type.startsWith(TYPE_DEFAULT) || Format.ofContentType(type) == Format.TEXT;
  }

  private static boolean isGenericConf(String item) {
    return item.regionMatches(true, item.length() - 5, ".conf", 0, 5)
        && GENERIC_CONF.matcher(item.substring(item.lastIndexOf('/') + 1)).matches();
  }

  public boolean isOpaque() {
    return type.equals(TYPE_OPAQUE) || type.equals(TYPE_OPAQUE_JSON);
  }

  /** Returns the repeated keys of a valid, unencrypted properties file. Other items have none. */
  public List<Problem> repeatedKeys(String item) {
    try {
      return isEncrypted || format(item) != Format.PROPERTIES
          ? List.of()
          : PropertiesReader.repeatedKeys(SourceText.decode(utf8()));
    } catch (FormatException malformed) {
      return List.of();
    }
  }

  public boolean isBlank() {
    String text = data.isEmpty() ? "" : text();
    return text != null && BLANK.matcher(text).matches();
  }

  /** Returns whether this is unencrypted text that contains a string. */
  public boolean contains(String part) {
    String text = text();
    return text != null && text.contains(part);
  }

  /**
   * Parses the content in its {@link #format}.
   *
   * @throws FormatException if it is malformed or not structured
   */
  public Documents documents(String item) {
    return Documents.parse(format(item), utf8());
  }

  /**
   * Returns the data transcoded from its {@linkplain TextEncoding#charset charset}. UTF-8 data is
   * returned as is, neither copied nor validated.
   *
   * @throws FormatException if the charset is unsupported or the data is invalid in it
   */
  public byte[] utf8() {
    return TextEncoding.toUtf8(data.array(), charset());
  }

  /** Decodes the data, keeping a byte order mark. Returns null if it is encrypted or not text. */
  public @Nullable String text() {
    try {
      // Some clients add a charset to every type, and any bytes are valid ISO-8859-1.
      Charset charset = Format.ofContentType(type).isText() ? charset() : UTF_8;
      return isEncrypted ? null : TextEncoding.decode(data.array(), charset);
    } catch (FormatException binary) {
      return null;
    }
  }

  /**
   * Returns this content with edited text, in the same charset and with the same byte order mark.
   */
  public Content withText(String edited) {
    return new Content(type, Bytes.wrap(TextEncoding.encodeLike(data.array(), charset(), edited)));
  }

  /** Every reader of the item decodes it with this charset. */
  private Charset charset() {
    return TextEncoding.charset(type, data.array());
  }
}
