package dev.muster.gitsource;

import dev.muster.audit.AuditOutbox;
import dev.muster.audit.AuditedOperation;
import dev.muster.config.WriteResult;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.change.SecretCopies;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.change.request.Submission;
import dev.muster.config.item.Publication;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.Secrets;
import dev.muster.gitsource.SourceProgress.Phase;
import dev.muster.gitsource.SourceStatus.Failure;
import dev.muster.gitsource.SourceStatus.Proposal;
import dev.muster.gitsource.git.Commit;
import dev.muster.gitsource.git.GitClient;
import dev.muster.outbox.Outbox;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.leader.GuardedStore.ObsoleteSyncException;
import dev.muster.store.memory.Heap;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One sync of a source: fetches the ref, applies a new commit and records the result. A commit and
 * its status are written in the same transaction, so the next leader neither skips nor repeats it.
 * Blocks throughout.
 */
final class SourceSync {
  /** The reason why a fetch fails can vary with each attempt. It is updated at most this often. */
  static final long REASON_UPDATE_MILLIS = TimeUnit.MINUTES.toMillis(5);

  private final ReplicatedStore store;
  private final Secrets secrets;
  private final GitClient git;
  private final LongSupplier clockMillis;
  private final Source atStart;
  private final String namespace;
  private @Nullable Commit fetched;

  /** The request that this sync has opened or updated. */
  private @Nullable Proposal proposed;

  /**
   * Prepares a sync.
   *
   * @param store must reject writes once the leader is deposed or the source has changed
   */
  SourceSync(
      ReplicatedStore store,
      Secrets secrets,
      GitClient git,
      LongSupplier clockMillis,
      Source source) {
    this.store = store;
    this.secrets = secrets;
    this.git = git;
    this.clockMillis = clockMillis;
    this.atStart = source;
    this.namespace = source.namespace();
  }

  /**
   * Throws only if the result could not be recorded.
   *
   * @param beforeDownload receives the id of each commit that is about to be downloaded
   */
  void run(Consumer<String> beforeDownload) {
    SourceProgress progress = progress(store.local());
    record(progress.source(), progress.status(), List.of());
    try {
      var fetch = new SourceFetch(git, secrets, store.local(), atStart, beforeDownload);
      Heap.FETCHES.run(() -> fetchAndApply(fetch, progress));
      if (proposed != null) {
        RequestCommits.add(store, fetch, namespace, proposed);
      }
      LinkSecrets.triggerIfNeeded(store, namespace);
    } catch (IOException | RuntimeException thrown) {
      if (thrown instanceof RuntimeException unchecked && GuardedStore.isInterruption(unchecked)) {
        throw unchecked;
      }
      recordFailure(GuardedStore.unwrap(thrown));
    }
  }

  private SourceProgress progress(State state) {
    Source source = Source.find(state, namespace);
    if (source == null || source.revision() != atStart.revision()) {
      throw new ObsoleteSyncException();
    }
    return SourceProgress.of(state, source);
  }

  private void fetchAndApply(SourceFetch fetch, SourceProgress before) throws IOException {
    Commit latest = before.status().latest();
    // A trigger may come from new settings, under which the same commit has other files.
    boolean isRoutine =
        !atStart.isTriggered() && before.status().failure() == null && !mustReapply(before);
    try (fetch) {
      new LabelNamespaces(store, secrets, before.source()).update(fetch);
      SourceFiles files = fetch.files(latest, isRoutine);
      if (files != null && SharedLabel.find(store.local(), namespace) != null) {
        applyToLabel(files);
      } else if (files != null) {
        LinkSecrets.encrypt(new SecretCopies(store, secrets), progress(store.local()), files);
        apply(files);
      }
    }
  }

  private void applyToLabel(SourceFiles files) {
    fetched = files.commit();
    SourceProgress progress = progress(store.local());
    new LabelSync(store, secrets, progress, files)
        .publish(
            warnings ->
                statusChanges(
                    progress.source(),
                    new SourceStatus(
                        files.commit(),
                        null,
                        warnings,
                        false,
                        List.of(),
                        List.of(),
                        null,
                        atStart.trigger())));
  }

