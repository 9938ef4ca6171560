package dev.muster.config.change;

import dev.muster.config.ParseExecutor;
import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.history.Histories;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.schema.ContentValidator;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.Format;
import dev.muster.format.parse.Syntax;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** Publishes, edits, rolls back and deletes configuration items. */
@Singleton
public class ItemWriter {
  private final ReplicatedStore store;
  private final Publisher publisher;

  @Inject
  public ItemWriter(ReplicatedStore store, Secrets secrets) {
    this(store, new Publisher(store, secrets, false));
  }

  /** Creates an instance without master keys. */
  public ItemWriter(ReplicatedStore store) {
    this(store, new Secrets(MasterKeys.NONE));
  }

  private ItemWriter(ReplicatedStore store, Publisher publisher) {
    this.store = store;
    this.publisher = publisher;
  }

  /** Returns a copy that writes through another store, such as one tied to a leader term. */
  public ItemWriter withStore(ReplicatedStore other) {
    return new ItemWriter(other, publisher.withStore(other));
  }

  /**
   * Returns a copy for a caller with the reveal permission, which can edit parts of a secret and
   * skips writes that change nothing. Other callers can only replace a secret, and the response
   * does not disclose whether they guessed its content.
   */
  public ItemWriter withRevealPermission() {
    return new ItemWriter(store, publisher.withRevealPermission());
  }

  /**
   * Validates an item and returns the rejection, or null if it is valid. Too slow for an event
   * loop.
   *
   * @throws MusterException if its metadata or content type is invalid
   * @throws IllegalArgumentException if its name or size is invalid
   */
  public @Nullable Rejected validate(
      State state, String namespace, String item, Content content, ItemMetadata metadata) {
    return publisher.validate(state, namespace, item, content, metadata);
  }

  /** Validates an imported item like {@link #validate}, but allows empty JSON and XML. */
  public @Nullable Rejected validateImported(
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
  public CompletableFuture<WriteResult> putImported(
      String namespace,
      String item,
      Content content,
      ItemMetadata metadata,
      Publication publication,
      Precondition precondition) {

    return publisher.publish(
        namespace,
        item,
        ItemEdits.put(namespace, item, content, MetadataChange.replaceAll(metadata)),
        publication,
        precondition);
  }

  /** Sets an item's content and type, preserving its metadata. */
  public CompletableFuture<WriteResult> put(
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
  public CompletableFuture<WriteResult> put(
      String namespace,
      String item,
      Content content,
      MetadataChange metadata,
      Publication publication,
      Precondition precondition) {
    // Check the limits before parsing.
    content.validated();
    metadata.applyTo(ItemMetadata.NONE);
    ItemEdit edit = ItemEdits.put(namespace, item, content, metadata);
    return ParseExecutor.run(
            ParseExecutor.isLarge(content.data().length()),
            () -> Optional.ofNullable(ContentValidator.checkSyntax(item, content)))
        .thenCompose(
            rejection ->
                rejection.isPresent()
                    ? CompletableFuture.completedFuture(rejection.get())
                    : publisher.publish(namespace, item, edit, publication, precondition));
  }

  /** Replaces an item's metadata, preserving its content and its secret flag. */
  public CompletableFuture<WriteResult> setMetadata(
      String namespace,
      String item,
      ItemMetadata metadata,
      Publication publication,
      Precondition precondition) {
    ItemEdit edit = ItemEdits.setMetadata(namespace, item, metadata.validated());
    return publisher.publish(namespace, item, edit, publication, precondition);
  }

  /** Applies a JSON merge patch (RFC 7396) to the JSON or YAML document at {@code line}. */
  public CompletableFuture<WriteResult> patch(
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
                        ItemEdits.patch(publisher, namespace, item, patch, line),
                        publication,
                        precondition)
                    : CompletableFuture.completedFuture(
                        new Rejected(
                            ErrorCode.INVALID_JSON,
                            "The patch is not valid JSON. " + problems.get(0),
                            Map.of("problems", problems))));
  }

