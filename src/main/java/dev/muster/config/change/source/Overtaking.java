package dev.muster.config.change.source;

import dev.muster.config.ConfigLimits;
import dev.muster.config.JsonRecords;
import dev.muster.config.NodeCache;
import dev.muster.config.application.CandidateApplications;
import dev.muster.config.change.PlanReaders;
import dev.muster.config.change.source.PendingChange.Stage;
import dev.muster.config.check.Regressions;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutCondition;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Follows one rollout's place among the other changes to its applications. Publishing it before an
 * earlier change of its source gives them a combination of files that the source never had, so they
 * must have tried it. Not thread-safe, and for a worker thread.
 */
public final class Overtaking {

  private static final NodeCache<Backlog> BACKLOGS =
      new NodeCache<>(
          ConfigLimits.CACHED_PLANS_MAX, node -> JsonRecords.decode(node.data(), Backlog.class));

  private final ChangeRollout rollout;
  private final String namespace;
  private final Origin origin;
  private final Set<String> changedApplications = new HashSet<>();
  private long seenRevision;
  private Set<String> earlierItems = Set.of();
  private SortedMap<String, String> overtaken = new TreeMap<>();

  public Overtaking(State state, ChangeRollout rollout) {
    ChangeRequest request =
        ChangeRequest.find(state, rollout.namespace(), rollout.first().request());
    this.rollout = rollout;
    this.namespace = rollout.namespace();
    this.origin = request == null ? Origin.DIRECT : request.origin();
    this.seenRevision = request == null ? rollout.first().revision() : request.plannedRevision();
  }

  /** Returns whether a plan still cannot overtake the change to an item after the whole step. */
  static boolean isBlockedBy(RolloutPlan plan, String item) {
    return plan.has(new RolloutCondition(RolloutCondition.Type.CANNOT_OVERTAKE, item));
  }

  /** Returns whether a waiting rollout needs nothing but its turn. */
  public static boolean awaitsItsTurn(RolloutPlan plan) {
    return !plan.has(RolloutCondition.BLOCKED);
  }

  /** Returns the revision since which a change's canary cannot overtake another one, or 0. */
  static long blockedSince(State state, String namespace, PendingChange change) {
    Rollout part =
        change.stage() == Stage.ROLLING_OUT
            ? Rollouts.find(state, namespace, change.items().first())
            : null;
    return part != null
            && part.plan().isWaiting()
            && part.plan().conditions().stream()
                .anyMatch(each -> each.type() == RolloutCondition.Type.CANNOT_OVERTAKE)
        ? part.node().stat().modifiedRevision()
        : 0;
  }

  /**
   * Returns whether the rollout comes from a source, and so shares no process with other such
   * rollouts.
   */
  public boolean isFromSource() {
    return origin.kind().isSource();
  }

  /**
   * Returns, for each application that must try the rollout, an item of the change that it would
   * overtake.
   */
  public SortedMap<String, String> overtaken(State state) {
    List<PendingChange> pending = pending(state);
    Set<String> earlier = earlierItems(pending);
    if (!earlier.equals(earlierItems)) {
      // The rollout itself may make an application read one of the earlier items.
      List<Preview.Edit> edits = edits();
      earlier.forEach(item -> edits.add(PlanReaders.touched(state, namespace, item)));
      Map<String, Set<String>> items =
          PlanReaders.byApplication(CandidateApplications.of(state, namespace, edits).readers());

      items.values().removeIf(earlier::containsAll);
      overtaken = new TreeMap<>();
      items.forEach((application, own) ->
          own.stream()
              .filter(earlier::contains)
              .findFirst()
              .ifPresent(item -> overtaken.put(application, item)));
      earlierItems = earlier;
    }
    // A commit that is held up may precede one that has been published during this rollout.
    List<String> heldUp =
        pending.stream()
            .filter(change ->
                change.obstacle() != null
                    && change.obstacle().failsSync()
                    && !changedApplications.isEmpty())
            .flatMap(change -> change.items().stream())
            .toList();
    SortedMap<String, String> all = new TreeMap<>(overtaken);
    PlanReaders.of(state, namespace, heldUp)
        .forEach((item, readers) ->
            readers.stream()
                .filter(changedApplications::contains)
                .forEach(name -> all.putIfAbsent(name, item)));
    all.remove(LayerName.DEFAULTS);
    return all;
  }

  private List<PendingChange> pending(State state) {
    String source = origin.source();
    Node stored = source == null ? null : state.tree().find(Path.of(source).child(Backlog.NODE));
    return stored == null
        ? List.of()
        : new BacklogUpdate(state, namespace, origin.kind(), item -> true)
            .applyTo(BACKLOGS.get(stored))
            .changes();
  }

  /** Returns the unpublished items that the source changed before it last changed the rollout's. */
  private Set<String> earlierItems(List<PendingChange> pending) {
    return pending.stream()
        .filter(change -> change.request() == rollout.first().request())
        .flatMap(own ->
            pending.stream()
                .filter(own::overtakes)
                .flatMap(other -> other.items().stream())
                .filter(item -> !own.items().contains(item)))
        .collect(Collectors.toSet());
  }

  /**
   * Returns the applications that must repeat the rollout's step, because a source or a rollback
   * has changed their other files since the last call.
   */
  public Set<String> takeChangedApplications(State state) {
    List<String> items =
        Releases.changedAfter(state, namespace, seenRevision)
            .filter(item ->
                Releases.newestFirst(state, namespace, item)
                    .takeWhile(release -> release.revision() > seenRevision)
                    .anyMatch(release ->
                        release.isRollback() || (isFromSource() && release.kind().isSource())))
            .toList();
    seenRevision = state.revision();
    if (items.isEmpty()) {
      return Set.of();
    }
    Set<String> applications = PlanReaders.names(PlanReaders.of(state, namespace, items));
    applications.retainAll(PlanReaders.of(state, rollout));
    changedApplications.addAll(applications);
    return applications;
  }

  /** Repeats the check of a commit, and returns an application that can no longer load it. */
  public Optional<String> brokenApplication(State state) {
    return origin.kind() == Origin.Kind.GIT
        ? Regressions.of(state, namespace, edits()).found().stream()
            .map(failure -> failure.client().app())
            .findFirst()
        : Optional.empty();
  }

  private List<Preview.Edit> edits() {
    List<Preview.Edit> edits = new ArrayList<>();
    for (Rollout part : rollout.items()) {
      edits.add(
          part.isDeletion()
              ? new Preview.Edit(part.item(), null)
              : new Preview.Edit(
                  part.item(),
                  Content.of(part.content()),
                  ItemMetadata.of(part.content().attributes())));
    }
    return edits;
  }
}
