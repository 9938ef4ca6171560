package dev.muster.service.config.transfer;

import dev.muster.config.RejectedWriteException;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.CheckedPlan;
import dev.muster.config.change.HarmRule;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.Plan;
import dev.muster.config.change.SeenRevision;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.change.request.Submission;
import dev.muster.config.change.request.Submission.Outcome;
import dev.muster.config.history.Origin;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRule;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.ServiceOperation;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.WriteOptions;
import dev.muster.service.config.CallInitiator;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.ReviewIdentity;
import dev.muster.service.config.SecretAccess;
import dev.muster.service.config.transfer.PlanEffects.Depth;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Previews or publishes a change set, or submits it for review, and reports the result. The calling
 * service authorizes the call first, and prepares and submits within {@link #withLatest}.
 */
@Singleton
public class ChangeService {
  private final ReplicatedStore store;
  private final ChangePipeline pipeline;
  private final PlanEffects effects;

  ChangeService(ReplicatedStore store, ChangePipeline pipeline, PlanEffects effects) {
    this.store = store;
    this.pipeline = pipeline;
    this.effects = effects;
  }

  /** Runs the work on a worker, with a linearizable state in which the namespace exists. */
  public Uni<Versioned<Transfer>> withLatest(
      String namespace, Function<State, Uni<Versioned<Transfer>>> work) {
    return Uni.createFrom()
        .completionStage(store::linearizable)
        .emitOn(Infrastructure.getDefaultWorkerPool())
        .flatMap(state -> {
          NamespaceChecks.requireExists(state, namespace);
          return work.apply(state);
        });
  }

  /**
   * Plans changes with the call's author, message, fences and reveal permission.
   *
   * @param state must be linearizable
   * @param origin describes the source, for releases without a message; may be empty
   * @param rule finds the harms that are particular to this way in
   */
  public Submission prepare(
      Call call,
      State state,
      String namespace,
      List<ItemChange> changes,
      Origin.Kind kind,
      String origin,
      HarmRule rule,
      ChangeOptions options) {
    String message = origin.isEmpty() ? "" : "from " + origin;
    return prepare(call, state, namespace, changes, Origin.of(kind), message, rule, options);
  }

  /**
   * Plans changes as above, given their whole origin and the message to use if the call has none.
   */
  public Submission prepare(
      Call call,
      State state,
      String namespace,
      List<ItemChange> changes,
      Origin origin,
      String message,
      HarmRule rule,
      ChangeOptions options) {
    WriteOptions write = options.write();
    call.audit(write);
    Publication publication =
        call.publication(write).withDefaultsFrom(new Publication("", message));
    ChangeSet changeSet =
        new ChangeSet(namespace, changes, publication)
            .withOrigin(origin)
            .withInitiator(new CallInitiator(call, write, state, namespace))
            .withRule(rule)
            .withReviewStatus(
                options.isForced() ? ChangeRule.ReviewStatus.FORCED : ChangeRule.ReviewStatus.NONE)
            .withEndsRollouts(write.endsRollouts())
            .withReveal(item -> SecretAccess.tryReveal(call, new ItemKey(namespace, item)));
    var route =
        new ChangePipeline.Route(
            options.review(),
            options.canary(),
            options.allowsDefault(),
            ReviewIdentity.of(call),
            0);
    Submission submission =
        call.fenced(pipeline, pipeline::withStore).prepare(state, changeSet, route);
    return write.skipsCanary() ? submission : submission.enforcingCanary();
  }

  /**
   * Runs a submission or, in a dry run, describes it. An invalid or harmful change fails both.
   *
   * @throws MusterException {@code incomplete-transfer} if a write is rejected after all, for
   *     example because of a concurrent one
   */
  public Uni<Versioned<Transfer>> submit(
      Call call, Submission submission, Transfer.Source source, ChangeOptions options) {
    Plan plan = submission.plan();
    if (options.seenRevision() != null) {
      SeenRevision.check(plan, options.seenRevision());
    }
    Blocker.throwFirstWithItem(plan.problems());
    if (options.dryRun()) {
      return Uni.createFrom()
          .item(
              Versioned.at(plan.state().revision(), preview(call, submission, source, options))
                  .largeIf(true));
    }
    Blocker.throwFirstWithItem(submission.blockers());
    CheckedPlan checked = submission.check();
    // Whoever has allowed a break may be in an emergency, which waits for no analysis.
    PlanEffects.Effects found =
        effects.of(call, submission, options, checked.wasAnalyzed() ? Depth.ALL : Depth.CONTENTS);
    return Uni.createFrom()
        .completionStage(options.startsRollout() ? submission.runAndStart() : submission.run())
        .invoke(outcome -> requireWritten(plan, outcome))
        .flatMap(outcome ->
            Workers.offload(() ->
                result(call, Transfer.of(submission, source, options, outcome, found), outcome)));
  }

  /** A rename or a rollback is one transaction, so its rejection leaves nothing to finish. */
  private static void requireWritten(Plan plan, Outcome outcome) {
    if (plan.changeSet().origin().kind() == Origin.Kind.DIRECT && outcome.published().isEmpty()) {
      Rejected.throwIfPresent(outcome.rejection());
    }
  }

  /** Returns the dry run. The refusal of a harmful one has it as the member {@code transfer}. */
  private Transfer preview(
      Call call, Submission submission, Transfer.Source source, ChangeOptions options) {
    Function<Depth, Transfer> describe =
        depth ->
            Transfer.of(
                submission, source, options, null, effects.of(call, submission, options, depth));
    try {
      return describe.apply(submission.check().wasAnalyzed() ? Depth.ALL : Depth.VALUES);
    } catch (RejectedWriteException refusal) {
      throw refusal.with("transfer", describe.apply(Depth.VALUES));
    }
  }

  private static Versioned<Transfer> result(Call call, Transfer transfer, Outcome outcome) {
    Rejected rejection = outcome.rejection();
    if (rejection != null) {
      int changed = transfer.steps().size() - transfer.unchanged();
      throw new MusterException(
              ErrorCode.INCOMPLETE_TRANSFER,
              "%s of %s items were not written. %s Repeat the request to write the rest."
                  .formatted(changed - outcome.published().size(), changed, rejection.detail()))
          .with("transfer", transfer)
          .at(outcome.revision());
    }
    ServiceOperation operation = call.operation();
    if (outcome.request() != 0 && operation != null) {
      String subject = ChangeRequests.auditSubject(transfer.namespace(), outcome.request());
      call.recordAuditDetails(
          operation.action(), subject, Map.of("request", Long.toString(outcome.request())));
    }
    return Versioned.at(outcome.revision(), transfer)
        .acceptedIf(outcome.request() != 0)
        .largeIf(true);
  }
}
