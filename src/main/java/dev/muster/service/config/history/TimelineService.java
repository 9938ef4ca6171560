package dev.muster.service.config.history;

import static dev.muster.concurrent.Blocking.await;
import static dev.muster.concurrent.Blocking.computeOnWorker;

import dev.muster.config.ListPage;
import dev.muster.config.application.ApplicationIndex;
import dev.muster.config.change.CanaryDiffs;
import dev.muster.config.change.ChangeTimeline;
import dev.muster.config.change.ChangeTimeline.Entry;
import dev.muster.config.change.PlanReaders;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.harm.Harm;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.ItemDiff;
import dev.muster.config.history.ItemDiff.Gap;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Past;
import dev.muster.config.history.Point;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.discovery.history.ServiceRecord;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.Visibility;
import dev.muster.service.config.VisibleApplications;
import dev.muster.service.namespace.NamespaceQueries;
import dev.muster.service.timeline.EntryKind;
import dev.muster.service.timeline.Timeline;
import dev.muster.service.timeline.TimelineEntry;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.subscription.ClusterSubscriptions;
import dev.muster.subscription.ServiceConsumer;
import dev.muster.subscription.SubscriptionListing;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Shows a caller the {@link Timeline} of a namespace or an application, or only its changes. */
@Singleton
public class TimelineService {
  /** The items that one change lists. */
  private static final int ITEMS_MAX = 100;

  private final NamespaceQueries lists;
  private final BlockingQueries queries;
  private final ClusterSubscriptions subscriptions;

  TimelineService(
      NamespaceQueries lists, BlockingQueries queries, ClusterSubscriptions subscriptions) {
    this.queries = queries;
    this.subscriptions = subscriptions;
    this.lists = lists;
  }

  /** Selects changes. Null fields match all. */
  public record TimelineFilter(
      @Nullable String app, @Nullable Point since, @Nullable Point until) {}

  public record TimelinePage(
      String namespace,
      List<TimelineChange> changes,
      @Nullable String next,
      @Nullable Boolean filtered) {}

  /** A change, with those of its items that the filter and the caller's permissions select. */
  public record TimelineChange(
      long revision,
      String at,
      @Nullable Long canaryRevision,
      @Nullable String canaryAt,
      String origin,
      boolean rollback,
      @Nullable Boolean forced,
      String outcome,
      boolean untried,
      @Nullable String why,
      @Nullable BakeStatus bake,
      List<String> authors,
      String message,
      @Nullable List<String> allowed,
      List<Origin.GitCommit> commits,
      @Nullable Long request,
      List<String> applications,
      List<TimelineItem> items,
      int itemCount) {}

  /** One item of a change. The diff of a secret is never returned. */
  public record TimelineItem(
      String name,
      @Nullable String action,
      @Nullable Long release,
      @Nullable String unified,
      @Nullable String whyNoDiff) {}

  public record TimelineEventPage(
      String namespace,
      List<TimelineEvent> entries,
      @Nullable String next,
      @Nullable Boolean filtered) {}

  /** An entry of any kind. */
  public record TimelineEvent(
      EntryKind kind,
      @Nullable Long revision,
      String at,
      @Nullable String actor,
      @Nullable String service,
      String summary,
      @Nullable String before,
      @Nullable String after,
      @Nullable String undo,
      boolean mayUndo,
      @Nullable TimelineChange change) {}

  /** Lists the entries of all kinds. Only the nodes' memory knows who watches which service. */
  public Uni<Versioned<TimelineEventPage>> listAll(
      Call call,
      String namespace,
      TimelineFilter filter,
      boolean diff,
      Cursor cursor,
      ReadOptions options) {
    Timeline.Position start = position(cursor);
    String app = filter.app;
    return call.list(Addresses.namespace(NamespaceChecks.requireName(namespace)))
        .runBlocking(() -> {
          State state = await(queries.state(call, options));
          NamespaceChecks.requireExists(state, namespace);
          var consumers =
              app == null
                  ? null
                  : await(subscriptions.consumers(NamespaceNodes.services(namespace)));
          Visibility items = call.visibility(Addresses.configs(namespace));
          Visibility services = call.visibility(Addresses.services(namespace));
          return computeOnWorker(() -> {
            var builder = new PageBuilder(call, state, namespace, items, diff);
            Timeline timeline =
                app == null || consumers == null
                    ? Timeline.ofNamespace(state, namespace)
                    : builder.timelineOf(app, consumers);
            Timeline.Slice slice =
                timeline
                    .visibleTo(items, services)
                    .between(filter.since, filter.until)
                    .page(start, cursor.limit());
            Timeline.Position next = slice.next();
            var page =
                new TimelineEventPage(
                    namespace,
                    builder.describeAll(slice.entries()),
                    next == null ? null : cursor.next(encode(next)),
                    items.isFiltered() ? items.flag() : services.flag());
            return Versioned.at(state.revision(), page).largeIf(true);
          });
        });
  }

