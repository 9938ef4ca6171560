package dev.muster.config.restart;

import dev.muster.config.JsonRecords;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Attempt;
import dev.muster.store.replicated.write.RetryLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Writes what processes and operators say about restarts. The leader writes the permits. */
public final class RestartWriter {
  private static final int ATTEMPTS_MAX = 8;
  private static final RetryLoop LOOP = new RetryLoop(ATTEMPTS_MAX);

  private final ReplicatedStore store;

  public RestartWriter(ReplicatedStore store) {
    this.store = store;
  }

  /** The changes of one attempt, and its result if they commit. */
  private record Planned<T>(List<Change> changes, T result) {}

  /**
   * Stores a process's consent if it has changed, and completes with whether the process should
   * restart. A process without a record is ignored, so the quota of records also limits consents.
   *
   * <p>An exit is committed on condition that the permit still holds, and the leader revokes a
   * permit on condition that no exit was committed. Only one of the two can succeed.
   */
  public CompletableFuture<Boolean> consent(
      String namespace, String application, String client, Consent claim) {
    return run(namespace, claim.exiting(), restarts -> plan(restarts, application, client, claim));
  }

  private Planned<Boolean> plan(
      Restarts restarts, String application, String client, Consent claim) {
    if (ProcessRecord.nodesOf(restarts.state(), restarts.namespace(), client)
        .noneMatch(node -> ProcessRecord.of(node).identity().application().equals(application))) {
      return new Planned<>(List.of(), false);
    }
    Consent.Stored known = restarts.consent(application, client);
    // The leader has yet to see a loss of keys that is new in this request.
    boolean isPermitted =
        known != null
            && restarts.permits(application, client, claim.run())
            && (known.consent().losesKeys() || !claim.losesKeys());
    Consent consent = isPermitted ? claim : claim.withoutExit();
    if (known != null && known.consent().equals(consent)) {
      return new Planned<>(List.of(), isPermitted);
    }
    Path path = restarts.consentPath(application, client);
    List<Change> changes = new ArrayList<>(List.of(new Change.Require(restarts.unchanged(path))));
    if (consent.exiting()) {
      changes.add(new Change.Require(restarts.unchanged(restarts.pausePath())));
      restarts
          .records(application)
          .forEach(each ->
              changes.add(
                  new Change.Require(restarts.unchanged(restarts.recordPath(each.cohort())))));
    }
    long nowMillis = store.clock().millis();
    var next = new Consent.Stored(consent, known != null, consent.ready(), nowMillis);
    if (known != null && known.consent().run().equals(consent.run())) {
      next = known.then(consent, nowMillis);
    } else if (known != null) {
      changes.add(new Change.Delete(path));
    }
    changes.addAll(restarts.put(path, JsonRecords.encode(next)));
    return new Planned<>(changes, isPermitted);
  }

  /** Pauses all of a namespace's restarts, and completes with whether that has changed anything. */
  public CompletableFuture<Boolean> pause(String namespace) {
    return update(
        namespace,
        restarts ->
            restarts.paused() == null ? restarts.pause(Restarts.Pause.OPERATOR) : List.of());
  }

  /** Ends a namespace's pause, and completes with whether there was one. */
  public CompletableFuture<Boolean> resume(String namespace) {
    return update(
        namespace,
        restarts ->
            restarts.paused() == null
                ? List.of()
                : List.of(new Change.Delete(restarts.pausePath())));
  }

  /**
   * Takes an application as it is and confirms its changes, if that is what its restarts wait for.
   * Completes with whether it was. A restart that is going well keeps its permit, so repeating this
   * does no harm.
   */
  public CompletableFuture<Boolean> resume(String namespace, String application) {
    return update(
        namespace,
        restarts ->
            restarts.records(application).stream()
                .filter(each -> each.progress().yieldsToContinue())
                .flatMap(each -> resume(restarts, each).stream())
                .toList());
  }

  private List<Change> resume(Restarts restarts, RestartRecord record) {
    List<Change> changes =
        restarts.store(record.continued(restarts.state().revision(), store.clock().millis()));
    // A holder may have returned under its name without opting in. Any other consents again.
    for (Permit holder : record.permits()) {
      Consent.Stored stored = restarts.consent(record.application(), holder.client());
      if (stored != null
          && stored.consent().run().equals(holder.run())
          && !stored.consent().exiting()) {
        changes.add(new Change.Delete(restarts.consentPath(record.application(), holder.client())));
      }
    }
    return changes;
  }

  private CompletableFuture<Boolean> update(
      String namespace, Function<Restarts, List<Change>> planner) {
    return run(
        namespace, true, planner.andThen(changes -> new Planned<>(changes, !changes.isEmpty())));
  }

  private <T> CompletableFuture<T> run(
      String namespace, boolean isLinearizable, Function<Restarts, Planned<T>> planner) {
    return LOOP.run(() ->
        (isLinearizable ? store.linearizable() : CompletableFuture.completedFuture(store.local()))
            .thenCompose(state -> submit(planner.apply(new Restarts(state, namespace)))));
  }

  private <T> CompletableFuture<Attempt<T>> submit(Planned<T> planned) {
    return planned.changes.isEmpty()
        ? CompletableFuture.completedFuture(Attempt.done(planned.result))
        : store
            .submit(new Command.Transact(List.of(), planned.changes))
            .thenApply(reply -> {
              if (reply instanceof Reply.Rejected rejected
                  && rejected.reason() == RejectionReason.DATA_BUDGET) {
                throw new MusterException(ErrorCode.DATA_BUDGET_EXCEEDED, rejected.detail());
              }
              return reply instanceof Reply.Done ? Attempt.done(planned.result) : Attempt.retry();
            });
  }
}
