package dev.muster.config.rollout;

import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.Retest.Phase;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The bake time of a published change. A write stores nothing for it. The leader finds the change
 * among the latest releases, and keeps this record at {@code /muster/bakes/{namespace}/{revision}}.
 *
 * @param why the reason for its outcome; may be empty
 * @param node null until the leader has stored the record
 */
public record Bake(
    String namespace,
    long revision,
    long publishedMillis,
    RolloutPlan plan,
    Outcome outcome,
    Reason why,
    Roster roster,
    @Nullable Node node) {
  /** How long after the end of a bake time a failure within it can still lead to a retest. */
  public static final long OVERTIME_MILLIS = TimeUnit.MINUTES.toMillis(15);

  private static final Path ALL = Path.of("/muster/bakes");

  /**
   * Holds the revision up to which every bake time has got a record. It tells a record that has
   * expired from one that no leader ever wrote.
   */
  private static final Path MARK = Path.of("/muster/bakes-recorded");

  private static final String OUTCOME = "outcome";
  private static final String VERDICT = "verdict";

  /** The names are stored. */
  public enum Outcome {
    BAKING,
    PASSED,
    /** The time is over, but evidence is missing or some processes are worse than before. */
    UNVERIFIED,
    /** Processes have failed, and the change was neither cleared nor rolled back. */
    FAILED,
    ROLLED_BACK,
    /**
     * An operator or a later write has ended it early, or an application has not used the change.
     */
    ENDED;

    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  public static Path path(String namespace) {
    return ALL.child(namespace);
  }

  private Path path() {
    return path(namespace).child(Long.toString(revision));
  }

  /** Returns the bake time of a release's change, or null if it has none or that is forgotten. */
  public static @Nullable Bake find(State state, String namespace, Release release) {
    long revision = release.revision();
    Node node = state.tree().find(path(namespace).child(Long.toString(revision)));
    if (node != null) {
      var attributes = node.attributes();
      return new Bake(
          namespace,
          revision,
          release.millis(),
          RolloutPlan.of(attributes),
          Outcome.valueOf(attributes.getOrDefault(OUTCOME, "")),
          Reason.read(attributes, VERDICT),
          Roster.decode(node),
          node);
    }
    RolloutPlan plan =
        release.isRollback() || release.publication().skipsBake()
            ? null
            : RolloutNotes.bakePlan(state, namespace, revision);
    if (plan == null) {
      return null;
    }
    long ageMillis = state.ageMillis(release.millis());
    if (ageMillis < plan.checks().bakeMillis()) {
      return new Bake(
          namespace,
          revision,
          release.millis(),
          plan,
          Outcome.BAKING,
          Reason.NONE,
          RolloutNotes.baselines(state, namespace, revision),
          null);
    }
    // A record this young would still exist if a leader had watched the change.
    boolean isYoung = ageMillis < plan.checks().bakeMillis() + OVERTIME_MILLIS;
    return isYoung || isBeyondMark(state, revision)
        ? new Bake(
            namespace,
            revision,
            release.millis(),
            plan,
            Outcome.UNVERIFIED,
            ReasonKind.NOT_RECORDED.of(),
            Roster.EMPTY,
            null)
        : null;
  }

  public boolean hasRecord(State state) {
    return state.tree().find(path()) != null;
  }

  public static boolean isBeyondMark(State state, long revision) {
    Node mark = state.tree().find(MARK);
    return mark != null && revision > Long.parseLong(mark.data().utf8());
  }

  /** Returns whether the leader has yet to set the first mark. */
  public static boolean lacksMark(State state) {
    return state.tree().find(MARK) == null;
  }

  /** Returns the change that says that all bake times up to a revision have got their records. */
  public static Change mark(long revision) {
    return new Change.Put(MARK, Bytes.utf8(Long.toString(revision)), TreePMap.empty());
  }

  /** Returns the bake times that have failed recently, or whose processes do not recover. */
  public static List<Bake> failed(State state, String namespace, LongPredicate isRecent) {
    List<Bake> failed = new ArrayList<>();
    for (var stored : state.tree().children(path(namespace)).entrySet()) {
      Node node = stored.getValue();
      boolean hasFailed = Outcome.FAILED.name().equals(node.attributes().get(OUTCOME));
      if (hasFailed
          ? isRecent.test(node.stat().modifiedMillis())
          : Roster.decode(node).has(Phase.UNRESOLVED)) {
        Releases.createdBy(state, namespace, Long.parseLong(stored.getKey())).values().stream()
            .findFirst()
            .map(release -> find(state, namespace, release))
            .ifPresent(failed::add);
      }
    }
    return failed;
  }

  /** Returns the releases of the change that no later write has replaced, by item. */
  public SortedMap<String, Release> standing(State state) {
    SortedMap<String, Release> releases = Releases.createdBy(state, namespace, revision);
    releases
        .entrySet()
        .removeIf(own ->
            Releases.find(state, namespace, own.getKey(), own.getValue().number() + 1) != null);
    return releases;
  }

  /** Returns the changes that remove the messages that may quote these items from the verdicts. */
  public static List<Change> purgeQuotes(State state, String namespace, Set<String> items) {
    List<Change> changes = new ArrayList<>();
    for (var stored : state.tree().children(path(namespace)).entrySet()) {
      var attributes = stored.getValue().attributes();
      Reason verdict = Reason.read(attributes, VERDICT);
      Reason purged = verdict.withoutQuotes(items);
      if (!purged.equals(verdict)) {
        changes.add(
            new Change.SetAttributes(
                path(namespace).child(stored.getKey()), purged.addTo(attributes, VERDICT)));
      }
    }
    return changes;
  }

  public Guard unchanged() {
    return node == null
        ? new Guard.Absent(path())
        : new Guard.Modified(path(), node.stat().modifiedRevision());
  }

  /** Returns the changes that store a roster, and serve the previous content to its clients. */
  public List<Change> setRoster(State state, Roster next) {
    List<Change> changes = put(Outcome.BAKING, Reason.NONE, next);
    changes.addAll(
        next.has(Phase.WITHDRAWN)
            ? Withdrawals.put(state, this, next.canaries().keySet())
            : Withdrawals.end(state, namespace, revision));
    return changes;
  }

  /** Returns the changes that end the bake time, and give all clients the published content. */
  public List<Change> end(State state, Outcome result, Reason reason) {
    List<Change> changes = put(result, reason, Roster.EMPTY);
    if (result != Outcome.ROLLED_BACK) { // Like any write, a rollback ends the withdrawal itself.
      changes.addAll(Withdrawals.end(state, namespace, revision));
    }
    return changes;
  }

  private List<Change> put(Outcome result, Reason reason, Roster next) {
    List<Change> changes = new ArrayList<>();
    // Writes can be frequent, so a record with nothing to explain is kept only briefly.
    boolean isBrief = result != Outcome.BAKING && reason.isEmpty();
    int days = result == Outcome.PASSED && roster.retests().isEmpty() ? 1 : 7;
    var lifetime = new NodeLifetime.Ttl(isBrief ? OVERTIME_MILLIS : TimeUnit.DAYS.toMillis(days));
    var attributes = reason.addTo(plan.addTo(TreePMap.singleton(OUTCOME, result.name())), VERDICT);
    changes.add(
        node == null
            ? new Change.Ensure(path(namespace), NodeLifetime.container())
            : new Change.Delete(path()));
    // The namespace may have been deleted since the bake time was found.
    changes.add(new Change.Require(new Guard.Exists(NamespaceNodes.path(namespace))));
    changes.add(new Change.Create(path(), next.encode(), attributes, lifetime, false));
    return changes;
  }
}
