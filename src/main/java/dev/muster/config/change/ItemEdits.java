package dev.muster.config.change;

import dev.muster.config.ParseExecutor;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.ItemVersion.Validation;
import dev.muster.config.history.Past;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.error.SuggestedCommand;
import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.edit.DocumentChoice;
import dev.muster.format.edit.MergePatch;
import dev.muster.format.edit.ValueEdit;
import dev.muster.format.parse.Documents;
import dev.muster.store.core.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Factories for {@link ItemEdit}. */
public final class ItemEdits {
  /** Deletes the item. An item that does not exist is unchanged. */
  public static final ItemEdit DELETE = new Deletion(0);

  private ItemEdits() {}

  /** Replaces the content and the given metadata fields, and leaves the other fields alone. */
  public static ItemEdit put(Content content, MetadataChange metadata, Validation validation) {
    return new Replacement(content, metadata, metadata.attributeNames(), validation);
  }

  /**
   * Replaces the content and one label, and leaves the other labels alone.
   *
   * @param labels the item's labels with the new value of this one, or without it
   */
  public static ItemEdit put(
      Content content, String label, SortedMap<String, String> labels, Validation validation) {
    return new Replacement(
        content,
        new MetadataChange(null, null, labels, null),
        List.of(ItemMetadata.LABEL + label),
        validation);
  }

  /** Marks an edit as {@linkplain ItemEdit#isPartial partial}: its author has named the keys. */
  public static ItemEdit partial(ItemEdit edit) {
    return new ItemEdit() {
      @Override
      public @Nullable ItemVersion apply(CurrentItem current) {
        return edit.apply(current);
      }

      @Override
      public boolean isPartial() {
        return true;
      }
    };
  }

  /** Updates only the metadata, except for the secret flag. */
  static ItemEdit setMetadata(MetadataChange change) {
    return new MetadataUpdate(change);
  }

  /**
   * Restores the content and metadata of a release in the item's {@link Past}. Fails under a name
   * that the item has left, because it would then exist twice.
   */
  public static ItemEdit rollback(long number) {
    return current -> {
      Past.Entry entry = requireContent(current, number);
      if (current.node() == null) {
        requireNotRenamed(current, entry);
      }
      return restored(current, entry);
    };
  }

  /** Like {@link #rollback}, as a part of a rollback that also takes the renames back. */
  static ItemEdit restore(long number) {
    return current -> restored(current, requireContent(current, number));
  }

  private static Past.Entry requireContent(CurrentItem current, long number) {
    Past.Entry entry = Past.find(current.state(), current.namespace(), current.name(), number);
    if (entry == null || entry.release().isDeletion()) {
      throw new Rejected(
              ErrorCode.UNKNOWN_RELEASE,
              "Release %d of '%s' %s."
                  .formatted(
                      number,
                      current.name(),
                      entry == null
                          ? "does not exist or is no longer retained"
                          : "is a deletion and has no content to roll back to"),
              number)
          .toException();
    }
    return entry;
  }

  private static void requireNotRenamed(CurrentItem current, Past.Entry entry) {
    String name =
        Past.latestName(current.state(), current.namespace(), entry.name(), entry.revision());
    if (current.other(name).node() != null) {
      String renameBack =
          "config rename %s %s"
              .formatted(SuggestedCommand.operand(name), SuggestedCommand.operand(current.name()));
      throw new Rejected(
              ErrorCode.INAPPLICABLE_CHANGE,
              "Item '%s' was renamed to '%s', which has its history. Roll that item back, or run %s."
                  .formatted(
                      current.name(), name, SuggestedCommand.in(current.namespace(), renameBack)),
              Map.of("item", current.name()))
          .toException();
    }
  }

  private static ItemVersion restored(CurrentItem current, Past.Entry entry) {
    Releases.Release release = entry.release();
    // A ciphertext is bound to its name, so that of a former name is encrypted again.
    Content content =
        entry.name().equals(current.name())
            ? release.itemContent()
            : current
                .other(entry.name())
                .decrypt(release.itemContent(), "restoring it under another name");
    boolean isSecret = // A secret stays secret.
        current.isSecret()
            || release.metadata().isSecret()
            || Past.isSecret(current.state(), current.namespace(), entry.name(), entry.revision());
    return new ItemVersion(
        content, release.metadata().withSecret(isSecret), entry.number(), Validation.UNLESS_BLANK);
  }

  /** Deletes the item, as the rollback of the release that created it. */
  static ItemEdit undoCreation(long number) {
    return new Deletion(number);
  }

  /** Publishes an item's part of a rollout to all clients. */
  static ItemEdit promote(Rollout rollout) {
    return rollout.isDeletion()
        ? new Deletion(Releases.origin(rollout.content()))
        : new Promotion(rollout);
  }

  /** Applies a JSON merge patch to one document. */
  static ItemEdit patch(byte[] patch, DocumentChoice document) {
    return new PartialEdit(
        patch.length,
        Format::isPatchable,
        documents -> Optional.of(MergePatch.apply(document.in(documents), patch)));
  }

