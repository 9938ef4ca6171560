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
import dev.muster.core.Bytes;
import dev.muster.core.Change;
import dev.muster.core.Command;
import dev.muster.core.Event;
import dev.muster.core.Guard;
import dev.muster.core.Node;
import dev.muster.core.Path;
import dev.muster.core.State;
import dev.muster.format.Format;
import dev.muster.format.parse.Syntax;
import dev.muster.ledger.Ledger;
import dev.muster.ledger.Precondition;
import dev.muster.namespace.NamespaceNodes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Configuration items: content with a content type, under hierarchical names. The item {@code
 * checkout/application.yaml} of a namespace is the node {@code
 * /config/{namespace}/checkout/application.yaml}, and {@code checkout} a plain folder, unless it is
 * an item itself. Folders are made with the first item in them and deleted with the last.
 *
 * <p>They are persistent nodes, not containers: an item may be put where a folder is, and must not
 * perish with the items below it.
 */
@Singleton
public class Configs {
  private static final Counts<Integer> COUNTS =
      new Counts<>(ConfigLimits.COUNTED_MAX, Configs::countBelow);

  /** Marks a node as an item. */
  public static final String CONTENT_TYPE = "content-type";

  private final Ledger ledger;
  private final Publisher publisher;

  @Inject
  public Configs(Ledger ledger, Secrets secrets) {
    this(ledger, new Publisher(ledger, secrets, false));
  }

  /** Of a cluster that keeps no secrets. */
  public Configs(Ledger ledger) {
    this(ledger, new Secrets(MasterKeys.NONE));
  }

  private Configs(Ledger ledger, Publisher publisher) {
    this.ledger = ledger;
    this.publisher = publisher;
  }

  /** The same by way of another ledger, one with fences for example. */
  public Configs over(Ledger other) {
    return new Configs(other, publisher.over(other));
  }

  /**
   * The same for somebody who may reveal the secrets that it is asked to change: parts of them can
   * be changed, and what is so already stays as it is. Others can only replace them, and are not
   * told by how that is answered whether they have guessed right.
   */
  public Configs revealing() {
    return new Configs(ledger, publisher.revealing());
  }

  // ---- reading

  /** The item's node; absent if there is none. */
  public static @Nullable Node find(State state, String namespace, String item) {
    return asItem(state.tree().find(path(namespace, item)));
  }

  /** Where an item is. */
  public static Path path(String namespace, String item) {
    return NamespaceNodes.item(namespace, item);
  }

  public static boolean isItem(Node node) {
    return node.attributes().containsKey(CONTENT_TYPE);
  }

  /**
   * How many items a namespace has, given the node above them. It goes through all of them, unless
   * that was done since the last one changed.
   */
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

  /** The revision that last modified an item; 0 if it is not there. */
  public static long revision(State state, Path item) {
    Node node = asItem(state.tree().find(item));
    return node == null ? 0 : node.stat().modifiedRevision();
  }

  public static String contentType(Node item) {
    return item.attributes().getOrDefault(CONTENT_TYPE, "application/octet-stream");
  }

  /** The item's name, from where it is. */
  public static String name(Path path) {
    return String.join("/", path.segments().subList(2, path.depth()));
  }

  /** What an event means to those who know items only. */
  public enum Happening {
    PUT,
    DELETED,
    /** Something about a folder. */
    NOTHING
  }

  public static Happening happening(Event event) {
    boolean item = isItem(event.node());
    return switch (event.type()) {
      case CREATED, ATTRIBUTES_CHANGED -> item ? Happening.PUT : Happening.NOTHING;
      // An item that was deleted while others are below it goes on as a folder.
      case DATA_CHANGED -> item ? Happening.PUT : Happening.DELETED;
      case DELETED -> item ? Happening.DELETED : Happening.NOTHING;
    };
  }

  // ---- writing

  /**
   * Why an item could not be published in this state; absent if it can. It may need long: not for
   * an event loop.
   *
   * @throws InvalidMetadataException if its metadata, or its content type, is none
   * @throws IllegalArgumentException saying what is wrong with its name or its size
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

  /** Sets an item's content and type; its metadata stays. */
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

  /** Sets an item's content, and of its metadata what is named. */
  public CompletableFuture<Outcome> put(
      String namespace,
      String item,
      Content content,
      MetadataChange metadata,
      Publication publication,
      Precondition precondition) {
    return publisher.put(namespace, item, content, metadata, publication, precondition);
  }

  /** Gives an item other metadata, all of it; its content stays. */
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

  /**
   * Publishes an old release again, as a release of its own. An item that was deleted is there
   * again.
   */
  public CompletableFuture<Outcome> rollback(
      String namespace,
      String item,
      long number,
      Publication publication,
      Precondition precondition) {
    Edit edit = Edits.rollback(namespace, item, number);
    return publisher.publish(namespace, item, edit, publication, precondition);
  }

  /** Deletes an item, and the folders that hold nothing without it. */
  public CompletableFuture<Outcome> delete(
      String namespace, String item, Publication publication, Precondition precondition) {
    Path path = path(namespace, item);
    return Writes.run(ledger, state -> delete(state, namespace, path, publication, precondition));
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
   * What deletes an item, with a release that tells so.
   *
   * @param changes with the deletions before it; those of what is below the item among them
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

  /** The folders above that hold nothing but what is deleted. */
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
