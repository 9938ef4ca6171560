package dev.muster.config.promotion;

import dev.muster.config.change.ItemChange;
import dev.muster.config.change.ItemEdit;
import dev.muster.config.change.ItemEdits;
import dev.muster.config.change.ItemVersion.Validation;
import dev.muster.config.effective.search.Variant;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.MetadataChange;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.edit.KeyCopy;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes that make picked items and keys of a namespace equal to those of another. An existing
 * item keeps its metadata, and a new one gets the source's.
 */
public record Promotion(List<ItemChange> changes, List<String> warnings) {

  /**
   * Computes the changes. Parses the items with picked keys, so call it on a worker.
   *
   * @throws MusterException naming the first item that cannot be promoted
   */
  public static Promotion of(State state, String from, String to, List<Pick> picks) {
    KeyCopy keyCopy = new KeyCopy();
    List<ItemChange> changes = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    for (Pick pick : picks) {
      String item = pick.item();
      Node source = Configs.find(state, from, item);
      Node target = Configs.find(state, to, item);
      changes.add(new ItemChange(item, edit(pick, source, target, keyCopy)));
      if (source != null
          && target != null
          && !Variant.of(item, source).conditions().equals(Variant.of(item, target).conditions())) {
        warnings.add(
            "'%s' applies to other clients than in '%s': its for.* labels differ, and are not promoted."
                .formatted(item, from));
      }
    }
    return new Promotion(changes, warnings);
  }

  private static ItemEdit edit(
      Pick pick, @Nullable Node source, @Nullable Node target, KeyCopy keyCopy) {
    List<Content> existing =
        Stream.of(source, target).filter(Objects::nonNull).map(Content::of).toList();
    if (existing.isEmpty()) {
      throw error(ErrorCode.UNKNOWN_ITEM, pick, "It exists in neither namespace.");
    }
    if (existing.stream().anyMatch(Content::isEncrypted)) {
      throw error(
          ErrorCode.INAPPLICABLE_CHANGE,
          pick,
          "It is a secret, and each namespace has its own. Publish it in the destination.");
    }
    if (source == null && pick.keys().isEmpty()) {
      return ItemEdits.DELETE;
    }
    Content empty = new Content(existing.get(0).type(), Bytes.EMPTY);
    Content from = source == null ? empty : Content.of(source);
    Content to = target == null ? empty : Content.of(target);
    ItemEdit put =
        ItemEdits.put(
            pick.keys().isEmpty() ? from : copyKeys(pick, from, to, keyCopy),
            source != null && target == null
                ? MetadataChange.replaceAll(ItemMetadata.of(source.attributes()))
                : MetadataChange.NONE,
            Validation.UNLESS_BLANK);
    return pick.keys().isEmpty() ? put : ItemEdits.partial(put);
  }

  private static Content copyKeys(Pick pick, Content from, Content to, KeyCopy keyCopy) {
    String item = pick.item();
    Format format = to.format(item);
    if (!format.isEditable() || format != from.format(item)) {
      throw error(
              ErrorCode.UNSUPPORTED_FORMAT,
              pick,
              "Keys move only between properties, YAML or JSON of the same format, not from %s to %s. Promote the whole item."
                  .formatted(from.type(), to.type()))
          .with("format", format.contentType());
    }
    try {
      return to.withText(keyCopy.copy(from.documents(item), to.documents(item), pick.keys()));
    } catch (FormatException e) {
      throw error(ErrorCode.INAPPLICABLE_CHANGE, pick, String.valueOf(e.getMessage()));
    }
  }

  private static MusterException error(ErrorCode code, Pick pick, String reason) {
    return new MusterException(code, "Cannot promote '%s'. %s".formatted(pick.item(), reason))
        .with("item", pick.item());
  }
}
