package dev.muster.config.rollout;

import dev.muster.config.ConfigLimits;
import dev.muster.config.DisplayText;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Limits;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * A rollout's audience and schedule. Immutable.
 *
 * @param failuresMax how many clients may report a failure; one more halts the rollout
 * @param service the service whose unhealthy instances halt the rollout; empty for none
 * @param reason the human-readable reason for a pause or halt; may be empty
 * @param approvals the approval count of the change request that started it, valid for all steps
 */
public record RolloutPlan(
    Audience audience,
    RolloutSteps steps,
    int failuresMax,
    String service,
    RolloutStatus status,
    String reason,
    int approvals) {
  private static final String STEPS = "steps";
  private static final String FAILURES = "failures";
  private static final String SERVICE = "service";
  private static final String STATUS_ATTRIBUTE = "pace";
  private static final String REASON_ATTRIBUTE = "why";
  private static final String APPROVALS = "approvals";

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
    return new RolloutPlan(audience, steps, failuresMax, "", RolloutStatus.RUNNING, "", 0);
  }

  /** Creates a running plan at its first step. */
  public static RolloutPlan of(RolloutSteps steps, Selector where, int failuresMax) {
    Integer first = steps.nextPercentAfter(0);
    Audience audience =
        new Audience(first == null ? 0 : first, where, Collections.emptySortedSet(), List.of());
    return of(audience, steps, failuresMax);
  }

  public RolloutPlan withAudience(Audience other) {
    return new RolloutPlan(other, steps, failuresMax, service, status, reason, approvals);
  }

  /** Returns a copy with another status. A long reason is truncated. */
  public RolloutPlan withStatus(RolloutStatus other, String newReason) {
    String shortened = DisplayText.oneLine(newReason, ConfigLimits.ROLLOUT_REASON_CHARS_MAX);
    return new RolloutPlan(audience, steps, failuresMax, service, other, shortened, approvals);
  }

  public RolloutPlan withHealthGate(String otherService) {
    return new RolloutPlan(audience, steps, failuresMax, otherService, status, reason, approvals);
  }

  public RolloutPlan withApprovals(int count) {
    return new RolloutPlan(audience, steps, failuresMax, service, status, reason, count);
  }

  /** Returns this plan with the previous one's approvals, or none if any setting differs. */
  public RolloutPlan inheritApprovals(RolloutPlan before) {

    return withApprovals(hasSameSettings(before) ? before.approvals : 0);
  }

  /** Returns whether this plan only pauses the previous one. */
  public boolean isPauseOf(RolloutPlan before) {
    return status == RolloutStatus.PAUSED
        && before.status != RolloutStatus.HALTED
        && hasSameSettings(before)
        && approvals <= before.approvals;
  }

  /** Returns whether the rollout is paused at the step after which no more clients can be added. */
  public boolean isPausedForLackOfClients() {
    return status == RolloutStatus.PAUSED && audience.percent() >= RolloutSteps.LAST_TRIAL_PERCENT;
  }

  private boolean hasSameSettings(RolloutPlan other) {
    return audience.equals(other.audience)
        && steps.equals(other.steps)
        && failuresMax == other.failuresMax
        && service.equals(other.service);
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
        RolloutStatus.valueOf(
            attributes.getOrDefault(STATUS_ATTRIBUTE, RolloutStatus.RUNNING.name())),
        attributes.getOrDefault(REASON_ATTRIBUTE, ""),
        Integer.parseInt(attributes.getOrDefault(APPROVALS, "0")));
  }

  public PSortedMap<String, String> addTo(PSortedMap<String, String> attributes) {
    PSortedMap<String, String> all =
        audience
            .addTo(attributes)
            .plus(STEPS, steps.toString())
            .plus(FAILURES, Integer.toString(failuresMax))
            .plus(STATUS_ATTRIBUTE, status.name())
            .plus(REASON_ATTRIBUTE, reason);
    all = service.isEmpty() ? all.minus(SERVICE) : all.plus(SERVICE, service);
    return approvals == 0 ? all : all.plus(APPROVALS, Integer.toString(approvals));
  }
}
