package dev.muster.config.change.source;

import dev.muster.config.change.source.PendingChange.Stage;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.Lineage;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRequest.Resolution;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Rollout;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Brings a stored {@link Backlog} up to date with what reviewers, canaries and operators have done
 * since. It needs only the state, so every node shows a change as published or stopped at once.
 *
 * @param kind that of the source's releases
 * @param isFollowed selects the items that the source manages
 */
public record BacklogUpdate(
    State state, String namespace, Origin.Kind kind, Predicate<String> isFollowed) {

  /** Returns the current backlog, which equals the stored one if nothing has happened. */
  public Backlog applyTo(Backlog stored) {
    Backlog backlog = stored;
    List<PendingChange> changes = new ArrayList<>();
    SortedMap<Long, Set<String>> rolledBack = new TreeMap<>();
    for (PendingChange change : stored.changes()) {
      ChangeRequest request = ChangeRequest.find(state, namespace, change.request());
      long published = request == null ? 0 : publishedRevision(request);
      if (published != 0) {
        backlog = backlog.withPublished(change.commits(), published);
      } else if (change.stage() == Stage.ROLLED_BACK) {
        List<String> still =
            change.items().stream()
                .filter(item -> staysRolledBack(item, change.revision()))
                .toList();
        if (!still.isEmpty()) {
          changes.add(change.withItems(still));
        }
      } else {
        changes.addAll(
            overriding(
                change.request() == 0 ? change : following(change, request), stored.revision()));
      }
    }
    Releases.changedAfter(state, namespace, stored.revision())
        .filter(isFollowed)
        .forEach(
            item ->
                undoneSince(item, stored.revision())
                    .ifPresent(
                        revision ->
                            rolledBack
                                .computeIfAbsent(revision, first -> new HashSet<>())
                                .add(item)));
    for (PendingChange known : changes) {
      rolledBack.computeIfPresent(
          known.revision(),
          (revision, items) -> items.removeAll(known.items()) && items.isEmpty() ? null : items);
    }
    rolledBack.forEach((revision, items) -> changes.add(PendingChange.rolledBack(items, revision)));

    boolean isSame = changes.equals(stored.changes());
    // Only a sync has the contents that it takes to go on with these.
    boolean mayAct =
        changes.stream()
            .map(PendingChange::stage)
            .anyMatch(stage -> stage != Stage.ROLLING_OUT && stage != Stage.HALTED);
    boolean needsSync =
        stored.needsSync()
            || (mayAct && !isSame)
            || changes.stream().anyMatch(change -> needsSync(change, stored.revision()));
    return new Backlog(
        changes,
        backlog.commits(),
        isSame && needsSync == stored.needsSync() ? stored.revision() : state.revision(),
        needsSync);
  }

  /**
   * Returns whether a request needs no approvals, or a rollback may keep it from being published.
   */
  private boolean needsSync(PendingChange change, long sinceRevision) {
    return change.stage() == Stage.IN_REVIEW
        && ((change.obstacle() == null && ChangeRule.of(state, namespace).approvals() == 0)
            || Releases.rolledBackAfter(state, namespace, sinceRevision).findAny().isPresent());
  }

  /** Returns the change at the stage of its request, which has not been published. */
  private PendingChange following(PendingChange change, @Nullable ChangeRequest request) {
    long number = change.request();
    if (change.stage() == Stage.OVERRIDDEN) {
      boolean isOpen = request != null && request.resolution() == null;
      return change.withStage(Stage.OVERRIDDEN, isOpen ? number : 0, change.suspects());
    }
    if (request != null && request.resolution() == null) {
      // An operator who reopens an aborted request has taken it over.
      boolean wasOpen = change.stage() == Stage.IN_REVIEW;
      return wasOpen ? change : change.withStage(Stage.ABORTED, number, change.suspects());
    }
    List<Rollout> parts = request == null ? List.of() : rollouts(request);
    if (!parts.isEmpty()) {
      return parts.stream().anyMatch(Rollout::isHalted)
          ? change.withStage(Stage.HALTED, number, suspects(parts))
          : change.withStage(Stage.ROLLING_OUT, number, List.of());
    }
    if (change.stage() == Stage.ABORTED || change.stage() == Stage.REJECTED) {
      return change;
    }
    if (request == null || request.resolution() != Resolution.PUBLISHED) {
      return change.withStage(Stage.REJECTED, number, change.suspects());
    }
    ChangeRecord.Canary canary = request.endedCanary(state, namespace);
    List<String> suspects = canary == null ? List.of() : canary.suspects();
    return change.withStage(
        Stage.ABORTED, number, change.suspects().isEmpty() ? suspects : change.suspects());
  }

  /**
   * Stops a change, so that it does not undo what an operator has done to its items after a
   * revision.
   */
  private List<PendingChange> overriding(PendingChange change, long revision) {
    boolean isWaiting = change.stage() == Stage.NEW || change.stage() == Stage.IN_REVIEW;
    List<String> edited =
        change.items().stream()
            .filter(
                item -> {
                  Release latest = Releases.latest(state, namespace, item);
                  return latest != null
                      && latest.revision() > revision
                      && latest.kind().isManual()
                      && (isWaiting || !latest.isRollback());
                })
            .toList();
    if (edited.isEmpty() || (!isWaiting && edited.containsAll(change.causes()))) {
      return List.of(change);
    }
    return isWaiting
        ? List.of(change.withStage(Stage.OVERRIDDEN, change.request(), edited))
        : List.of(
            change, PendingChange.of(edited, List.of()).withStage(Stage.OVERRIDDEN, 0, List.of()));
  }

  /** Older versions store no suspects with a halt, but the reports name them. */
  private List<String> suspects(List<Rollout> parts) {
    List<String> reported =
        parts.stream()
            .filter(
                part ->
                    !Deliveries.failures(state, namespace, part.item(), part.revision()).isEmpty())
            .map(Rollout::item)
            .toList();
    return reported.isEmpty() ? new ChangeRollout(namespace, parts).suspects() : reported;
  }

  private List<Rollout> rollouts(ChangeRequest request) {
    return request
        .itemNames()
        .flatMap(item -> Stream.ofNullable(request.rollout(state, namespace, item)))
        .toList();
  }

  /** Before rollouts covered whole changes, each item had its own, which left only a release. */
  private long publishedRevision(ChangeRequest request) {
    if (request.outcome() != null || request.resolution() != Resolution.PUBLISHED) {
      return request.publishedRevision();
    }
    return request.items().stream()
            .allMatch(
                item ->
                    item.plan() == null || request.release(state, namespace, item.name()) != null)
        ? request.node().stat().modifiedRevision()
        : 0;
  }

  /**
   * Returns the revision of the source's latest release, if it was rolled back after a revision.
   */
  private Optional<Long> undoneSince(String item, long revision) {
    Release latest = Releases.latest(state, namespace, item);
    if (latest == null
        || !latest.isRollback()
        || latest.kind() == kind
        || latest.revision() <= revision) {
      return Optional.empty();
    }
    // Older versions record no origin, so any of their releases may be the source's.
    return Releases.newestFirst(state, namespace, item)
        .filter(
            release ->
                release.kind() == kind
                    || (release.kind() == Origin.Kind.UNKNOWN && !release.isRollback()))
        .findFirst()
        .filter(newest -> !Lineage.of(state, namespace, item).includes(newest))
        .map(Release::revision);
  }

  /** An edit by hand ends a rollback, and so does a rollback of the rollback. */
  private boolean staysRolledBack(String item, long revision) {
    Release latest = Releases.latest(state, namespace, item);
    Release undone = Releases.createdBy(state, namespace, item, revision);
    return latest != null
        && latest.isRollback()
        && latest.kind() != kind
        && (undone == null || !Lineage.of(state, namespace, item).includes(undone));
  }
}
