package dev.muster.service.config.history;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.config.ListPage;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.ForcedUndo;
import dev.muster.config.change.HarmRule;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.ItemEdits;
import dev.muster.config.change.Rollback;
import dev.muster.config.change.RollbackHarms;
import dev.muster.config.history.Histories;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Past;
import dev.muster.config.history.Point;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.error.SuggestedCommand;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.Deleted;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.ServiceOperation;
import dev.muster.service.Versioned;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.VisibleApplications;
import dev.muster.service.config.WriteResults;
import dev.muster.service.config.transfer.ChangeOptions;
import dev.muster.service.config.transfer.ChangeService;
import dev.muster.service.config.transfer.Transfer;
import dev.muster.service.namespace.NamespaceQueries;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.write.Precondition;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Lists, restores and purges the releases of items, including deleted items. */
@Singleton
public class HistoryService {
  /** The lowest number of a release, which in a renamed item's {@link Past} can be negative. */
  public static final long RELEASE_MIN = -Long.MAX_VALUE;

  private final DirectChanges writer;
  private final BlockingQueries queries;
  private final NamespaceQueries lists;

  private final ChangeService changes;

  HistoryService(
      DirectChanges writer,
      BlockingQueries queries,
      NamespaceQueries lists,
      ChangeService changes) {

    this.writer = writer;
    this.queries = queries;
    this.lists = lists;

    this.changes = changes;
  }

  public record HistorySummary(
      String name,
      boolean deleted,
      long release,
      String action,
      String at,
      long revision,
      String author,
      String message,
      @Nullable Long restorable,
      @Nullable String renamedTo) {
    static HistorySummary of(Histories.History history) {
      Release newest = history.newest();
      Release content = history.content();
      return new HistorySummary(
          history.item(),
          history.isDeleted(),
          newest.number(),
          newest.action().text(),
          Instant.ofEpochMilli(newest.millis()).toString(),
          newest.revision(),
          newest.publication().author(),
          newest.publication().message(),
          content == null ? null : content.number(),
          newest.renamedTo());
    }
  }

  public record HistoryPage(
      String namespace,
      List<HistorySummary> items,
      @Nullable String next,
      long revision,
      @Nullable Boolean filtered) {}

  public record ReleasePage(
      String namespace,
      String name,
      List<ReleaseSummary> releases,
      @Nullable Long next,
      long revision) {}

  public Uni<Versioned<HistoryPage>> list(
      Call call, String namespace, boolean deletedOnly, Cursor cursor, ReadOptions options) {
    NamespaceQueries.PageReader<HistoryPage> reader =
        (state, version, visibility) -> {
          var page =
              Histories.page(
                  state,
                  namespace,
                  cursor.after(),
                  cursor.limit(),
                  deletedOnly,
                  item -> visibility.includesItem(namespace, item));
          var found = page.histories().stream().map(HistorySummary::of).toList();
          String next = page.next() == null ? null : cursor.next(page.next());
          return new HistoryPage(namespace, found, next, version, visibility.flag());
        };
    return call.list(Addresses.configs(namespace))
        .run(() -> lists.poll(call, options, namespace, Releases::path, reader));
  }

  /** Lists an item's releases under all of its names that precede a number, newest first. */
  public Uni<Versioned<ReleasePage>> releases(
      Call call, ItemKey key, long before, int limit, ReadOptions options) {
    Path path = Releases.path(key.namespace(), key.name());
    StateQuery<ReleasePage> query =
        state -> {
          NamespaceChecks.requireExists(state, key.namespace());
          if (state.tree().find(path) == null) {
            throw noHistory(key);
          }
          long version = state.tree().subtreeRevision(path);
          return Observation.of(
              version,
              () -> {
                var page =
                    ListPage.of(Past.before(state, key.namespace(), key.name(), before), limit);
                var found =
                    page.entries().stream()
                        .map(entry -> ReleaseSummary.of(key.name(), entry))
                        .toList();
                return new ReleasePage(
                    key.namespace(), key.name(), found, page.next(Past.Entry::number), version);
              });
        };
    return call.perform(Action.READ, key.address())
        .run(() -> queries.poll(call, options, WatchPoint.subtree(path), query));
  }

  /** Previews a rollback or submits it for review. The result discloses the item's content. */
  public Uni<Versioned<Transfer>> rollBack(
      Call call, ItemKey key, long release, Precondition precondition, ChangeOptions options) {
    List<ItemChange> rollback =
        List.of(
            new ItemChange(key.name(), ItemEdits.rollback(release)).withPrecondition(precondition));
    return call.perform(rollbackAction(options), key.address())
        .requiring(Verb.READ, key.address())
        .run(() ->
            submit(
                call,
                key.namespace(),
                state -> rollback,
                HarmRule.NONE,
                "release " + release,
                options));
  }

