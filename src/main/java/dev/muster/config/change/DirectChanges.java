package dev.muster.config.change;

import dev.muster.config.ParseExecutor;
import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.ItemVersion.Validation;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.FormerNames;
import dev.muster.config.history.Histories;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.schema.ContentValidator;
import dev.muster.config.schema.Schemas;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.config.write.PlanWriter;
import dev.muster.config.write.PlannedWrite;
import dev.muster.config.write.Preconditions;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.Format;
import dev.muster.format.edit.DocumentChoice;
import dev.muster.format.edit.ValueEdit;
import dev.muster.format.parse.Syntax;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.replicated.write.WriteQueues;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Publishes, edits, rolls back and deletes single items. Each is a plan with one step. */
@Singleton
public class DirectChanges {
  private final ReplicatedStore store;
  private final OptimisticWriter edits;
  private final Planner planner;
  private final UnaryOperator<ChangeSet> asCaller;
  private final Consumer<Plan> policy;

  @Inject
  public DirectChanges(ReplicatedStore store, Secrets secrets) {
    this(
        store,
        new OptimisticWriter(store, new WriteQueues()),
        new Planner(secrets),
        UnaryOperator.identity(),
        plan -> {});
  }

  /** Creates an instance without master keys. */
  public DirectChanges(ReplicatedStore store) {
    this(store, new Secrets(MasterKeys.NONE));
  }

  private DirectChanges(
      ReplicatedStore store,
      OptimisticWriter edits,
      Planner planner,
      UnaryOperator<ChangeSet> asCaller,
      Consumer<Plan> policy) {
    this.edits = edits;
    this.store = store;
    this.planner = planner;
    this.asCaller = asCaller;
    this.policy = policy;
  }

  /** Returns a copy that writes through another store, such as one tied to a leader term. */
  public DirectChanges withStore(ReplicatedStore other) {
    return new DirectChanges(other, edits, planner, asCaller, policy);
  }

  /** Returns a copy that adjusts each change set to its caller. */
  public DirectChanges with(UnaryOperator<ChangeSet> more) {
    return new DirectChanges(
        store, edits, planner, changeSet -> more.apply(asCaller.apply(changeSet)), policy);
  }

  /** Returns a copy for a caller with the reveal permission; see {@link ChangeSet}. */
  public DirectChanges withRevealPermission() {
    return with(changeSet -> changeSet.withReveal(any -> true));
  }

  /** Returns a copy that passes each valid plan to a policy that may throw. */
  public DirectChanges withPolicy(Consumer<Plan> other) {
    return new DirectChanges(store, edits, planner, asCaller, other);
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
    Releases.path(namespace, item); // Rejects a name that is too long for a history path.
    ItemVersion version = new ItemVersion(content, metadata.validated(), 0, Validation.STRICT);
    return planner.validate(item, Schemas.covering(state, namespace, item), version);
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
    ItemEdit edit = ItemEdits.put(content, metadata, Validation.SCHEMAS);
    UnaryOperator<Rejected> mask =
        malformed ->
            Boolean.TRUE.equals(metadata.secret())
                    || Releases.wasSecret(store.local(), namespace, item)
                ? ContentValidator.withoutQuotes(malformed)
                : malformed;
    return ParseExecutor.run(
            ParseExecutor.isLarge(content.data().length()),
            () -> Optional.ofNullable(ContentValidator.checkSyntax(item, content)).map(mask))
        .thenCompose(rejection ->
            rejection.isPresent()
                ? CompletableFuture.completedFuture(rejection.get())
                : publish(namespace, item, edit, publication, precondition));
  }

  /** Updates an item's metadata, preserving its content and its secret flag. */
  public CompletableFuture<WriteResult> setMetadata(
      String namespace,
      String item,
      MetadataChange change,
      Publication publication,
      Precondition precondition) {
    return publish(namespace, item, ItemEdits.setMetadata(change), publication, precondition);
  }

  /** Applies a JSON merge patch (RFC 7396) to a JSON or YAML document. */
  public CompletableFuture<WriteResult> patch(
      String namespace,
      String item,
      byte[] patch,
      DocumentChoice document,
      Publication publication,
      Precondition precondition) {
    return ParseExecutor.run(
            ParseExecutor.isLarge(patch.length), () -> Syntax.check(Format.JSON, patch))
        .thenCompose(problems ->
            problems.isEmpty()
                ? publish(
                    namespace, item, ItemEdits.patch(patch, document), publication, precondition)
                : CompletableFuture.completedFuture(
                    new Rejected(
                        ErrorCode.INVALID_JSON,
                        "The patch is not valid JSON. " + problems.get(0),
                        Map.of("problems", problems))));
  }

