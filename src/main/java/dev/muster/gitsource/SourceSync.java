package dev.muster.gitsource;

import dev.muster.audit.AuditOutbox;
import dev.muster.audit.AuditedOperation;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.HarmRule;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.Plan;
import dev.muster.config.change.Planner;
import dev.muster.config.change.SecretCopies;
import dev.muster.config.change.source.Backlog;
import dev.muster.config.change.source.BacklogUpdate;
import dev.muster.config.change.source.ChangeSource;
import dev.muster.config.change.source.PendingChange.Obstacle;
import dev.muster.config.change.source.Reconciler;
import dev.muster.config.harm.Harm;
import dev.muster.config.history.Origin.GitCommit;
import dev.muster.config.item.Publication;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.Secrets;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.gitsource.SourceStatus.Failure;
import dev.muster.gitsource.git.Commit;
import dev.muster.gitsource.git.GitClient;
import dev.muster.outbox.Outbox;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.leader.GuardedStore.ObsoleteSyncException;
import dev.muster.store.memory.Heap;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One sync of a source: fetches the ref, adds the new commits to the backlog, lets the {@link
 * Reconciler} deliver them, and records the result. Blocks throughout.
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
    record(progress.source(), progress.status(), progress.backlog(), List.of());
    try {
      var fetch = new SourceFetch(git, secrets, store.local(), atStart, beforeDownload);
      Heap.FETCHES.run(() -> fetchAndApply(fetch, progress));
      LinkSecrets.triggerIfNeeded(store, namespace);
    } catch (IOException | RuntimeException thrown) {
      if (thrown instanceof RuntimeException unchecked && GuardedStore.isInterruption(unchecked)) {
        throw unchecked;
      }
      SourceProgress after = progress(store.local());
      recordFailure(
          after.source(), after.status(), after.backlog(), GuardedStore.unwrap(thrown), List.of());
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
        !atStart.isTriggered() && before.status().failure() == null && !needsFiles(before);
    try (fetch) {
      new LabelNamespaces(store, secrets, before.source()).update(fetch);
      SourceFiles files = fetch.files(latest, isRoutine);
      if (files != null && SharedLabel.find(store.local(), namespace) != null) {
        applyToLabel(files);
      } else if (files != null) {
        LinkSecrets.encrypt(new SecretCopies(store, secrets), progress(store.local()), files);
        apply(fetch::stepsTo, files);
      }
    }
  }

  private void applyToLabel(SourceFiles files) {
    fetched = files.commit();
    SourceProgress progress = progress(store.local());
    new LabelSync(store, secrets, progress, files)
        .publish(warnings ->
            statusChanges(
                progress.source(),
                SourceStatus.of(files.commit(), files.commit(), warnings)
                    .withResult(null, atStart.trigger()),
                null));
  }

  /** Returns whether the commit must be planned even if its files have been seen before. */
  private boolean needsFiles(SourceProgress progress) {
    boolean mayHaveNewCharsets =
        atStart.hasNewSettings() && !atStart.settings().charsetRules().isEmpty();
    return atStart.wantsReapply() || mayHaveNewCharsets || progress.backlog().mayAdvance();
  }

  /** Delivers fetched files, and records the result. */
  void apply(NewCommits.History history, SourceFiles files) {
    Commit commit = files.commit();
    fetched = commit;
    State state = store.linearizable().join();
    SourceProgress progress = progress(state);
    Source source = progress.source();
    SourceStatus status = progress.status();
    Commit before = status.latest();
    if (before != null && commit.hasFilesOf(before) && !needsFiles(progress)) {
      // The same files keep their drift, their approvals and their rejection.
      var commits =
          commit.id().equals(before.id())
              ? List.<GitCommit>of()
              : List.of(NewCommits.describe(commit));
      record(
          source,
          status.withFetched(commit, status.warnings()).withResult(null, atStart.trigger()),
          progress.backlog().plus(List.of(), commits, state.revision()),
          List.of());
      return;
    }
    var plan =
        new CommitPlan(
            state, source, files, source.fingerprintKey(state, new Credentials(secrets)));
    if (plan.lacksFingerprintKey()) {
      RejectedException.requireDone(
          store.submit(source.newFingerprintKey(state, new Credentials(secrets))).join());
      apply(history, files);
      return;
    }
    Backlog backlog = plan.addTo(progress, new Planner(secrets), history, files);
    var changes = new GitChanges(plan, commit, status, CommitHarms.rule(backlog));
    Reconciler.Result result = new Reconciler(store, secrets, changes, backlog).run();

    Source after = progress(store.local()).source();
    // A failure takes precedence over a change that only waits.
    RuntimeException cause =
        result.failures().stream()
            .max(
                Comparator.comparing(
                    failure -> changes.describe(failure).kind() == Obstacle.Kind.FAILED))
            .orElse(null);
    if (cause == null) {
      record(
          after,
          changes.status().withResult(null, atStart.trigger()),
          result.backlog(),
          changes.fingerprints(after));
    } else {
      recordFailure(after, changes.status(), result.backlog(), cause, changes.fingerprints(after));
    }
  }

  /** A commit as the source of changes. */
  private final class GitChanges implements ChangeSource {
    private final CommitPlan plan;
    private final Commit commit;
    private final SourceStatus before;
    private final HarmRule rule;

    GitChanges(CommitPlan plan, Commit commit, SourceStatus before, HarmRule rule) {
      this.rule = rule;
      this.plan = plan;
      this.commit = commit;
      this.before = before;
    }

    SourceStatus status() {
      List<String> warnings = plan.warnings();
      SourceStatus stored = Source.require(store.local(), namespace).status();
      // Files that were checked in an earlier sync keep their warnings.
      return stored.withFetched(
          commit,
          commit.hasFilesOf(before.latest()) && warnings.isEmpty() ? before.warnings() : warnings);
    }

    List<Change> fingerprints(Source source) {
      return source.hasFingerprints(commit)
              && source.fingerprints(commit).equals(plan.fingerprints())
          ? List.of()
          : List.of(source.putFingerprints(commit, plan.fingerprints()));
    }

    @Override
    public BacklogUpdate update(State state) {
      return atStart.backlogUpdate(state);
    }

    @Override
    public String editor() {
      return CommitPlan.EDITOR;
    }

    @Override
    public List<ItemChange> changes(Set<String> items) {
      return plan.changes(items);
    }

    @Override
    public Publication publication(List<GitCommit> commits) {
      GitCommit last = newest(commits);
      return new Publication(last.author(), last.subject() + " (commit " + last.id() + ")");
    }

    private GitCommit newest(List<GitCommit> commits) {
      return commits.isEmpty() ? NewCommits.describe(commit) : commits.get(commits.size() - 1);
    }

    @Override
    public @Nullable RolloutPlan canary(State state) {
      return atStart.canary(state);
    }

    @Override
    public boolean usesDefaultRollout() {
      return atStart.settings().canary() == null;
    }

    @Override
    public boolean allowsOvertaking() {
      return atStart.settings().allowsOvertaking();
    }

    @Override
    public Path path() {
      return atStart.path();
    }

    @Override
    public ChangeSet withTerms(ChangeSet changeSet) {
      return changeSet.withRule(rule).withInitiator(CommitHarms.Reader.STORED);
    }

    @Override
    public void check(Plan change) {
      plan.check(change);
    }

    @Override
    public Obstacle describe(RuntimeException cause) {
      Failure failure = FailureReport.of(atStart, cause, commit, 0).failure();
      return new Obstacle(
          failure.blocked() ? Obstacle.Kind.BLOCKED : Obstacle.Kind.FAILED,
          failure.message(),
          WaitingHarms.of(cause),
          cause instanceof MusterException error && error.code() == ErrorCode.CHECK_INCOMPLETE);
    }

    @Override
    public List<Change> store(Backlog backlog) {
      Source source = Source.require(store.local(), namespace);
      List<Change> changes = new ArrayList<>(fingerprints(source));
      changes.addAll(source.putStatus(status().following(backlog), backlog));
      return changes;
    }

    @Override
    public List<Change> audit(Plan change, long request) {
      GitCommit last = newest(change.changeSet().origin().commits());
      Map<String, String> facts = new HashMap<>(Map.of("commit", last.id()));
      if (request != 0) {
        facts.put("request", Long.toString(request));
      }
      Set<Harm> allowed = change.changeSet().publication().allowed();
      if (!allowed.isEmpty()) {
        facts.put("allow", Harm.join(allowed));
      }
      String subject = "namespaces/" + namespace + "/source";
      return AuditOutbox.recordSuccess(
          new AuditedOperation("source.apply", subject, last.author(), last.subject(), "", facts));
    }
  }

  /** Records a failure. Only its first occurrence is logged and sent to webhooks. */
  private void recordFailure(
      Source source, SourceStatus before, Backlog backlog, Throwable cause, List<Change> more) {
    var report = FailureReport.of(source, cause, fetched, clockMillis.getAsLong());
    List<Change> changes = new ArrayList<>(more);
    if (report.isNew()) {
      report.log();
      changes.addAll(Outbox.emit(store.local(), report.notification()));
    } else if (fetched == null
        && !atStart.isTriggered()
        && store.clock().ageMillis(source.statusMillis()) < REASON_UPDATE_MILLIS) {
      return;
    }
    record(source, before.withResult(report.failure(), atStart.trigger()), backlog, changes);
  }

  /** Writes a status and a backlog, unless they are the ones that are stored. */
  private void record(Source source, SourceStatus recorded, Backlog backlog, List<Change> more) {
    State state = store.local();
    SourceStatus status = recorded.following(backlog);
    if (more.isEmpty() && status.equals(source.status()) && backlog.equals(source.backlog(state))) {
      return;
    }
    List<Change> changes = new ArrayList<>(more);
    changes.addAll(statusChanges(source, status, backlog));
    RejectedException.requireDone(store.submit(new Command.Transact(List.of(), changes)).join());
  }

  /** Returns the changes that store a status and, if it ends a failure, tell the webhooks. */
  private List<Change> statusChanges(
      Source source, SourceStatus status, @Nullable Backlog backlog) {
    List<Change> changes = new ArrayList<>(source.putStatus(status, backlog));
    Commit latest = status.latest();
    if (source.status().failure() != null && status.failure() == null && latest != null) {
      changes.addAll(Outbox.emit(store.local(), FailureReport.recovery(source, latest)));
    }
    return changes;
  }
}
