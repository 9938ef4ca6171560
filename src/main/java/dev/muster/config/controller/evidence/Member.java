package dev.muster.config.controller.evidence;

import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.delivery.Deliveries.Result;
import dev.muster.config.rollout.Cohort;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * What the replicated state shows about one process that a change affects.
 *
 * @param client its name or, for an instance without a known client, the instance's id
 * @param items the changed items that it reads
 */
public record Member(
    String client,
    Cohort cohort,
    SortedSet<String> items,
    Traits traits,
    Exposure exposure,
    Vitals vitals) {
  /**
   * What kind of process it is.
   *
   * @param isEligible whether the plan's selector lets a step select it
   * @param readsOnce whether it loads its configuration only when it starts
   * @param isReader whether it lacks the right to register, as on a developer's laptop
   * @param ranBefore whether its record is older than the change
   * @param runsAbandonedCanary whether it uses an earlier canary that was never published
   */
  public record Traits(
      boolean isEligible,
      boolean readsOnce,
      boolean isReader,
      boolean ranBefore,
      boolean runsAbandonedCanary,
      String address) {}

  /**
   * How the change has reached it.
   *
   * @param isCanary whether it is served the change, or runs it
   * @param millis the time since it was selected, or else since the trial began
   * @param startMillis when it started with the change, or null if it ran before it got it
   * @param result the worst that is recorded for its items, or null
   * @param restart what a restart would do for it
   * @param hasNewerChange whether it got a later change before it turned critical, if it has
   * @param publishedAgeMillis the time since any of its items was published; known only in a retest
   */
  public record Exposure(
      boolean isCanary,
      long millis,
      @Nullable Long startMillis,
      @Nullable Result result,
      Use use,
      Restart restart,
      boolean hasNewerChange,
      long publishedAgeMillis) {
    /** Returns whether it has put off what it is served now. */
    public boolean awaitsRestart() {
      return restart != Restart.UNNEEDED;
    }
  }

  /** What a restart would do for a process. */
  public enum Restart {
    UNNEEDED,
    /** The process would use the latest revision that it received. */
    APPLIES_LATEST,
    /** The process has started with the change, which it is no longer served. */
    REMOVES_CHANGE,
    /** The process has put off keys that only a build can apply. */
    INSUFFICIENT
  }

  /**
   * How it is doing.
   *
   * @param criticalMillis how long it has been critical, or 0
   */
  public record Vitals(
      Condition condition,
      long criticalMillis,
      boolean isEnded,
      List<RegisteredInstance> instances) {}

  /** What it has made of the change. */
  public enum Use {
    NONE,
    /** It has received the change, and its report is outstanding. */
    UNCONFIRMED,
    NEEDS_RESTART,
    /** It has applied the change or, if it cannot report, received it. */
    RECEIVED,
    APPLIED,
    /** It has accepted the change, but a higher source overrides the changed keys. */
    OVERRIDDEN,
    REJECTED;

    public boolean isInUse() {
      return this == RECEIVED || this == APPLIED || this == OVERRIDDEN;
    }
  }

  /** The state of its instances, from best to worst. */
  public enum Condition {
    UNREGISTERED,
    /** It has no instance, and has yet to send the report that follows its start. */
    UNREPORTED,
    HEALTHY,
    /** It was critical before it got the change, which may be the cure. */
    ALREADY_CRITICAL,
    /** The instances may be those of other processes. */
    AMBIGUOUS,
    /** It is being shut down in an orderly way. */
    DRAINED,
    /** It has been critical for so short a time that it may recover. */
    SETTLING,
    CRITICAL
  }

  public boolean isCanary() {
    return exposure.isCanary;
  }

  /** Returns whether it still runs a change that has been taken from it. */
  public boolean keepsChange() {
    return exposure.restart == Restart.REMOVES_CHANGE;
  }

  public Use use() {
    return exposure.use;
  }

  public boolean readsOnce() {
    return traits.readsOnce;
  }

  public Condition condition() {
    return vitals.condition;
  }

  public boolean isEnded() {
    return vitals.isEnded;
  }

  public List<RegisteredInstance> instances() {
    return vitals.instances;
  }

  public boolean isRegistered() {
    return condition() != Condition.UNREGISTERED && condition() != Condition.UNREPORTED;
  }

  public boolean isCritical() {
    return condition() == Condition.ALREADY_CRITICAL
        || condition().compareTo(Condition.SETTLING) >= 0;
  }

  /** Returns whether it was critical before the change reached it, and still is. */
  public boolean hasOlderFailure() {
    return vitals.criticalMillis > exposure.millis;
  }

  /** Returns whether an instance has stopped sending heartbeats without deregistering. */
  public boolean isLeaseExpired() {
    return instances().stream().anyMatch(each -> each.isLeaseExpired() && !each.isDrained());
  }

  /** Returns the name by which operators know it. */
  public String name() {
    return instances().size() == 1 ? instances().get(0).id() : client;
  }
}
