package dev.muster.config.label.write;

import dev.muster.config.history.Releases;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.secret.Secrets;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Writes the {@link SharedLabel}s of one namespace, on the leader. Blocks throughout.
 *
 * <p>A write stores the new objects, moves the label to them in one transaction, and then deletes
 * what no label uses any more. If it is interrupted, clients get either the old or the new files,
 * and the next write or {@link #sweep} deletes the rest.
 */
public final class LabelWriter {
  /** An owner's labels are synced in parallel. Their writes take turns instead of conflicting. */
  private static final List<Object> LOCKS = Stream.generate(Object::new).limit(64).toList();

  private final ReplicatedStore store;
  private final Secrets secrets;
  private final String owner;
  private final Object lock;

  public LabelWriter(ReplicatedStore store, Secrets secrets, String owner) {
    this.store = store;
    this.secrets = secrets;
    this.owner = owner;
    this.lock = LOCKS.get(Math.floorMod(owner.hashCode(), LOCKS.size()));
  }

  /**
   * Creates the namespace of a label, if there is room for it. Adopts an empty one with a label's
   * description, which is what a leader leaves if it fails before the label is written.
   */
  public void createNamespace(String label) {
    String name = SharedLabel.namespace(owner, label);
    State state = store.local();
    String description = "A label of '%s'. It is deleted with its branch or tag.".formatted(owner);
    Node existing = NamespaceNodes.find(state, name);
    if (existing == null) {
      budget(state).requireRoom(LabelBudget.LABEL_BYTES, LabelBudget.LABEL_BYTES);
      new Namespaces(store).put(name, description, new Precondition.Absent()).join().orThrow();
    } else if (!Namespaces.description(existing).equals(description)
        || state.tree().find(NamespaceNodes.source(name)) != null
        || hasChildren(state, NamespaceNodes.configs(name))
        || hasChildren(state, NamespaceNodes.services(name))) {
      throw new MusterException(
          ErrorCode.NAMESPACE_NOT_EMPTY, "Namespace '" + name + "' is in use.");
    }
  }

  /**
   * Stores a label, whose namespace must exist.
   *
   * @param seen the state that the contents are based on
   * @param alongside changes for the transaction that moves the label
   * @throws MusterException with {@link ErrorCode#NAMESPACE_FULL} if the label exceeds the {@link
   *     LabelBudget}, or {@link ErrorCode#CONTENTION} if its items have changed since {@code seen}
   */
  public void put(State seen, LabelContents label, List<Change> alongside) {
    write(seen, label, alongside, true);
  }

  /**
   * Like {@link #put}, but ignores the budget. Use it only for what a label serves already: to
   * encrypt some of it, or to replace the items and histories of its namespace, if any, with shared
   * files.
   */
  public void rewrite(State seen, LabelContents label, List<Change> alongside) {
    write(seen, label, alongside, false);
  }

  private void write(State seen, LabelContents label, List<Change> alongside, boolean isLimited) {
    String namespace = SharedLabel.namespace(owner, label.label());
    Path configs = NamespaceNodes.configs(namespace);
    synchronized (lock) {
      State state = store.local();
      var objects = new LabelObjects(state, secrets, owner);
      String listing = objects.add(label);
      SharedLabel.list(state, owner).stream()
          .filter(other -> !other.namespace().equals(namespace))
          .forEach(objects::keep);

      List<Change> move = new ArrayList<>();
      move.add(new Change.Require(new Guard.Exists(NamespaceNodes.path(owner))));
      move.add(new Change.Require(new Guard.Unchanged(configs, seen.revision())));
      move.addAll(alongside);
      move.addAll(SharedLabel.put(owner, label.label(), label.commit(), label.refNames(), listing));
      SharedLabel before = SharedLabel.find(state, namespace);
      boolean hasOtherFiles = before == null || !before.listing().equals(listing);
      if (hasOtherFiles) {
        move.add(SharedLabel.markChanged(owner, label.label()));
      }

      var batches = new Batches(state);
      batches.delete(Releases.path(namespace)); // First, so that a full cluster can convert it.
      batches.add(objects.preparation());
      batches.addEach(objects.additions());
      batches.add(move);
      batches.addEach(objects.deletions());
      batches.deleteChildren(configs);
      if (isLimited && hasOtherFiles) {
        budget(state).requireItemCount(label.files().size());
        budget(state).requireRoom(batches.addedBytes(), batches.peakBytes());
      }
      batches.submit(store, NamespaceNodes.labels(owner));
    }
  }

  /** Returns whether a label's namespace has items or histories that {@link #rewrite} deletes. */
  public static boolean hasOwnItems(State state, String namespace) {
    return hasChildren(state, NamespaceNodes.configs(namespace))
        || state.tree().find(Releases.path(namespace)) != null;
  }

  /** Forgets the labels whose namespace has been deleted, and deletes unused objects. */
  public void sweep() {
    synchronized (lock) {
      State state = store.local();
      var batches = new Batches(state);
      List<SharedLabel> labels = SharedLabel.list(state, owner);
      Node names = state.tree().find(SharedLabel.names(owner));
      if (names == null || labels.isEmpty()) {
        batches.delete(NamespaceNodes.labels(owner));
      } else {
        names.children().keySet().stream()
            .filter(namespace -> SharedLabel.find(state, namespace) == null)
            .forEach(namespace -> batches.delete(SharedLabel.names(owner).child(namespace)));
        var objects = new LabelObjects(state, secrets, owner);
        labels.forEach(objects::keep);
        batches.addEach(objects.deletions());
      }
      batches.submit(store, NamespaceNodes.labels(owner));
    }
  }

  private LabelBudget budget(State state) {
    return new LabelBudget(state, store.capacityBytes(), owner);
  }

  private static boolean hasChildren(State state, Path path) {
    return !state.tree().children(path).isEmpty();
  }
}
