package dev.muster.format;

import java.util.Locale;
import java.util.Optional;

/** The supported formats of configuration items. */
public enum Format {
  PROPERTIES("text/x-java-properties"),
  YAML("application/yaml"),
  JSON("application/json"),
  TOML("application/toml"),
  XML("application/xml"),
  HOCON("application/hocon"),
  /** Unstructured text. */
  TEXT("text/plain"),
  /** Opaque bytes that are never parsed. */
  BINARY("application/octet-stream");

  private final String contentType;

  Format(String contentType) {
    this.contentType = contentType;
  }

  /** Returns the canonical content type, without parameters. */
  public String contentType() {
    return contentType;
  }

  public boolean isText() {
    return this != BINARY;
  }

  /** Returns whether content in this format can be parsed into properties. */
  public boolean isStructured() {
    return this != TEXT && this != BINARY;
  }

  /** Returns whether {@code SingleProperty} can edit one property in place. */
  public boolean isEditable() {
    return this == PROPERTIES || this == YAML || this == JSON;
  }

  /** Returns whether {@code MergePatch} supports this format. */
  public boolean isPatchable() {
    return this == YAML || this == JSON;
  }

  /**
   * Returns the format of a content type, ignoring parameters. The suffixes {@code +json}, {@code
   * +yaml} and {@code +xml} count; other {@code text/*} types are {@link #TEXT} and the rest {@link
   * #BINARY}.
   */
  public static Format ofContentType(String contentType) {
    String type = contentType.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
    return switch (type) {
      case "text/x-java-properties", "text/x-properties", "application/x-java-properties" ->
          PROPERTIES;
      case "application/yaml", "application/x-yaml", "text/yaml", "text/x-yaml" -> YAML;
      case "application/json", "text/json" -> JSON;
      case "application/toml", "text/x-toml" -> TOML;
      case "application/xml", "text/xml" -> XML;
      case "application/hocon", "text/x-hocon" -> HOCON;
      default ->
          switch (type.substring(Math.max(0, type.lastIndexOf('+')))) {
            case "+json" -> JSON;
            case "+yaml" -> YAML;
            case "+xml" -> XML;
            default -> type.startsWith("text/") ? TEXT : BINARY;
          };
    };
  }

  /** Returns the format for a file name's extension, ignoring case, or empty if it is unknown. */
  public static Optional<Format> ofName(String name) {
    int dot = name.lastIndexOf('.');
    if (dot < 0 || dot < name.lastIndexOf('/')) {
      return Optional.empty();
    }
    return switch (name.substring(dot + 1).toLowerCase(Locale.ROOT)) {
      case "properties" -> Optional.of(PROPERTIES);
      case "yaml", "yml" -> Optional.of(YAML);
      case "json" -> Optional.of(JSON);
      case "toml" -> Optional.of(TOML);
      case "xml" -> Optional.of(XML);
      case "conf", "hocon" -> Optional.of(HOCON);
      case "txt", "text", "md" -> Optional.of(TEXT);
      case "bin" -> Optional.of(BINARY);
      default -> Optional.empty();
    };
  }
}
