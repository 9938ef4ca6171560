package dev.muster.supervision.controller.evidence;

import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Roster;
import dev.muster.store.core.State;
import dev.muster.supervision.run.Run;
import dev.muster.supervision.run.RunItem;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Finds the changes besides a trial's own that may explain a process's failure. Not thread-safe.
 */
final class OtherChanges {
  private final State state;
  private final Trial trial;
  private final EvidenceRules rules;
  private final Map<String, Optional<Release>> laterReleases = new HashMap<>();
  private final Map<String, Long> earlierRevisions = new HashMap<>();

  /** The revisions of later canaries, by item. */
  private final Map<String, Long> laterCanaries = new HashMap<>();

  OtherChanges(State state, Trial trial, EvidenceRules rules) {
    this.rules = rules;
    this.state = state;
    this.trial = trial;
    for (ChangeRollout rollout : ChangeRollout.list(state, trial.namespace())) {
      if (rules.yieldsToLaterChanges() && rollout.first().revision() > trial.revision()) {
        rollout.items().forEach(part -> laterCanaries.put(part.item(), part.revision()));
      }
    }
  }

  /**
   * Returns whether a process got a later change than a published one, before any failure began.
   */
  boolean hasNewer(Run run) {
    if (!rules.yieldsToLaterChanges()) {
      return false;
    }
    long failedMillis = Objects.requireNonNullElse(run.health().unreadyMillis(), Long.MAX_VALUE);
    return run.items().values().stream()
        .flatMap(this::laterMillis)
        .anyMatch(millis -> millis <= failedMillis);
  }

  /** Returns when an item was next published, and when a run got its later canary. */
  private Stream<Long> laterMillis(RunItem item) {
    return Stream.concat(
        laterReleases.computeIfAbsent(item.name(), this::firstLater).map(Release::millis).stream(),
        item
            .find(laterCanaries.getOrDefault(item.name(), 0L))
            .map(RunItem.Receipt::millis)
            .stream());
  }

  /** Returns when each of a run's items was last published. */
  LongStream publicationMillis(Run run) {
    return run.items().keySet().stream()
        .flatMap(item -> Stream.ofNullable(Releases.latest(state, trial.namespace(), item)))
        .mapToLong(Release::millis);
  }

  /**
   * Returns whether the last content that a run applied before the trial was a canary that was
   * never published. A resumed rollout has the same values, which such a run applies at once.
   */
  boolean runsAbandonedCanary(Run run) {
    return run.has(
        trial.revisions().keySet(),
        item -> {
          Release published = Releases.latest(state, trial.namespace(), item.name());
          return item.appliedBefore(trial.revision())
              > (published == null ? 0 : published.revision());
        });
  }

  /** Returns whether a process lacks a source's change that was published during a canary. */
  boolean isOutdated(Run run) {
    return rules.needsLatestFiles()
        && run.items().values().stream()
            .anyMatch(item -> {
              Release latest = Releases.latest(state, trial.namespace(), item.name());
              return latest != null
                  && latest.kind().isSource()
                  && latest.revision() > Math.max(item.inUse(), trial.revision());
            });
  }

  private Optional<Release> firstLater(String item) {
    return Releases.newestFirst(state, trial.namespace(), item)
        .takeWhile(release -> release.revision() > trial.revision())
        .reduce((newer, older) -> older);
  }

  /** Returns whether a process rejects content that was published before the trial. */
  boolean rejectsEarlier(Run run) {
    Roster.Entry entry = trial.roster().canaries().get(run.client());
    long sinceMillis = entry == null ? trial.sinceMillis() : entry.sinceMillis();
    return run.items().values().stream()
        // A canary that is meant to correct a rejected item is judged by that item.
        .filter(item -> rules.needsProof() || !trial.revisions().containsKey(item.name()))
        .flatMap(item ->
            item
                .find(earlierRevisions.computeIfAbsent(item.name(), this::revisionBefore))
                .map(RunItem.Receipt::failure)
                .stream())
        // A client that gets several items at once rejects them all, even one that it has used.
        .anyMatch(failure -> !failure.wasAcceptedAt(sinceMillis));
  }

  private long revisionBefore(String item) {
    return Releases.newestFirst(state, trial.namespace(), item)
        .mapToLong(Release::revision)
        .filter(revision -> revision < trial.revision())
        .findFirst()
        .orElse(0);
  }
}
