package dev.muster.config.item;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What a writer wants of an item's metadata; what is absent stays as it is.
 *
 * @param labels all of them
 * @param secret whether the content is
 */
public record MetadataChange(
    @Nullable String owner,
    @Nullable String description,
    @Nullable SortedMap<String, String> labels,
    @Nullable Boolean secret) {

  public static final MetadataChange NONE = new MetadataChange(null, null, null, null);

  /** Replaces all metadata. This can make an item secret, but never plain. */
  public static MetadataChange to(ItemMetadata metadata) {
    return new MetadataChange(
        metadata.owner(),
        metadata.description(),
        metadata.labels(),
        metadata.isSecret() ? true : null);
  }

  /** The metadata after the change; as it must be to be written. */
  public ItemMetadata applyTo(ItemMetadata before) {
    return new ItemMetadata(
            owner == null ? before.owner() : owner,
            description == null ? before.description() : description,
            labels == null ? before.labels() : labels,
            secret == null ? before.isSecret() : secret)
        .checked();
  }
}
