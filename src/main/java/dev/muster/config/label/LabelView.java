package dev.muster.config.label;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * The state as the readers of a {@link SharedLabel} see it: with the label's files as the items of
 * its namespace. All items have the revision that last changed any of them.
 */
public final class LabelView {
  /** Marks the items' root in a view, so that a preview which is based on it keeps its edits. */
  private static final String IS_VIEW = "view";

  /** The items by the identity of the stored root. They share their content with the state. */
  private static final Cache<Node, Node> VIEWS =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumWeight(Heap.LABEL_VIEW_BYTES / Limits.NODE_OVERHEAD_BYTES)
          .weigher((Node stored, Node view) -> (int) view.subtreeNodes())
          .build();

  private LabelView() {}

  /** Returns false if no namespace needs a view. */
  public static boolean isAnyNeeded(State state) {
    return !state.tree().children(NamespaceNodes.LABELS).isEmpty();
  }

  /** Returns the state with a namespace's items, which is the same object unless it is a label. */
  public static State of(State state, String namespace) {
    SharedLabel label = SharedLabel.find(state, namespace);
    if (label == null) {
      return state;
    }
    Path path = NamespaceNodes.configs(namespace);
    Node stored = Objects.requireNonNull(state.tree().find(path));
    return stored.attributes().containsKey(IS_VIEW)
        ? state
        : state.withView(path, VIEWS.get(stored, absent -> build(state, label, stored)));
  }

  private static Node build(State state, SharedLabel label, Node stored) {
    Node objects = Objects.requireNonNull(state.tree().find(SharedLabel.objects(label.owner())));
    Folder root = new Folder();
    Listings.walk(
        objects,
        label.listing(),
        any -> true,
        (name, id) -> root.descendant(name).file = Listings.object(objects, id));
    long revision = stored.stat().modifiedRevision();
    long millis = stored.stat().modifiedMillis();
    var lifetime = NodeLifetime.persistent();
    var stat =
        new Stat(revision, millis, revision, millis, revision, millis, revision, 0, 0, 0, lifetime);
    return Node.assemble(
        Bytes.EMPTY, stored.attributes().plus(IS_VIEW, ""), stat, root.childNodes(stat));
  }

  /** A node that is being built. It can be both a folder and an item. */
  private static final class Folder {
    private final Map<String, Folder> children = new HashMap<>();
    private @Nullable Node file;

    Folder descendant(String path) {
      Folder found = this;
      for (String segment : path.split("/", -1)) {
        found = found.children.computeIfAbsent(segment, first -> new Folder());
      }
      return found;
    }

    PSortedMap<String, Node> childNodes(Stat stat) {
      Map<String, Node> nodes = new HashMap<>();
      children.forEach((name, child) -> nodes.put(name, child.toNode(stat)));
      return TreePMap.from(nodes);
    }

    private Node toNode(Stat stat) {
      return file == null
          ? Node.assemble(Bytes.EMPTY, TreePMap.empty(), stat, childNodes(stat))
          : Node.assemble(file.data(), file.attributes(), stat, childNodes(stat));
    }
  }
}
