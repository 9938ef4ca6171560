package dev.muster.config.item;

import dev.muster.config.ConfigLimits;
import dev.muster.config.NodeCache;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.label.LabelView;
import dev.muster.store.core.Event;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import org.jspecify.annotations.Nullable;

/**
 * Configuration items: typed content under hierarchical names. The item {@code
 * checkout/application.yaml} is the node {@code /config/{namespace}/checkout/application.yaml}, and
 * {@code checkout} is a plain folder unless it is also an item. Folders are created with their
 * first item and deleted with their last.
 *
 * <p>Folders are persistent nodes, not containers: an item can be stored at a folder's path, and
 * must survive the deletion of the items below it.
 */
public final class Configs {
  private static final NodeCache<Integer> COUNTS =
      new NodeCache<>(ConfigLimits.CACHED_COUNTS_MAX, Configs::countBelow);

  /** Marks a node as an item. */
  public static final String CONTENT_TYPE = "content-type";

  private Configs() {}

  /** Returns the item's node, or null if it does not exist or is only a folder. */
  public static @Nullable Node find(State state, String namespace, String item) {
    return find(state, path(namespace, item));
  }

  private static @Nullable Node find(State state, Path item) {
    Node node = state.tree().find(item);
    return asItem(
        node != null || item.depth() < 3
            ? node
            : LabelView.of(state, item.segment(1)).tree().find(item));
  }

  public static Path path(String namespace, String item) {
    return NamespaceNodes.item(namespace, item);
  }

  public static boolean isItem(Node node) {
    return node.attributes().containsKey(CONTENT_TYPE);
  }

  /** Counts the items below a namespace's config node. Cached until an item changes. */
  public static int count(Node configs) {
    return COUNTS.get(configs);
  }

  private static int countBelow(Node folder) {
    int items = 0;
    for (Node child : folder.children().values()) {
      items += (isItem(child) ? 1 : 0) + countBelow(child);
    }
    return items;
  }

  public static @Nullable Node asItem(@Nullable Node node) {
    return node != null && isItem(node) ? node : null;
  }

  /** Returns the revision that last modified an item, or 0 if it does not exist. */
  public static long revision(State state, Path item) {
    Node node = find(state, item);
    return node == null ? 0 : node.stat().modifiedRevision();
  }

  public static String contentType(Node item) {
    return item.attributes().getOrDefault(CONTENT_TYPE, "application/octet-stream");
  }

  /** Returns the name of the item at this path. */
  public static String name(Path path) {
    return path.depth() == 3
        ? path.name()
        : String.join("/", path.segments().subList(2, path.depth()));
  }

  /** The effect of a tree event on an item. */
  public enum ItemEvent {
    PUT,
    DELETED,
    /** Only a folder changed. */
    NOTHING
  }

  public static ItemEvent classify(Event event) {
    boolean item = isItem(event.node());
    return switch (event.type()) {
      case CREATED, ATTRIBUTES_CHANGED -> item ? ItemEvent.PUT : ItemEvent.NOTHING;
      // A deleted item that has children becomes a folder.
      case DATA_CHANGED -> item ? ItemEvent.PUT : ItemEvent.DELETED;
      case DELETED -> item ? ItemEvent.DELETED : ItemEvent.NOTHING;
    };
  }

  /** Returns the rejection for a missing item, or for its namespace if that is missing too. */
  public static Rejected notFound(State state, String namespace, String item) {
    return NamespaceNodes.exists(state, namespace)
        ? Rejected.unknownItem(namespace, item)
        : Rejected.unknownNamespace(namespace);
  }

  /** Returns a state whose tree has a namespace's items, however they are stored. */
  public static State withItems(State state, String namespace) {
    return LabelView.of(state, namespace);
  }
}
