package dev.muster.discovery.catalog;

import dev.muster.discovery.instance.Instance;
import dev.muster.format.selector.Labels;
import org.jspecify.annotations.Nullable;

/**
 * The labels that selectors match: {@code id}, {@code address}, {@code zone}, {@code region},
 * {@code version}, {@code tag.NAME} for each tag, and the metadata keys. An unset field falls back
 * to the metadata entry of the same name.
 */
public record InstanceLabels(String id, Instance instance) implements Labels {
  private static final String TAG = "tag.";

  @Override
  public @Nullable String get(String name) {
    String field =
        switch (name) {
          case "id" -> id;
          case "address" -> instance.address();
          case "zone" -> instance.zone();
          case "region" -> instance.region();
          case "version" -> instance.version();
          default -> null;
        };
    if (field != null) {
      return field;
    }
    if (name.startsWith(TAG) && instance.tags().contains(name.substring(TAG.length()))) {
      return "";
    }
    return instance.metadata().get(name);
  }
}
