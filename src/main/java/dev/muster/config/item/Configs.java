package dev.muster.config.item;

import dev.muster.config.ConfigLimits;
import dev.muster.config.Counts;
import dev.muster.config.Namespaces;
import dev.muster.config.Outcome;
import dev.muster.config.ParseExecutor;
import dev.muster.config.Writes;
import dev.muster.config.history.Releases;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.error.MusterException;
import dev.muster.format.Format;
import dev.muster.format.parse.Syntax;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Event;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.Precondition;
import dev.muster.store.replicated.ReplicatedStore;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Configuration items: typed content under hierarchical names. The item {@code
 * checkout/application.yaml} is the node {@code /config/{namespace}/checkout/application.yaml}, and
 * {@code checkout} is a plain folder unless it is also an item. Folders are created with their
 * first item and deleted with their last.
 *
 * <p>Folders are persistent nodes, not containers: an item can be stored at a folder's path, and
 * must survive the deletion of the items below it.
 */
@Singleton
public class Configs {
  private static final Counts<Integer> COUNTS =
      new Counts<>(ConfigLimits.COUNTED_MAX, Configs::countBelow);

  /** Marks a node as an item. */
  public static final String CONTENT_TYPE = "content-type";

  private final ReplicatedStore store;
  private final Publisher publisher;

  @Inject
  public Configs(ReplicatedStore store, Secrets secrets) {
    this(store, new Publisher(store, secrets, false));
  }

  /** Creates an instance without master keys. */
  public Configs(ReplicatedStore store) {
    this(store, new Secrets(MasterKeys.NONE));
  }

  private Configs(ReplicatedStore store, Publisher publisher) {
    this.store = store;
    this.publisher = publisher;
  }

  /** Returns a copy that writes through another store, such as a fenced one. */
  public Configs over(ReplicatedStore other) {
    return new Configs(other, publisher.over(other));
  }

  /**
   * Returns a copy for a caller with the reveal permission, which can edit parts of a secret and
   * skips writes that change nothing. Other callers can only replace a secret, and the response
   * does not disclose whether they guessed its content.
   */
  public Configs revealing() {
    return new Configs(store, publisher.revealing());
  }

  // ---- reading

  /** Returns the item's node, or null if it does not exist or is only a folder. */
  public static @Nullable Node find(State state, String namespace, String item) {
    return asItem(state.tree().find(path(namespace, item)));
  }

  public static Path path(String namespace, String item) {
    return NamespaceNodes.item(namespace, item);
  }

  public static boolean isItem(Node node) {
    return node.attributes().containsKey(CONTENT_TYPE);
  }

  /** Counts the items below a namespace's config node. Cached until an item changes. */
  public static int count(Node configs) {
    return COUNTS.of(configs);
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
    Node node = asItem(state.tree().find(item));
    return node == null ? 0 : node.stat().modifiedRevision();
  }

  public static String contentType(Node item) {
    return item.attributes().getOrDefault(CONTENT_TYPE, "application/octet-stream");
  }

  /** Returns the name of the item at this path. */
  public static String name(Path path) {
    return String.join("/", path.segments().subList(2, path.depth()));
  }

  /** The effect of a tree event on an item. */
  public enum Happening {
    PUT,
    DELETED,
    /** Only a folder changed. */
    NOTHING
  }

  public static Happening happening(Event event) {
    boolean item = isItem(event.node());
    return switch (event.type()) {
      case CREATED, ATTRIBUTES_CHANGED -> item ? Happening.PUT : Happening.NOTHING;
      // A deleted item that has children becomes a folder.
      case DATA_CHANGED -> item ? Happening.PUT : Happening.DELETED;
      case DELETED -> item ? Happening.DELETED : Happening.NOTHING;
    };
  }

  // ---- writing

  /**
   * Validates an item and returns the rejection, or null if it is valid. Too slow for an event
   * loop.
   *
   * @throws MusterException if its metadata or content type is invalid
   * @throws IllegalArgumentException if its name or size is invalid
   */
  public Outcome.@Nullable Refused fault(
      State state, String namespace, String item, Content content, ItemMetadata metadata) {
    return publisher.fault(state, namespace, item, content, metadata);
  }

  /** Validates an imported item like {@link #fault}, but allows empty JSON and XML. */
  public Outcome.@Nullable Refused validateImported(
      State state, String namespace, String item, Content content, ItemMetadata metadata) {
    return publisher.validateImported(state, namespace, item, content, metadata);
  }

  /**
   * Returns why this node cannot encrypt secrets for the namespace, or null if it can. May block.
   */
  public @Nullable String encryptionError(State state, String namespace) {
    return publisher.encryptionError(state, namespace);
  }

  /** Publishes an item that passed {@link #validateImported}. An existing secret stays secret. */
  public CompletableFuture<Outcome> putImported(
      String namespace,
      String item,
      Content content,
      ItemMetadata metadata,
      Publication publication,
      Precondition precondition) {

    return publisher.publish(
        namespace,
        item,
        Edits.put(namespace, item, content, MetadataChange.to(metadata)),
        publication,
        precondition);
  }

  /** Sets an item's content and type, preserving its metadata. */
  public CompletableFuture<Outcome> put(
      String namespace,
      String item,
      String contentType,
      Bytes content,
      Publication publication,
      Precondition precondition) {
    return put(
        namespace,
        item,
        new Content(contentType, content),
        MetadataChange.NONE,
        publication,
        precondition);
  }

