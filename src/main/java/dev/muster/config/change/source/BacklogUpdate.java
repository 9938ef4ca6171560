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
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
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
    for (PendingChange change : stored.changes()) {
      ChangeRequest request = ChangeRequest.find(state, namespace, change.request());
      long published = request == null ? 0 : publishedRevision(request);
      if (published != 0) {
        backlog = backlog.withPublished(change.commits(), published);
      } else if (change.stage() == Stage.ROLLED_BACK) {
        changes.add(change.withItems(stillRolledBack(change)));
      } else {
        PendingChange current = change.request() == 0 ? change : atStageOf(request, change);
        changes.addAll(stopIfEdited(current, stored.revision()));
      }
    }
    changes.addAll(newRollbacks(changes, stored.revision()));
    changes.removeIf(change -> change.items().isEmpty());
    boolean hasMoved = !changes.equals(stored.changes());
    boolean needsSync =
        stored.needsSync()
            || changes.stream().anyMatch(change -> needsSync(change, hasMoved, stored.revision()));
    return hasMoved || needsSync != stored.needsSync()
        ? new Backlog(changes, backlog.commits(), state.revision(), needsSync)
        : stored;
  }

  /**
   * Returns whether a change may go on. That needs its files' contents, which only a sync fetches.
   */
  private boolean needsSync(PendingChange change, boolean hasMoved, long since) {
    return switch (change.stage()) {
      case HALTED -> false;
      case ROLLING_OUT -> Overtaking.blockedSince(state, namespace, change) > since;
      // The request needs no approvals, or a rollback may keep it from being published.
      case IN_REVIEW ->
          hasMoved
              || (change.obstacle() == null && ChangeRule.of(state, namespace).approvals() == 0)
              || Releases.rolledBackAfter(state, namespace, since).findAny().isPresent();
      default -> hasMoved;
    };
  }

  /** Returns the change at the stage of its request, which has not been published. */
  private PendingChange atStageOf(@Nullable ChangeRequest request, PendingChange change) {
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
    List<Rollout> parts = request == null ? List.of() : request.rollouts(state, namespace);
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

  /** Stops a change that would undo what an operator has done to its items since a revision. */
  private List<PendingChange> stopIfEdited(PendingChange change, long since) {
    boolean isWaiting = change.stage() == Stage.NEW || change.stage() == Stage.IN_REVIEW;
    Predicate<Release> isEdit =
        latest ->
            latest.revision() > since
                && latest.kind().isManual()
                && (isWaiting || !latest.isRollback());
    List<String> edited = change.items().stream().filter(item -> latestIs(item, isEdit)).toList();
    if (edited.isEmpty()) {
      return List.of(change);
    } else if (isWaiting) {
      return List.of(change.withStage(Stage.OVERRIDDEN, change.request(), edited));
    }
    // It is stopped already. A commit that fixes another cause must not overwrite the edits.
    var edits = PendingChange.of(edited, List.of()).withStage(Stage.OVERRIDDEN, 0, List.of());
    return edited.containsAll(change.causes()) ? List.of(change) : List.of(change, edits);
  }

  /** Prefers the items that clients have reported, which an operator's halt does not store. */
  private List<String> suspects(List<Rollout> parts) {
    List<String> reported =
        parts.stream()
            .filter(part ->
                !Deliveries.failures(state, namespace, part.item(), part.revision()).isEmpty())
            .map(Rollout::item)
            .toList();
    return reported.isEmpty() ? new ChangeRollout(namespace, parts).suspects() : reported;
  }

  /** Before rollouts covered whole changes, each item had its own, which left only a release. */
  private long publishedRevision(ChangeRequest request) {
    if (request.outcome() != null || request.resolution() != Resolution.PUBLISHED) {
      return request.publishedRevision();
    }
    return request.items().stream()
            .allMatch(item ->
                item.plan() == null || request.release(state, namespace, item.name()) != null)
        ? request.node().stat().modifiedRevision()
        : 0;
  }

  /**
   * Returns the source's changes that were rolled back since a revision, without the known items.
   */
  private List<PendingChange> newRollbacks(List<PendingChange> known, long since) {
    SortedMap<Long, Set<String>> undone = new TreeMap<>();
    for (String item :
        Releases.rolledBackAfter(state, namespace, since).filter(isFollowed).toList()) {
      // A release of unknown origin may be the source's.
      Releases.newestFirst(state, namespace, item)
          .filter(at -> at.kind() == kind || (at.kind() == Origin.Kind.UNKNOWN && !at.isRollback()))
          .findFirst()
          .map(Release::revision)
          .filter(revision -> isRolledBack(item, revision))
          .ifPresent(at -> undone.computeIfAbsent(at, first -> new HashSet<>()).add(item));
    }
    known.forEach(at -> undone.getOrDefault(at.revision(), new HashSet<>()).removeAll(at.items()));
    long position = PendingChange.merge(known).last();
    return undone.entrySet().stream()
        .map(each -> PendingChange.rolledBack(each.getValue(), each.getKey()).at(0, position))
        .toList();
  }

  private List<String> stillRolledBack(PendingChange change) {
    return change.items().stream().filter(item -> isRolledBack(item, change.revision())).toList();
  }

  /** An edit by hand ends a rollback, and so does a rollback of the rollback. */
  private boolean isRolledBack(String item, long revision) {
    Release undone = Releases.createdBy(state, namespace, item, revision);
    return latestIs(item, latest -> latest.isRollback() && latest.kind() != kind)
        && (undone == null || !Lineage.of(state, namespace, item).includes(undone));
  }

  private boolean latestIs(String item, Predicate<Release> test) {
    Release latest = Releases.latest(state, namespace, item);
    return latest != null && test.test(latest);
  }
}