  /** Sets one property of a properties, YAML or JSON document, preserving the rest of the text. */
  public CompletableFuture<WriteResult> setProperty(
      String namespace,
      String item,
      String key,
      String value,
      DocumentChoice document,
      Publication publication,
      Precondition precondition) {
    ItemEdit edit = ItemEdits.editValue(new ValueEdit(key, value, document));
    return publish(namespace, item, edit, publication, precondition);
  }

  /** Removes one property, as {@link #setProperty} sets it. */
  public CompletableFuture<WriteResult> removeProperty(
      String namespace,
      String item,
      String key,
      DocumentChoice document,
      Publication publication,
      Precondition precondition) {
    ItemEdit edit = ItemEdits.editValue(new ValueEdit(key, null, document));
    return publish(namespace, item, edit, publication, precondition);
  }

  /** Republishes an old release as a new one. This also restores a deleted item. */
  public CompletableFuture<WriteResult> rollback(
      String namespace,
      String item,
      long number,
      Publication publication,
      Precondition precondition) {
    return publish(namespace, item, ItemEdits.rollback(number), publication, precondition);
  }

  /** Deletes an item and any folders that become empty. */
  public CompletableFuture<WriteResult> delete(
      String namespace, String item, Publication publication, Precondition precondition) {
    ChangeSet deletion = changeSet(namespace, item, ItemEdits.DELETE, publication, precondition);
    return PlanWriter.runAsync(
        store,
        PlanWriter.CHANGE_ATTEMPTS_MAX,
        state -> {
          // An item that a rollout adds exists only for its canaries.
          if (!deletion.endsRollouts() || Rollouts.find(state, namespace, item) == null) {
            Preconditions.requireItem(state, namespace, item);
          }
          return prepare(state, deletion);
        });
  }

  /** Deletes an item's superseded releases, or the whole history of a deleted item. */
  public CompletableFuture<WriteResult> purgeHistory(
      String namespace, String item, Precondition precondition) {
    return PlanWriter.runOnWorker(
        store,
        PlanWriter.ATTEMPTS_MAX,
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
          List<Guard> guards = new ArrayList<>();
          guards.add(new Guard.Unchanged(path, history.stat().subtreeRevision()));
          List<Change> changes = new ArrayList<>(Histories.purge(path, history));
          Histories.purgeFormerNames(state, namespace, item, guards, changes);
          Set<String> names = new HashSet<>(FormerNames.of(state, namespace, item));
          names.add(item);
          return PlannedWrite.deletion(guards, changes)
              .with(List.of(), ChangeRecord.purgeQuotes(state, namespace, names));
        });
  }

  private CompletableFuture<WriteResult> publish(
      String namespace,
      String item,
      ItemEdit edit,
      Publication publication,
      Precondition precondition) {
    ChangeSet changeSet = changeSet(namespace, item, edit, publication, precondition);
    Supplier<CompletableFuture<WriteResult>> write =
        () ->
            PlanWriter.runAsync(
                store, PlanWriter.CHANGE_ATTEMPTS_MAX, state -> prepare(state, changeSet));
    // Of concurrent edits of the content only one succeeds, so this node's edits take turns.
    return edit.dependsOnContent()
        ? edits.enqueue(Configs.path(namespace, item), write)
        : write.get();
  }

  /** Plans and checks a change. A small and obviously harmless one stays on the calling thread. */
  private CompletableFuture<PlannedWrite> prepare(State state, ChangeSet changeSet) {
    Preconditions.requireNamespace(state, changeSet.namespace());
    Supplier<Optional<PlannedWrite>> quick =
        () ->
            planner.isSlow(state, changeSet)
                ? Optional.empty()
                : CheckedPlan.ifQuick(plan(state, changeSet)).map(DirectChanges::toWrite);
    Supplier<PlannedWrite> slow = () -> toWrite(CheckedPlan.forPublication(plan(state, changeSet)));
    return ParseExecutor.run(false, quick)
        .thenCompose(write ->
            write
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> ParseExecutor.run(true, slow)));
  }

  private Plan plan(State state, ChangeSet changeSet) {
    Plan plan = planner.plan(state, changeSet);
    Blocker.throwFirst(plan.itemBlockers());
    policy.accept(plan);
    return plan;
  }

  private static PlannedWrite toWrite(CheckedPlan checked) {
    return checked.toWrite().withResult(checked.plan().steps().get(0)::result);
  }

  private ChangeSet changeSet(
      String namespace,
      String item,
      ItemEdit edit,
      Publication publication,
      Precondition precondition) {
    ItemChange change = new ItemChange(item, edit).withPrecondition(precondition);
    return asCaller.apply(new ChangeSet(namespace, List.of(change), publication));
  }
}
