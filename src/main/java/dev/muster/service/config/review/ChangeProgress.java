package dev.muster.service.config.review;

import dev.muster.config.application.process.Processes;
import dev.muster.config.change.source.Overtaking;
import dev.muster.config.delivery.CanaryKeys;
import dev.muster.config.delivery.UnreadKey;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRequest.Outcome;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.RolloutNotes;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.service.Call;
import dev.muster.service.config.VisibleApplications;
import dev.muster.service.config.rollout.CanaryApplication;
import dev.muster.service.config.rollout.ProcessNames;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.service.config.rollout.RolloutSummary;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.supervision.controller.CanaryProgress;
import dev.muster.supervision.run.Failure;
import dev.muster.supervision.run.Runs;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A change's state. The rollout and its reports are present until it is promoted or aborted. */
public record ChangeProgress(
    String namespace,
    long number,
    String state,
    boolean untried,
    List<String> untriedApplications,
    List<String> overtakes,
    @Nullable RolloutSummary rollout,
    List<CanaryApplication> applications,
    List<CanaryFailure> failures,
    List<String> buildKeys,
    List<UnreadKey> unreadKeys,
    @Nullable String why,
    @Nullable Long publishedRevision,
    @Nullable String bakeEnds,
    boolean rolledBack,
    long revision) {
  private static final int FAILURES_MAX = 100;

  /** A client's report that it cannot use an item of the canary. */
  public record CanaryFailure(
      String client, @Nullable String instance, String item, String reason) {}

  /** Describes a change whose rollout is running, paused or halted. Call it on a worker. */
  static ChangeProgress rollingOut(
      Call call,
      State state,
      ChangeRollout rollout,
      ChangeRequest request,
      ClusterClock clock,
      long revision) {
    String namespace = rollout.namespace();
    var visible = new VisibleApplications(call, state, namespace);
    var canary = CanaryProgress.of(state, rollout, new RegisteredInstances(), clock);
    boolean isHalted = rollout.first().isHalted();
    List<String> untried =
        isHalted ? List.of() : canary.untried().stream().filter(visible::includes).toList();
    Map<String, String> overtaken = new Overtaking(state, rollout).overtaken(state);
    List<String> overtakes =
        overtaken.values().stream().distinct().filter(visible::includesItem).toList();
    List<CanaryFailure> failures =
        onlyVisible(CanaryProgress.failures(state, rollout), call, state, namespace, visible);
    CanaryKeys keys = CanaryKeys.of(state, namespace, rollout.items());
    return new ChangeProgress(
        namespace,
        request.number(),
        rollout.plan().status().text(),
        /* untried= */ !isHalted && !canary.wasTried(),
        untried,
        overtakes,
        RolloutSummary.of(call, state, namespace, rollout.first()),
        CanaryApplication.allOf(canary, visible),
        failures,
        keys.build(),
        keys.unread(),
        /* why= */ null,
        /* publishedRevision= */ null,
        /* bakeEnds= */ null,
        /* rolledBack= */ false,
        revision);
  }

  /** Describes a change that is in review, or that has ended. Call it on a worker. */
  static ChangeProgress withoutRollout(
      Call call, State state, String namespace, ChangeRequest request, long revision) {
    var visible = new VisibleApplications(call, state, namespace);
    long published = request.publishedRevision();
    List<String> untried =
        RolloutNotes.untried(state, namespace, published).stream()
            .filter(visible::includes)
            .toList();
    ChangeRecord.Canary aborted = published == 0 ? request.endedCanary(state, namespace) : null;
    List<Failure> failures =
        aborted == null
            ? List.of()
            : abortedFailures(state, namespace, request, aborted.revision());
    String why =
        aborted == null || aborted.reason().isEmpty() ? null : visible.describe(aborted.why());
    return new ChangeProgress(
        namespace,
        request.number(),
        wasAborted(state, namespace, request) ? "aborted" : request.state(),
        /* untried= */ request.outcome() == Outcome.UNTRIED,
        untried,
        /* overtakes= */ List.of(),
        /* rollout= */ null,
        /* applications= */ List.of(),
        onlyVisible(failures, call, state, namespace, visible),
        /* buildKeys= */ List.of(),
        /* unreadKeys= */ List.of(),
        why,
        /* publishedRevision= */ published == 0 ? null : published,
        bakeEnd(state, namespace, request),
        /* rolledBack= */ request.rollbackRevision(state, namespace) != 0,
        revision);
  }

  /** Keeps the first reports of the clients whose applications the caller may see. */
  private static List<CanaryFailure> onlyVisible(
      List<Failure> failures,
      Call call,
      State state,
      String namespace,
      VisibleApplications visible) {
    return failures.stream()
        .filter(failure ->
            Processes.of(state, namespace, new RegisteredInstances())
                .applicationsOf(failure.client())
                .stream()
                .allMatch(visible::includes))
        .limit(FAILURES_MAX)
        .map(each ->
            new CanaryFailure(
                each.client(),
                new ProcessNames(call, state, namespace).instanceOf(each.client()),
                each.item(),
                each.detail()))
        .toList();
  }

  /** Returns the reports on an aborted canary, for as long as delivery records are retained. */
  private static List<Failure> abortedFailures(
      State state, String namespace, ChangeRequest request, long revision) {
    return request
        .itemNames()
        .flatMap(item -> Runs.failures(state, namespace, Map.of(item, revision)).stream())
        .limit(FAILURES_MAX)
        .toList();
  }

  /** Returns the end of the time in which a published request is rolled back if it fails. */
  private static @Nullable String bakeEnd(State state, String namespace, ChangeRequest request) {
    RolloutPlan plan = RolloutNotes.bakePlan(state, namespace, request.publishedRevision());
    return plan == null
            || request.publication().skipsBake()
            || request.items().stream().anyMatch(item -> item.origin() != 0)
        ? null
        : Instant.ofEpochMilli(request.node().stat().modifiedMillis() + plan.checks().bakeMillis())
            .toString();
  }

  /** Items with rollouts of their own leave no outcome, only releases. */
  private static boolean wasAborted(State state, String namespace, ChangeRequest request) {
    return request.outcome() != null
        ? request.outcome() == Outcome.ABORTED
        : request.resolution() == ChangeRequest.Resolution.PUBLISHED
            && request.items().stream()
                .anyMatch(item ->
                    item.plan() != null && request.release(state, namespace, item.name()) == null);
  }
}
