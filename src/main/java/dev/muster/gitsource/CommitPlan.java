package dev.muster.gitsource;

import dev.muster.config.DisplayText;
import dev.muster.config.application.process.EnvFileReaders;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.CheckedPlan;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.ItemEdit;
import dev.muster.config.change.Plan;
import dev.muster.config.change.Planner;
import dev.muster.config.change.source.Backlog;
import dev.muster.config.change.source.PendingChange;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.Publication;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.BundleChanges;
import dev.muster.config.transfer.InvalidFiles;
import dev.muster.config.transfer.TransferException.FileError;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.gitsource.git.Commit;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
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

/** The files of a commit as changes to a namespace, with the rules of an import. */
final class CommitPlan {
  /** The creator of a source's change requests. No user or token can have this name. */
  static final String EDITOR = "git:source";

  /** How many problems and warnings a status lists. */
  static final int LISTED_MAX = 20;

  static final int DETAIL_CHARS_MAX = 500;

  private final State state;
  private final String namespace;
  private final Source source;
  private final Bundle bundle;
  private final Map<String, ItemChange> changes = new TreeMap<>();
  private final Set<String> secrets;

  /** The files that fail their change, whatever is published with them. */
  private final Map<String, CommitProblem> invalid = new HashMap<>();

  private final Fingerprints fingerprints;
  private final boolean lacksFingerprintKey;
  private final Set<String> layerWarnings = new LinkedHashSet<>();

  /** The fingerprints of files whose items were made secret by hand, as they were before that. */
  private final SortedMap<String, String> plainHashes = new TreeMap<>();

  /**
   * Reads a commit without writing anything.
   *
   * @param fingerprintKey if empty, a change to a secret is not told from the one before it
   * @throws SyncException if the metadata file is invalid or the names are too long
   */
  CommitPlan(State state, Source source, SourceFiles checkout, String fingerprintKey) {
    this.source = source;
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
    invalid.putAll(UnusableLayers.find(state, source, items, bundle, secrets));
    for (FileError at : bundle.problems()) {
      invalid.put(
          at.file(), CommitProblem.syntax(at.file(), at.message(), secrets.contains(at.file())));
    }

    invalid.replaceAll((item, problem) ->
        isUndecodable(files.items().get(item))
            ? CommitProblem.charset(item, problem.detail(), secrets.contains(item))
            : problem);
    this.fingerprints = fingerprint(items, fingerprintKey);
    this.lacksFingerprintKey = fingerprintKey.isEmpty() && !secrets.isEmpty();
    BundleChanges.of(
            state, namespace, source.settings().prefix(), bundle, BundleChanges.Mode.MIRROR)
        .stream()
        .filter(change ->
            bundle.items().containsKey(change.item()) || !items.isKept().test(change.item()))
        .forEach(change -> changes.put(change.item(), change));
    for (CommitProblem problem : invalid.values()) {
      ItemEdit refusal =
          current -> {
            throw new MusterException(ErrorCode.INVALID_CONTENT, problem.cause());
          };
      changes.put(problem.item(), new ItemChange(problem.item(), refusal));
    }
  }

  private static boolean isUndecodable(Bundle.@Nullable Item file) {
    return file != null
        && file.content().data().length() <= Limits.NODE_DATA_BYTES_MAX
        && file.content().format(file.name()).isText()
        && file.content().text() == null;
  }

  /** Returns the edits that make these items mirror the commit. */
  List<ItemChange> changes(Set<String> items) {
    return items.stream().map(changes::get).filter(Objects::nonNull).toList();
  }

  /** Returns the source's backlog with what this commit adds to it, and with its allowances. */
  Backlog addTo(
      SourceProgress progress, Planner planner, NewCommits.History history, SourceFiles files) {
    Backlog backlog = Allowance.applyToWaiting(source, progress.backlog());
    if (source.wantsReapply()) {
      backlog = backlog.retrying(state.revision());
    }
    return Allowance.applyToCommit(
        source, addTo(backlog, progress.status(), planner, history, files), files.commit());
  }

  private Backlog addTo(
      Backlog backlog,
      SourceStatus status,
      Planner planner,
      NewCommits.History history,
      SourceFiles files) {
    Commit before = status.latest();
    Commit commit = files.commit();
    boolean isFirst = !source.hasFingerprints(before);
    boolean revertsDrift = isFirst || source.wantsReapply();
    Set<String> others =
        revertsDrift || !commit.hasFilesOf(before)
            ? otherDifferences(planner, revertsDrift)
            : new HashSet<>();
    if (source.hasNewSettings()) {
      others.addAll(differing(planner, itemsInOtherCharset()));
    }
    others.removeAll(backlog.items());
    Set<String> changed = isFirst ? new HashSet<>() : changedItems();
    changed.addAll(others);
    if (changed.isEmpty() && before != null && before.id().equals(commit.id())) {
      return backlog;
    }
    NewCommits found =
        before == null || !others.isEmpty() || source.hasNewSettings()
            ? NewCommits.asOne(commit, changed)
            : NewCommits.of(history, files, before, changed);
    // The author of a later commit means its deletions, unless they leave nothing.
    boolean isSuspect = isFirst || status.reconnected() || !keepsAnItem();
    List<PendingChange> added =
        found.changes().stream()
            .map(at ->
                at.withDeletesUnnamed(isSuspect && at.items().stream().anyMatch(this::deletes)))
            .toList();
    return backlog.plus(added, found.commits(), state.revision());
  }

