package dev.muster.format.edit;

import dev.muster.format.Format;
import dev.muster.format.Property;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The file formats in which merged properties are served and written, without their origins. */
public enum PropertyForm {
  PROPERTIES(Format.PROPERTIES, "application.properties"),
  YAML(Format.YAML, "application.yaml"),
  FLAT(Format.JSON, "application.json"),
  TYPED(Format.JSON, "application.json"),
  ENV(Format.TEXT, ".env");

  private static final Map<String, PropertyForm> BY_NAME =
      Stream.of(values())
          .collect(Collectors.toMap(form -> form.name().toLowerCase(Locale.ROOT), form -> form));

  private final Format format;
  private final String fileName;

  PropertyForm(Format format, String fileName) {
    this.format = format;
    this.fileName = fileName;
  }

  /** Returns the form with this lower-case name, if there is one. */
  public static Optional<PropertyForm> named(String name) {
    return Optional.ofNullable(BY_NAME.get(name));
  }

  public String contentType() {
    return format.contentType();
  }

  /** Returns the name under which applications usually look for this form. */
  public String fileName() {
    return fileName;
  }

  /**
   * Writes the properties, or throws a {@code MusterException} if this form cannot hold them.
   *
   * @param envPrefix the start of each variable's name in {@link #ENV}. Other forms ignore it.
   */
  public byte[] write(SortedMap<String, Property> properties, String envPrefix) {
    return switch (this) {
      case PROPERTIES -> PropertyText.properties(properties);
      case YAML -> PropertyText.yaml(properties);
      case FLAT -> PropertyText.json(properties);
      case TYPED -> PropertyText.typedJson(properties);
      case ENV -> EnvText.write(properties, envPrefix);
    };
  }
}