  static ItemEdit editValue(ValueEdit edit) {
    return valueEdits(List.of(edit));
  }

  /** Returns an item's content with edited values. Fails if it cannot be edited in this way. */
  public static Content withValues(String item, Content content, List<ValueEdit> edits) {
    return edits.isEmpty() ? content : valueEdits(edits).edit(item, content).content();
  }

  private static PartialEdit valueEdits(List<ValueEdit> edits) {
    return new PartialEdit(
        edits.stream().mapToInt(edit -> Objects.toString(edit.value(), "").length()).sum(),
        Format::isEditable,
        documents ->
            ValueEdit.applyAll(documents, edits).map(text -> new MergePatch.Patched(text, true)));
  }

  private record Deletion(long undoneCreation) implements ItemEdit {
    @Override
    public @Nullable ItemVersion apply(CurrentItem current) {
      return null;
    }

    @Override
    public boolean isSlow(CurrentItem current) {
      return false;
    }

    @Override
    public boolean dependsOnContent() {
      return false;
    }
  }

  private record Replacement(
      Content content,
      MetadataChange metadata,
      List<String> replacedMetadata,
      Validation validation)
      implements ItemEdit {
    @Override
    public ItemVersion apply(CurrentItem current) {
      return new ItemVersion(content, metadata.applyTo(current.metadata()), 0, validation);
    }

    @Override
    public boolean isSlow(CurrentItem current) {
      return current.isSlowToPublish()
          || Boolean.TRUE.equals(metadata.secret())
          || validation != Validation.SCHEMAS; // The content must still be parsed.
    }

    @Override
    public boolean dependsOnContent() {
      return false;
    }

    @Override
    public List<String> replacedAttributes() {
      List<String> names = new ArrayList<>(replacedMetadata);
      names.add(Configs.CONTENT_TYPE);
      return names;
    }
  }

  private record MetadataUpdate(MetadataChange change) implements ItemEdit {
    @Override
    public ItemVersion apply(CurrentItem current) {
      Content content = Content.of(current.requireNode());
      ItemMetadata metadata = change.applyTo(current.metadata());
      return new ItemVersion(content, metadata.withSecret(current.isSecret()), 0, Validation.NONE);
    }

    @Override
    public boolean isSlow(CurrentItem current) {
      return current.isSecret();
    }
  }

  private record Promotion(Rollout rollout) implements ItemEdit {
    @Override
    public ItemVersion apply(CurrentItem current) {
      if (current.node() == null && !rollout.isWholeChange()) {
        throw Rollouts.notFound(current.name()).toException();
      }
      Node canary = rollout.content();
      ItemMetadata metadata =
          rollout.isWholeChange() ? ItemMetadata.of(canary.attributes()) : current.metadata();
      return new ItemVersion(
          Content.of(canary), metadata, Releases.origin(canary), Validation.SCHEMAS);
    }

    @Override
    public boolean isSlow(CurrentItem current) {
      return current.isSlowToPublish();
    }
  }

  /**
   * Edits part of the current content.
   *
   * @param change returns the new content, or empty if the property does not exist
   */
  private record PartialEdit(
      int changeBytes,
      Predicate<Format> supportsFormat,
      Function<Documents, Optional<MergePatch.Patched>> change)
      implements ItemEdit {

    @Override
    public ItemVersion apply(CurrentItem current) {
      Edited edited = edit(current.name(), current.plaintext());
      return new ItemVersion(
          edited.content, current.metadata(), 0, Validation.SCHEMAS, edited.inPlace);
    }

    @Override
    public boolean isPartial() {
      return true;
    }

    private record Edited(Content content, boolean inPlace) {}

    private Edited edit(String name, Content before) {
      Format format = before.format(name);
      if (!supportsFormat.test(format)) {
        throw new Rejected(
                ErrorCode.UNSUPPORTED_FORMAT,
                "This edit is not supported for "
                    + before.type()
                    + ". Publish the whole file instead.",
                Map.of("format", format.contentType()))
            .toException();
      }
      try {
        MergePatch.Patched after = change.apply(before.documents(name)).orElse(null);
        if (after == null) {
          throw new Rejected(
                  ErrorCode.UNKNOWN_PROPERTY, "Item '" + name + "' has no property with this key.")
              .toException();
        }
        return new Edited(before.withText(after.text()), after.inPlace());
      } catch (FormatException invalid) {
        throw new Rejected(
                ErrorCode.INAPPLICABLE_CHANGE,
                String.valueOf(invalid.getMessage()),
                Map.of("problems", invalid.problems()))
            .toException();
      }
    }

    @Override
    public boolean isSlow(CurrentItem current) {
      Node item = current.node();
      return current.isSlowToPublish()
          || ParseExecutor.isLarge((long) changeBytes + (item == null ? 0 : item.data().length()));
    }
  }
}
