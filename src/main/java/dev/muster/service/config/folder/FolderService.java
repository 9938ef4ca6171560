package dev.muster.service.config.folder;

import dev.muster.access.permission.Verb;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.FolderItems;
import dev.muster.config.change.HarmRule;
import dev.muster.config.change.IncludeRewrites;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.Rename;
import dev.muster.config.change.request.Submission;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Renaming;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.secret.Secrets;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Errors;
import dev.muster.service.ServiceOperation;
import dev.muster.service.Versioned;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.transfer.ChangeOptions;
import dev.muster.service.config.transfer.ChangeService;
import dev.muster.service.config.transfer.Transfer;
import dev.muster.service.config.transfer.TransferOptions;
import dev.muster.service.config.transfer.TransferService;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Renames an item or a folder, or deletes a folder. Either is one transaction, or is refused. The
 * caller must be allowed to read and publish the names, because the result shows the contents.
 */
@Singleton
public class FolderService {
  /** The limits that a smaller folder would meet. */
  private static final Set<String> SIZE_LIMITS =
      Set.of(
          "folder.items",
          "transaction.bytes",
          "transaction.changes",
          "request.items",
          "request.bytes");

  private final ChangeService changes;
  private final Secrets secrets;

  FolderService(ChangeService changes, Secrets secrets) {
    this.changes = changes;
    this.secrets = secrets;
  }

  /**
   * Also requires the reveal permission on each secret's old name, and the rights to edit each item
   * that includes a renamed one.
   */
  public Uni<Versioned<Transfer>> rename(
      Call call, ItemKey from, String newName, TransferOptions options) {
    String namespace = from.namespace();
    var to = new ItemKey(namespace, newName);
    var renaming = new Renaming(from.name(), newName);
    Function<State, Uni<Versioned<Transfer>>> work =
        state -> {
          String message = "Rename %s to %s".formatted(from.name(), newName);
          List<ItemChange> items = new ArrayList<>(Rename.changes(state, namespace, renaming));
          items.stream()
              .filter(change -> renaming.moves(change.item()))
              .forEach(change -> requireRevealIfSecret(call, state, namespace, change.item()));
          for (var rewrite : IncludeRewrites.ofOtherItems(state, namespace, renaming, secrets)) {
            requireMayRewrite(call, state, namespace, rewrite.item());
            items.add(rewrite);
          }
          ChangeOptions change = options.change().withDefaultRollout(state, namespace);
          Origin origin = Origin.DIRECT.withRenaming(renaming);
          Submission submission =
              changes.prepare(
                  call, state, namespace, items, origin, message, HarmRule.NONE, change);
          var source =
              new Transfer.Source("", List.of(), RenameWarnings.of(submission.plan(), renaming));
          return submitWhole(call, submission, source, change);
        };
    ServiceOperation operation =
        operation(call, Action.CONFIG_RENAME, from, options)
            .requiring(Verb.PUBLISH, to.address())
            .requiring(Verb.READ, to.address());
    call.recordAuditDetails(
        operation.action(), String.join("/", from.address().segments()), Map.of("to", newName));
    return operation.run(() -> withLatest(from, options, work));
  }

  /** Deletes the items below a folder. The rollback of that revision restores them. */
  public Uni<Versioned<Transfer>> delete(Call call, ItemKey folder, TransferOptions options) {
    String namespace = folder.namespace();
    Function<State, Uni<Versioned<Transfer>>> work =
        state -> {
          List<ItemChange> items = FolderItems.deletions(state, namespace, folder.name());
          ChangeOptions change = options.change().withDefaultRollout(state, namespace);
          Submission submission =
              changes.prepare(
                  call, state, namespace, items, Origin.DIRECT, "", HarmRule.NONE, change);
          return submitWhole(call, submission, Transfer.Source.of(""), change);
        };
    return operation(call, Action.CONFIG_DELETE, folder, options)
        .run(() -> withLatest(folder, options, work));
  }

  private static ServiceOperation operation(
      Call call, Action action, ItemKey key, TransferOptions options) {
    return call.perform(options.dryRun() ? Action.IMPORT_OR_COPY_DRY_RUN : action, key.address())
        .requiring(Verb.READ, key.address());
  }

  private static void requireMayRewrite(Call call, State state, String namespace, String item) {
    try {
      call.requireOnUnnamedItem(Verb.READ, namespace, item);
      call.requireOnUnnamedItem(Verb.PUBLISH, namespace, item);
      requireRevealIfSecret(call, state, namespace, item);
    } catch (MusterException denial) {
      String advice =
          " The rename must also edit a file that includes a renamed item. Ask someone who may edit both.";
      throw new MusterException(denial.code(), denial.detail() + advice).with(denial.members());
    }
  }

  private static void requireRevealIfSecret(Call call, State state, String namespace, String item) {
    Node node = Configs.find(state, namespace, item);
    if (node != null && Content.of(node).isEncrypted()) {
      call.require(Verb.REVEAL, new ItemKey(namespace, item).address());
    }
  }

  /** Runs the work. A dry run's version covers the item or folder. */
  private Uni<Versioned<Transfer>> withLatest(
      ItemKey key, TransferOptions options, Function<State, Uni<Versioned<Transfer>>> work) {
    Path path = key.path();
    return changes
        .withLatest(
            key.namespace(),
            state ->
                TransferService.atVersion(state, state.tree().subtreeRevision(path), options, work))
        .onFailure(failure ->
            failure instanceof LimitExceededException exceeded
                && SIZE_LIMITS.contains(exceeded.limit()))
        .transform(failure -> tooLarge(key.name(), Errors.of(failure)));
  }

  /** Submits a change unless it would be published in batches, or cannot fit in its request. */
  private Uni<Versioned<Transfer>> submitWhole(
      Call call, Submission submission, Transfer.Source source, ChangeOptions options) {
    Blocker.throwFirstWithItem(submission.plan().problems());
    submission.plan().pinnedChanges().checkSize(List.of());
    Blocker.throwFirst(
        submission.blockers().stream()
            .filter(blocker -> blocker.error() instanceof LimitExceededException)
            .toList());
    return changes.submit(call, submission, source, options);
  }

  private static MusterException tooLarge(String folder, MusterException limit) {
    String detail =
        "Folder '%s' is too large for one change, so nothing was changed: %s Take its subfolders or items one at a time."
            .formatted(folder, limit.detail());
    return new MusterException(limit.code(), detail).with(limit.members());
  }
}