  /**
   * Sets one property of the properties, YAML or JSON document at {@code line}, preserving the rest
   * of the text.
   */
  public CompletableFuture<WriteResult> setProperty(
      String namespace,
      String item,
      String key,
      String value,
      int line,
      Publication publication,
      Precondition precondition) {
    ItemEdit edit = ItemEdits.setProperty(publisher, namespace, item, key, value, line);
    return publisher.publish(namespace, item, edit, publication, precondition);
  }

  /** Removes one property, as {@link #setProperty} sets it. */
  public CompletableFuture<WriteResult> removeProperty(
      String namespace,
      String item,
      String key,
      int line,
      Publication publication,
      Precondition precondition) {
    ItemEdit edit = ItemEdits.removeProperty(publisher, namespace, item, key, line);
    return publisher.publish(namespace, item, edit, publication, precondition);
  }

  /** Republishes an old release as a new one. This also restores a deleted item. */
  public CompletableFuture<WriteResult> rollback(
      String namespace,
      String item,
      long number,
      Publication publication,
      Precondition precondition) {
    ItemEdit edit = ItemEdits.rollback(namespace, item, number);
    return publisher.publish(namespace, item, edit, publication, precondition);
  }

  /** Deletes an item and any folders that become empty. */
  public CompletableFuture<WriteResult> delete(
      String namespace, String item, Publication publication, Precondition precondition) {
    Path path = Configs.path(namespace, item);
    return ConfigWrites.run(
        store,
        state -> {
          Preconditions.requireNamespace(state, namespace);
          Node node = Preconditions.requireItem(state, namespace, item);
          Rejected.throwIfPresent(Rollouts.findBlocker(state, namespace, item));
          Preconditions.check(precondition, "the item '" + item + "'", node);
          List<Guard> guards = new ArrayList<>();
          List<Change> changes = new ArrayList<>();
          Rollouts.addHaltedRolloutRemoval(state, namespace, item, guards, changes);
          addDeletion(state, path, node, publication, guards, changes);
          return PlannedWrite.deletion(guards, changes);
        });
  }

  /** Deletes an item's superseded releases, or the whole history of a deleted item. */
  public CompletableFuture<WriteResult> purgeHistory(
      String namespace, String item, Precondition precondition) {
    return ConfigWrites.run(
        store,
        state -> {
          Preconditions.requireNamespace(state, namespace);
          Path path = Releases.path(namespace, item);
          Node history = state.tree().find(path);
          if (history == null || history.children().isEmpty()) {
            throw Rejected.unknownItem(namespace, item).toException();
          }
          Preconditions.check(
              precondition, "item '" + item + "'", Configs.find(state, namespace, item));
          // The guard fails if this node has not applied the newest release yet.
          return PlannedWrite.deletion(
              List.of(new Guard.Unchanged(path, history.stat().subtreeRevision())),
              Histories.purge(path, history));
        });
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
      deleteEmptyFolders(state, path, guards, changes);
    } else {
      changes.add(new Change.Put(path, Bytes.EMPTY, TreePMap.empty()));
    }
  }

  private static boolean isEmptiedBy(List<Change> changes, Path path, Node node) {
    return node.children().keySet().stream()
        .allMatch(child -> changes.contains(new Change.Delete(path.child(child))));
  }

  private static void deleteEmptyFolders(
      State state, Path deleted, List<Guard> guards, List<Change> changes) {
    for (int depth = deleted.depth() - 1; depth > 2; depth--) {
      Path path = deleted.ancestor(depth);
      Node folder = state.tree().find(path);
      if (folder == null || Configs.isItem(folder) || !isEmptiedBy(changes, path, folder)) {
        return;
      }
      guards.add(new Guard.Modified(path, folder.stat().modifiedRevision()));
      changes.add(new Change.Delete(path));
    }
  }
}
