package dev.muster.gitsource;

import dev.muster.config.change.Plan;
import dev.muster.config.change.request.PlanReaders;
import dev.muster.config.controller.CanaryProgress;
import dev.muster.config.controller.CanaryProgress.CanaryFailure;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Configs;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRequest.Resolution;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.gitsource.SourceProgress.Phase;
import dev.muster.gitsource.SourceStatus.Proposal;
import dev.muster.gitsource.SourceStatus.Stopped;
import dev.muster.gitsource.git.Commit;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Keeps what was halted, aborted or rolled back from returning with a later commit. The files of a
 * stopped change are held together, until a commit changes one that may have caused the stop.
 *
 * @param changes the halted and aborted changes that stay stopped
 * @param items the files of those changes and of the rollbacks that stay
 */
record StoppedFiles(List<Stopped> changes, SortedSet<String> items) {
  private static final String REMEDY = "Fix or revert it in Git, or sync with reapply=true.";

  static final StoppedFiles NONE = new StoppedFiles(List.of(), new TreeSet<>());

  /** Returns the recorded changes, and the proposal's if it has halted or was aborted. */
  static List<Stopped> changesOf(State state, SourceProgress progress) {
    List<Stopped> all = new ArrayList<>(progress.status().stopped());
    Proposal proposal = progress.status().proposal();
    if (proposal == null || all.stream().anyMatch(each -> each.request() == proposal.request())) {
      return all;
    }
    Source source = progress.source();
    ChangeRequest request = ChangeRequest.find(state, source.namespace(), proposal.request());
    if (request == null) { // It has expired, so only the commits tell what it changed.
      Fingerprints proposed = source.fingerprints(proposal.commit());
      Set<String> changed = proposed.differences(source.fingerprints(progress.current()));
      all.add(new Stopped(proposal.request(), List.copyOf(changed), List.of()));
    } else if (request.resolution() == Resolution.PUBLISHED
        && progress.stage() != Phase.ROLLING_OUT) {
      List<String> culprits =
          CanaryProgress.failures(state, new ChangeRollout(source.namespace(), progress.rollouts()))
              .stream()
              .map(CanaryFailure::item)
              .distinct()
              .toList();
      all.add(new Stopped(proposal.request(), request.itemNames().toList(), culprits));
    }
    return all;
  }

  /**
   * Finds what stays stopped in a commit.
   *
   * @param differing the items that the commit would change
   */
  static StoppedFiles in(
      Fingerprints commit, Set<String> differing, State state, SourceProgress progress) {
    Source source = progress.source();
    Set<String> edited = commit.differences(source.fingerprints(progress.status().latest()));
    List<Stopped> changes =
        changesOf(state, progress).stream()
            .filter(
                each ->
                    differing.containsAll(each.suspects())
                        && Collections.disjoint(each.suspects(), edited))
            .toList();
    SortedSet<String> items = new TreeSet<>();
    changes.forEach(each -> items.addAll(each.items()));
    Commit current = progress.current();
    if (current != null) {
      Set<String> unpublished = commit.differences(source.fingerprints(current));
      for (Set<String> rollback : rollbacks(state, source.namespace(), differing)) {
        if (Collections.disjoint(rollback, unpublished)) {
          items.addAll(rollback);
        }
      }
    }
    items.retainAll(differing);
    return new StoppedFiles(changes, items);
  }

  /** Returns the items of each rollback that is the latest release of one of these items. */
  private static List<Set<String>> rollbacks(State state, String namespace, Set<String> items) {
    return items.stream()
        .map(item -> Releases.latest(state, namespace, item))
        .filter(release -> release != null && release.isRollback())
        .map(Release::revision)
        .distinct()
        .map(revision -> Releases.createdBy(state, namespace, revision).keySet())
        .toList();
  }

  /** Returns the files of a commit whose items were rolled back after a sync last planned it. */
  static List<String> rolledBackSince(Commit commit, State state, Source source) {
    String namespace = source.namespace();
    long planned = source.plannedRevision(commit);
    Node histories = state.tree().find(Releases.path(namespace));
    if (histories == null || histories.stat().subtreeRevision() <= planned) {
      return List.of();
    }
    SourceSettings settings = source.settings();
    Fingerprints files = source.fingerprints(commit);
    Predicate<String> isRolledBack =
        item -> {
          Release latest = Releases.latest(state, namespace, item);
          if (latest == null || !latest.isRollback() || latest.revision() <= planned) {
            return false;
          }
          // A fingerprint cannot be compared with a secret or with metadata, but the history can.
          Release undone = Releases.find(state, namespace, item, latest.number() - 1);
          return !files.matches(item, Configs.find(state, namespace, item))
              || (undone != null
                  && CommitPlan.isOfCommit(undone)
                  && !CommitPlan.isOfCommit(latest));
        };
    return histories.children().entrySet().stream()
        .filter(history -> history.getValue().stat().subtreeRevision() > planned)
        .map(history -> Segments.decode(history.getKey()))
        .filter(item -> item.startsWith(settings.prefix()))
        .filter(isRolledBack.and(settings.excludedItems().negate()))
        .toList();
  }

  /**
   * Returns the guards that the last published commit is not rolled back before the next canary
   * starts. One of its items is enough, because a rollback changes them all.
   */
  static Guard[] noRollback(State state, Source source) {
    String namespace = source.namespace();
    Node histories = state.tree().find(Releases.path(namespace));
    if (histories == null || source.settings().canary() == null) {
      return new Guard[0];
    }
    return histories.children().entrySet().stream()
        .sorted(Comparator.comparingLong(history -> -history.getValue().stat().subtreeRevision()))
        .map(history -> Segments.decode(history.getKey()))
        .filter(
            item -> {
              Release latest = Releases.latest(state, namespace, item);
              return latest != null && CommitPlan.isOfCommit(latest);
            })
        .limit(1)
        .map(item -> new Guard.Unchanged(Releases.path(namespace, item), state.revision()))
        .toArray(Guard[]::new);
  }

  /** Returns the plan without the stopped files. */
  Plan removeFrom(Plan plan) {
    return plan.withSteps(
        plan.steps().stream().filter(step -> !items.contains(step.item())).toList());
  }

  /**
   * Throws a {@link SyncException} if an application reads both a stopped file and another that the
   * commit changes, because it would get a mix of two commits.
   */
  void checkSeparable(Plan whole) {
    if (items.isEmpty() || removeFrom(whole).changedSteps().isEmpty()) {
      return;
    }
    Map<String, Set<String>> readers = PlanReaders.of(whole).readers();
    for (String stopped : items) {
      for (Map.Entry<String, Set<String>> other : readers.entrySet()) {
        if (!items.contains(other.getKey())
            && !Collections.disjoint(other.getValue(), readers.getOrDefault(stopped, Set.of()))) {
          throw new SyncException(
              "Nothing was published, because an application reads both '%s' and the stopped '%s'. %s"
                  .formatted(other.getKey(), stopped, REMEDY),
              List.of(),
              true);
        }
      }
    }
  }

  /** Describes the files that a commit has not published. */
  static String describe(Collection<String> items) {
    String more = items.size() == 1 ? "" : " (and " + (items.size() - 1) + " more)";
    return "The change to '%s'%s was halted, aborted or rolled back, and stays unpublished. %s"
        .formatted(items.iterator().next(), more, REMEDY);
  }
}
