package dev.muster.format;

import java.util.Locale;
import java.util.Map;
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

  private static final Map<String, Format> EXTENSIONS =
      Map.ofEntries(
          Map.entry("properties", PROPERTIES),
          Map.entry("yaml", YAML),
          Map.entry("yml", YAML),
          Map.entry("json", JSON),
          Map.entry("toml", TOML),
          Map.entry("xml", XML),
          Map.entry("conf", HOCON),
          Map.entry("hocon", HOCON),
          Map.entry("txt", TEXT),
          Map.entry("text", TEXT),
          Map.entry("md", TEXT),
          Map.entry("bin", BINARY));

  private static final Map<String, Format> ALIASES =
      Map.ofEntries(
          Map.entry("text/x-java-properties", PROPERTIES),
          Map.entry("text/x-properties", PROPERTIES),
          Map.entry("application/x-java-properties", PROPERTIES),
          Map.entry("application/yaml", YAML),
          Map.entry("application/x-yaml", YAML),
          Map.entry("text/yaml", YAML),
          Map.entry("text/x-yaml", YAML),
          Map.entry("application/json", JSON),
          Map.entry("text/json", JSON),
          Map.entry("application/toml", TOML),
          Map.entry("text/x-toml", TOML),
          Map.entry("application/xml", XML),
          Map.entry("text/xml", XML),
          Map.entry("application/hocon", HOCON),
          Map.entry("text/x-hocon", HOCON));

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
    Format known = ALIASES.get(type);
    if (known != null) {
      return known;
    }
    if (type.endsWith("+json")) {
      return JSON;
    }
    if (type.endsWith("+yaml")) {
      return YAML;
    }
    if (type.endsWith("+xml")) {
      return XML;
    }
    return type.startsWith("text/") ? TEXT : BINARY;
  }

  /** Returns the format for a file name's extension, ignoring case, or empty if it is unknown. */
  public static Optional<Format> ofName(String name) {
    int dot = name.lastIndexOf('.');
    if (dot < 0 || dot < name.lastIndexOf('/')) {
      return Optional.empty();
    }
    return Optional.ofNullable(EXTENSIONS.get(name.substring(dot + 1).toLowerCase(Locale.ROOT)));
  }
}
