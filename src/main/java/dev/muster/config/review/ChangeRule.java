package dev.muster.config.review;

import dev.muster.config.ConfigLimits;
import dev.muster.config.DisplayText;
import dev.muster.config.RejectedWriteException;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.item.Publication;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.rollout.DefaultRollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.error.SuggestedCommand;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.StandbyNodes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * A namespace's review policy: its required approvals, required canary and freeze windows, stored
 * as attributes of its node. {@link #enforce} checks every transaction, based on the paths that it
 * changes.
 *
 * @param approvals how many a {@link ChangeRequest} needs; 0 allows direct publishing
 * @param requiresCanary whether a change must take the default rollout unless it declines it. The
 *     paths of a transaction cannot tell, so {@code RequiredCanary} checks the plans
 */
public record ChangeRule(int approvals, List<Freeze> freezes, boolean requiresCanary) {
  private static final String REQUIRE_CANARY = "require-canary";
  private static final String APPROVALS = "approvals";
  private static final String FREEZE = "freeze.";

  public ChangeRule {
    freezes = List.copyOf(freezes);
  }

  /** A period during which items cannot change. Its end is exclusive. */
  public record Freeze(long fromMillis, long untilMillis, String reason) {

    /**
     * Validates and returns this freeze.
     *
     * @throws MusterException if the period is empty or the reason has control characters
     */
    Freeze validated() {
      if (untilMillis <= fromMillis) {
        throw MusterException.field("freezes", "a freeze must end after it starts");
      }
      DisplayText.requirePlain("freezes", reason);
      Limits.requireAtMost(
          "freeze.reason",
          Bytes.utf8(reason).length(),
          ConfigLimits.FREEZE_REASON_BYTES_MAX,
          "bytes");
      return this;
    }

    private String encode() {
      return fromMillis + " " + untilMillis + " " + reason;
    }

    private static Freeze decode(String line) {
      String[] parts = line.split(" ", 3);
      return new Freeze(Long.parseLong(parts[0]), Long.parseLong(parts[1]), parts[2]);
    }
  }

  /** An update of the rule. Null fields keep their value. */
  public record Update(
      @Nullable Integer approvals,
      @Nullable List<Freeze> freezes,
      @Nullable Boolean requiresCanary) {
    public static final Update NONE = new Update(null, null);

    public Update(@Nullable Integer approvals, @Nullable List<Freeze> freezes) {
      this(approvals, freezes, null);
    }

    public Update {
      if (approvals != null) {
        Limits.requireBetween(
            "namespace.approvals", approvals, 0, ConfigLimits.APPROVALS_MAX, "approvals");
      }
      if (freezes != null) {
        Limits.requireAtMost(
            "namespace.freezes", freezes.size(), ConfigLimits.FREEZES_MAX, "windows");
        freezes = freezes.stream().map(Freeze::validated).toList();
      }
    }

    /** Adds the updated rule to {@code attributes}, taking unset fields from {@code before}. */
    public PSortedMap<String, String> addTo(
        PSortedMap<String, String> attributes, PSortedMap<String, String> before) {
      String superseded = before.get(StandbyNodes.SUPERSEDED);
      PSortedMap<String, String> all =
          superseded == null ? attributes : attributes.plus(StandbyNodes.SUPERSEDED, superseded);
      String count = approvals == null ? before.get(APPROVALS) : approvals.toString();
      if (count != null && !count.equals("0")) {
        all = all.plus(APPROVALS, count);
      }
      if (requiresCanary == null ? before.containsKey(REQUIRE_CANARY) : requiresCanary) {
        all = all.plus(REQUIRE_CANARY, "true");
      }
      List<Freeze> windows = freezes == null ? freezesIn(before) : freezes;
      for (int i = 0; i < windows.size(); i++) {
        all = all.plus(FREEZE + (char) ('a' + i), windows.get(i).encode());
      }
      return all;
    }
  }

  public static ChangeRule of(Node namespace) {
    return of(namespace.attributes());
  }

  public static ChangeRule of(PSortedMap<String, String> attributes) {
    return new ChangeRule(
        Integer.parseInt(attributes.getOrDefault(APPROVALS, "0")),
        freezesIn(attributes),
        attributes.containsKey(REQUIRE_CANARY));
  }

  /** Reads a namespace's rule. One that is missing or still being created has no restrictions. */
  public static ChangeRule of(State state, String namespace) {
    Node node = NamespaceNodes.find(state, namespace);
    return node == null ? new ChangeRule(0, List.of(), false) : of(node);
  }

  /** Returns whether a namespace has a default canary and requires it. */
  public static boolean enforcesCanary(State state, String namespace) {
    return of(state, namespace).requiresCanary && DefaultRollout.of(state, namespace) != null;
  }

  /** Returns whether a namespace's attribute is part of its rule. */
  public static boolean isRuleAttribute(String name) {
    return name.equals(APPROVALS)
        || name.equals(REQUIRE_CANARY)
        || name.startsWith(FREEZE)
        || name.equals(StandbyNodes.SUPERSEDED);
  }

  /** Returns the changes that record a write of a namespace's attributes, if it alters the rule. */
  public static List<Change> recordEdit(
      State state, String namespace, PSortedMap<String, String> attributes, Publication by) {
    var edit =
        new ChangeRecord.RuleEdit(of(state, namespace).attributes(), of(attributes).attributes());
    return edit.before().equals(edit.after())
        ? List.of()
        : ChangeRecord.ofRules(edit, by).put(state, namespace);
  }

  /** Returns the update that replaces any rule with this one. */
  public Update asUpdate() {
    return new Update(approvals, freezes, requiresCanary);
  }

  private Map<String, String> attributes() {
    return asUpdate().addTo(TreePMap.empty(), TreePMap.empty());
  }

  private static List<Freeze> freezesIn(PSortedMap<String, String> attributes) {
    List<Freeze> freezes = new ArrayList<>();
    for (var entry = attributes.ceilingEntry(FREEZE);
        entry != null && entry.getKey().startsWith(FREEZE);
        entry = attributes.higherEntry(entry.getKey())) {
      freezes.add(Freeze.decode(entry.getValue()));
    }
    return freezes;
  }

  /** Returns the error for a write at that time, or null if the namespace is not frozen then. */
  public @Nullable Rejected freezeRejection(String namespace, long millis) {
    for (Freeze freeze : freezes) {
      if (freeze.fromMillis <= millis && millis < freeze.untilMillis) {
        String until = Instant.ofEpochMilli(freeze.untilMillis).toString();
        return new Rejected(
            ErrorCode.FROZEN,
            "Namespace '%s' is frozen until %s: %s.".formatted(namespace, until, freeze.reason)
                + " An administrator can force-publish an urgent change request.",
            Map.of("until", until, "reason", freeze.reason));
      }
    }
    return null;
  }

  /** Returns the error for a write now, or null if the namespace is not frozen. */
  public @Nullable Rejected freezeRejection(State state, String namespace) {
    return freezeRejection(namespace, state.plausibleMillis(System.currentTimeMillis()));
  }

  /** How a write was authorized. */
  public enum ReviewStatus {
    /** A direct write. */
    NONE,
    /** A change request with the required approvals. */
    APPROVED,
    /** An approved change request that an administrator publishes despite a freeze. */
    FORCED
  }

  /**
   * Checks a transaction against the rules of the namespaces that it changes.
   *
   * @return guards that those rules are unchanged at commit
   * @throws RejectedWriteException if the transaction violates a rule
   */
  public static List<Guard> enforce(State state, List<Change> changes, ReviewStatus reviewStatus) {
    List<Guard> guards = new ArrayList<>();
    for (String namespace : affectedNamespaces(state, changes)) {
      if (SharedLabel.find(state, namespace) != null
          && !changes.contains(new Change.Delete(NamespaceNodes.path(namespace)))) {
        SharedLabel.requireNone(state, namespace);
      }
      Rejected.throwIfPresent(of(state, namespace).rejection(state, namespace, reviewStatus));
      guards.add(unchanged(state, namespace));
    }
    return guards;
  }

  /** Returns the error that a direct write would get now, or null if it is allowed. */
  public static @Nullable Rejected rejection(State state, String namespace) {
    return of(state, namespace).rejection(state, namespace, ReviewStatus.NONE);
  }

  /** Returns the error that the next step of a rollout would get, or null if it is allowed. */
  public static @Nullable Rejected rejection(State state, String namespace, RolloutPlan plan) {
    return of(state, namespace).rejection(state, namespace, reviewStatus(state, namespace, plan));
  }

  /** Treats a rollout's steps as approved while it has as many approvals as the rule requires. */
  public static ReviewStatus reviewStatus(State state, String namespace, RolloutPlan plan) {
    Node node = NamespaceNodes.find(state, namespace);
    if (node == null || plan.approvals() < of(node).approvals()) {
      return ReviewStatus.NONE;
    }
    return plan.isForced() ? ReviewStatus.FORCED : ReviewStatus.APPROVED;
  }

  private @Nullable Rejected rejection(State state, String namespace, ReviewStatus reviewStatus) {
    List<Rejected> all = rejections(state, namespace, reviewStatus);
    return all.isEmpty() ? null : all.get(0);
  }

  /**
   * Returns every error that a write would get now: missing approvals, then a freeze. A superseded
   * namespace refuses even a forced write.
   */
  public List<Rejected> rejections(State state, String namespace, ReviewStatus reviewStatus) {
    if (StandbyNodes.isSuperseded(state, namespace)) {
      return List.of(
          new Rejected(
              ErrorCode.FROZEN,
              ("Namespace '%s' refuses changes, because its standby in another region has become the primary."
                      + " Write there, or run %s here.")
                  .formatted(namespace, SuggestedCommand.in(namespace, "bridge resume-writes"))));
    }
    List<Rejected> all = new ArrayList<>();
    if (approvals > 0 && reviewStatus == ReviewStatus.NONE) {
      all.add(
          new Rejected(
              ErrorCode.REVIEW_NEEDED,
              ("Changes in namespace '%s' need %d approval%s. Create a change request; /import,"
                      + " /copy, /promote, /rollback and /restore do so with review=auto.")
                  .formatted(namespace, approvals, approvals == 1 ? "" : "s"),
              Map.of("approvals", approvals)));
    }
    Rejected frozen = freezeRejection(state, namespace);
    if (frozen != null && reviewStatus != ReviewStatus.FORCED) {
      all.add(frozen);
    }
    return Collections.unmodifiableList(all);
  }

  /** Returns whether the change only pauses, halts or aborts a rollout. */
  private static boolean onlyStopsRollout(State state, Change change) {
    if (!(change instanceof Change.SetAttributes set)) {
      // Setting the data of an item's rollout only wakes its watchers.
      return change instanceof Change.DeleteSubtree || change instanceof Change.SetData;
    }
    RolloutPlan plan = RolloutPlan.of(set.attributes());
    Node current = state.tree().find(set.path());
    RolloutPlan before = current == null ? null : RolloutPlan.find(current.attributes());
    return plan.status() == RolloutPlan.RolloutStatus.HALTED
        || (before != null && plan.isPauseOf(before));
  }

  /** Returns a guard that the namespace's rule is unchanged. */
  public static Guard unchanged(State state, String namespace) {
    Path path = NamespaceNodes.path(namespace);
    Node node = state.tree().find(path);
    return node == null
        ? new Guard.Absent(path)
        : new Guard.Modified(path, node.stat().modifiedRevision());
  }

  /** Returns the namespaces whose items a transaction changes, for all clients or for a canary. */
  private static Set<String> affectedNamespaces(State state, List<Change> changes) {
    Set<String> namespaces = new TreeSet<>();
    for (Change change : changes) {
      Path path = change.path();
      if (path.depth() > 1 && path.isAtOrUnder(NamespaceNodes.CONFIG)) {
        namespaces.add(path.segment(1));
      } else if (path.depth() > 3
          && Rollouts.isRolloutPath(path)
          && !onlyStopsRollout(state, change)) {
        namespaces.add(path.segment(2));
      }
    }
    return namespaces;
  }
}
