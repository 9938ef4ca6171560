package dev.muster.config.transfer;

import dev.muster.config.WriteResult;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.NewItemNames;
import dev.muster.config.schema.ContentValidator;
import dev.muster.format.Format;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code invalid=keep}, which imports a bundle despite invalid files. Most real
 * repositories have some.
 */
public final class InvalidFiles {
  static final String KEEP_HINT = " Fix the file, or use invalid=keep to store it as it is.";
  static final String SKIP_HINT = " Fix the file, or use invalid=keep to skip it.";

  private final State state;
  private final String namespace;
  private final SortedMap<String, Bundle.Item> items = new TreeMap<>();
  private final List<Bundle.SkippedFile> skipped;
  private final List<String> warnings;
  private final List<TransferException.FileError> problems;

  private InvalidFiles(State state, String namespace, Bundle bundle) {
    this.state = state;
    this.namespace = namespace;
    skipped = new ArrayList<>(bundle.skipped());
    warnings = new ArrayList<>(bundle.warnings());
    problems = new ArrayList<>(bundle.problems());
  }

  /**
   * Stores files that do not parse as opaque items, and skips those that cannot be stored. An
   * invalid file that would replace a valid item is still an error, because it is most likely a
   * faulty edit.
   */
  public static Bundle keep(State state, String namespace, Bundle bundle) {
    InvalidFiles files = new InvalidFiles(state, namespace, bundle);
    bundle.items().values().forEach(files::add);
    return files.toBundle(bundle);
  }

  /**
   * Rejects or skips the new files that a stray space would hide from applications. The items that
   * an export's manifest lists, and keys that are not named like a file, keep any name.
   */
  public static Bundle checkNames(State state, String namespace, Bundle bundle, boolean skips) {
    InvalidFiles files = new InvalidFiles(state, namespace, bundle);
    for (Bundle.Item item : bundle.items().values()) {
      String problem = files.findNameProblem(item);
      if (problem == null) {
        files.items.put(item.name(), item);
      } else if (skips) {
        files.skip(item.name(), "has a space at the start or the end of its name");
      } else {
        files.problems.add(new TransferException.FileError(item.name(), problem + SKIP_HINT));
      }
    }
    return files.toBundle(bundle);
  }

  private @Nullable String findNameProblem(Bundle.Item item) {
    String problem = NewItemNames.findProblem(item.name());
    if (problem == null
        || !item.isTypeInferred()
        || Format.ofName(item.name().replaceAll("(?U)\\s", "")).isEmpty()) {
      return null;
    }
    try {
      return Configs.find(state, namespace, item.name()) == null ? problem : null;
    } catch (IllegalArgumentException invalidName) {
      return null; // The plan reports it.
    }
  }

  private Bundle toBundle(Bundle source) {
    return new Bundle(items, skipped, warnings, problems, source.origin(), source.omittedSecrets());
  }

  static boolean mayReplace(@Nullable Node existing) {
    return existing == null || Content.of(existing).isOpaque();
  }

  private static boolean isOversized(Bundle.Item item) {
    return item.content().data().length() > Limits.NODE_DATA_BYTES_MAX;
  }

  private void add(Bundle.Item item) {
    String name = item.name();
    Node existing;
    try {
      existing = Configs.find(state, namespace, name);
      Releases.path(namespace, name);
    } catch (IllegalArgumentException invalidName) {
      skip(name, "has a name that an item cannot have");
      return;
    }
    if (isOversized(item) && existing == null) {
      skip(name, "is larger than " + Limits.NODE_DATA_BYTES_MAX + " bytes");
      return;
    }
    // A new UTF-16 file keeps its bytes, as the server that it comes from has served them.
    Content content =
        mayReplace(existing)
            ? BundleChanges.unconverted(item, existing)
            : BundleChanges.content(item, existing);
    // Parsing the unchanged files would be most of the work of a commit.
    boolean isStored =
        existing != null && !mayReplace(existing) && content.equals(Content.of(existing));
    WriteResult.Rejected malformed =
        isOversized(item) || isStored
            ? null
            : ContentValidator.checkSyntaxUnlessBlank(name, content);
    if (malformed != null
        && (item.metadata().isSecret() || Releases.wasSecret(state, namespace, name))) {
      malformed = ContentValidator.withoutQuotes(malformed);
    }
    if (malformed == null) {
      boolean keepsBytes = mayReplace(existing) && content.isUndeclaredUtf16(name);
      items.put(name, keepsBytes ? item.withType(content.withCharset("UTF-16").type()) : item);
    } else if (mayReplace(existing)) {
      items.put(name, item.withType(Content.TYPE_OPAQUE));
      warnings.add("'%s' is stored as an opaque item. %s".formatted(name, malformed.detail()));
    } else {
      problems.add(
          new TransferException.FileError(
              name,
              malformed.detail()
                  + " An invalid file never replaces a valid item. Fix the file, or delete the item first."));
    }
  }

  private void skip(String name, String reason) {
    skipped.add(new Bundle.SkippedFile(name, reason));
    warnings.add("'%s' is skipped: it %s.".formatted(name, reason));
  }
}