  /** Sets an item's content and the given metadata fields. */
  public CompletableFuture<Outcome> put(
      String namespace,
      String item,
      Content content,
      MetadataChange metadata,
      Publication publication,
      Precondition precondition) {
    return publisher.put(namespace, item, content, metadata, publication, precondition);
  }

  /** Replaces an item's metadata, preserving its content and its secret flag. */
  public CompletableFuture<Outcome> describe(
      String namespace,
      String item,
      ItemMetadata metadata,
      Publication publication,
      Precondition precondition) {
    Edit edit = Edits.describe(namespace, item, metadata.checked());
    return publisher.publish(namespace, item, edit, publication, precondition);
  }

  /**
   * Applies a JSON merge patch (RFC 7396) to an item of JSON or YAML.
   *
   * @param line selects a document; see {@link dev.muster.format.parse.Documents}
   */
  public CompletableFuture<Outcome> patch(
      String namespace,
      String item,
      byte[] patch,
      int line,
      Publication publication,
      Precondition precondition) {
    return ParseExecutor.run(
            ParseExecutor.isLarge(patch.length), () -> Syntax.check(Format.JSON, patch))
        .thenCompose(
            problems ->
                problems.isEmpty()
                    ? publisher.publish(
                        namespace,
                        item,
                        Edits.patch(publisher, namespace, item, patch, line),
                        publication,
                        precondition)
                    : CompletableFuture.completedFuture(
                        new Outcome.Refused(
                            Outcome.Reason.INVALID_PATCH,
                            "The patch is not valid JSON. " + problems.get(0),
                            -1,
                            Map.of("problems", problems))));
  }

  /**
   * Sets one property of a properties, YAML or JSON item, preserving the rest of the text.
   *
   * @param line selects a document; see {@link dev.muster.format.parse.Documents}
   */
  public CompletableFuture<Outcome> setProperty(
      String namespace,
      String item,
      String key,
      String value,
      int line,
      Publication publication,
      Precondition precondition) {
    Edit edit = Edits.property(publisher, namespace, item, key, value, line);
    return publisher.publish(namespace, item, edit, publication, precondition);
  }

  /** Removes one property, as {@link #setProperty} sets it. */
  public CompletableFuture<Outcome> removeProperty(
      String namespace,
      String item,
      String key,
      int line,
      Publication publication,
      Precondition precondition) {
    Edit edit = Edits.removal(publisher, namespace, item, key, line);
    return publisher.publish(namespace, item, edit, publication, precondition);
  }

  /** Republishes an old release as a new one. This also restores a deleted item. */
  public CompletableFuture<Outcome> rollback(
      String namespace,
      String item,
      long number,
      Publication publication,
      Precondition precondition) {
    Edit edit = Edits.rollback(namespace, item, number);
    return publisher.publish(namespace, item, edit, publication, precondition);
  }

  /** Deletes an item and any folders that become empty. */
  public CompletableFuture<Outcome> delete(
      String namespace, String item, Publication publication, Precondition precondition) {
    Path path = path(namespace, item);
    return Writes.run(store, state -> delete(state, namespace, path, publication, precondition));
  }

  private static Writes.Decision delete(
      State state,
      String namespace,
      Path path,
      Publication publication,
      Precondition precondition) {
    if (!NamespaceNodes.exists(state, namespace)) {
      return Namespaces.unknown(namespace);
    }
    Node item = asItem(state.tree().find(path));
    if (item == null) {
      return new Writes.Decision.Answer(Edits.unknown(namespace, name(path)).why());
    }
    Outcome.@Nullable Refused underWay = Rollouts.inTheWay(state, namespace, name(path));
    if (underWay != null) {
      return new Writes.Decision.Answer(underWay);
    }
    Writes.@Nullable Decision refused =
        Preconditions.check(precondition, "the item '" + name(path) + "'", item);
    if (refused != null) {
      return refused;
    }
    List<Guard> guards = new ArrayList<>();
    List<Change> changes = new ArrayList<>();
    Rollouts.addEnd(state, namespace, name(path), guards, changes);
    addDeletion(state, path, item, publication, guards, changes);
    return new Writes.Decision.Submit(
        new Command.Transact(guards, changes), Preconditions::deleted);
  }

  /**
   * Appends the guards and changes that delete an item and record that as a release.
   *
   * @param changes the transaction so far, including any deletions below the item
   */
  public static void addDeletion(
      State state,
      Path path,
      Node item,
      Publication publication,
      List<Guard> guards,
      List<Change> changes) {
    guards.add(new Guard.Modified(path, item.stat().modifiedRevision()));
    Releases.addDeletion(state, path, publication, changes);
    if (isEmptiedBy(changes, path, item)) {
      changes.add(new Change.Delete(path));
      deleteEmptied(state, path, guards, changes);
    } else {
      changes.add(new Change.Put(path, Bytes.EMPTY, TreePMap.empty()));
    }
  }

  private static boolean isEmptiedBy(List<Change> changes, Path path, Node node) {
    return node.children().keySet().stream()
        .allMatch(child -> changes.contains(new Change.Delete(path.child(child))));
  }

  /** Deletes the ancestor folders that become empty. */
  private static void deleteEmptied(
      State state, Path deleted, List<Guard> guards, List<Change> changes) {
    for (int depth = deleted.depth() - 1; depth > 2; depth--) {
      Path path = deleted.ancestor(depth);
      Node folder = state.tree().find(path);
      if (folder == null || isItem(folder) || !isEmptiedBy(changes, path, folder)) {
        return;
      }
      guards.add(new Guard.Modified(path, folder.stat().modifiedRevision()));
      changes.add(new Change.Delete(path));
    }
  }
}
