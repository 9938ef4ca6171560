package dev.muster.gitsource;

import dev.muster.audit.AuditOutbox;
import dev.muster.audit.AuditedOperation;
import dev.muster.config.DisplayText;
import dev.muster.config.WriteResult;
import dev.muster.config.application.CandidateApplications;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.ItemVersion;
import dev.muster.config.change.Plan;
import dev.muster.config.change.PlanReaders;
import dev.muster.config.change.Planner;
import dev.muster.config.check.ChangeImpact;
import dev.muster.config.check.Regressions;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.harm.Refusal;
import dev.muster.config.harm.RefusedHarm;
import dev.muster.config.item.Publication;
import dev.muster.config.label.LabelView;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.label.write.LabelContents;
import dev.muster.config.label.write.LabelWriter;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.secret.Secrets;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.BundleChanges;
import dev.muster.config.transfer.InvalidFiles;
import dev.muster.error.MusterException;
import dev.muster.gitsource.git.Commit;
import dev.muster.store.core.Change;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore.ObsoleteSyncException;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Publishes a fetched commit as a {@link SharedLabel}. A label has no reviews, canaries or history,
 * so it gets either the whole commit or nothing. Single-use, and blocks throughout.
 */
final class LabelSync {
  private final ReplicatedStore store;
  private final Secrets secrets;
  private final SourceProgress progress;
  private final SourceFiles checkout;
  private final String namespace;
  private final LabelWriter writer;
  private final List<String> warnings = new ArrayList<>();

  LabelSync(ReplicatedStore store, Secrets secrets, SourceProgress progress, SourceFiles checkout) {
    this.store = store;
    this.secrets = secrets;
    this.progress = progress;
    this.checkout = checkout;
    this.namespace = progress.source().namespace();
    this.writer = new LabelWriter(store, secrets, progress.source().definition().owner());
  }

  /**
   * Throws, and leaves the label at its last commit, if the new one is broken or does not fit.
   *
   * @param status given the commit's warnings, returns the changes that record it as published
   */
  void publish(Function<List<String>, List<Change>> status) {
    encryptLinks(store.linearizable().join());
    State state = LabelView.of(store.local(), namespace);
    Commit commit = checkout.commit();
    var files = LabelContents.filesOf(state, namespace);
    List<Change> alongside = new ArrayList<>();
    if (commit.hasFilesOf(progress.current()) && !progress.source().wantsReapply()) {
      warnings.addAll(progress.warnings());
    } else if (applyCommit(state, files)) {
      WriteResult.Rejected.throwIfPresent(ChangeRule.rejection(state, namespace));
      alongside.addAll(audit(commit));
    }
    alongside.addAll(
        status.apply(
            warnings.stream()
                .limit(CommitPlan.LISTED_MAX)
                .map(warning -> DisplayText.oneLine(warning, CommitPlan.DETAIL_CHARS_MAX))
                .toList()));
    writer.put(state, contents(progress.source(), commit, files), alongside);
  }

  /** Describes the label of a source at a commit. */
  static LabelContents contents(
      Source source, @Nullable Commit commit, SortedMap<String, LabelContents.File> files) {
    String label = source.settings().ref();
    List<String> names = commit == null ? null : commit.refNames();
    return new LabelContents(
        label,
        commit == null ? null : commit.id(),
        Objects.requireNonNullElse(names, List.of(label)),
        files);
  }

  /** Encrypts the links whose target has become a secret, even if the commit is broken. */
  private void encryptLinks(State state) {
    SharedLabel label = SharedLabel.find(state, namespace);
    if (label == null) {
      throw new ObsoleteSyncException();
    }
    LabelContents served = LabelContents.of(state, label);
    Set<String> secretItems = secretsAmong(served.files());
    List<String> readable =
        checkout.linkTargets().entrySet().stream()
            .filter(link -> secretItems.contains(link.getValue()))
            .map(Map.Entry::getKey)
            .filter(link -> served.files().containsKey(link) && !secretItems.contains(link))
            .toList();
    if (!readable.isEmpty()) {
      writer.rewrite(state, served.withSecrets(readable), List.of());
    }
  }