  /**
   * Previews, publishes or submits the rollback of everything that a revision published. Fails
   * unless the caller may read and publish each of those items.
   */
  public Uni<Versioned<Transfer>> rollBack(
      Call call, String namespace, long revision, ChangeOptions options) {
    return rollBack(
        call,
        namespace,
        Point.ofRevision(revision - 1),
        rollback -> rollback.undo(revision),
        RollbackHarms.ofUndo(),
        "the state before revision " + revision,
        "Ask someone who may read and publish all items of this change to roll it back.",
        options);
  }

  /**
   * Previews, publishes or submits the rollback to a point. Fails unless the caller may read and
   * publish each item that has changed since.
   *
   * @param application limits the rollback to its items; null for all
   * @param withShared whether those include its shared files
   */
  public Uni<Versioned<Transfer>> rollBack(
      Call call,
      String namespace,
      Point point,
      @Nullable String application,
      boolean withShared,
      ChangeOptions options) {
    return rollBack(
        call,
        namespace,
        point,
        rollback -> rollback.to(point, application, withShared),
        RollbackHarms.toPoint(application),
        "the state at " + point,
        "The rollback covers every file that has changed since that point, including shared ones."
            + " Leave those as they are with --no-shared ('shared=false'), roll back only your own"
            + " change with "
            + SuggestedCommand.in(namespace, "config undo REVISION")
            + " (the parameter"
            + " 'revision'), or ask someone who may read and publish all of those files.",
        options);
  }

  /**
   * Authorizes each item of a rollback, and submits it.
   *
   * @param advice what a caller can do who lacks a permission on one of the items
   */
  private Uni<Versioned<Transfer>> rollBack(
      Call call,
      String namespace,
      Point point,
      Function<Rollback, List<ItemChange>> target,
      HarmRule rule,
      String origin,
      String advice,
      ChangeOptions options) {
    Address items = Addresses.configs(NamespaceChecks.requireName(namespace));
    Consumer<String> authorizer =
        item -> {
          try {
            call.requireOnUnnamedItem(Verb.PUBLISH, namespace, item);
            call.requireOnUnnamedItem(Verb.READ, namespace, item);
          } catch (MusterException denial) {
            throw denial.code() == ErrorCode.NOT_ALLOWED
                ? new MusterException(denial.code(), denial.detail() + " " + advice)
                    .with(denial.members())
                : denial;
          }
        };
    Function<State, List<ItemChange>> rollback =
        state -> {
          var applications = new VisibleApplications(call, state, namespace);
          var found =
              target.apply(new Rollback(state, namespace, authorizer, applications::includes));
          if (options.isForced()) {
            ForcedUndo.check(state, namespace, point, found);
          }
          return found;
        };
    ServiceOperation operation =
        call.perform(rollbackAction(options))
            .requiringWithin(Verb.PUBLISH, items)
            .requiringWithin(Verb.READ, items);
    if (options.isForced()) {
      operation.requiring(Verb.ADMIN, Addresses.namespace(namespace));
      call.recordAuditDetails(
          operation.action(), "namespaces/" + namespace, Map.of("force", "true"));
    }
    return operation.run(() -> submit(call, namespace, rollback, rule, origin, options));
  }

  private static Action rollbackAction(ChangeOptions options) {
    return options.dryRun() ? Action.IMPORT_OR_COPY_DRY_RUN : Action.CONFIG_RESTORE;
  }

  private Uni<Versioned<Transfer>> submit(
      Call call,
      String namespace,
      Function<State, List<ItemChange>> rollback,
      HarmRule rule,
      String origin,
      ChangeOptions options) {
    Function<State, Uni<Versioned<Transfer>>> work =
        state ->
            changes.submit(
                call,
                changes.prepare(
                    call,
                    state,
                    namespace,
                    rollback.apply(state),
                    Origin.Kind.DIRECT,
                    origin,
                    rule,
                    options),
                Transfer.Source.of(origin),
                options);
    return changes.withLatest(namespace, work);
  }

  /** Permanently deletes all releases of an item except the current one. */
  public Uni<Versioned<Deleted>> purge(Call call, ItemKey key, Precondition precondition) {
    return call.perform(Action.HISTORY_PURGE, key.address())
        .submit(
            () -> writer.purgeHistory(key.namespace(), key.name(), precondition),
            result -> WriteResults.deleted(result, key.name()));
  }

  static MusterException noHistory(ItemKey key) {
    return new MusterException(
        ErrorCode.UNKNOWN_ITEM,
        "Item '%s' does not exist in namespace '%s' and has no history."
            .formatted(key.name(), key.namespace()));
  }
}
