package dev.muster.service.config.rollout;

import static java.util.Objects.requireNonNullElse;

import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.MetricCheck;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.error.MusterException;
import dev.muster.format.selector.AddressRange;
import dev.muster.format.selector.Selector;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Changes to a rollout's plan. Null keeps the current value.
 *
 * @param count adds watching clients at random until this many are targeted by name
 */
public record RolloutSpec(
    @Nullable Integer percent,
    @Nullable Selector where,
    @Nullable SortedSet<String> clients,
    @Nullable Integer count,
    @Nullable List<AddressRange> addresses,
    @Nullable RolloutSteps steps,
    @Nullable Integer failuresMax,
    @Nullable String service,
    ChecksUpdate checks,
    @Nullable RolloutStatus status) {

  /**
   * Changes to a plan's checks. Null keeps the current value.
   *
   * @param setsMetric whether {@code metric} replaces the check, or removes it if null
   */
  public record ChecksUpdate(
      @Nullable Boolean publishesUntried,
      boolean setsMetric,
      @Nullable MetricCheck metric,
      @Nullable Long bakeMillis,
      @Nullable Boolean retest,
      @Nullable Boolean ignoresRequests) {
    public boolean isEmpty() {
      return equals(new ChecksUpdate(null, false, null, null, null, null));
    }

    /** Returns whether it has only {@code bake=0s}, which needs no canary. */
    public boolean onlySkipsBake() {
      return equals(new ChecksUpdate(null, false, null, 0L, null, null));
    }

    public RolloutChecks applyTo(RolloutChecks before) {
      return new RolloutChecks(
          requireNonNullElse(publishesUntried, before.publishesUntried()),
          setsMetric ? metric : before.metric(),
          requireNonNullElse(bakeMillis, before.bakeMillis()),
          bakeMillis == null ? before.skipsBake() : bakeMillis == 0,
          retest == null ? before.skipsRetest() : !retest,
          requireNonNullElse(ignoresRequests, before.ignoresRequests()));
    }
  }

  public RolloutSpec {
    if (count != null && where != null) {
      throw MusterException.invalidParameter("count", "cannot be combined with 'where'");
    }
  }

  public boolean isEmpty() {
    return !hasTargets()
        && failuresMax == null
        && service == null
        && checks.isEmpty()
        && status == null;
  }

  RolloutSpec withClients(SortedSet<String> names) {
    return new RolloutSpec(
        percent, where, names, count, addresses, steps, failuresMax, service, checks, status);
  }

  boolean hasTargets() {
    return Stream.of(percent, where, clients, count, addresses, steps).anyMatch(Objects::nonNull);
  }

  /**
   * Returns the plan of a new rollout. A selector alone targets all clients that match it.
   *
   * @param fallback the namespace's default, which applies if this selects no clients
   */
  RolloutPlan initialPlan(@Nullable RolloutPlan fallback, List<String> watchers, String message) {
    if (fallback != null && !hasTargets()) {
      return applyTo(fallback, watchers, message);
    }
    Integer firstStep = steps == null ? null : steps.nextPercentAfter(0);
    int defaultPercent = firstStep != null ? firstStep : where == null ? 0 : 100;
    var audience = new Audience(defaultPercent, Selector.all(), new TreeSet<>(), List.of());
    return applyTo(RolloutPlan.of(audience, RolloutSteps.NONE, 0), watchers, message);
  }

  RolloutPlan applyTo(RolloutPlan before, List<String> watchers, String message) {
    Audience audience = before.audience();
    var plan =
        before.withSettings(
            new Audience(
                requireNonNullElse(percent, audience.percent()),
                requireNonNullElse(where, audience.where()),
                fillToCount(requireNonNullElse(clients, audience.clients()), watchers),
                requireNonNullElse(addresses, audience.addresses())),
            requireNonNullElse(steps, before.steps()),
            requireNonNullElse(failuresMax, before.failuresMax()),
            requireNonNullElse(service, before.service()),
            checks.applyTo(before.checks()));
    return status == null
        ? plan
        : plan.withStatus(status, status == RolloutStatus.RUNNING ? "" : message);
  }

  private SortedSet<String> fillToCount(SortedSet<String> before, List<String> watchers) {
    SortedSet<String> names = new TreeSet<>(before);
    Iterator<String> candidates = watchers.iterator();
    while (count != null && names.size() < count) {
      if (!candidates.hasNext()) {
        throw MusterException.invalidParameter(
            "count",
            "is %d, but only %d named client(s) are watching the item"
                .formatted(count, names.size()));
      }
      names.add(candidates.next());
    }
    return names;
  }
}