  private static Set<String> secretsAmong(Map<String, LabelContents.File> files) {
    return files.entrySet().stream()
        .filter(file -> file.getValue().metadata().isSecret())
        .map(Map.Entry::getKey)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** Validates the commit, applies it to the label's files, and returns whether any changed. */
  private boolean applyCommit(State state, SortedMap<String, LabelContents.File> files) {
    SourceFiles.Items items = checkout.items(state, progress.source());
    // Without valid metadata the secrets are unknown, and no other file's error may be shown.
    CommitProblem.requireNone(
        items.bundle().problems().stream()
            .map(at -> CommitProblem.of(at.file(), at.message()))
            .toList());
    Set<String> secretItems = secretsAmong(files);
    items.bundle().items().values().stream()
        .filter(item -> item.metadata().isSecret())
        .forEach(item -> secretItems.add(item.name()));

    Bundle bundle = InvalidFiles.keep(state, namespace, items.bundle());
    String prefix = checkout.settings().prefix();
    var changes =
        BundleChanges.of(state, namespace, prefix, bundle, BundleChanges.Mode.MIRROR).stream()
            .filter(at -> bundle.items().containsKey(at.item()) || !items.isKept().test(at.item()))
            .toList();
    var changeSet = new ChangeSet(namespace, changes, Publication.ANONYMOUS);
    Plan plan = new Planner(secrets).plan(state, changeSet.withReveal(item -> true));
    checkFiles(bundle, plan, secretItems);
    checkApplications(state, plan, secretItems);
    bundle.warnings().stream()
        .filter(text -> secretItems.stream().noneMatch(item -> text.contains("'" + item + "'")))
        .forEach(warnings::add);

    for (Plan.Step step : plan.changedSteps()) {
      ItemVersion after = step.after();
      if (after == null) {
        files.remove(step.item());
      } else {
        files.put(step.item(), new LabelContents.File(after.content(), after.metadata()));
      }
    }
    return !plan.changedSteps().isEmpty();
  }

  private static void checkFiles(Bundle bundle, Plan plan, Set<String> secretItems) {
    List<CommitProblem> problems = new ArrayList<>();
    for (var at : bundle.problems()) {
      problems.add(CommitProblem.syntax(at.file(), at.message(), secretItems.contains(at.file())));
    }
    for (Blocker invalid : plan.problems()) {
      problems.add(CommitProblem.of(invalid, secretItems.contains(invalid.item())));
    }
    CommitProblem.requireNone(problems);
    if (bundle.items().isEmpty()) {
      throw new SyncException("The commit has no files. Nothing was deleted.", List.of(), false);
    }
  }

  /** Throws if a configuration that loads now would fail, or might. */
  private void checkApplications(State state, Plan plan, Set<String> secretItems) {
    List<Preview.Edit> edits = new ArrayList<>();
    for (Plan.Step step : plan.changedSteps()) {
      ItemVersion after = step.after();
      // A preview treats a secret as empty, which would hide that it does not parse.
      edits.add(
          after == null
              ? new Preview.Edit(step.item(), null)
              : new Preview.Edit(
                  step.item(),
                  after.content(),
                  after.content().isOpaque() ? null : after.metadata()));
    }
    if (edits.isEmpty()) {
      return;
    }
    Set<String> edited = edits.stream().map(Preview.Edit::item).collect(Collectors.toSet());
    Regressions regressions = Regressions.of(state, namespace, edits);
    CommitProblem.requireNone(
        regressions.found().stream()
            .map(regression -> CommitProblem.of(regression, edited, secretItems))
            .toList());
    if (!regressions.isComplete()) {
      throw new SyncException(
          "Nothing was published. " + CandidateApplications.INCOMPLETE, List.of(), false);
    }
    var planned = plan.changedSteps().stream().map(PlanReaders::edit).toList();
    requireNoBreak(new ChangeImpact(state, namespace, planned, secrets, ChangeImpact.Terms.PLAIN));
    edits.stream()
        .filter(edit -> edit.content() != null)
        .map(edit -> LayerName.misspelling(edit.item()))
        .filter(Objects::nonNull)
        .forEach(warnings::add);
  }

  /** Refuses to break a running process. The error omits {@code allow}, which a label lacks. */
  private static void requireNoBreak(ChangeImpact impact) {
    try {
      var findings = impact.harms(Set.of(), false);
      Refusal.throwUnlessAllowed(findings, Set.of(), CommitHarms.Reader.STORED);
    } catch (MusterException refusal) {
      List<RefusedHarm> harms = Refusal.harmsOf(refusal);
      String cause = harms.isEmpty() ? CandidateApplications.INCOMPLETE : harms.get(0).detail();
      throw new SyncException("Nothing was published. " + cause, List.of(), false);
    }
  }

  private List<Change> audit(Commit commit) {
    String subject = "namespaces/" + namespace + "/source";
    Map<String, String> facts = Map.of("commit", commit.id());
    return AuditOutbox.recordSuccess(
        new AuditedOperation(
            "source.apply", subject, commit.author(), commit.subject(), "", facts));
  }
}
