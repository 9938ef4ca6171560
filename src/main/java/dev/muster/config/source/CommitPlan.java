package dev.muster.config.source;

import dev.muster.config.DisplayText;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.Plan;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.change.request.Submission;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.source.SourceStatus.FileProblem;
import dev.muster.config.source.git.Checkout;
import dev.muster.config.source.git.Commit;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.BundleChanges;
import dev.muster.config.transfer.InvalidFiles;
import dev.muster.config.transfer.archive.DirectoryArchive;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The plan that makes a namespace mirror a commit, with the rules of an import. */
final class CommitPlan {
  /** The creator of a source's change requests. No user or token can have this name. */
  static final String EDITOR = "git:source";

  /** How many problems and warnings a status lists. */
  static final int LISTED_MAX = 20;

  private static final int DETAIL_CHARS_MAX = 500;

  private final State state;
  private final String namespace;
  private final Publication publication;
  private final Bundle bundle;
  private final Submission submission;
  private final Set<String> secrets;

  /**
   * Plans a commit without writing anything.
   *
   * @param openRequest the request of an earlier commit, which gets a new version, or 0
   * @throws SyncException if the metadata file is invalid or the names are too long
   */
  CommitPlan(
      ChangePipeline pipeline, State state, Source source, Checkout checkout, long openRequest) {
    SourceSettings settings = source.settings();
    this.state = state;
    this.namespace = source.namespace();
    Bundle files =
        DirectoryArchive.read(checkout.files(), checkout.links()).inFolder(settings.into());
    // Without valid metadata the secrets are unknown, and no other file's error may be shown.
    requireNone(files.problems().stream().map(at -> shortened(at.file(), at.message())).toList());
    this.secrets =
        files.items().values().stream()
            .filter(this::isSecret)
            .map(Bundle.Item::name)
            .collect(Collectors.toSet());
    this.bundle = InvalidFiles.keep(state, namespace, files);
    Fingerprints.checkNames(bundle.items().keySet());
    this.publication = publication(checkout.commit());
    var changes =
        BundleChanges.of(state, namespace, settings.prefix(), bundle, BundleChanges.Mode.MIRROR);
    // Without the right to compare secrets, each commit would publish all of them again.
    var changeSet = new ChangeSet(namespace, changes, publication).withReveal(item -> true);
    SourceSettings.Canary canary = settings.canary();
    var route =
        new ChangePipeline.Route(
            ChangePipeline.ReviewMode.AUTO,
            canary == null ? null : canary.toPlan(),
            EDITOR,
            openRequest);
    this.submission = pipeline.prepare(state, changeSet, route);
  }

  static Publication publication(Commit commit) {
    return new Publication(commit.author(), commit.subject() + " (commit " + commit.id() + ")");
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
    List<FileProblem> problems = new ArrayList<>();
    bundle.problems().forEach(problem -> problems.add(problem(problem.file(), problem.message())));
    for (Blocker invalid : submission.plan().problems()) {
      problems.add(problem(String.valueOf(invalid.item()), invalid.detail()));
    }
    requireNone(problems);
    if (bundle.items().isEmpty()) {
      throw new SyncException("The commit has no files. Nothing was deleted.", List.of(), false);
    }
  }

  private static void requireNone(List<FileProblem> problems) {
    if (!problems.isEmpty()) {
      String more = problems.size() == 1 ? "" : " and " + (problems.size() - 1) + " more";
      throw new SyncException(
          "Invalid files: '%s'%s. Nothing was published.".formatted(problems.get(0).item(), more),
          problems.stream().limit(LISTED_MAX).toList(),
          false);
    }
  }

  /** Throws what else prevents the commit now, such as a freeze. */
  void checkBlockers() {
    Blocker.throwFirstWithItem(submission.blockers());
    if (publishesOwnRequest()) {
      Blocker.throwFirstWithItem(submission.requestBlockers());
    }
  }

  /** Hides the details for a secret, because they can quote its content. */
  private FileProblem problem(String item, String detail) {
    return shortened(
        item,
        secrets.contains(item)
            ? "This secret cannot be published. A dry run of its import shows why."
            : detail);
  }

  private static FileProblem shortened(String item, String detail) {
    return new FileProblem(
        DisplayText.oneLine(item, DETAIL_CHARS_MAX), DisplayText.oneLine(detail, DETAIL_CHARS_MAX));
  }

  List<String> warnings() {
    return bundle.warnings().stream()
        .filter(warning -> secrets.stream().noneMatch(item -> warning.contains("'" + item + "'")))
        .limit(LISTED_MAX)
        .map(warning -> DisplayText.oneLine(warning, DETAIL_CHARS_MAX))
        .toList();
  }

  Fingerprints fingerprints() {
    SortedMap<String, String> hashes = new TreeMap<>();
    bundle
        .items()
        .forEach(
            (name, item) ->
                hashes.put(
                    name,
                    secrets.contains(name)
                        ? Fingerprints.SECRET
                        : Fingerprints.hash(item.content().data())));
    return new Fingerprints(hashes);
  }
}
