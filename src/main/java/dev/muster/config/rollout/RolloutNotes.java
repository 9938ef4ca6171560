package dev.muster.config.rollout;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * What outlasts a rollout: its plan and its baselines, if it has a bake time, and the applications
 * that did not try it. The transaction that ends the rollout creates these notes, so they have the
 * same revision as its releases. They are at {@code /muster/rollout-notes/{namespace}}, and expire.
 */
public final class RolloutNotes {
  private static final Path ALL = Path.of("/muster/rollout-notes");
  private static final long RETENTION_MILLIS = TimeUnit.DAYS.toMillis(7);
  private static final int APPLICATIONS_MAX = 100;

  private static final String BASELINES = "baselines";

  private RolloutNotes() {}

  public static Path path(String namespace) {
    return ALL.child(namespace);
  }

  static List<Change> ofPlan(String namespace, RolloutPlan plan) {
    return create(namespace, Bytes.EMPTY, plan.addTo(TreePMap.empty()), RETENTION_MILLIS);
  }

  /** Returns the changes that hand the baselines from before a canary to its bake time. */
  public static List<Change> ofBaselines(State state, ChangeRollout rollout) {
    Roster roster = rollout.first().roster().onlyBaselines();
    boolean mayBake =
        rollout.plan().checks().bakeMillis() > 0 || mayBake(state, rollout.namespace());
    return roster.baselines().isEmpty() || !mayBake
        ? List.of()
        : create(
            rollout.namespace(),
            roster.encode(),
            TreePMap.singleton(BASELINES, ""),
            Bake.OVERTIME_MILLIS);
  }

  /** Returns the roster with which the bake time of a revision starts. */
  static Roster baselines(State state, String namespace, long revision) {
    return notes(state, namespace, revision)
        .filter(note -> note.attributes().containsKey(BASELINES))
        .findFirst()
        .map(Roster::decode)
        .orElse(Roster.EMPTY);
  }

  /** Returns the changes that note the applications that a promotion has passed over. */
  public static List<Change> ofUntried(String namespace, Collection<String> applications) {
    String lines = applications.stream().limit(APPLICATIONS_MAX).collect(Collectors.joining("\n"));
    return applications.isEmpty()
        ? List.of()
        : create(namespace, Bytes.utf8(lines), TreePMap.empty(), RETENTION_MILLIS);
  }

  private static List<Change> create(
      String namespace, Bytes data, PSortedMap<String, String> attributes, long ttlMillis) {
    Path folder = path(namespace);
    var lifetime = new NodeLifetime.Ttl(ttlMillis);
    return List.of(
        new Change.Ensure(folder, NodeLifetime.container()),
        new Change.Create(folder.child("n"), data, attributes, lifetime, true));
  }

  /** Returns the applications that had not tried the rollout that a revision promoted. */
  public static List<String> untried(State state, String namespace, long revision) {
    return notes(state, namespace, revision)
        .filter(note -> note.attributes().isEmpty())
        .flatMap(note -> note.data().utf8().lines())
        .toList();
  }

  /**
   * Returns the plan whose bake time applies to the releases of a revision, or null. It is that of
   * their rollout, or else the namespace's default if that was set before them.
   */
  public static @Nullable RolloutPlan bakePlan(State state, String namespace, long revision) {
    Node settings = NamespaceNodes.find(state, namespace);
    RolloutPlan fallback =
        settings != null && settings.stat().modifiedRevision() < revision
            ? DefaultRollout.setting(settings)
            : null;
    RolloutPlan own = ownPlan(state, namespace, revision);
    RolloutPlan plan = own.checks().bake() != null ? own : fallback;
    if (plan == null || plan.checks().bakeMillis() == 0) {
      return null;
    }
    return own.checks().ignoresRequests()
        ? plan.withChecks(plan.checks().ignoringRequests())
        : plan;
  }

  /** Returns whether a revision's rollout, or the namespace's default, declines that signal. */
  public static boolean ignoresRequests(State state, String namespace, long revision) {
    RolloutPlan fallback = DefaultRollout.setting(NamespaceNodes.find(state, namespace));
    return ownPlan(state, namespace, revision).checks().ignoresRequests()
        || (fallback != null && fallback.checks().ignoresRequests());
  }

  private static RolloutPlan ownPlan(State state, String namespace, long revision) {
    return notes(state, namespace, revision)
        .map(note -> RolloutPlan.find(note.attributes()))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(RolloutPlan.NONE);
  }

  /** Returns false if no release of a namespace has a {@link #bakePlan}. */
  public static boolean mayBake(State state, String namespace) {
    RolloutPlan setting = DefaultRollout.setting(NamespaceNodes.find(state, namespace));
    return (setting != null && setting.checks().bakeMillis() > 0)
        || state.tree().find(Bake.path(namespace)) != null
        || notes(state, namespace).anyMatch(note -> !note.attributes().isEmpty());
  }

  private static Stream<Node> notes(State state, String namespace, long revision) {
    return notes(state, namespace).filter(note -> note.stat().createdRevision() == revision);
  }

  private static Stream<Node> notes(State state, String namespace) {
    return state.tree().children(path(namespace)).values().stream();
  }
}
