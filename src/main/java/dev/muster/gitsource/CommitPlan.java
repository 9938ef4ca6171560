package dev.muster.gitsource;

import dev.muster.config.DisplayText;
import dev.muster.config.application.ChangeAnalysis;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.ItemVersion;
import dev.muster.config.change.Plan;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.change.request.Submission;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.DefaultRollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.BundleChanges;
import dev.muster.config.transfer.InvalidFiles;
import dev.muster.gitsource.git.Commit;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Feature;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The plan that makes a namespace mirror a commit, with the rules of an import. */
final class CommitPlan {
  /** The creator of a source's change requests. No user or token can have this name. */
  static final String EDITOR = "git:source";

  /** How many problems and warnings a status lists. */
  static final int LISTED_MAX = 20;

  static final int DETAIL_CHARS_MAX = 500;

  private final State state;
  private final String namespace;
  private final Publication publication;
  private final Bundle bundle;
  private final Plan whole;
  private final StoppedFiles stopped;
  private final Submission submission;
  private final Set<String> secrets;
  private final Fingerprints fingerprints;
  private final boolean lacksFingerprintKey;
  private final List<String> layerWarnings = new ArrayList<>();

  /**
   * Plans a commit without writing anything.
   *
   * @param openRequest the request of an earlier commit, which gets a new version, or 0
   * @param fingerprintKey if empty, a change to a secret is not told from the one before it
   * @throws SyncException if the metadata file is invalid or the names are too long
   */
  CommitPlan(
      ChangePipeline pipeline,
      State state,
      Source source,
      SourceFiles checkout,
      long openRequest,
      String fingerprintKey) {
    SourceSettings settings = source.settings();
    this.state = state;
    this.namespace = source.namespace();
    SourceFiles.Items items = checkout.items(state, source);
    Bundle files = items.bundle();
    // Without valid metadata the secrets are unknown, and no other file's error may be shown.
    CommitProblem.requireNone(
        files.problems().stream().map(at -> CommitProblem.of(at.file(), at.message())).toList());
    this.secrets =
        files.items().values().stream()
            .filter(this::isSecret)
            .map(Bundle.Item::name)
            .collect(Collectors.toSet());
    this.bundle = InvalidFiles.keep(state, namespace, files);
    Fingerprints.checkNames(bundle.items().keySet());
    this.fingerprints = fingerprint(files, fingerprintKey);
    this.lacksFingerprintKey =
        fingerprintKey.isEmpty()
            && !secrets.isEmpty()
            && state.settings().has(Feature.WHOLE_CHANGES);
    this.publication = publication(checkout.commit());
    var changes =
        BundleChanges.of(state, namespace, settings.prefix(), bundle, BundleChanges.Mode.MIRROR)
            .stream()
            .filter(
                change ->
                    bundle.items().containsKey(change.item())
                        || !items.isKept().test(change.item()))
            .toList();
    // Without the right to compare secrets, each commit would publish all of them again.
    var changeSet = new ChangeSet(namespace, changes, publication).withReveal(item -> true);
    this.whole = pipeline.plan(state, changeSet);
    SourceProgress progress = SourceProgress.of(state, source);
    this.stopped =
        source.wantsReapply()
            ? StoppedFiles.NONE
            : StoppedFiles.in(fingerprints, differing(), state, progress);
    Plan plan = stopped.removeFrom(whole);
    RolloutPlan canary =
        DefaultRollout.resolve(
            state, namespace, settings.canary() == null ? null : settings.canary().toPlan());
    // A revert restores what all clients had before, so it needs no canary.
    Plan revert = canary == null ? null : asRevert(plan, progress);
    var route =
        new ChangePipeline.Route(
            ChangePipeline.ReviewMode.AUTO, revert != null ? null : canary, EDITOR, openRequest);
    this.submission = pipeline.prepare(revert == null ? plan : revert, route);
  }

  /**
   * Returns a plan as a rollback if it only undoes an earlier change, or else null. Drift must not
   * hold up a revert, and undoing it would need the canary, so it then stays.
   */
  private @Nullable Plan asRevert(Plan plan, SourceProgress progress) {
    Plan revert = plan.asRollback();
    if (revert != null || progress.source().wantsReapply()) {
      return revert;
    }
    Set<String> fromGit =
        fingerprints.differences(progress.source().fingerprints(progress.current()));
    fromGit.addAll(progress.status().withheld());
    return plan.withSteps(
            plan.steps().stream().filter(step -> fromGit.contains(step.item())).toList())
        .asRollback();
  }

  /** Returns the items that differ from the commit, including the stopped ones. */
  Set<String> differing() {
    return whole.changedSteps().stream().map(Plan.Step::item).collect(Collectors.toSet());
  }

  StoppedFiles stopped() {
    return stopped;
  }

  static Publication publication(Commit commit) {
    return new Publication(commit.author(), commit.subject() + " (commit " + commit.id() + ")");
  }

  /** Returns whether a release has the {@link #publication} of a commit. */
  static boolean isOfCommit(Release release) {
    return release.publication().message().contains(" (commit ");
  }

  private boolean isSecret(Bundle.Item item) {
    try {
      return item.metadata().isSecret() || Releases.wasSecret(state, namespace, item.name());
    } catch (IllegalArgumentException invalidName) {
      return false;
    }
  }

