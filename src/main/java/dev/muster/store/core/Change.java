package dev.muster.store.core;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/** One change of a transaction. Each applies itself to a {@link Draft}. */
public sealed interface Change {

  Path path();

  /** Applies the change and returns null, or returns a rejection, which discards the draft. */
  Reply.@Nullable Rejected applyTo(Draft draft);

  /** Returns the data that the change writes, for limit checks. */
  default @Nullable Bytes data() {
    return null;
  }

  /** Returns the attributes that the change writes, for limit checks. */
  default @Nullable SortedMap<String, String> attributes() {
    return null;
  }

  /** Returns the lifetime of the nodes that the change creates, for limit checks. */
  default @Nullable NodeLifetime lifetime() {
    return null;
  }

  /**
   * Creates a node under an existing parent.
   *
   * @param sequential whether to append the number of children ever created under the parent,
   *     padded to ten digits
   */
  record Create(
      Path path,
      Bytes data,
      PSortedMap<String, String> attributes,
      NodeLifetime lifetime,
      boolean sequential)
      implements Change {

    public static Create persistent(Path path, Bytes data) {
      return new Create(path, data, TreePMap.empty(), NodeLifetime.persistent(), false);
    }

    /** Returns a copy with one more attribute. */
    public Create with(String attribute, String value) {
      return new Create(path, data, attributes.plus(attribute, value), lifetime, sequential);
    }

    @Override
    public Reply.@Nullable Rejected applyTo(Draft draft) {
      return draft.create(this);
    }
  }

  /** Creates the node and its ancestors, without data, if they do not exist. */
  record Ensure(Path path, NodeLifetime lifetime) implements Change {
    public Ensure {
      if (lifetime.isEphemeral()) {
        throw new IllegalArgumentException("Ephemeral nodes cannot have children.");
      }
    }

    @Override
    public Reply.@Nullable Rejected applyTo(Draft draft) {
      return draft.ensure(path, lifetime);
    }
  }

  /** Sets a node's data and attributes, or creates a persistent node under an existing parent. */
  record Put(Path path, Bytes data, PSortedMap<String, String> attributes) implements Change {
    @Override
    public Reply.@Nullable Rejected applyTo(Draft draft) {
      return draft.find(path) == null
          ? draft.create(new Create(path, data, attributes, NodeLifetime.persistent(), false))
          : draft.set(path, data, attributes);
    }
  }

  /**
   * Deletes a node without children and writes its data and attributes to another path, like a
   * {@link Put} or a sequential {@link Create}. Needs {@link Feature#CHANGE_PIPELINE}.
   */
  record Move(Path path, Path source, boolean sequential) implements Change {
    @Override
    public Reply.@Nullable Rejected applyTo(Draft draft) {
      return draft.move(this);
    }
  }

  /**
   * Writes like a {@link Put} or a sequential {@link Create}, and adds the attributes that the base
   * has when the change is applied. Needs {@link Feature#CONCURRENT_WRITES}.
   */
  record Merge(
      Path path, Bytes data, PSortedMap<String, String> attributes, Base base, boolean sequential)
      implements Change {
    /**
     * The node that supplies the remaining attributes. It must exist, and may be the written node.
     *
     * @param replaced the attributes that it does not supply. A name that ends with a dot stands
     *     for all names that start with it
     */
    public record Base(Path path, List<String> replaced) {
      public Base {
        replaced = List.copyOf(replaced);
      }

      public boolean supplies(String attribute) {
        for (String name : replaced) {
          if (name.endsWith(".") ? attribute.startsWith(name) : attribute.equals(name)) {
            return false;
          }
        }
        return true;
      }
    }

    /** Returns the plain write that this change amounts to if the base has these attributes. */
    public Change resolve(Map<String, String> baseAttributes) {
      PSortedMap<String, String> all = attributes;
      for (Map.Entry<String, String> attribute : baseAttributes.entrySet()) {
        if (base.supplies(attribute.getKey()) && !all.containsKey(attribute.getKey())) {
          all = all.plus(attribute.getKey(), attribute.getValue());
        }
      }
      return write(path, data, all, sequential);
    }

    @Override
    public Reply.@Nullable Rejected applyTo(Draft draft) {
      Node node = draft.find(base.path);
      return node == null ? Guard.noNode(base.path) : resolve(node.attributes()).applyTo(draft);
    }
  }

  /** Sets the data of an existing node, and keeps its attributes. */
  record SetData(Path path, Bytes data) implements Change {
    @Override
    public Reply.@Nullable Rejected applyTo(Draft draft) {
      return draft.set(path, data, null);
    }
  }

