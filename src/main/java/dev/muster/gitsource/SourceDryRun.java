package dev.muster.gitsource;

import dev.muster.config.application.process.Processes;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.Plan;
import dev.muster.config.change.PlanReaders;
import dev.muster.config.change.Planner;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.change.request.Submission;
import dev.muster.config.change.source.Backlog;
import dev.muster.config.change.source.PendingChange;
import dev.muster.config.change.source.PendingChange.Stage;
import dev.muster.config.harm.Harm;
import dev.muster.config.item.Publication;
import dev.muster.config.restart.Restarts;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.secret.Secrets;
import dev.muster.config.transfer.TransferException.FileError;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.gitsource.git.Commit;
import dev.muster.gitsource.git.GitClient;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Plans the first sync of a source that is not stored, on any node. */
@Singleton
public class SourceDryRun {
  private final ReplicatedStore store;
  private final SourceWriter sources;
  private final Secrets secrets;
  private final Provider<GitClient> git;

  SourceDryRun(
      ReplicatedStore store, SourceWriter sources, Secrets secrets, Provider<GitClient> git) {
    this.store = store;
    this.sources = sources;
    this.secrets = secrets;
    this.git = git;
  }

  /** What a sync would do. The first three lists name items, and the next two applications. */
  public record SourcePreview(
      String commit,
      List<String> created,
      List<String> replaced,
      List<String> deleted,
      int unchanged,
      boolean opensRequest,
      List<String> mayRestart,
      List<String> downDuringRestart,
      List<String> warnings) {}

  private record Planned(Commit commit, SourcePreview preview) {}

  /**
   * Fetches the commit and plans it as a sync would, but writes nothing. Blocks.
   *
   * @throws MusterException with {@code sync-failed} if the sync would fail, or the refusal of the
   *     check
   */
  public SourcePreview run(
      State current,
      String namespace,
      SourceSettings settings,
      SourceWriter.CredentialUpdate update,
      Set<Harm> allowed) {
    return plan(current, namespace, settings, update, allowed).preview();
  }

  /** Returns whether settings must be {@linkplain #admit admitted} before they are stored. */
  public static boolean needsAdmission(
      State state, String namespace, SourceSettings settings, Set<Harm> allowed) {
    Source stored = Source.find(state, namespace);
    boolean connects = stored == null || !stored.settings().mirrorsSameAs(settings);
    return !allowed.isEmpty()
        || (connects && !state.tree().children(NamespaceNodes.configs(namespace)).isEmpty());
  }

  /**
   * Refuses settings whose first sync would do a harm that is not allowed. Settings whose sync
   * would fail for another reason pass, as a repository may be down: that sync is checked when it
   * runs. Blocks.
   *
   * @return the allowance for the commit that was planned
   */
  public Allowance admit(
      State current,
      String namespace,
      SourceSettings settings,
      SourceWriter.CredentialUpdate update,
      Set<Harm> allowed) {
    try {
      return Allowance.ofCommit(
          allowed, plan(current, namespace, settings, update, allowed).commit());
    } catch (MusterException failure) {
      if (failure.code() != ErrorCode.SYNC_FAILED) {
        throw failure;
      }
      return Allowance.NONE;
    }
  }

  private Planned plan(
      State current,
      String namespace,
      SourceSettings settings,
      SourceWriter.CredentialUpdate update,
      Set<Harm> allowed) {
    State state = sources.preview(current, namespace, settings, update);
    Source source = Source.require(state, namespace);
    Commit commit = null;
    try (var fetch = new SourceFetch(git.get(), secrets, state, source, id -> {})) {
      SourceFiles files = Objects.requireNonNull(fetch.files(source.status().latest(), false));
      commit = files.commit();
      var commitPlan = new CommitPlan(state, source, files, "");
      var planner = new Planner(secrets);
      Backlog backlog =
          commitPlan.addTo(SourceProgress.of(state, source), planner, fetch::stepsTo, files);
      PendingChange change = PendingChange.merge(backlog.at(Stage.NEW)).allowing(allowed);
      Plan plan =
          planner.plan(
              state,
              commitPlan
                  .changeSet(change.items(), Publication.ANONYMOUS.allowing(change.allowed()))
                  .withRule(CommitHarms.rule(backlog))
                  .withInitiator(new CommitHarms.Reader(item -> !commitPlan.hasSecret(item))));
      commitPlan.check(plan);
      RolloutPlan canary = source.canary(state);
      var route =
          new ChangePipeline.Route(
              ChangePipeline.ReviewMode.AUTO,
              canary == null || plan.asRollback() != null ? null : canary,
              source.settings().canary() == null,
              CommitPlan.EDITOR,
              0);
      var pipeline = new ChangePipeline(new ChangeRequests(store, secrets));
      return new Planned(commit, describe(commit, commitPlan, pipeline.prepare(plan, route)));
    } catch (IOException | RuntimeException thrown) {
      if (thrown instanceof MusterException refusal
          && (refusal.code() == ErrorCode.HARMFUL_CHANGE
              || refusal.code() == ErrorCode.CHECK_INCOMPLETE)) {
        throw refusal;
      }
      var failure = FailureReport.of(source, GuardedStore.unwrap(thrown), commit, 0).failure();
      throw new MusterException(ErrorCode.SYNC_FAILED, failure.message())
          .with(
              "problems",
              failure.problems().stream()
                  .map(at -> new FileError(at.item(), at.detail()))
                  .toList());
    }
  }

  private static SourcePreview describe(Commit commit, CommitPlan plan, Submission submission) {
    List<String> warnings = new ArrayList<>(plan.warnings());
    try {
      Blocker.throwFirstWithItem(submission.blockers());
      Blocker.throwFirstWithItem(submission.requestBlockers());
    } catch (MusterException blocked) {
      if (blocked.code() != ErrorCode.FROZEN && blocked.code() != ErrorCode.ROLLOUT_UNDER_WAY) {
        throw blocked;
      }
      warnings.add(0, "The sync would have to wait. " + blocked.detail());
    }
    List<String> created = new ArrayList<>();
    List<String> replaced = new ArrayList<>();
    List<String> deleted = new ArrayList<>();

    for (Plan.Step step : submission.plan().changedSteps()) {
      switch (step.action()) {
        case CREATE -> created.add(step.item());
        case DELETE -> deleted.add(step.item());

        default -> replaced.add(step.item());
      }
    }
    int unchanged = plan.fileCount() - created.size() - replaced.size();
    List<String> mayRestart = mayRestart(submission.plan());
    return new SourcePreview(
        commit.id(),
        created,
        replaced,
        deleted,
        unchanged,
        submission.opensRequest(),
        mayRestart,
        mayRestart.stream().filter(name -> hasSingle(submission.plan(), name)).toList(),
        warnings);
  }

  private static List<String> mayRestart(Plan plan) {
    List<String> optedIn = new Restarts(plan.state(), plan.namespace()).applications();
    return optedIn.isEmpty()
        ? optedIn
        : PlanReaders.names(PlanReaders.of(plan).readers()).stream()
            .filter(optedIn::contains)
            .toList();
  }

  private static boolean hasSingle(Plan plan, String application) {
    var processes = Processes.of(plan.state(), plan.namespace(), new RegisteredInstances());
    return new Restarts(plan.state(), plan.namespace())
        .singles(application, processes.ofApplication(application))
        .findAny()
        .isPresent();
  }
}