  Submission submission() {
    return submission;
  }

  /** Returns whether the change request needs no approval, and only carries the canary. */
  boolean publishesOwnRequest() {
    return submission.opensRequest() && ChangeRule.of(state, namespace).approvals() == 0;
  }

  /** Returns whether a request for the same files has these changes, on the same bases. */
  boolean isStoredIn(ChangeRequest request) {
    Map<String, Optional<RolloutPlan>> planned = new HashMap<>();
    submission.plan().steps().stream()
        .filter(step -> step.action() != Plan.Action.UNCHANGED)
        .forEach(step -> planned.put(step.item(), Optional.ofNullable(step.change().canary())));
    return request.publication().equals(publication)
        && request.items().size() == planned.size()
        && request.items().stream()
            .allMatch(
                item ->
                    Optional.ofNullable(item.plan()).equals(planned.get(item.name()))
                        && !item.isOutdated(state, namespace));
  }

  /** Throws a {@link SyncException} unless the commit has files and all of them are valid. */
  void checkFiles() {
    List<CommitProblem> problems = new ArrayList<>();
    for (var at : bundle.problems()) {
      problems.add(CommitProblem.syntax(at.file(), at.message(), secrets.contains(at.file())));
    }
    for (Blocker invalid : submission.plan().problems()) {
      problems.add(CommitProblem.of(invalid, secrets.contains(invalid.item())));
    }
    CommitProblem.requireNone(problems);
    if (bundle.items().isEmpty()) {
      throw new SyncException("The commit has no files. Nothing was deleted.", List.of(), false);
    }
  }

  /** Throws a {@link SyncException} if a configuration that loads now would fail, or might. */
  void checkApplications() {
    List<Preview.Edit> edits = new ArrayList<>();
    Set<String> readSecrets = new HashSet<>();
    for (Plan.Step step : submission.plan().pinnedChanges().steps()) {
      ItemVersion after = step.after();
      Bundle.Item file = bundle.items().get(step.item());
      if (after == null) {
        edits.add(new Preview.Edit(step.item(), null));
      } else if (file != null && file.content().isOpaque() && secrets.contains(step.item())) {
        // A preview treats a secret as empty, which would hide that it does not parse.
        edits.add(new Preview.Edit(step.item(), file.content()));
        readSecrets.add(step.item());
      } else {
        edits.add(new Preview.Edit(step.item(), after.content(), after.metadata()));
      }
    }

    if (!edits.isEmpty()) {
      Set<String> edited = edits.stream().map(Preview.Edit::item).collect(Collectors.toSet());
      ChangeAnalysis analysis = ChangeAnalysis.of(state, namespace, edits);
      CommitProblem.requireNone(
          analysis.regressions().stream()
              .map(regression -> CommitProblem.of(regression, edited, readSecrets))
              .toList());
      if (!analysis.isComplete()) {
        throw new SyncException(
            "Nothing was published. "
                + ChangeAnalysis.INCOMPLETE
                + " Split the commit, or the namespace.",
            List.of(),
            false);
      }
      edited.stream()
          .filter(item -> bundle.items().containsKey(item))
          .sorted()
          .map(LayerName::misspelling)
          .filter(Objects::nonNull)
          .forEach(layerWarnings::add);
      layerWarnings.addAll(analysis.encodingWarnings());
    }
  }

  /** Throws what else prevents the commit now, such as a freeze. */
  void checkBlockers() {
    stopped.checkSeparable(whole);
    Blocker.throwFirstWithItem(submission.blockers());
    if (publishesOwnRequest()) {
      Blocker.throwFirstWithItem(submission.requestBlockers());
    }
  }

  List<String> warnings() {
    Stream<String> withheld =
        stopped.items().isEmpty()
            ? Stream.empty()
            : Stream.of(StoppedFiles.describe(stopped.items()));
    return Stream.concat(
            Stream.concat(withheld, layerWarnings.stream()),
            bundle.warnings().stream()
                .filter(
                    warning ->
                        secrets.stream().noneMatch(item -> warning.contains("'" + item + "'"))))
        .limit(LISTED_MAX)
        .map(warning -> DisplayText.oneLine(warning, DETAIL_CHARS_MAX))
        .toList();
  }

  Fingerprints fingerprints() {
    return fingerprints;
  }

  /** Returns whether the commit must be planned again, with a key to fingerprint its secrets. */
  boolean lacksFingerprintKey() {
    return lacksFingerprintKey;
  }

  private Fingerprints fingerprint(Bundle files, String key) {
    boolean isWhole = state.settings().has(Feature.WHOLE_CHANGES);
    SortedMap<String, String> hashes = new TreeMap<>();
    for (Bundle.Item item : bundle.items().values()) {
      Bytes content = item.content().data();
      boolean isSecret = secrets.contains(item.name());
      Bundle.Item file = files.items().getOrDefault(item.name(), item);
      hashes.put(
          item.name(),
          isWhole
              ? Fingerprints.of(file, content, isSecret, key)
              : Fingerprints.basic(content, isSecret));
    }
    return new Fingerprints(hashes);
  }
}
