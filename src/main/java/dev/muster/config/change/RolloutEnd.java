package dev.muster.config.change;

import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.ChangeRecord.End;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.Publication;
import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRequest.Outcome;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutCondition;
import dev.muster.config.rollout.Roster;
import dev.muster.config.write.PlannedWrite;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The changes that store how a rollout has ended, in its change request and in the timeline. */
public final class RolloutEnd {
  private RolloutEnd() {}

  /** Plans the abort of a rollout, after which all clients receive the published items. */
  public static PlannedWrite abort(
      State state, ChangeRollout rollout, End end, Publication publication) {
    return PlannedWrite.deletion(
            List.of(rollout.unchanged()), discard(state, rollout, end, Reason.NONE))
        .withEvent(ConfigEvents.aborted(rollout.namespace(), rollout.itemNames(), publication));
  }

  /**
   * Returns the changes that end a rollout without publishing it.
   *
   * @param cause the reason to record if the rollout has none of its own
   */
  static List<Change> discard(State state, ChangeRollout rollout, End end, Reason cause) {
    List<Change> changes = new ArrayList<>(rollout.delete());
    for (String item : rollout.itemNames()) {
      Path history = Releases.path(rollout.namespace(), item);
      Node node = state.tree().find(history);
      if (node != null) {
        changes.add(new Change.SetData(history, node.data()));
      }
    }
    ChangeRequest request = request(state, rollout);
    if (request != null && end == End.ABORTED && ChangeRecord.hasRoom(state, 0)) {
      // The contents return to the request, where they can be corrected and tried again.
      Path path = ChangeRequest.path(rollout.namespace(), request.number());
      Map<String, Node> canaries = new HashMap<>();
      rollout.items().forEach(part -> canaries.put(part.item(), part.content()));
      for (ChangeRequest.Item item : request.items()) {
        Node canary = Configs.asItem(canaries.get(item.name()));
        if (canary != null) {
          changes.add(
              item.withContent(Content.of(canary), ItemMetadata.of(canary.attributes())).put(path));
        }
      }
    }
    changes.addAll(record(state, rollout, end, cause));
    return changes;
  }

  /** Returns the changes that store the record, and the outcome of the request if there is one. */
  static List<Change> record(State state, ChangeRollout rollout, End end, Reason cause) {
    String namespace = rollout.namespace();
    ChangeRequest request = request(state, rollout);
    ChangeRecord record = describe(state, rollout, end, cause);
    if (!record.hasReleases()) {
      record = record.withDiffs(CanaryDiffs.toKeep(state, rollout));
    }
    List<Change> changes = new ArrayList<>(record.put(state, namespace));
    if (request != null) {
      Outcome outcome =
          switch (end) {
            case PROMOTED -> Outcome.PROMOTED;
            case UNTRIED -> Outcome.UNTRIED;
            case ABORTED, REPLACED -> Outcome.ABORTED;
          };
      changes.add(
          new Change.SetAttributes(
              ChangeRequest.path(namespace, request.number()), request.withOutcome(outcome)));
    }
    return changes;
  }

  /** Returns the record that a rollout leaves if it ends now. */
  static ChangeRecord describe(State state, ChangeRollout rollout, End end, Reason cause) {
    Rollout first = rollout.first();
    boolean isPromoted = end == End.PROMOTED || end == End.UNTRIED;
    Reason account = cause.and(first.roster().account());
    Reason reason =
        isPromoted && !first.isHalted() && !account.isEmpty() ? account : rollout.plan().why();
    // A command for this rollout could affect a later one of the same item.
    Reason why =
        reason.isEmpty()
            ? cause
            : reason
                .withoutRestartRequests()
                .without(ReasonKind.IGNORE_REQUESTS)
                .without(ReasonKind.PROMOTE_UNTRIED);
    var canary =
        new ChangeRecord.Canary(
            end,
            first.revision(),
            first.content().stat().modifiedMillis(),
            why.text(),
            why.evidence(),
            List.copyOf(rollout.suspects()),
            failed(rollout));
    return new ChangeRecord(
        origin(state, rollout), first.publication(), first.request(), rollout.itemNames(), canary);
  }

  /** Returns the applications whose failure is held against later versions of the change. */
  private static List<String> failed(ChangeRollout rollout) {
    Roster roster = rollout.first().roster();
    boolean isHalted = rollout.first().isHalted();
    Set<String> applications = new TreeSet<>();
    // Before a halt, only a failed start is suspicious enough.
    roster
        .retests()
        .forEach((cohort, retest) -> {
          if (retest.awaitsResult() && (isHalted || retest.cause() == Retest.Cause.NOT_STARTED)) {
            applications.add(cohort.application());
          }
        });
    // A halt at the first failure leaves no retest, so look at the canaries that had to start.

    Predicate<String> isSuspect =
        client ->
            rollout.plan().checks().skipsRetest()
                || rollout
                    .plan()
                    .has(new RolloutCondition(RolloutCondition.Type.REJECTED_BY, client));
    roster
        .canaries()
        .forEach((client, entry) -> {
          Cohort cohort = entry.startedIn();
          if (cohort != null && isHalted && isSuspect.test(client)) {
            applications.add(cohort.application());
          }
        });
    return List.copyOf(applications);
  }

  /**
   * Returns the applications in which the rollouts that this one replaces have failed. It may still
   * contain the value that was at fault.
   */
  public static Set<String> failedBefore(State state, ChangeRollout rollout) {
    List<Origin.GitCommit> commits = origin(state, rollout).commits();
    Set<String> applications = new HashSet<>();
    for (Node node :
        ChangeRecord.newestFirst(state, rollout.namespace())
            .filter(each -> !ChangeRecord.hasReleases(each))
            .toList()) {
      ChangeRecord earlier = ChangeRecord.read(node);
      ChangeRecord.Canary canary = earlier.canary();
      if (canary == null || canary.failed() == null) {
        continue;
      }
      // Without commits, a change is known by an item that has not been published since.
      Predicate<String> isStillPending =
          item ->
              earlier.items().contains(item)
                  && Configs.revision(state, Configs.path(rollout.namespace(), item))
                      < canary.revision();
      boolean isSameChange =
          commits.isEmpty()
              ? rollout.itemNames().stream().anyMatch(isStillPending)
              : !Collections.disjoint(commits, earlier.origin().commits());
      if (isSameChange) {
        applications.addAll(canary.failed());
      }
    }
    return applications;
  }

  /** Returns where the change of a rollout comes from. */
  static Origin origin(State state, ChangeRollout rollout) {
    ChangeRequest request = request(state, rollout);
    return request == null ? Origin.DIRECT : request.origin();
  }

  private static @Nullable ChangeRequest request(State state, ChangeRollout rollout) {
    return ChangeRequest.find(state, rollout.namespace(), rollout.first().request());
  }
}