  private static String encode(Timeline.Position at) {
    return at.belowRevision() + "/" + at.otherMillis() + "/" + at.otherRevision();
  }

  private static Timeline.Position position(Cursor cursor) {
    if (cursor.after().isEmpty()) {
      return Timeline.Position.START;
    }
    try {
      long[] parts = Stream.of(cursor.after().split("/", -1)).mapToLong(Long::parseLong).toArray();
      // The list of changes alone has only the first part.
      return parts.length == 3
          ? new Timeline.Position(parts[0], parts[1], parts[2])
          : new Timeline.Position(parts[0], 0, 0);
    } catch (NumberFormatException malformed) {
      throw Cursor.invalid();
    }
  }

  /** Lists or long-polls only the changes of items. */
  public Uni<Versioned<TimelinePage>> list(
      Call call,
      String namespace,
      TimelineFilter filter,
      boolean diff,
      Cursor cursor,
      ReadOptions options) {
    NamespaceChecks.requireName(namespace);
    long belowRevision = position(cursor).belowRevision();
    return call.list(Addresses.configs(namespace))
        .run(() ->
            lists.poll(
                call,
                options,
                namespace,
                Releases::path,
                List.of(
                    Rollouts.path(namespace), ChangeRecord.path(namespace), Bake.path(namespace)),
                (state, version, visibility) ->
                    new PageBuilder(call, state, namespace, visibility, diff)
                        .build(filter, belowRevision, cursor)));
  }

  private static final class PageBuilder {
    private final Call call;
    private final State state;
    private final String namespace;
    private final Visibility visibility;
    private final VisibleApplications applications;
    private final boolean showsDiffs;
    private int diffCharsLeft = RequestLimits.TRANSFER_DIFF_CHARS_MAX;

    PageBuilder(Call call, State state, String namespace, Visibility visibility, boolean diff) {
      this.call = call;
      this.state = state;
      this.namespace = namespace;
      this.visibility = visibility;
      this.applications = new VisibleApplications(call, state, namespace);
      this.showsDiffs = diff;
    }

    TimelinePage build(TimelineFilter filter, long belowRevision, Cursor cursor) {
      Predicate<String> isListed = item -> visibility.includesItem(namespace, item);
      var timeline =
          new ChangeTimeline(
              state,
              namespace,
              filter.app == null ? isListed : isListed.and(itemsOf(filter.app)::contains),
              filter.since,
              filter.until);
      ListPage<Entry> page = timeline.page(belowRevision, cursor.limit());
      Map<String, Set<String>> readers = readers(page.entries().stream());
      return new TimelinePage(
          namespace,
          page.entries().stream().map(entry -> describe(entry, readers)).toList(),
          page.next(last -> cursor.next(Long.toString(last.revision()))),
          visibility.flag());
    }

    List<TimelineEvent> describeAll(List<TimelineEntry> entries) {
      var readers = readers(entries.stream().flatMap(each -> Stream.ofNullable(each.change())));
      return entries.stream()
          .map(each ->
              new TimelineEvent(
                  each.kind(),
                  each.revision() == 0 ? null : each.revision(),
                  Instant.ofEpochMilli(each.millis()).toString(),
                  each.actor().isEmpty() ? null : each.actor(),
                  each.service(),
                  each.summary(),
                  each.before(),
                  each.after(),
                  each.undoCommand(namespace),
                  each.undo() != null && each.undo().isAllowed(call, namespace),
                  each.change() == null ? null : describe(each.change(), readers)))
          .toList();
    }

    private Map<String, Set<String>> readers(Stream<Entry> changes) {
      return PlanReaders.of(
          state,
          namespace,
          changes.flatMap(entry -> listedItems(entry).stream()).collect(Collectors.toSet()));
    }

    /** An application without files still has a timeline if its service has a history. */
    Timeline timelineOf(String application, SubscriptionListing<ServiceConsumer> consumers) {
      boolean isService =
          ServiceRecord.lastWritesMillis(state, namespace).containsKey(application)
              && applications.includes(application);
      Set<String> items =
          isService ? Timeline.itemsOf(state, namespace, application) : itemsOf(application);
      return Timeline.ofApplication(state, namespace, application, items, consumers);
    }

    /** Returns an application's items, or fails if the caller knows of no such application. */
    private Set<String> itemsOf(String application) {
      Set<String> items = Timeline.itemsOf(state, namespace, application);
      if ((items.isEmpty() && ApplicationIndex.of(state, namespace).find(application) == null)
          || !applications.includes(application)) {
        throw new MusterException(
            ErrorCode.UNKNOWN_APPLICATION,
            "Namespace '%s' has no application '%s'.".formatted(namespace, application));
      }
      return items;
    }

