package dev.muster.bridge.follow;

import dev.muster.config.change.ItemChange;
import dev.muster.config.change.ItemEdits;
import dev.muster.config.change.ItemVersion.Validation;
import dev.muster.config.change.Planner;
import dev.muster.config.change.source.PendingChange;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.secret.SecretException;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The published items and the schemas of a namespace at one revision, as another region reads them.
 * The contents of running canaries are not included.
 *
 * @param epoch changes when the namespace is created again or its cluster is restored from a
 *     backup. Only revisions of one epoch can be compared.
 * @param version changes whenever an item, a schema, {@code epoch} or {@code upstream} does
 * @param upstream the ids of the bridges through which these items arrive from other regions,
 *     directly or indirectly
 * @param setup null unless a standby of the whole namespace has asked for it
 */
public record ConfigSnapshot(
    String epoch,
    String version,
    List<String> upstream,
    List<SnapshotItem> items,
    List<SnapshotSchema> schemas,
    @Nullable NamespaceSetup setup) {

  /**
   * An item, or the deletion of an item whose history is retained.
   *
   * @param revision the revision of the item's latest change
   * @param sharedRevisions the retained revisions that changed both this item and another one
   * @param content the Base64 of the plain text, or null if the item is deleted or withheld
   * @param withheld why a secret's content is missing, or null
   */
  public record SnapshotItem(
      String name,
      long revision,
      List<Long> sharedRevisions,
      boolean deleted,
      String contentType,
      @Nullable String content,
      @Nullable String withheld,
      String owner,
      String description,
      Map<String, String> labels,
      boolean secret) {
    /** Returns null if the item is deleted or withheld. */
    @Nullable Content toContent() {
      return content == null
          ? null
          : new Content(contentType, Bytes.wrap(Base64.getDecoder().decode(content)));
    }

    /** Returns whether a namespace is known to have this content, or this absence. May block. */
    boolean isStoredIn(State state, String namespace, Secrets secrets) {
      Node node = Configs.find(state, namespace, name);
      Content expected = toContent();
      if (node == null || expected == null) {
        return node == null && deleted;
      }
      try {
        return expected.equals(
            new Planner(secrets).decrypt(state, namespace, name, Content.of(node)));
      } catch (SecretException unknown) {
        return false;
      }
    }

    @Override
    public String toString() {
      return name; // Omits the content, which may be a secret.
    }
  }

  /** A JSON Schema, with the Base64 of its text. */
  public record SnapshotSchema(
      String target, boolean coversFolder, String content, boolean enforcesFormats) {}

  ConfigSnapshot withSetup(String newVersion, @Nullable NamespaceSetup newSetup) {
    return new ConfigSnapshot(epoch, newVersion, upstream, items, schemas, newSetup);
  }

  /** Returns the part of an epoch that a restore from a backup does not change. */
  static String lineage(String epoch) {
    return epoch.replaceFirst("\\..*", "");
  }

  /** Returns the changes that give a namespace of the follower these items. */
  RemoteKeys.Listing toListing(State state, String namespace) {
    List<ItemChange> changes = new ArrayList<>();
    List<KeyProblem> withheld = new ArrayList<>();
    for (SnapshotItem item : items) {
      Content content = item.toContent();
      if (content != null) {
        var metadata =
            new MetadataChange(
                item.owner, item.description, new TreeMap<>(item.labels), item.secret);
        changes.add(
            new ItemChange(item.name, ItemEdits.put(content, metadata, Validation.UNLESS_BLANK)));
      } else if (!item.deleted) {
        withheld.add(new KeyProblem(item.name, String.valueOf(item.withheld)));
      } else if (Configs.find(state, namespace, item.name) != null) {
        changes.add(new ItemChange(item.name, ItemEdits.DELETE));
      }
    }
    return new RemoteKeys.Listing(changes, withheld, Set.of(), false, Map.of());
  }

  /** Returns the revision of the latest change to any of the items, or 0 if there are none. */
  long latestRevision() {
    return items.stream().mapToLong(SnapshotItem::revision).max().orElse(0);
  }

  /** Returns the items that each retained revision after this one has changed. */
  List<PendingChange> changesAfter(long revision) {
    SortedMap<Long, Set<String>> changed = new TreeMap<>();
    for (SnapshotItem item : items) {
      Stream.concat(Stream.of(item.revision), item.sharedRevisions.stream())
          .filter(at -> at > revision)
          .forEach(at -> changed.computeIfAbsent(at, first -> new HashSet<>()).add(item.name));
    }
    return changed.values().stream().map(names -> PendingChange.of(names, List.of())).toList();
  }

  boolean isSecret(String name) {
    return items.stream().anyMatch(item -> item.secret && item.name.equals(name));
  }

  /** Returns whether a name starts with one of the prefixes. No prefixes select every name. */
  public static boolean selects(List<String> prefixes, String name) {
    return prefixes.isEmpty() || prefixes.stream().anyMatch(name::startsWith);
  }
}
