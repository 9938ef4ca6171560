package dev.muster.discovery.history;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One event of a service, or several of one kind. The components are stored in this order. The type
 * and the cause are text, so that a member can keep those of a later release.
 *
 * @param untilMillis the time of the last event
 * @param detail such as a check's output; empty if there is none, or if the events differ in it
 * @param actor who caused the events; empty if nobody did, or if the events differ in it
 * @param instances the address and port by id. A large entry lists only some.
 * @param isComplete whether it lists every instance that it counts
 * @param revision the revision of the last event; 0 if it has none, or if that was not recorded
 * @param edit what an event of the type {@link #SETTINGS} has changed; null if that is not known
 */
public record HistoryEntry(
    long atMillis,
    long untilMillis,
    String type,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String cause,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String detail,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String actor,
    int count,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) SortedMap<String, String> instances,
    boolean isComplete,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) long revision,
    @Nullable SettingsEdit edit) {
  /** An instance has registered. It has a cause if it does not serve yet. */
  public static final String ARRIVED = "arrived";

  /** An instance has stopped serving, or is now out for another cause. */
  public static final String LEFT = "left";

  /** An instance has begun to serve, for the first time or again. */
  public static final String SERVING = "serving";

  public static final String REMOVED = "removed";
  public static final String DEGRADED = "degraded";
  public static final String RESTORED = "restored";
  public static final String DISMISSED = "dismissed";

  /** The settings or the weight rules have changed. Such entries are never merged. */
  public static final String SETTINGS = "settings";

  /** The causes of a removal that mean a crash. */
  static final List<String> CRASHES = List.of("expired", "disconnected", "failed", "ended");

  /** Returns an event of the service as a whole. */
  static HistoryEntry ofService(long atMillis, String type, String detail, String actor) {
    return new HistoryEntry(
        atMillis,
        atMillis,
        type,
        "",
        detail,
        actor,
        1,
        Collections.emptySortedMap(),
        true,
        0,
        null);
  }

  static HistoryEntry ofSettings(
      long atMillis, String actor, long revision, @Nullable SettingsEdit edit) {
    return new HistoryEntry(
        atMillis,
        atMillis,
        SETTINGS,
        "",
        "",
        actor,
        1,
        Collections.emptySortedMap(),
        true,
        revision,
        edit);
  }

  @JsonIgnore
  public boolean isSettings() {
    return type.equals(SETTINGS);
  }

  /** Returns whether instances have failed or crashed, as opposed to being stopped on purpose. */
  @JsonIgnore
  public boolean isFailure() {
    return type.equals(REMOVED)
        ? CRASHES.contains(cause)
        : type.equals(LEFT) && List.of("critical", "warning", "silent", "kept").contains(cause);
  }

  boolean beginsServing() {
    return type.equals(SERVING) || (type.equals(ARRIVED) && cause.isEmpty());
  }

  boolean isLoss() {
    return type.equals(LEFT) || type.equals(REMOVED);
  }

  /** Returns whether somebody has taken the instances out of traffic. */
  public boolean withdrawsInstances() {
    return type.equals(LEFT)
        && List.of("maintenance", "drained", "offline", "weight").contains(cause);
  }

  /** Returns whether the instances had fallen silent some time before the entry was made. */
  boolean isSilence() {
    return cause.equals("silent") || cause.equals("kept") || cause.equals("expired");
  }

  boolean hasKindOf(HistoryEntry other) {
    return type.equals(other.type) && cause.equals(other.cause);
  }

  /** Returns whether a later event differs only in its instance, and follows soon. */
  boolean isRepeatedBy(HistoryEntry later) {
    return hasKindOf(later)
        && !isSettings()
        && detail.equals(later.detail)
        && actor.equals(later.actor)
        && later.untilMillis - atMillis <= HistoryLimits.AT_ONCE_MILLIS;
  }

  /** Returns one entry for this one and a later one of the same kind. */
  HistoryEntry plus(HistoryEntry later, int listedCharsMax) {
    SortedMap<String, String> both = new TreeMap<>();
    boolean listsAll = isComplete && later.isComplete;
    int chars = 0;
    for (var listed : List.of(instances, later.instances)) {
      for (var instance : listed.entrySet()) {
        if (!both.containsKey(instance.getKey())) {
          chars += instance.getKey().length() + instance.getValue().length();
          if (chars > listedCharsMax) {
            listsAll = false;
            break;
          }
        }
        both.put(instance.getKey(), instance.getValue());
      }
    }
    return new HistoryEntry(
        Math.min(atMillis, later.atMillis),
        Math.max(untilMillis, later.untilMillis),
        type,
        cause,
        detail.equals(later.detail) ? detail : "",
        actor.equals(later.actor) ? actor : "",
        count + later.count,
        both,
        listsAll,
        Math.max(revision, later.revision),
        null);
  }

  /** Returns roughly the size of the stored JSON. */
  int estimateBytes() {
    int bytes = 170 + detail.length() + actor.length() + (edit == null ? 0 : edit.estimateBytes());
    for (var instance : instances.entrySet()) {
      bytes += instance.getKey().length() + instance.getValue().length() + 6;
    }
    return bytes;
  }
}
