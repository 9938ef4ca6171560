package dev.muster.config.change.request;

import dev.muster.config.RejectedWriteException;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.Planner;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ContentDiff;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.review.ChangeRequest.Item;
import dev.muster.error.ErrorCode;
import dev.muster.format.FormatException;
import dev.muster.format.diff.SemanticDiff.KeyChange;
import dev.muster.format.diff.TextDiff;
import dev.muster.format.edit.KeyCopy;
import dev.muster.format.edit.SelectedKey;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Merges the edits that were published since a request was made into one of its items. */
final class ItemMerge {
  private static final Pattern LIST_INDEX = Pattern.compile("\\[\\d+]");

  private ItemMerge() {}

  /**
   * Returns the item with those edits. Where both changed the same key, line or field, the request
   * wins. Deletions, rollbacks and requests for an item that no longer exists stay as they are.
   *
   * @throws RejectedWriteException if the edits cannot be merged
   */
  static Item of(Planner planner, State state, String namespace, Item item) {
    String name = item.name();
    Node node = Configs.find(state, namespace, name);
    Content own = item.content();
    if (own == null
        || node == null
        || item.origin() != 0
        || node.stat().modifiedRevision() == item.base()) {
      return item;
    }
    Release base = Releases.createdBy(state, namespace, name, item.base());
    if (base == null && item.base() != 0) {
      throw conflict(name, "the version that the request is based on is no longer retained");
    }
    Content current = Content.of(node);
    Content original = base == null ? current.withData(Bytes.EMPTY, false) : base.itemContent();
    ItemMetadata metadata =
        merge(
            base == null ? ItemMetadata.NONE : base.metadata(),
            item.metadata(),
            ItemMetadata.of(node.attributes()));
    Content published = planner.decrypt(state, namespace, name, current);
    if (planner.decrypt(state, namespace, name, original).data().equals(published.data())) {
      return item.withContent(own, metadata);
    }
    if (own.isEncrypted() || original.isEncrypted()) {
      // The size of the result would confirm a guess of the secret.
      throw conflict(name, "it is a secret");
    }
    return item.withContent(merge(name, original, own, published), metadata);
  }

  static Content merge(String name, Content base, Content own, Content current) {
    String baseText = base.text();
    String ownText = own.text();
    String currentText = current.text();
    if (baseText == null || ownText == null || currentText == null) {
      return own; // Binary content has no parts, so both have changed the same one.
    }
    String lines = TextDiff.merge(baseText, ownText, currentText);
    List<KeyChange> ownKeys = ContentDiff.between(name, base.isBlank() ? null : base, own).keys();
    if (ownKeys == null) {
      if (base.isBlank()) {
        return own; // Both have written the whole text.
      }
      if (lines == null) {
        throw conflict(name, "their edits overlap");
      }
      return own.withText(lines);
    }
    Set<SelectedKey> keys = selection(ownKeys);
    if (lines != null && changesOnly(name, current, own.withText(lines), keys)) {
      return own.withText(lines);
    }
    if (sharesList(keys, ContentDiff.between(name, base.isBlank() ? null : base, current).keys())) {
      throw conflict(name, "both changed the same list");
    }
    // Keys that both have removed need no copy.
    List<KeyChange> differing = ContentDiff.between(name, current, own).keys();
    if (differing != null) {
      keys.retainAll(selection(differing));
    }
    try {
      return own.withText(new KeyCopy().copy(own.documents(name), current.documents(name), keys));
    } catch (FormatException unmergeable) {
      throw conflict(name, "both changed the same part");
    }
  }

  /** Returns whether a merge of lines is valid, and has changed no keys but the request's own. */
  private static boolean changesOnly(
      String name, Content current, Content merged, Set<SelectedKey> keys) {
    List<KeyChange> changed = ContentDiff.between(name, current, merged).keys();
    return changed != null
        && keys.containsAll(selection(changed))
        && merged.repeatedKeys(name).size() <= current.repeatedKeys(name).size();
  }

  /**
   * Returns whether other keys have changed in a list that the request edits. Its elements may have
   * moved then, so that a key such as {@code servers[1].port} belongs to another one.
   */
  private static boolean sharesList(Set<SelectedKey> own, @Nullable List<KeyChange> published) {
    Set<SelectedKey> others = selection(published == null ? List.of() : published);
    others.removeAll(own);
    return !Collections.disjoint(listsOf(own), listsOf(others));
  }

  private static Set<SelectedKey> listsOf(Set<SelectedKey> keys) {
    return keys.stream()
        .flatMap(key ->
            LIST_INDEX
                .matcher(key.key())
                .results()
                .limit(1)
                .map(index ->
                    new SelectedKey(key.key().substring(0, index.start()), key.document())))
        .collect(Collectors.toSet());
  }

  private static Set<SelectedKey> selection(List<KeyChange> changes) {
    return changes.stream()
        .map(change -> new SelectedKey(change.key(), change.document()))
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** Returns the keys whose values differ, or null if the contents have no keys. */
  static @Nullable Set<String> changedKeys(String name, @Nullable Content before, Content after) {
    List<KeyChange> keys = ContentDiff.between(name, before, after).keys();
    return keys == null ? null : keys.stream().map(KeyChange::key).collect(Collectors.toSet());
  }

  private static ItemMetadata merge(ItemMetadata base, ItemMetadata own, ItemMetadata current) {
    SortedMap<String, String> labels = new TreeMap<>(current.labels());
    Stream.concat(base.labels().keySet().stream(), own.labels().keySet().stream())
        .filter(label -> !Objects.equals(base.labels().get(label), own.labels().get(label)))
        .forEach(label -> labels.compute(label, (key, other) -> own.labels().get(label)));
    return new ItemMetadata(
        (own.owner().equals(base.owner()) ? current : own).owner(),
        (own.description().equals(base.description()) ? current : own).description(),
        labels,
        own.isSecret());
  }

  private static RejectedWriteException conflict(String item, String reason) {
    return new Rejected(
            ErrorCode.BASE_MOVED,
            "The request's change to '%s' cannot be merged with the published one, because %s. Edit the request."
                .formatted(item, reason),
            Map.of("item", item))
        .toException();
  }
}