  /** Returns whether the commit must be planned even if its files have been seen before. */
  private boolean mustReapply(SourceProgress progress) {
    SourceStatus status = progress.status();
    return atStart.wantsReapply()
        || (status.deletionsPostponed() && status.proposal() == null)
        || progress.stage() == Phase.SYNCING;
  }

  private void apply(SourceFiles checkout) {
    Commit commit = checkout.commit();
    fetched = commit;
    State state = store.linearizable().join();
    SourceProgress progress = progress(state);
    SourceStatus status = progress.status().withResult(null, atStart.trigger());
    Proposal proposal = status.proposal();
    Failure failure = progress.status().failure();
    boolean wasBlocked =
        failure != null && failure.blocked() && commit.hasFilesOf(failure.commit());
    if (!commit.hasFilesOf(status.latest()) || wasBlocked || mustReapply(progress)) {
      submit(state, progress, checkout);
    } else if (proposal == null) {
      // The same files keep their drift, their approvals and their rejection.
      record(progress.source(), status.withCommits(commit, null), List.of());
    } else {
      var same = new Proposal(commit, proposal.request());
      record(progress.source(), status.withCommits(status.current(), same), List.of());
    }
  }

  private void submit(State state, SourceProgress progress, SourceFiles checkout) {
    Proposal earlier = progress.status().proposal();
    ChangeRequest open =
        earlier != null && progress.hasOpenRequest()
            ? ChangeRequest.find(state, namespace, earlier.request())
            : null;
    // The commit must be planned again after a rollback, or if the earlier request is published.
    ReplicatedStore fenced = new GuardedStore(store, StoppedFiles.noRollback(state, atStart));
    ReplicatedStore guarded = open == null ? fenced : new GuardedStore(fenced, unchanged(open));
    var pipeline = new ChangePipeline(new ChangeRequests(guarded, secrets));
    var plan =
        new CommitPlan(
            pipeline,
            state,
            progress.source(),
            checkout,
            open == null ? 0 : open.number(),
            progress.source().fingerprintKey(state, new Credentials(secrets)));
    plan.checkFiles();
    plan.checkApplications();
    if (plan.lacksFingerprintKey()) {
      var key = progress.source().newFingerprintKey(state, new Credentials(secrets));
      RejectedException.requireDone(store.submit(key).join());
      apply(checkout);
      return;
    }
    if (!progress.rollouts().isEmpty()) {
      endRollouts(state, progress, plan, checkout.commit());
      apply(checkout);
      return;
    }
    plan.checkBlockers();
    if (open != null
        && plan.publishesOwnRequest()
        && checkout.commit().equals(progress.status().latest())
        && plan.isStoredIn(open)) {
      // An earlier sync could store the request, but not publish it.
      publish(fenced, open.number());
      return;
    }
    Submission.Outcome outcome =
        plan.submission()
            .run(request -> alongside(progress, plan, checkout.commit(), open, request))
            .join();
    WriteResult.Rejected.throwIfPresent(outcome.rejection());
    proposed = outcome.request() == 0 ? null : new Proposal(checkout.commit(), outcome.request());
    if (plan.publishesOwnRequest()) {
      publish(fenced, outcome.request());
    }
  }

  /** Publishes a request that only carries the canary, and records that the sync has succeeded. */
  private void publish(ReplicatedStore fenced, long request) {
    var actor = new ChangeRequests.Actor(CommitPlan.EDITOR, any -> {});
    requireDone(
        new ChangeRequests(fenced, secrets).publish(namespace, request, actor, null).join());
    SourceProgress progress = progress(store.local());
    record(progress.source(), progress.status().withResult(null, atStart.trigger()), List.of());
  }

  private static void requireDone(WriteResult result) {
    if (result instanceof WriteResult.Rejected rejected) {
      throw rejected.toException();
    }
  }

  private Guard unchanged(ChangeRequest request) {
    return new Guard.Unchanged(
        ChangeRequest.path(namespace, request.number()), request.node().stat().subtreeRevision());
  }