  /** Returns whether any file of the commit is an item already. */
  private boolean keepsAnItem() {
    return Stream.concat(
            bundle.items().keySet().stream(), bundle.problems().stream().map(FileError::file))
        .anyMatch(item -> Configs.find(state, namespace, item) != null);
  }

  private boolean deletes(String item) {
    return changes.containsKey(item)
        && !bundle.items().containsKey(item)
        && !invalid.containsKey(item);
  }

  /** Returns the items whose files have changed since the last accepted commit. */
  private Set<String> changedItems() {
    Fingerprints before = source.fingerprints(source.status().latest());
    Set<String> changed = fingerprints.differences(before);
    changed.removeAll(new Fingerprints(plainHashes).equalIn(before));
    return changed;
  }

  /**
   * Returns the items that differ from the commit, although no change of their files is known.
   *
   * @param revertsDrift whether to include the edits by hand. Otherwise these are only the files
   *     whose fingerprint lacks its second part
   */
  private Set<String> otherDifferences(Planner planner, boolean revertsDrift) {
    Fingerprints before = source.fingerprints(source.status().latest());
    Set<String> candidates = new HashSet<>(changes.keySet());
    if (!revertsDrift) {
      candidates.removeIf(item -> fingerprints.isComplete(item) && before.isComplete(item));
    }
    return differing(planner, candidates);
  }

  /** Returns the items that were stored before the source's settings gave them their charset. */
  private Set<String> itemsInOtherCharset() {
    Set<String> found = new HashSet<>();
    for (Bundle.Item file : bundle.items().values()) {
      String charset = file.content().declaredCharset();
      Node node = charset == null ? null : Configs.find(state, namespace, file.name());
      if (node != null) {
        Content stored = Content.of(node);
        String before = stored.declaredCharset();
        // An item that was edited by hand is UTF-8, and keeps that edit.
        if (stored.isOpaque()
            || (before != null
                && !before.equalsIgnoreCase("utf-8")
                && !before.equalsIgnoreCase(charset))) {
          found.add(file.name());
        }
      }
    }
    return found;
  }

  private Set<String> differing(Planner planner, Set<String> candidates) {
    Plan plan = planner.plan(state, changeSet(candidates, Publication.ANONYMOUS));
    return Stream.concat(
            plan.changedSteps().stream().map(Plan.Step::item), plan.invalidItems().stream())
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** Returns the edits of some items as one change. */
  ChangeSet changeSet(Set<String> items, Publication publication) {
    return new ChangeSet(namespace, changes(items), publication).withReveal(item -> true);
  }

  boolean hasSecret(String item) {
    return secrets.contains(item);
  }

  private boolean isSecret(Bundle.Item item) {
    try {
      return item.metadata().isSecret() || Releases.wasSecret(state, namespace, item.name());
    } catch (IllegalArgumentException invalidName) {
      return false;
    }
  }

  /**
   * Throws a {@link SyncException} if a file of a change is invalid, and otherwise what {@link
   * CheckedPlan#of} throws.
   */
  void check(Plan plan) {
    List<CommitProblem> problems = new ArrayList<>();
    for (Blocker blocker : plan.problems()) {
      String item = String.valueOf(blocker.item());
      problems.add(invalid.getOrDefault(item, CommitProblem.of(blocker, secrets.contains(item))));
    }
    CommitProblem.requireNone(problems);
    CheckedPlan.of(plan);
    addLayerWarnings(plan);
  }

  private void addLayerWarnings(Plan plan) {
    for (Plan.Step step : plan.changedSteps()) {
      if (step.after() != null && !EnvFileReaders.isEnvFile(plan.state(), namespace, step.item())) {
        Optional.ofNullable(LayerName.misspelling(step.item())).ifPresent(layerWarnings::add);
      }
    }
  }

  List<String> warnings() {
    return Stream.concat(
            layerWarnings.stream(),
            bundle.warnings().stream()
                .filter(warning ->
                    Stream.concat(secrets.stream(), invalid.keySet().stream())
                        .noneMatch(item -> warning.contains("'" + item + "'"))))
        .limit(LISTED_MAX)
        .map(warning -> DisplayText.oneLine(warning, DETAIL_CHARS_MAX))
        .toList();
  }

  int fileCount() {
    return bundle.items().size();
  }

  Fingerprints fingerprints() {
    return fingerprints;
  }

  /** Returns whether the commit must be planned again, with a key to fingerprint its secrets. */
  boolean lacksFingerprintKey() {
    return lacksFingerprintKey;
  }

  /**
   * A file that is excluded or unreadable keeps its fingerprint, because its item stays. A layer
   * that is unreadable gets another one, so that its commit has a change that can fail.
   */
  private Fingerprints fingerprint(SourceFiles.Items items, String key) {
    SortedMap<String, String> hashes =
        new TreeMap<>(source.fingerprints(source.status().latest()).hashes());
    hashes.keySet().removeIf(items.isKept().negate());
    items.unreadable().keySet().stream()
        .filter(invalid::containsKey)
        .forEach(item -> hashes.put(item, Fingerprints.UNREADABLE));
    for (Bundle.Item file : items.bundle().items().values()) {
      Bytes content = file.content().data();
      boolean isSecret = secrets.contains(file.name());
      if (bundle.items().containsKey(file.name()) || invalid.containsKey(file.name())) {
        hashes.put(file.name(), Fingerprints.of(file, content, isSecret, key));
      }
      if (isSecret && !file.metadata().isSecret()) {
        plainHashes.put(file.name(), Fingerprints.of(file, content, false, key));
      }
    }
    Fingerprints.checkNames(hashes.keySet());
    return new Fingerprints(hashes);
  }
}
