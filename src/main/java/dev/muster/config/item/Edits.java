package dev.muster.config.item;

import dev.muster.config.ConfigLimits;
import dev.muster.config.Outcome.Refused;
import dev.muster.config.history.Releases;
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
import org.jspecify.annotations.Nullable;

/** Factories for {@link Edit}. */
public final class Edits {
  private Edits() {}

  /** Replaces the content. Its syntax must already be validated. */
  static Edit put(String namespace, String name, Content content, MetadataChange metadata) {
    return new Edit() {
      @Override
      public Edition of(State state, @Nullable Node item) {
        return new Edition(
            content,
            metadata.applyTo(
                item == null
                    ? ItemMetadata.NONE.secretIf(Releases.wasSecret(state, namespace, name))
                    : metadata(item)),
            item != null && content.equals(Content.of(item))
                ? Releases.Action.DESCRIBED
                : Releases.Action.PUBLISHED,
            0,
            Check.SCHEMAS,
            true);
      }

      @Override
      public boolean isOfSecret(State state, @Nullable Node item) {
        return Boolean.TRUE.equals(metadata.secret())
            || Edit.super.isOfSecret(state, item)
            || (item == null && Releases.wasSecret(state, namespace, name));
      }
    };
  }

  /** Replaces only the metadata. */
  static Edit describe(String namespace, String name, ItemMetadata metadata) {
    return new Edit() {
      @Override
      public Edition of(State state, @Nullable Node item) {
        if (item == null) {
          throw Refused.unknownItem(namespace, name).toException();
        }
        return new Edition(
            Content.of(item),
            metadata.secretIf(metadata(item).isSecret()),
            Releases.Action.DESCRIBED,
            0,
            Check.NOTHING,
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
  static Edit rollback(String namespace, String name, long number) {
    return new Edit() {
      @Override
      public Edition of(State state, @Nullable Node item) {
        Releases.Release release = Releases.find(state, namespace, name, number);
        if (release == null || release.action() == Releases.Action.DELETED) {
          throw new Refused(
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
        return new Edition(
            release.held(),
            release.metadata().secretIf(isSecret || release.metadata().isSecret()),
            Releases.Action.ROLLED_BACK,
            number,
            Check.ALL,
            true);
      }

      @Override
      public long parsedBytes(@Nullable Node item) {
        return Long.MAX_VALUE; // The release's size is not known yet.
      }
    };
  }

  /** Applies a JSON merge patch. */
  static Edit patch(Publisher publisher, String namespace, String name, byte[] patch, int line) {
    return new PartEdit(
        publisher,
        namespace,
        name,
        patch.length,
        Format::isPatchable,
        documents -> Optional.of(MergePatch.apply(documents.at(line), patch)));
  }

  /** Sets one property. */
  public static Edit property(
      Publisher publisher, String namespace, String name, String key, String value, int line) {
    return new PartEdit(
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

  /** Removes one property. */
  public static Edit removal(
      Publisher publisher, String namespace, String name, String key, int line) {
    return new PartEdit(
        publisher,
        namespace,
        name,
        0,
        Format::isEditable,
        documents ->
            documents
                .forKey(key, line)
                .flatMap(document -> SingleProperty.remove(document, key))
                .flatMap(Edits::inPlace));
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
  private record PartEdit(
      Publisher publisher,
      String namespace,
      String name,
      int changeBytes,
      Function<Format, Boolean> allowed,
      Function<Documents, Optional<MergePatch.Patched>> change)
      implements Edit {

    @Override
    public Edition of(State state, @Nullable Node item) {
      if (item == null) {
        throw Refused.unknownItem(namespace, name).toException();
      }
      Content before = publisher.read(state, namespace, name, item);
      Format format = before.format(name);
      if (!allowed.apply(format)) {
        throw new Refused(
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
          throw new Refused(
                  ErrorCode.UNKNOWN_PROPERTY, "Item '" + name + "' has no property with this key.")
              .toException();
        }

        return new Edition(
            before.withText(after.text()),
            metadata(item),
            Releases.Action.PUBLISHED,
            0,
            Check.SCHEMAS,
            after.inPlace());
      } catch (FormatException impossible) {
        throw new Refused(
                ErrorCode.INAPPLICABLE_CHANGE,
                String.valueOf(impossible.getMessage()),
                Map.of("problems", impossible.problems()))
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
