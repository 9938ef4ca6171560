package dev.muster.config.change;

import dev.muster.config.ListPage;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.ChangeRecord.End;
import dev.muster.config.history.Lineage;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Point;
import dev.muster.config.history.RecentChanges;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.history.UnfinishedChange;
import dev.muster.config.reason.Reason;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.store.core.Node;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lists the changes of a namespace that have reached clients, newest first: those that are in their
 * canary, were aborted or are published. Call it on a worker.
 *
 * @param isListed selects the items. A change is listed if it has one of them
 * @param since excludes the changes up to this point, or null
 * @param until excludes the changes after this point, or null
 */
public record ChangeTimeline(
    State state,
    String namespace,
    Predicate<String> isListed,
    @Nullable Point since,
    @Nullable Point until) {

  /** What has become of a change. */
  public enum Outcome {
    ROLLING_OUT,
    PAUSED,
    HALTED,
    ABORTED,
    /** A later commit or upload took the place of its canary. */
    REPLACED,
    PUBLISHED,
    /** It is a batch of a larger change, whose other batches are not all published. */
    INCOMPLETE,
    PARTLY_ROLLED_BACK,
    ROLLED_BACK;

    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /**
   * One change.
   *
   * @param revision the revision that published, aborted or replaced it, or started its running
   *     canary
   * @param record has only the selected items
   * @param size the number of all of its items
   * @param releases those of the selected items; empty unless it was published
   */
  public record Entry(
      long revision,
      long millis,
      Outcome outcome,
      ChangeRecord record,
      int size,
      SortedMap<String, Release> releases) {}

  /** Returns the changes of the newest {@code limit} revisions below one. */
  public ListPage<Entry> page(long belowRevision, int limit) {
    NavigableMap<Long, List<Entry>> entries = new TreeMap<>(Comparator.reverseOrder());
    Consumer<Entry> add =
        entry -> {
          if (!entry.record.items().isEmpty()) {
            entries.computeIfAbsent(entry.revision, first -> new ArrayList<>()).add(entry);
          }
        };
    Set<Long> incomplete = new HashSet<>();
    UnfinishedChange.incomplete(state, namespace)
        .forEach(change -> incomplete.addAll(change.revisions()));
    releases(belowRevision, limit + 1)
        .forEach(
            (revision, releases) -> add.accept(published(releases, incomplete.contains(revision))));
    for (ChangeRollout rollout : ChangeRollout.list(state, namespace)) {
      Stat canary = rollout.first().content().stat();
      if (isInRange(canary.modifiedRevision(), canary.modifiedMillis(), belowRevision)) {
        add.accept(running(rollout, canary));
      }
    }
    ChangeRecord.newestFirst(state, namespace)
        .filter(node -> !ChangeRecord.hasReleases(node))
        .filter(node ->
            isInRange(node.stat().createdRevision(), node.stat().createdMillis(), belowRevision))
        .map(this::aborted)
        .forEach(add);
    return new ListPage<>(
        entries.values().stream().limit(limit).flatMap(List::stream).toList(),
        entries.size() > limit);
  }

  private boolean isInRange(long revision, long millis, long belowRevision) {
    return revision < belowRevision
        && (since == null || since.precedes(revision, millis))
        && (until == null || !until.precedes(revision, millis));
  }

  /** Returns the selected releases of the newest revisions, by revision and item. */
  private SortedMap<Long, SortedMap<String, Release>> releases(long belowRevision, int limit) {
    NavigableMap<Long, SortedMap<String, Release>> newest = new TreeMap<>();
    long below =
        until == null || until.isTime()
            ? belowRevision
            : Math.min(belowRevision, until.value() + 1);
    RecentChanges.newestFirst(state, namespace, below, isListed)
        .takeWhile(each -> since == null || since.precedes(each.release()))
        .filter(each -> until == null || !until.precedes(each.release()))
        .takeWhile(each -> newest.size() < limit || newest.containsKey(each.release().revision()))
        .forEachOrdered(each ->
            newest
                .computeIfAbsent(each.release().revision(), first -> new TreeMap<>())
                .put(each.item(), each.release()));
    return newest;
  }

  private Entry published(SortedMap<String, Release> releases, boolean isIncomplete) {
    Release any = releases.values().iterator().next();
    ChangeRecord record =
        ChangeRecord.at(state, namespace, any.revision())
            .filter(ChangeRecord::hasReleases)
            .findFirst()
            .orElse(new ChangeRecord(Origin.of(any.kind()), any.publication(), 0, List.of(), null));
    long standing =
        releases.entrySet().stream()
            .filter(at -> Lineage.of(state, namespace, at.getKey()).includes(at.getValue()))
            .count();
    Outcome outcome;
    if (standing == 0) {
      outcome = Outcome.ROLLED_BACK;
    } else if (isIncomplete) {
      outcome = Outcome.INCOMPLETE;
    } else {
      outcome = standing < releases.size() ? Outcome.PARTLY_ROLLED_BACK : Outcome.PUBLISHED;
    }
    return new Entry(
        any.revision(),
        any.millis(),
        outcome,
        new ChangeRecord(
                record.origin(),
                any.publication(),
                record.request(),
                List.copyOf(releases.keySet()),
                record.canary())
            .withForced(record.forced()),
        Math.max(any.changeSize(), releases.size()),
        releases);
  }

  private Entry running(ChangeRollout rollout, Stat canary) {
    Outcome outcome =
        switch (rollout.plan().status()) {
          case RUNNING -> Outcome.ROLLING_OUT;
          case PAUSED -> Outcome.PAUSED;
          case HALTED -> Outcome.HALTED;
        };
    return unpublished(
        canary.modifiedRevision(),
        canary.modifiedMillis(),
        outcome,
        RolloutEnd.describe(state, rollout, End.ABORTED, Reason.NONE));
  }

  private Entry aborted(Node node) {
    ChangeRecord record = ChangeRecord.read(node);
    ChangeRecord.Canary canary = record.canary();
    Outcome outcome =
        canary != null && canary.end() == End.REPLACED ? Outcome.REPLACED : Outcome.ABORTED;
    return unpublished(node.stat().createdRevision(), node.stat().createdMillis(), outcome, record);
  }

  private Entry unpublished(long revision, long millis, Outcome outcome, ChangeRecord record) {
    List<String> items = record.items().stream().filter(isListed).toList();

    return new Entry(
        revision, millis, outcome, record.withItems(items), record.items().size(), new TreeMap<>());
  }
}
