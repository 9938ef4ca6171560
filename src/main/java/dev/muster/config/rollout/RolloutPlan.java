package dev.muster.config.rollout;

import dev.muster.config.ConfigLimits;
import dev.muster.config.reason.Intervention;
import dev.muster.config.reason.Reason;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Limits;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * A rollout's audience and schedule. Immutable.
 *
 * @param failuresMax how many processes may fail; 0 for the default rule
 * @param service the application of the clients that do not reveal theirs; may be empty
 * @param why the reason for a pause or a halt or, if the rollout runs, what it waits for; may be
 *     empty
 * @param conditions what code may know of that reason
 * @param approvals the approval count of the change request that started it, valid for all steps
 * @param isForced whether its steps go on during a freeze
 * @param isCounted whether its percentage selects clients through a {@link Roster}. Otherwise it
 *     selects them by a hash of their names
 */
public record RolloutPlan(
    Audience audience,
    RolloutSteps steps,
    int failuresMax,
    String service,
    RolloutChecks checks,
    RolloutStatus status,
    Reason why,
    Set<RolloutCondition> conditions,
    int approvals,
    boolean isForced,
    boolean isCounted) {
  /** Asks for no canary, even if the namespace has a {@link DefaultRollout}. */
  public static final RolloutPlan NONE = of(RolloutSteps.NONE, Selector.all(), 0);

  private static final String STEPS = "steps";
  private static final String FAILURES = "failures";
  private static final String SERVICE = "service";
  private static final String STATUS_ATTRIBUTE = "pace";
  private static final String REASON_ATTRIBUTE = "why";
  private static final String CONDITIONS = "conditions";
  private static final String APPROVALS = "approvals";
  private static final String FORCED = "forced";
  private static final String COUNTED = "counted";

  public enum RolloutStatus {
    RUNNING,
    /** Targeted clients still receive the canary, but the rollout does not advance. */
    PAUSED,
    /** No client receives the canary. */
    HALTED;

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public RolloutPlan {
    Limits.requireBetween(
        "rollout.failures", failuresMax, 0, ConfigLimits.ROLLOUT_FAILURES_MAX, "clients");
  }

  public static RolloutPlan of(Audience audience, RolloutSteps steps, int failuresMax) {
    return new RolloutPlan(
        audience,
        steps,
        failuresMax,
        "",
        RolloutChecks.NONE,
        RolloutStatus.RUNNING,
        Reason.NONE,
        Set.of(),
        0,
        false,
        false);
  }

  /** Creates a running plan at its first step. */
  public static RolloutPlan of(RolloutSteps steps, Selector where, int failuresMax) {
    Integer first = steps.nextPercentAfter(0);
    Audience audience =
        new Audience(first == null ? 0 : first, where, Collections.emptySortedSet(), List.of());
    return of(audience, steps, failuresMax);
  }

  public RolloutPlan withAudience(Audience other) {
    return withSettings(other, steps, failuresMax, service, checks);
  }

  public RolloutPlan withHealthGate(String otherService) {
    return withSettings(audience, steps, failuresMax, otherService, checks);
  }

  public RolloutPlan withChecks(RolloutChecks other) {
    return withSettings(audience, steps, failuresMax, service, other);
  }

  /** Returns a copy with everything replaced that users set. */
  public RolloutPlan withSettings(
      Audience newAudience,
      RolloutSteps newSteps,
      int newFailuresMax,
      String newService,
      RolloutChecks newChecks) {
    return new RolloutPlan(
        newAudience,
        newSteps,
        newFailuresMax,
        newService,
        newChecks,
        status,
        why,
        conditions,
        approvals,
        isForced,
        isCounted);
  }

  /** Returns the words of {@link #why}. */
  public String reason() {
    return why.text();
  }

  /** Returns a copy with the status and the message of an operator. A long one is truncated. */
  public RolloutPlan withStatus(RolloutStatus other, String message) {
    return withStatus(other, Reason.of(message), Set.of());
  }

  public RolloutPlan withStatus(RolloutStatus other, Reason reason, Set<RolloutCondition> facts) {
    return new RolloutPlan(
        audience,
        steps,
        failuresMax,
        service,
        checks,
        other,
        reason,
        Set.copyOf(facts),
        approvals,
        isForced,
        isCounted);
  }

  public RolloutPlan withApprovals(int count) {
    return with(count, isForced, isCounted);
  }

  /** Returns a copy whose steps and promotion go on during a freeze. */
  public RolloutPlan withForced() {
    return with(approvals, true, isCounted);
  }

  /**
   * Returns the plan to store for a rollout that starts now. How it selects clients is decided here
   * and never changes, so that later steps do not move a canary.
   */
  public RolloutPlan starting() {
    return with(approvals, isForced, hasSteps()).withAudience(audience.withVersionSpellings(true));
  }

  /**
   * Returns the plan to store in place of a running rollout's. An unchanged selector keeps its
   * meaning.
   */
  public RolloutPlan replacing(RolloutPlan before) {
    Selector previous = before.audience.where();
    boolean hasSpellings = !previous.equals(audience.where()) || previous.hasVersionSpellings();
    return inheritApprovals(before).withAudience(audience.withVersionSpellings(hasSpellings));
  }

  /** Returns this plan with the previous one's approvals, or none if any setting differs. */
  public RolloutPlan inheritApprovals(RolloutPlan before) {
    return hasSameSettings(before)
        ? with(before.approvals, before.isForced, isCounted)
        : with(0, false, isCounted);
  }

  private RolloutPlan with(int newApprovals, boolean forced, boolean counted) {
    return new RolloutPlan(
        audience,
        steps,
        failuresMax,
        service,
        checks,
        status,
        why,
        conditions,
        newApprovals,
        forced,
        counted);
  }

  public boolean hasSteps() {
    return !steps.steps().isEmpty();
  }

  /** Returns the next automatic percentage, or null. A rollout set to 0 percent stays there. */
  public @Nullable Integer nextPercent() {
    int percent = audience.percent();
    return status == RolloutStatus.RUNNING && percent > 0 ? steps.nextPercentAfter(percent) : null;
  }

  /** Returns whether the next automatic step publishes the change. */
  public boolean promotesNext() {
    return Objects.equals(nextPercent(), RolloutSteps.PROMOTION_PERCENT);
  }

  /** Returns the duration of the current step, or 0 if there are no timed steps. */
  public long stepMillis() {
    return steps.waitMillis(audience.percent());
  }

  /** Returns whether the rollout runs, but lacks something that its {@link #reason} names. */
  public boolean isWaiting() {
    return status == RolloutStatus.RUNNING
        && !conditions.isEmpty()
        && !has(RolloutCondition.OVERDUE);
  }

  /** Returns whether the rollout waits for something that only a person can provide. */
  public boolean needsAction() {
    return isWaiting() && Intervention.of(why).isPresent();
  }

  /** Returns the reason for people. It ends with what they must do, if that is not in it yet. */
  public Reason explanation() {
    return isWaiting() ? Intervention.of(why).map(why::and).orElse(why) : why;
  }

  public boolean has(RolloutCondition condition) {
    return conditions.contains(condition);
  }

  /** Returns whether this plan only pauses the previous one. */
  public boolean isPauseOf(RolloutPlan before) {
    return status == RolloutStatus.PAUSED
        && before.status != RolloutStatus.HALTED
        && hasSameSettings(before)
        && approvals <= before.approvals;
  }

  /** Returns whether only the promotion is left, and evidence for it is missing. */
  public boolean waitsBeforePromotion() {
    return isWaiting() && promotesNext();
  }

  /**
   * Whether approved content fails requests on purpose may show only in its canary, so declining
   * that signal needs no new approval.
   */
  private boolean hasSameSettings(RolloutPlan other) {
    return audience.equals(other.audience)
        && steps.equals(other.steps)
        && failuresMax == other.failuresMax
        && service.equals(other.service)
        && checks.ignoringRequests().equals(other.checks.ignoringRequests());
  }

  /** Reads a plan from attributes, or returns null if they have none. */
  public static @Nullable RolloutPlan find(PSortedMap<String, String> attributes) {
    return attributes.containsKey(STEPS) ? of(attributes) : null;
  }

  public static RolloutPlan of(PSortedMap<String, String> attributes) {
    return new RolloutPlan(
        Audience.of(attributes),
        RolloutSteps.parse(attributes.getOrDefault(STEPS, "")),
        Integer.parseInt(attributes.getOrDefault(FAILURES, "0")),
        attributes.getOrDefault(SERVICE, ""),
        RolloutChecks.of(attributes),
        RolloutStatus.valueOf(
            attributes.getOrDefault(STATUS_ATTRIBUTE, RolloutStatus.RUNNING.name())),
        Reason.read(attributes, REASON_ATTRIBUTE),
        RolloutCondition.decode(attributes.getOrDefault(CONDITIONS, "")),
        Integer.parseInt(attributes.getOrDefault(APPROVALS, "0")),
        attributes.containsKey(FORCED),
        attributes.containsKey(COUNTED));
  }

  public PSortedMap<String, String> addTo(PSortedMap<String, String> attributes) {
    PSortedMap<String, String> all =
        audience
            .addTo(checks.addTo(why.addTo(attributes, REASON_ATTRIBUTE)))
            .plus(STEPS, steps.toString())
            .plus(FAILURES, Integer.toString(failuresMax))
            .plus(STATUS_ATTRIBUTE, status.name());
    all = service.isEmpty() ? all.minus(SERVICE) : all.plus(SERVICE, service);
    all =
        why.isEmpty() && conditions.isEmpty()
            ? all.minus(CONDITIONS)
            : all.plus(CONDITIONS, RolloutCondition.encode(conditions));
    all = isForced ? all.plus(FORCED, "true") : all;
    all = isCounted ? all.plus(COUNTED, "true") : all;
    return approvals == 0 ? all : all.plus(APPROVALS, Integer.toString(approvals));
  }
}
