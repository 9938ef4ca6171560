package dev.muster.config.controller.evidence;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.delivery.Deliveries.Result;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Roster;
import dev.muster.store.core.State;
import java.util.HashMap;
import java.util.List;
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
  private final Map<String, List<DeliveryRecord>> earlierRejections = new HashMap<>();

  /** When each client got a later canary. */
  private final Map<String, Long> laterCanaries = new HashMap<>();

  OtherChanges(State state, Trial trial, EvidenceRules rules) {
    this.rules = rules;
    this.state = state;
    this.trial = trial;
    for (ChangeRollout rollout : ChangeRollout.list(state, trial.namespace())) {
      if (rules.yieldsToLaterChanges() && rollout.first().revision() > trial.revision()) {
        rollout.items().stream()
            .flatMap(
                part ->
                    Deliveries.of(state, trial.namespace(), part.item(), part.revision()).stream())
            .forEach(record -> laterCanaries.merge(record.client(), record.millis(), Math::min));
      }
    }
  }

  /**
   * Returns whether a process got a later change than a published one, before any failure began.
   */
  boolean hasNewer(ClientProcess process) {
    long failedMillis =
        process.instances().stream()
            .map(RegisteredInstance::criticalSinceMillis)
            .filter(Objects::nonNull)
            .reduce(Long.MAX_VALUE, Math::min);
    Stream<Long> released =
        process
            .items()
            .flatMap(item -> laterReleases.computeIfAbsent(item, this::firstLater).stream())
            .map(Release::millis);
    return rules.yieldsToLaterChanges()
        && Stream.concat(released, Stream.ofNullable(laterCanaries.get(process.client())))
            .anyMatch(millis -> millis <= failedMillis);
  }

  /** Returns when each of a process's items was last published. */
  LongStream publicationMillis(ClientProcess process) {
    return process
        .items()
        .flatMap(item -> Stream.ofNullable(Releases.latest(state, trial.namespace(), item)))
        .mapToLong(Release::millis);
  }

  /** Returns whether a process lacks a source's change that was published during a canary. */
  boolean isOutdated(ClientProcess process) {
    return rules.needsLatestFiles()
        && process
            .readings()
            .flatMap(reading -> reading.revisions().entrySet().stream())
            .anyMatch(
                held -> {
                  Release latest = Releases.latest(state, trial.namespace(), held.getKey());
                  return latest != null
                      && latest.kind().isSource()
                      && latest.revision() > Math.max(held.getValue(), trial.revision());
                });
  }

  private Optional<Release> firstLater(String item) {
    return Releases.newestFirst(state, trial.namespace(), item)
        .takeWhile(release -> release.revision() > trial.revision())
        .reduce((newer, older) -> older);
  }

  /** Returns whether a process rejects content that was published before the trial. */
  boolean rejectsEarlier(ClientProcess process) {
    // A canary that is meant to correct a rejected item is judged by that item.
    return process
        .items()
        .filter(item -> rules.needsProof() || !trial.revisions().containsKey(item))
        .flatMap(
            item ->
                earlierRejections.computeIfAbsent(item, this::rejectionsBefore).stream()
                    .filter(
                        report ->
                            report.client().equals(process.client())
                                && !usedUntilTrial(item, report)))
        .findAny()
        .isPresent();
  }

  /**
   * A client that gets several items at once rejects them all, even one that it has used before.
   */
  private boolean usedUntilTrial(String item, DeliveryRecord rejection) {
    Roster.Entry entry = trial.roster().canaries().get(rejection.client());
    long sinceMillis = entry == null ? trial.sinceMillis() : entry.sinceMillis();
    List<Result> before =
        Deliveries.history(state, trial.namespace(), item, rejection.revision(), rejection.client())
            .filter(record -> record.millis() < sinceMillis)
            .map(DeliveryRecord::result)
            .toList();
    return !before.contains(Result.FAILED)
        && (before.contains(Result.APPLIED) || before.contains(Result.NEEDS_RESTART));
  }

  private List<DeliveryRecord> rejectionsBefore(String item) {
    return Releases.newestFirst(state, trial.namespace(), item)
        .filter(release -> release.revision() < trial.revision())
        .findFirst()
        .map(release -> Deliveries.failures(state, trial.namespace(), item, release.revision()))
        .orElse(List.of());
  }
}
