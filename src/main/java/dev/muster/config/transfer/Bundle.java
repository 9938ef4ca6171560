package dev.muster.config.transfer;

import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.label.LabelView;
import dev.muster.file.TextFiles;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A set of items to import or export, independent of any namespace.
 *
 * @param items by name; their names and contents are not yet validated
 * @param skipped files that are not imported
 * @param warnings notes for the user to review; these do not prevent an import
 * @param problems entries that could not be read; any of these prevents an import
 * @param origin a description of the source, or empty if it is unknown
 * @param omittedSecrets the names of the secrets that the source has and the bundle lacks
 */
public record Bundle(
    SortedMap<String, Item> items,
    List<SkippedFile> skipped,
    List<String> warnings,
    List<TransferException.FileError> problems,
    String origin,
    SortedSet<String> omittedSecrets) {
  /** Creates a bundle that is not known to omit a secret. */
  public Bundle(
      SortedMap<String, Item> items,
      List<SkippedFile> skipped,
      List<String> warnings,
      List<TransferException.FileError> problems,
      String origin) {
    this(items, skipped, warnings, problems, origin, Collections.emptySortedSet());
  }

  /**
   * An item, with as much as the source says about it.
   *
   * @param change the metadata fields that the source specifies; an import leaves the others alone
   * @param isTypeInferred whether the content type is only a guess, so that an existing item keeps
   *     its own
   * @param label a single label that the source specifies, or null
   */
  public record Item(
      String name,
      Content content,
      MetadataChange change,
      boolean isTypeInferred,
      @Nullable Label label) {
    public Item(String name, Content content, MetadataChange change, boolean isTypeInferred) {
      this(name, content, change, isTypeInferred, null);
    }

    /** Creates an item whose type and metadata are all specified. */
    public Item(String name, Content content, ItemMetadata metadata) {
      this(name, content, MetadataChange.replaceAll(metadata), false);
    }

    public Item asSecret() {
      var secret = new MetadataChange(change.owner(), change.description(), change.labels(), true);
      return new Item(name, content, secret, isTypeInferred, label);
    }

    /** Returns the metadata that a new item would get. */
    public ItemMetadata metadata() {
      return changeOf(ItemMetadata.NONE).mergeInto(ItemMetadata.NONE);
    }

    /** Returns the change to an item's present metadata, including the single label. */
    MetadataChange changeOf(ItemMetadata present) {
      if (label == null) {
        return change;
      }
      SortedMap<String, String> labels = new TreeMap<>(present.labels());
      labels.compute(label.name, (key, old) -> label.value);
      return new MetadataChange(change.owner(), change.description(), labels, change.secret());
    }

    /** Returns a copy with a specified content type. */
    public Item withType(String type) {
      return new Item(name, new Content(type, content.data()), change, false, label);
    }
  }

  /** A label to set, or to remove if its value is null. An item keeps its other labels. */
  public record Label(String name, @Nullable String value) {}

  /** A file that is not imported, and the reason. The names are part of the REST API. */
  public record SkippedFile(String file, String why) {}

  /**
   * Collects the items of a namespace that have a prefix. Secrets are skipped. Those outside the
   * prefix count as omitted too, because the collected files may depend on them.
   */
  public static Bundle of(State state, String namespace, String prefix) {
    SortedMap<String, Item> items = new TreeMap<>();
    List<SkippedFile> secrets = new ArrayList<>();
    for (ConfigPages.Item item :
        ConfigPages.page(state, namespace, prefix, "", Integer.MAX_VALUE).items()) {
      Content content = Content.of(item.node());
      if (content.isEncrypted()) {
        secrets.add(new SkippedFile(item.name(), "is a secret"));
      } else {
        ItemMetadata metadata = ItemMetadata.of(item.node().attributes());
        items.put(item.name(), new Item(item.name(), content, metadata));
      }
    }
    return new Bundle(
        items,
        List.copyOf(secrets),
        List.of(),
        List.of(),
        "namespace " + namespace,
        secretsOf(state, namespace));
  }

  /** Returns the names of a namespace's secrets. */
  public static SortedSet<String> secretsOf(State state, String namespace) {
    SortedSet<String> names = new TreeSet<>();
    addSecrets(
        LabelView.of(state, namespace).tree().children(NamespaceNodes.configs(namespace)),
        "",
        names);
    return names;
  }

  /** Builds no name for a plain item, because every promotion of one file asks for the secrets. */
  private static void addSecrets(Map<String, Node> folder, String prefix, Set<String> names) {
    folder.forEach((name, node) -> {
      if (ItemMetadata.isSecret(node.attributes())) {
        names.add(prefix + name);
      }
      if (!node.children().isEmpty()) {
        addSecrets(node.children(), prefix + name + "/", names);
      }
    });
  }

  /** Returns this bundle with one more warning. */
  public Bundle withWarning(String warning) {
    List<String> all = new ArrayList<>(warnings);
    all.add(warning);
    return new Bundle(items, skipped, List.copyOf(all), problems, origin, omittedSecrets);
  }

  /** Returns the same items moved into a folder, or this bundle if the folder name is empty. */
  public Bundle inFolder(String folder) {
    if (folder.isEmpty()) {
      return this;
    }
    String prefix = folder + '/';
    Bundle moved =
        map(item ->
            new Item(
                prefix + item.name, item.content, item.change, item.isTypeInferred, item.label));
    SortedSet<String> secrets = new TreeSet<>();
    omittedSecrets.forEach(secret -> secrets.add(prefix + secret));
    return new Bundle(moved.items, skipped, warnings, problems, origin, secrets);
  }

  /** Declares a charset for the text items that have none and are not valid UTF-8. */
  public Bundle withFallbackCharset(Charset charset) {
    if (charset.equals(StandardCharsets.UTF_8)) {
      return this;
    }
    return map(item -> needs(item, charset) ? item.withType(typeWith(item, charset)) : item);
  }

  /**
   * Declares the charset that a function gives for an item's name, as {@link #withFallbackCharset}
   * does. The types stay inferred.
   */
  public Bundle withCharsets(Function<String, Optional<Charset>> charsetOf) {
    return map(item ->
        charsetOf
            .apply(item.name)
            .filter(charset -> needs(item, charset))
            .map(charset -> item.content.withCharset(charset.name()))
            .map(content -> new Item(item.name, content, item.change, item.isTypeInferred))
            .orElse(item));
  }

  /** Returns whether a text has no charset yet, and no byte order mark rules this one out. */
  private static boolean needs(Item item, Charset charset) {
    Content content = item.content;
    return content.format(item.name).isText()
        && !content.type().contains(";")
        && (TextFiles.isUtf16(content.data().array())
            ? charset.name().contains("UTF-16")
            : content.text() == null);
  }

  private static String typeWith(Item item, Charset charset) {
    return item.content.type() + "; charset=" + charset;
  }

  private Bundle map(UnaryOperator<Item> change) {
    SortedMap<String, Item> changed = new TreeMap<>();
    items.values().stream().map(change).forEach(item -> changed.put(item.name, item));
    return new Bundle(changed, skipped, warnings, problems, origin, omittedSecrets);
  }

  /** Collects the items of an archive. A duplicate name is recorded as a problem. */
  public static final class Builder {
    private final SortedMap<String, Item> items = new TreeMap<>();
    private final Map<String, String> files = new TreeMap<>();
    private final List<SkippedFile> skipped = new ArrayList<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private final List<TransferException.FileError> problems = new ArrayList<>();
    private final SortedSet<String> omittedSecrets = new TreeSet<>();

    /** Adds a file without metadata, whose type is inferred. */
    public void add(String file, String name, String contentType, byte[] content) {
      add(
          file,
          new Item(name, new Content(contentType, Bytes.wrap(content)), MetadataChange.NONE, true));
    }

    public void add(String file, Item item) {
      String other = files.putIfAbsent(item.name, file);
      if (other != null) {
        reject(file, "Item '" + item.name + "' is already defined by " + other + ".");
      } else {
        items.put(item.name, item);
      }
    }

    public void skip(String file, String reason) {
      skipped.add(new SkippedFile(file, reason));
    }

    public void omitSecret(String name) {
      omittedSecrets.add(name);
      skip(name, "is a secret, which the export omits");
    }

    public void warn(String message) {
      warnings.add(message);
    }

    public void reject(String file, String message) {
      problems.add(new TransferException.FileError(file, message));
    }

    public Bundle build(String origin) {
      return new Bundle(
          items,
          List.copyOf(skipped),
          List.copyOf(warnings),
          List.copyOf(problems),
          origin,
          omittedSecrets);
    }
  }
}
