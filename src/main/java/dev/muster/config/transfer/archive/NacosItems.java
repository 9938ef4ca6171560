package dev.muster.config.transfer.archive;

import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.schema.ContentValidator;
import dev.muster.config.transfer.Bundle;
import dev.muster.format.Format;
import dev.muster.format.parse.Syntax;
import dev.muster.store.core.Bytes;
import java.util.Locale;
import java.util.Map;

/** Maps Nacos configurations to items, for both the archive import and the protocol adapter. */
public final class NacosItems {
  public static final String DEFAULT_GROUP = "DEFAULT_GROUP";
  private static final String HTML = "text/html";
  private static final Map<String, Format> FORMATS =
      Map.of(
          "properties",
          Format.PROPERTIES,
          "yaml",
          Format.YAML,
          "yml",
          Format.YAML,
          "json",
          Format.JSON,
          "xml",
          Format.XML,
          "toml",
          Format.TOML,
          "text",
          Format.TEXT);

  private NacosItems() {}

  /** Returns the item name. Every group but the default one is a folder. */
  public static String name(String group, String dataId) {
    return group.equals(DEFAULT_GROUP) ? dataId : group + "/" + dataId;
  }

  /** Returns a configuration as an item to import. Empty text fields count as unspecified. */
  public static Bundle.Item item(
      String name, byte[] content, String type, String application, String description) {
    return new Bundle.Item(
        name,
        new Content(contentType(type, name, content), Bytes.wrap(content)),
        new MetadataChange(
            application.isEmpty() ? null : application,
            description.isEmpty() ? null : description,
            null,
            isEncrypted(name) ? true : null),
        type.isEmpty());
  }

  /** Returns whether Nacos stores this data ID encrypted, in which case the item is a secret. */
  public static boolean isEncrypted(String path) {
    return path.startsWith("cipher-", path.lastIndexOf('/') + 1);
  }

  /**
   * Returns the media type for a Nacos type. It is inferred from the name and content if the type
   * is unknown or {@code text}, the clients' default. Malformed {@code text} content becomes
   * opaque, and so does a dialect of JSON that applications can load.
   */
  public static String contentType(String type, String name, byte[] content) {
    if (type.equals("text")) {
      var inferred = new Content(ContentTypes.of(name, content), Bytes.wrap(content));
      return ContentValidator.checkSyntax(name, inferred) == null
          ? inferred.type()
          : Content.TYPE_OPAQUE;
    }
    Format format = FORMATS.get(type);
    String mediaType =
        format != null
            ? format.contentType()
            : type.equals("html") ? HTML : ContentTypes.of(name, content);
    boolean isDialect =
        mediaType.equals(Format.JSON.contentType())
            && !Syntax.check(Format.JSON, content).isEmpty()
            && Syntax.isLenientJson(content);
    return isDialect ? Content.TYPE_OPAQUE_JSON : mediaType;
  }

  /** Returns the Nacos type of an item. */
  public static String type(String name, Content content) {
    String format = content.format(name).name().toLowerCase(Locale.ROOT);
    if (content.type().startsWith(HTML)) {
      return "html";
    } else if (content.type().equals(Content.TYPE_OPAQUE_JSON)) {
      return "json";
    }
    return FORMATS.containsKey(format) ? format : "text";
  }
}
