package dev.muster.config.change;

import dev.muster.config.ConfigLimits;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.MetadataChange;
import dev.muster.error.ErrorCode;
import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.edit.MergePatch;
import dev.muster.format.edit.SingleProperty;
import dev.muster.format.parse.Document;
import dev.muster.format.parse.Documents;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Factories for {@link ItemEdit}. */
public final class ItemEdits {
  private ItemEdits() {}

  /** Replaces the content. Its syntax must already be validated. */
  static ItemEdit put(String namespace, String name, Content content, MetadataChange metadata) {
    return new ItemEdit() {
      @Override
      public NewVersion apply(State state, @Nullable Node item) {
        return new NewVersion(
            content,
            metadata.applyTo(
                item == null
                    ? ItemMetadata.NONE.withSecret(Releases.wasSecret(state, namespace, name))
                    : metadata(item)),
            item != null && content.equals(Content.of(item))
                ? Releases.Action.DESCRIBED
                : Releases.Action.PUBLISHED,
            0,
            Validation.SCHEMAS,
            true);
      }

      @Override
      public boolean involvesSecret(State state, @Nullable Node item) {
        return Boolean.TRUE.equals(metadata.secret())
            || ItemEdit.super.involvesSecret(state, item)
            || (item == null && Releases.wasSecret(state, namespace, name));
      }
    };
  }

  /** Replaces only the metadata. */
  static ItemEdit setMetadata(String namespace, String name, ItemMetadata metadata) {
    return new ItemEdit() {
      @Override
      public NewVersion apply(State state, @Nullable Node item) {
        if (item == null) {
          throw Rejected.unknownItem(namespace, name).toException();
        }
        return new NewVersion(
            Content.of(item),
            metadata.withSecret(metadata(item).isSecret()),
            Releases.Action.DESCRIBED,
            0,
            Validation.NONE,
            true);
      }

      @Override
      public boolean dependsOnContent() {
        return true; // The release includes a copy of the content.
      }

      @Override
      public int attemptsMax() {
        return ConfigLimits.EDIT_ATTEMPTS_MAX;
      }
    };
  }

  /** Restores the content and metadata of an old release. */
  static ItemEdit rollback(String namespace, String name, long number) {
    return new ItemEdit() {
      @Override
      public NewVersion apply(State state, @Nullable Node item) {
        Releases.Release release = Releases.find(state, namespace, name, number);
        if (release == null || release.action() == Releases.Action.DELETED) {
          throw new Rejected(
                  ErrorCode.UNKNOWN_RELEASE,
                  "Release %d of '%s' %s."
                      .formatted(
                          number,
                          name,
                          release == null
                              ? "does not exist or is no longer retained"
                              : "is a deletion and has no content to restore"),
                  number)
              .toException();
        }
        boolean isSecret = item != null && metadata(item).isSecret(); // A secret stays secret.
        return new NewVersion(
            release.itemContent(),
            release.metadata().withSecret(isSecret || release.metadata().isSecret()),
            Releases.Action.ROLLED_BACK,
            number,
            Validation.ALL,
            true);
      }

      @Override
      public long parsedBytes(@Nullable Node item) {
        return Long.MAX_VALUE; // The release's size is not known yet.
      }
    };
  }

  /** Applies a JSON merge patch to the document at {@code line}. */
  static ItemEdit patch(
      Publisher publisher, String namespace, String name, byte[] patch, int line) {
    return new PartialEdit(
        publisher,
        namespace,
        name,
        patch.length,
        Format::isPatchable,
        documents -> Optional.of(MergePatch.apply(documents.at(line), patch)));
  }

  public static ItemEdit setProperty(
      Publisher publisher, String namespace, String name, String key, String value, int line) {
    return new PartialEdit(
        publisher,
        namespace,
        name,
        value.length(),
        Format::isEditable,
        documents -> {
          Document target = documents.forKey(key, line).orElseGet(() -> documents.at(line));
          return inPlace(SingleProperty.set(target, key, value));
        });
  }

  public static ItemEdit removeProperty(
      Publisher publisher, String namespace, String name, String key, int line) {
    return new PartialEdit(
        publisher,
        namespace,
        name,
        0,
        Format::isEditable,
        documents ->
            documents
                .forKey(key, line)
                .flatMap(document -> SingleProperty.remove(document, key))
                .flatMap(ItemEdits::inPlace));
  }

  private static Optional<MergePatch.Patched> inPlace(String text) {
    return Optional.of(new MergePatch.Patched(text, true));
  }

  private static ItemMetadata metadata(Node item) {
    return ItemMetadata.of(item.attributes());
  }

  /**
   * Edits part of the current content.
   *
   * @param publisher reads and decrypts the current content
   * @param change returns the new content, or empty if the property does not exist
   */
  private record PartialEdit(
      Publisher publisher,
      String namespace,
      String name,
      int changeBytes,
      Predicate<Format> supportsFormat,
      Function<Documents, Optional<MergePatch.Patched>> change)
      implements ItemEdit {

    @Override
    public NewVersion apply(State state, @Nullable Node item) {
      if (item == null) {
        throw Rejected.unknownItem(namespace, name).toException();
      }
      Content before = publisher.readPlaintext(state, namespace, name, item);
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

        return new NewVersion(
            before.withText(after.text()),
            metadata(item),
            Releases.Action.PUBLISHED,
            0,
            Validation.SCHEMAS,
            after.inPlace());
      } catch (FormatException invalid) {
        throw new Rejected(
                ErrorCode.INAPPLICABLE_CHANGE,
                String.valueOf(invalid.getMessage()),
                Map.of("problems", invalid.problems()))
            .toException();
      }
    }

    @Override
    public long parsedBytes(@Nullable Node item) {
      return (long) changeBytes + (item == null ? 0 : item.data().length());
    }

    @Override
    public boolean dependsOnContent() {
      return true;
    }

    @Override
    public int attemptsMax() {
      return ConfigLimits.EDIT_ATTEMPTS_MAX;
    }
  }
}
