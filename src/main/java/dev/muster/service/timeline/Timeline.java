package dev.muster.service.timeline;

import dev.muster.config.ListPage;
import dev.muster.config.application.Application;
import dev.muster.config.application.ApplicationIndex;
import dev.muster.config.change.ChangeTimeline;
import dev.muster.config.change.PlanReaders;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.Point;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.discovery.history.ServiceRecord;
import dev.muster.service.Visibility;
import dev.muster.store.core.State;
import dev.muster.subscription.ServiceConsumer;
import dev.muster.subscription.SubscriptionListing;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * All that can have changed the behavior of an application or a namespace, newest first. It stores
 * nothing, but merges the records of changes, the histories of services and the records of
 * processes. Use it on a worker.
 *
 * @param changes selects the changes of items, and the period of all entries
 * @param application null for the namespace's timeline
 * @param isListed selects the services
 */
public record Timeline(
    ChangeTimeline changes, @Nullable String application, Predicate<String> isListed) {

  /**
   * Where a page starts. Changes are ordered by revision. The other entries are ordered by time,
   * because not all of them have a revision.
   */
  public record Position(long belowRevision, long otherMillis, long otherRevision) {
    public static final Position START = new Position(Long.MAX_VALUE, Long.MAX_VALUE, 0);

    private Position after(TimelineEntry entry) {
      return entry.change() != null
          ? new Position(entry.revision(), otherMillis, otherRevision)
          : new Position(belowRevision, entry.millis(), entry.revision());
    }

    private boolean precedesOther(TimelineEntry entry) {
      return entry.millis() < otherMillis
          || (entry.millis() == otherMillis && entry.revision() < otherRevision);
    }
  }

  /** Entries, and the start of the next page if there is one. */
  public record Slice(List<TimelineEntry> entries, @Nullable Position next) {}

  public static Timeline ofNamespace(State state, String namespace) {
    return new Timeline(
        new ChangeTimeline(state, namespace, item -> true, null, null), null, service -> true);
  }

  /** Returns the timeline of an application and of the services that it watches. */
  public static Timeline ofApplication(
      State state,
      String namespace,
      String application,
      SubscriptionListing<ServiceConsumer> consumers) {
    return ofApplication(
        state, namespace, application, itemsOf(state, namespace, application), consumers);
  }

  /** Does the same for a caller that has the application's {@linkplain #itemsOf items}. */
  public static Timeline ofApplication(
      State state,
      String namespace,
      String application,
      Set<String> items,
      SubscriptionListing<ServiceConsumer> consumers) {
    return new Timeline(
        new ChangeTimeline(state, namespace, items::contains, null, null),
        application,
        WatchedServices.of(state, namespace, application, consumers)
            .or(application::equalsIgnoreCase));
  }

  /** Returns the items that an application reads, or would read if they existed. */
  public static Set<String> itemsOf(State state, String namespace, String application) {
    Set<String> absent =
        Releases.changedAfter(state, namespace, 0).collect(Collectors.toCollection(HashSet::new));
    ChangeRollout.list(state, namespace).forEach(rollout -> absent.addAll(rollout.itemNames()));
    ChangeRecord.newestFirst(state, namespace)
        .filter(node -> !ChangeRecord.hasReleases(node))
        .forEach(node -> absent.addAll(ChangeRecord.read(node).items()));
    absent.removeIf(item -> Configs.find(state, namespace, item) != null);
    Application known = ApplicationIndex.of(state, namespace).find(application);
    Set<String> items = new HashSet<>(known == null ? List.of() : known.files());
    PlanReaders.of(state, namespace, absent)
        .forEach((item, readers) -> {
          if (readers.contains(application)) {
            items.add(item);
          }
        });
    return items;
  }

  /** Returns the part that a caller may see, given what it may read of items and of services. */
  public Timeline visibleTo(Visibility items, Visibility services) {
    String namespace = changes.namespace();
    Predicate<String> isVisible =
        changes.isListed().and(item -> items.includesItem(namespace, item));
    return new Timeline(
        new ChangeTimeline(changes.state(), namespace, isVisible, changes.since(), changes.until()),
        application,
        isListed.and(service -> services.includesService(namespace, service)));
  }

  /** Returns the part after one point and up to another. Null sets no bound. */
  public Timeline between(@Nullable Point since, @Nullable Point until) {
    return new Timeline(
        new ChangeTimeline(changes.state(), changes.namespace(), changes.isListed(), since, until),
        application,
        isListed);
  }

  /** Returns the entries at or after a time, up to a thousand. */
  public List<TimelineEntry> since(long millis) {
    return between(new Point(millis - 1, true), null).page(Position.START, 1_000).entries;
  }

  /** Returns a page. It can exceed the limit by entries that have the time of its last one. */
  public Slice page(Position start, int limit) {
    var changeEntries = new ChangeEntries(changes.state(), changes.namespace());
    ListPage<ChangeTimeline.Entry> changePage = changes.page(start.belowRevision, limit);
    Deque<TimelineEntry> published =
        new ArrayDeque<>(changePage.entries().stream().map(changeEntries::of).toList());
    Deque<TimelineEntry> others = new ArrayDeque<>(others(start, limit));
    List<TimelineEntry> entries = new ArrayList<>();
    Position next = start;
    // A change that has not been read may be newer than the remaining other entries.
    while (!published.isEmpty() || (!others.isEmpty() && !changePage.more())) {
      boolean isChange =
          others.isEmpty()
              || (!published.isEmpty()
                  && TimelineEntry.NEWEST_FIRST.compare(published.getFirst(), others.getFirst())
                      <= 0);
      TimelineEntry entry = (isChange ? published : others).remove();
      if (entries.size() >= limit && entry.millis() != entries.getLast().millis()) {
        return new Slice(entries, next);
      }
      entries.add(entry);
      next = next.after(entry);
    }
    return new Slice(entries, changePage.more() ? next : null);
  }

  /**
   * Returns the entries other than changes, newest first: enough to fill a page and to begin the
   * next. It reads the most recently written histories first, and leaves the rest undecoded.
   */
  private List<TimelineEntry> others(Position start, int limit) {
    State state = changes.state();
    String namespace = changes.namespace();
    NavigableMap<Long, List<TimelineEntry>> newest = new TreeMap<>(Comparator.reverseOrder());
    Consumer<TimelineEntry> add =
        entry -> {
          if (start.precedesOther(entry) && isInPeriod(entry) && !isOthersDeployment(entry)) {
            newest.computeIfAbsent(entry.millis(), first -> new ArrayList<>()).add(entry);
            if (newest.size() > limit + 1) {
              newest.pollLastEntry();
            }
          }
        };
    if (application == null) {
      new ChangeEntries(state, namespace).ofRules().forEach(add);
    } else {
      ProcessEntries.of(state, namespace, application).forEach(add);
    }
    Point since = changes.since();
    var histories =
        ServiceRecord.lastWritesMillis(state, namespace).entrySet().stream()
            .filter(each -> isListed.test(each.getKey()))
            .filter(each -> since == null || since.precedes(state.revision(), each.getValue()))
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .toList();
    for (var history : histories) {
      if (newest.size() > limit && history.getValue() < newest.lastKey()) {
        break;
      }
      ServiceEntries.of(state, namespace, history.getKey()).forEach(add);
    }
    return newest.values().stream()
        .flatMap(List::stream)
        .sorted(TimelineEntry.NEWEST_FIRST)
        .toList();
  }

  private boolean isInPeriod(TimelineEntry entry) {
    Point since = changes.since();
    Point until = changes.until();
    return (since == null || since.precedes(entry.revision(), entry.millis()))
        && (until == null || !until.precedes(entry.revision(), entry.millis()));
  }

  private boolean isOthersDeployment(TimelineEntry entry) {
    return entry.kind() == EntryKind.DEPLOYMENT
        && application != null
        && entry.service() != null
        && !application.equalsIgnoreCase(entry.service());
  }
}
