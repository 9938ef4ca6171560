package dev.muster.config.item;

import dev.muster.store.core.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** A partial metadata update. Null fields are left unchanged; labels are replaced as a whole. */
public record MetadataChange(
    @Nullable String owner,
    @Nullable String description,
    @Nullable SortedMap<String, String> labels,
    @Nullable Boolean secret) {

  public static final MetadataChange NONE = new MetadataChange(null, null, null, null);

  /** Replaces all metadata. This can make an item secret, but never plain. */
  public static MetadataChange replaceAll(ItemMetadata metadata) {
    return new MetadataChange(
        metadata.owner(),
        metadata.description(),
        metadata.labels(),
        metadata.isSecret() ? true : null);
  }

  /**
   * Returns the attributes that the update sets or removes, as {@link Change.Merge.Base} names
   * them.
   */
  public List<String> attributeNames() {
    List<String> names = new ArrayList<>();
    if (owner != null) {
      names.add(ItemMetadata.OWNER);
    }
    if (description != null) {
      names.add(ItemMetadata.DESCRIPTION);
    }
    if (labels != null) {
      names.add(ItemMetadata.LABEL);
    }
    if (secret != null) {
      names.add(ItemMetadata.SECRET);
    }
    return names;
  }

  /** Applies the update and validates the result. */
  public ItemMetadata applyTo(ItemMetadata before) {
    return mergeInto(before).validated();
  }

  /** Applies the update without validation, for reads. */
  public ItemMetadata mergeInto(ItemMetadata before) {
    return new ItemMetadata(
        owner == null ? before.owner() : owner,
        description == null ? before.description() : description,
        labels == null ? before.labels() : labels,
        secret == null ? before.isSecret() : secret);
  }
}