    private static List<String> listedItems(Entry entry) {
      return entry.record().items().stream().limit(ITEMS_MAX).toList();
    }

    private TimelineChange describe(Entry entry, Map<String, Set<String>> readers) {
      ChangeRecord record = entry.record();
      ChangeRecord.Canary canary = record.canary();
      boolean seesAll = !visibility.isFiltered() || record.items().size() == entry.size();
      List<String> affected =
          listedItems(entry).stream()
              .flatMap(item -> readers.getOrDefault(item, Set.of()).stream())
              .filter(name -> !name.equals(LayerName.DEFAULTS))
              .distinct()
              .toList();
      boolean seesTotals =
          !visibility.isFiltered()
              || (entry.size() <= ITEMS_MAX && affected.stream().allMatch(applications::includes));
      Function<Reason, String> redaction =
          why -> applications.describe(seesTotals ? why : why.without(ReasonKind.REQUEST_TOTAL));
      Origin origin = record.origin();
      Long canaryMillis = canary == null ? null : canary.startMillis();
      return new TimelineChange(
          entry.revision(),
          Instant.ofEpochMilli(entry.millis()).toString(),
          canary == null ? null : canary.revision(),
          canaryMillis == null ? null : Instant.ofEpochMilli(canaryMillis).toString(),
          origin.kind().text(),
          entry.releases().values().stream().anyMatch(Release::isRollback),
          record.forced() ? true : null,
          entry.outcome().text(),
          canary != null && canary.end() == ChangeRecord.End.UNTRIED,
          canary == null || canary.reason().isEmpty() || !seesAll
              ? null
              : redaction.apply(canary.why()),
          entry.releases().values().stream()
              .findFirst()
              .map(release ->
                  BakeStatus.of(
                      state, namespace, release, why -> seesAll ? redaction.apply(why) : ""))
              .orElse(null),
          Stream.concat(
                  origin.commits().stream().map(Origin.GitCommit::author),
                  Stream.of(record.publication().author()))
              .filter(author -> !author.isEmpty())
              .distinct()
              .toList(),
          record.publication().message(),
          Harm.names(record.publication().allowed()),
          origin.commits(),
          record.request() == 0 ? null : record.request(),
          affected.stream().filter(applications::includes).sorted().limit(ITEMS_MAX).toList(),
          listedItems(entry).stream().map(item -> describe(entry, item)).toList(),
          visibility.isFiltered() ? record.items().size() : entry.size());
    }

    private TimelineItem describe(Entry entry, String item) {
      Release release = entry.releases().get(item);
      ItemDiff diff = showsDiffs ? shownDiff(entry, item) : new ItemDiff(null, null);
      Gap gap = diff.gap();
      return new TimelineItem(
          item,
          release == null ? null : release.action().text(),
          release == null ? null : release.number(),
          diff.unified(),
          gap == null ? null : gap.sentence);
    }

    private ItemDiff shownDiff(Entry entry, String item) {
      Stream<String> names = entry.record().origin().namesOf(item);
      if (names.anyMatch(name -> Past.isSecret(state, namespace, name, entry.revision()))) {
        return ItemDiff.missing(Gap.SECRET);
      }
      if (diffCharsLeft > 0) {
        ItemDiff diff = diff(entry, item);
        diffCharsLeft -= diff.chars();
        if (diffCharsLeft >= 0) {
          return diff;
        }
      }
      return ItemDiff.missing(Gap.PAGE_FULL);
    }

    private ItemDiff diff(Entry entry, String item) {
      Release release = entry.releases().get(item);
      if (release != null) {
        Release previous = Releases.find(state, namespace, item, release.number() - 1);
        return previous != null || release.isFirst()
            ? ItemDiff.between(item, content(previous), content(release))
            : ItemDiff.missing(Gap.NOT_RETAINED);
      }
      // An ended canary can share the revision of its entry with the canary that replaced it.
      ChangeRecord.Canary own = entry.record().canary();
      Rollout canary = Rollouts.find(state, namespace, item);
      if (canary != null && own != null && canary.revision() == own.revision()) {
        return CanaryDiffs.of(state, namespace, canary);
      }
      Node current = Configs.find(state, namespace, item);
      return current != null && Content.of(current).isEncrypted()
          ? ItemDiff.missing(Gap.SECRET)
          : entry.record().diff(item);
    }

    private static @Nullable Content content(@Nullable Release release) {
      return release == null || release.isDeletion() ? null : release.itemContent();
    }
  }
}