  /** Sets the attributes of an existing node, and keeps its data. */
  record SetAttributes(Path path, PSortedMap<String, String> attributes) implements Change {
    @Override
    public Reply.@Nullable Rejected applyTo(Draft draft) {
      return draft.set(path, null, attributes);
    }
  }

  /**
   * Adds to the decimal integer in a node's data, or creates a persistent node with that value
   * under an existing parent. Rejected if the data or the sum is not a 64-bit integer. Adding 0 to
   * an existing node changes nothing.
   */
  record Add(Path path, long delta) implements Change {
    @Override
    public Reply.@Nullable Rejected applyTo(Draft draft) {
      return draft.add(path, delta);
    }
  }

  /** Deletes a node without children. */
  record Delete(Path path) implements Change {
    @Override
    public Reply.@Nullable Rejected applyTo(Draft draft) {
      return draft.delete(path);
    }
  }

  /**
   * Deletes a node and its descendants. A transaction may delete at most {@link
   * Limits#SUBTREE_DELETE_NODES_MAX} nodes this way.
   */
  record DeleteSubtree(Path path) implements Change {
    @Override
    public Reply.@Nullable Rejected applyTo(Draft draft) {
      return draft.deleteSubtree(path);
    }
  }

  /**
   * Deletes a node and any number of descendants. Beyond {@link Limits#DROP_EVENTS_MAX} nodes, the
   * descendants get no events, so every watcher of the cluster has to read again, as after a
   * snapshot. Needs {@link Feature#SAFE_DEFAULTS}.
   */
  record Drop(Path path) implements Change {
    @Override
    public Reply.@Nullable Rejected applyTo(Draft draft) {
      return draft.drop(path);
    }
  }

  /**
   * Deletes a node and the siblings that sort before it, and does nothing if the node is already
   * gone. It is never rejected: it stops at a sibling that has children, and once the transaction
   * has pruned {@link Limits#SUBTREE_DELETE_NODES_MAX} nodes. Needs {@link
   * Feature#CONCURRENT_WRITES}.
   */
  record Prune(Path path) implements Change {
    /** Returns the node and its earlier siblings by name, or nothing if the node does not exist. */
    public SortedMap<String, Node> targets(Tree tree) {
      Node parent = path.isRoot() ? null : tree.find(path.parent());
      return parent == null || parent.child(path.name()) == null
          ? TreePMap.empty()
          : parent.children().headMap(path.name(), true);
    }

    @Override
    public Reply.@Nullable Rejected applyTo(Draft draft) {
      draft.prune(this);
      return null;
    }
  }

  /**
   * Makes the suffix of a node's next sequential child at least this number. Needs {@link
   * Feature#FULL_HISTORY}.
   */
  record SkipSequence(Path path, int next) implements Change {
    @Override
    public Reply.@Nullable Rejected applyTo(Draft draft) {
      return draft.skipSequence(path, next);
    }
  }

  /** Sets the {@link Acl} of an existing node, without changing its modified revision. */
  record SetAcl(Path path, Acl acl) implements Change {
    @Override
    public Reply.@Nullable Rejected applyTo(Draft draft) {
      return draft.setAcl(path, acl);
    }
  }

  /** Checks a guard at this point in the transaction, and changes nothing. */
  record Require(Guard guard) implements Change {
    /** Returns the guard's path, or the root if it has none. */
    @Override
    public Path path() {
      Path path = guard.path();
      return path == null ? Path.ROOT : path;
    }

    @Override
    public Reply.@Nullable Rejected applyTo(Draft draft) {
      return draft.require(guard, path());
    }
  }

  /** Sets the tree size above which writes that add data are rejected. Deletions always succeed. */
  record SetDataBudget(long bytes) implements Change {
    @Override
    public Path path() {
      return Path.ROOT;
    }

    @Override
    public Reply.@Nullable Rejected applyTo(Draft draft) {
      draft.setDataBudget(bytes);
      return null;
    }
  }

  /** Returns a {@link Put}, or a {@link Create} of a persistent node if it is sequential. */
  static Change write(
      Path path, Bytes data, PSortedMap<String, String> attributes, boolean sequential) {
    return sequential
        ? new Create(path, data, attributes, NodeLifetime.persistent(), true)
        : new Put(path, data, attributes);
  }

  static PSortedMap<String, String> attributes(Map<String, String> map) {
    return TreePMap.from(map);
  }
}