  /** Aborts the previous commit's rollout if it has halted or is partly reverted, or else waits. */
  private void endRollouts(State state, SourceProgress progress, CommitPlan plan, Commit commit) {
    List<String> items = progress.rollouts().stream().map(Rollout::item).toList();
    if (progress.stage() == Phase.ROLLING_OUT && plan.differing().containsAll(items)) {
      throw new SyncException(
          "The previous commit is still being rolled out. Wait, or promote or abort its rollout.",
          List.of(),
          true);
    }
    // The reports that name the culprits cannot be found after the abort.
    record(
        progress.source(),
        progress.status().withStopped(StoppedFiles.changesOf(state, progress)),
        List.of());
    var reason = new Publication(commit.author(), "Superseded by commit " + commit.id());
    requireDone(
        new RolloutWriter(store, secrets)
            .abort(namespace, items.get(0), reason, new Precondition.None())
            .join());
  }

  /** Returns the changes that record a commit as published or, given a request, as proposed. */
  private List<Change> alongside(
      SourceProgress progress,
      CommitPlan plan,
      Commit commit,
      @Nullable ChangeRequest superseded,
      long request) {
    Source source = progress.source();
    var status =
        new SourceStatus(
            request == 0 ? commit : progress.current(),
            request == 0 ? null : new Proposal(commit, request),
            plan.warnings(),
            false,
            plan.stopped().changes(),
            List.copyOf(plan.stopped().items()),
            // The sync has no result until it has published its own request.
            plan.publishesOwnRequest() ? progress.status().failure() : null,
            plan.publishesOwnRequest() ? progress.status().handledTrigger() : atStart.trigger());
    List<Change> changes = new ArrayList<>();
    if (superseded != null && request == 0) {
      changes.addAll(
          ChangeRequests.withdrawal(plan.submission().plan().state(), namespace, superseded));
    }
    if (plan.submission().hasChanges()) {
      Map<String, String> facts = new HashMap<>(Map.of("commit", commit.id()));
      if (request != 0) {
        facts.put("request", Long.toString(request));
      }
      String subject = "namespaces/" + namespace + "/source";
      changes.addAll(
          AuditOutbox.recordSuccess(
              new AuditedOperation(
                  "source.apply", subject, commit.author(), commit.subject(), "", facts)));
    }
    changes.add(source.putFingerprints(commit, plan.fingerprints()));
    changes.addAll(statusChanges(source, status));
    return changes;
  }

  /** Records a failure. Only its first occurrence is logged and sent to webhooks. */
  private void recordFailure(Throwable cause) {
    State state = store.local();
    SourceProgress progress = progress(state);
    Source source = progress.source();
    long nowMillis = clockMillis.getAsLong();
    var report = FailureReport.of(source, cause, fetched, nowMillis);
    SourceStatus status = progress.status().withResult(report.failure(), atStart.trigger());
    if (report.isNew()) {
      report.log();
      record(source, status, Outbox.emit(state, report.notification()));
    } else if (fetched != null
        || atStart.isTriggered()
        || store.clock().ageMillis(source.statusMillis()) >= REASON_UPDATE_MILLIS) {
      record(source, status, List.of());
    }
  }

  /** Returns the changes that store a status and, if it ends a failure, tell the webhooks. */
  private List<Change> statusChanges(Source source, SourceStatus status) {
    List<Change> changes = new ArrayList<>(source.putStatus(status));
    Commit latest = status.latest();
    if (source.status().failure() != null && status.failure() == null && latest != null) {
      changes.addAll(Outbox.emit(store.local(), FailureReport.recovery(source, latest)));
    }
    return changes;
  }

  /** Writes a status, unless it is the one that is stored. */
  private void record(Source source, SourceStatus status, List<Change> more) {
    if (status.equals(source.status())) {
      return;
    }
    List<Change> changes = new ArrayList<>(more);
    changes.addAll(statusChanges(source, status));
    if (store.submit(new Command.Transact(List.of(), changes)).join()
        instanceof Reply.Rejected rejected) {
      throw new RejectedException(rejected);
    }
  }
}
