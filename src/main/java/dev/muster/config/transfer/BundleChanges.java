package dev.muster.config.transfer;

import dev.muster.config.change.Blocker;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.ItemEdit;
import dev.muster.config.change.ItemEdits;
import dev.muster.config.change.ItemVersion.Validation;
import dev.muster.config.change.Plan;
import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Rollout;
import dev.muster.error.MusterException;
import dev.muster.file.TextFiles;
import dev.muster.format.Format;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Translates a bundle into item changes, and the problems of their plan into file errors. */
public final class BundleChanges {
  private BundleChanges() {}

  /** How to treat existing items that the bundle lacks. */
  public enum Mode {
    /** Keeps them. */
    MERGE,
    /** Deletes them, except for the secrets of either side, which exports omit. */
    MIRROR
  }

  /**
   * Returns the changes that import a bundle. What it does not specify about an item is left alone.
   *
   * @param prefix limits the existing items that {@link Mode#MIRROR} deletes
   */
  public static List<ItemChange> of(
      State state, String namespace, String prefix, Bundle bundle, Mode mode) {
    List<ItemChange> changes = new ArrayList<>();
    for (Bundle.Item item : bundle.items().values()) {
      ItemEdit edit =
          current -> {
            Content content = content(item, current.node());
            MetadataChange metadata = item.changeOf(current.metadata());
            return ItemEdits.put(content, metadata, Validation.UNLESS_BLANK).apply(current);
          };
      changes.add(new ItemChange(item.name(), edit));
    }
    if (mode == Mode.MIRROR) {
      for (ConfigPages.Item stored :
          ConfigPages.page(state, namespace, prefix, "", Integer.MAX_VALUE).items()) {
        if (!bundle.items().containsKey(stored.name())
            && !bundle.omittedSecrets().contains(stored.name())
            && !Content.of(stored.node()).isEncrypted()) {
          changes.add(new ItemChange(stored.name(), ItemEdits.DELETE));
        }
      }
    }
    return changes;
  }

  /** Returns the deletions of the plain items that a bundle lacks, and that only canaries have. */
  public static List<ItemChange> ofCanaries(
      State state, String namespace, String prefix, Bundle bundle) {
    return ChangeRollout.list(state, namespace).stream()
        .flatMap(rollout -> rollout.items().stream())
        .filter(part -> !Content.of(part.content()).isEncrypted())
        .map(Rollout::item)
        .filter(item -> item.startsWith(prefix) && !bundle.items().containsKey(item))
        .filter(item -> Configs.find(state, namespace, item) == null)
        .map(item -> new ItemChange(item, ItemEdits.DELETE))
        .toList();
  }

  /** Returns the content to store for a file. */
  static Content content(Bundle.Item item, @Nullable Node existing) {
    return unconverted(item, existing).convertUtf16(item.name());
  }

  /**
   * Returns a file's content. If the bundle only inferred its type, an existing item keeps its own,
   * unless that says that the old bytes were invalid or does not suit the new ones.
   */
  static Content unconverted(Bundle.Item item, @Nullable Node existing) {
    Content inferred = item.content();
    if (existing == null || !item.isTypeInferred()) {
      return inferred;
    }
    Content stored = Content.of(existing);
    String charset = inferred.declaredCharset();
    if (charset == null && stored.data().equals(inferred.data())) {
      return stored.replacedBy(inferred.data());
    }
    if (stored.isOpaque() || stored.type().equals(Content.TYPE_OPAQUE_VALUE)) {
      return inferred;
    }
    Content kept = new Content(stored.type(), inferred.data());
    if (charset != null) {
      return charset.equalsIgnoreCase(kept.declaredCharset()) ? kept : kept.withCharset(charset);
    }
    if (TextFiles.isUtf16(inferred.data().array())) {
      return declaresUtf16(kept) ? kept : kept.withCharset(null);
    }
    Content replaced = stored.replacedBy(inferred.data());
    // The file may be binary now.
    return Format.ofContentType(replaced.type()).isText() && replaced.text() == null
        ? inferred
        : replaced;
  }

  private static boolean declaresUtf16(Content content) {
    return content.type().toLowerCase(Locale.ROOT).contains("utf-16");
  }

  /**
   * Checks that every file can be imported.
   *
   * @param blockers of a plan of the bundle's changes; those that name no item are ignored
   * @throws TransferException listing the bundle's own problems and the blockers
   */
  public static void check(Bundle bundle, Plan plan, List<Blocker> blockers) {
    List<TransferException.FileError> errors = new ArrayList<>(bundle.problems());
    for (Blocker blocker : blockers) {
      String item = blocker.item();
      if (item != null) {
        errors.add(new TransferException.FileError(item, describe(plan, item, blocker)));
      }
    }
    if (!errors.isEmpty()) {
      throw new TransferException(errors);
    }
  }

  private static String describe(Plan plan, String item, Blocker blocker) {
    String detail =
        blocker.error() instanceof LimitExceededException limit ? limit.detail() : blocker.detail();
    if (blocker.error() instanceof MusterException error) {
      return switch (error.code()) {
        case INVALID_FIELD -> error.member("field") + ": " + detail;
        case NO_MASTER_KEY -> "This item must be stored as a secret: " + detail;
        case INVALID_CONTENT ->
            detail + (InvalidFiles.mayReplace(find(plan, item)) ? InvalidFiles.KEEP_HINT : "");
        default -> detail;
      };
    }
    boolean maySkip =
        !(blocker.error() instanceof LimitExceededException exceeded)
            || exceeded.limit().startsWith("path.")
            || (exceeded.limit().equals("node.data") && find(plan, item) == null);
    return detail + (maySkip ? InvalidFiles.SKIP_HINT : "");
  }

  private static @Nullable Node find(Plan plan, String item) {
    return Configs.find(plan.state(), plan.namespace(), item);
  }
}
