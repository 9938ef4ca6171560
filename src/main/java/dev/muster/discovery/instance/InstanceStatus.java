package dev.muster.discovery.instance;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.store.core.Node;
import dev.muster.store.memory.Heap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * The immutable status that the server maintains for an instance. It is stored in the attributes of
 * the instance's node, so updating the registration keeps it, and a new registration starts without
 * it.
 *
 * @param components the sources of health: {@link #LEASE}, {@link #HEARTBEAT}, and {@link #CHECK}
 *     plus the id of each active check. A component that has always passed may be missing.
 * @param history the most recent changes of the overall health, oldest first
 * @param drainingSinceMillis when the drain began, or null if there is none
 * @param maintenance the reason why the host is in maintenance, or null if it is not
 * @param protectedBy the mass-failure protection that keeps this critical instance in traffic, if
 *     any
 */
public record InstanceStatus(
    SortedMap<String, Component> components,
    List<HealthChange> history,
    @Nullable Long drainingSinceMillis,
    @Nullable String maintenance,
    @Nullable ProtectionScope protectedBy) {
  /** The component that is critical while the instance's lease is expired. */
  public static final String LEASE = "lease";

  /** The component for the health that the instance reports in its heartbeats. */
  public static final String HEARTBEAT = "heartbeat";

  /** The prefix of an active check's component. The check's id follows. */
  public static final String CHECK = "check:";

  /** The output of a check that has no result yet. */
  public static final String NOT_CHECKED = "has not been checked yet";

  /** Begins the output of a check that no node can run. The cause follows. */
  public static final String CANNOT_CHECK = "no node can run the check: ";

  /** The output of a lease that was renewed after it had expired. */
  public static final String HEARTBEATS_RESUMED = "heartbeats resumed";

  /** The reason for the maintenance of an instance whose pod fails its readiness probe. */
  public static final String NOT_READY = "The pod is not ready.";

  static final String HEALTH_ATTRIBUTE = "health";
  static final String STATUS_ATTRIBUTE = "status";
  static final String HISTORY_ATTRIBUTE = "history";
  static final String DRAINING_ATTRIBUTE = "draining";
  static final String MAINTENANCE_ATTRIBUTE = "maintenance";
  static final String PROTECTED_ATTRIBUTE = "kept";
  private static final String STOPPING_ATTRIBUTE = "stopping";

  private static final String ELLIPSIS = "...";
  private static final InstanceStatus NONE =
      new InstanceStatus(Collections.emptySortedMap(), List.of(), null, null, null);

  /** The key is the identity of a node's attributes. */
  private static final Cache<Map<String, String>, InstanceStatus> SHARED =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumWeight(Heap.STATUS_CACHE_BYTES)
          .weigher((Map<String, String> attributes, InstanceStatus status) ->
              estimateHeapBytes(attributes))
          .build();

  public InstanceStatus {
    components = Collections.unmodifiableSortedMap(new TreeMap<>(components));
    history = List.copyOf(history);
  }

  public record Component(Health health, long sinceMillis, String output) {
    /** Returns whether no node can run this check, so that its health may be out of date. */
    public boolean cannotBeChecked() {
      return output.startsWith(CANNOT_CHECK);
    }
  }

  /** A change of the overall health, with the component that caused it and its output. */
  public record HealthChange(long atMillis, Health health, String component, String reason) {}

  /** The kind of failure domain whose protection keeps an instance in traffic. */
  public enum ProtectionScope {
    SERVICE,
    ZONE;

    private final String text = name().toLowerCase(Locale.ROOT);

    public String text() {
      return text;
    }
  }

  /** Returns the empty status, which is passing. */
  public static InstanceStatus none() {
    return NONE;
  }

  /** Returns a node's status. All readers of the node share one decoding. */
  public static InstanceStatus of(Node node) {
    return node.attributes().containsKey(STATUS_ATTRIBUTE)
        ? SHARED.get(node.attributes(), InstanceStatus::of)
        : of(node.attributes());
  }

  public static InstanceStatus of(Map<String, String> attributes) {
    String status = attributes.get(STATUS_ATTRIBUTE);
    String history = attributes.get(HISTORY_ATTRIBUTE);
    String draining = attributes.get(DRAINING_ATTRIBUTE);
    String maintenance = attributes.get(MAINTENANCE_ATTRIBUTE);
    String protectedBy = attributes.get(PROTECTED_ATTRIBUTE);
    if (status == null && history == null && draining == null && maintenance == null) {
      return NONE;
    }
    return new InstanceStatus(
        status == null ? Collections.emptySortedMap() : StatusJson.readComponents(status),
        history == null ? List.of() : StatusJson.readHistory(history),
        draining == null ? null : Long.valueOf(draining),
        maintenance,
        protectedBy(protectedBy));
  }

  /** Estimates the heap of a cache entry: its fixed objects, and three times the decoded JSON. */
  private static int estimateHeapBytes(Map<String, String> attributes) {
    String status = attributes.getOrDefault(STATUS_ATTRIBUTE, "");
    String history = attributes.getOrDefault(HISTORY_ATTRIBUTE, "");
    return 320 + 3 * (status.length() + history.length());
  }

  /** Returns the overall health without decoding the status. */
  public static Health health(Node node) {
    String health = node.attributes().get(HEALTH_ATTRIBUTE);
    Health found = health == null ? null : Health.find(health);
    return found == null ? Health.PASSING : found;
  }

  /**
   * Returns the first output among the least healthy components, truncated. Returns null if the
   * instance is passing or there is no such output.
   */
  public static @Nullable String reason(Node node) {
    Health overall = health(node);
    if (overall == Health.PASSING) {
      return null;
    }
    for (Component component : of(node).components.values()) {
      String output = component.output();
      if (component.health() == overall && !output.isEmpty()) {
        return TextRules.utf8Length(output) <= DiscoveryLimits.REASON_BYTES_MAX
            ? output
            : TextRules.sanitize(output, DiscoveryLimits.REASON_BYTES_MAX, ELLIPSIS);
      }
    }
    return null;
  }

  /** Returns why no node can run one of an instance's checks, or null if they all run. */
  public static @Nullable String checkObstacle(Node node) {
    if (!node.attributes().getOrDefault(STATUS_ATTRIBUTE, "").contains(CANNOT_CHECK)) {
      return null;
    }
    return of(node).components.entrySet().stream()
        .filter(each -> each.getKey().startsWith(CHECK) && each.getValue().cannotBeChecked())
        .map(each -> each.getValue().output().substring(CANNOT_CHECK.length()))
        .findFirst()
        .orElse(null);
  }

  /** Returns the protection that keeps a critical instance in traffic, if any. */
  public static @Nullable ProtectionScope protectedBy(Node node) {
    return protectedBy(node.attributes().get(PROTECTED_ATTRIBUTE));
  }

  private static @Nullable ProtectionScope protectedBy(@Nullable String text) {
    return text == null
        ? null
        : text.equals(ProtectionScope.ZONE.text) ? ProtectionScope.ZONE : ProtectionScope.SERVICE;
  }

  public static boolean isProtected(Node node) {
    return node.attributes().containsKey(PROTECTED_ATTRIBUTE);
  }

  public static boolean isInMaintenance(Node node) {
    return node.attributes().containsKey(MAINTENANCE_ATTRIBUTE);
  }

  /** Returns why the platform that runs the instance is stopping it, or null if it is not. */
  public static @Nullable String stopping(Node node) {
    return node.attributes().get(STOPPING_ATTRIBUTE);
  }

  /**
   * Returns a node's attributes with a reason for {@link #stopping}, or without one. The instance
   * is in maintenance while it has one, even if it registers again.
   */
  public static PSortedMap<String, String> withStopping(
      PSortedMap<String, String> attributes, @Nullable String reason) {
    String maintenance = attributes.get(MAINTENANCE_ATTRIBUTE);
    boolean isForHost =
        maintenance != null && !maintenance.equals(attributes.get(STOPPING_ATTRIBUTE));
    return put(
        put(attributes, STOPPING_ATTRIBUTE, reason),
        MAINTENANCE_ATTRIBUTE,
        isForHost ? maintenance : reason);
  }

  /** Returns whether a drain has begun. {@code TrafficStatus} says who gets traffic. */
  public static boolean isDraining(Node node) {
    return node.attributes().containsKey(DRAINING_ATTRIBUTE);
  }

  /** Returns the worst health of all components. */
  public Health health() {
    Health worst = Health.PASSING;
    for (Component component : components.values()) {
      worst = worst.worse(component.health());
    }
    return worst;
  }

  /** Returns a component's health. A missing component is passing. */
  public Health health(String component) {
    Component current = components.get(component);
    return current == null ? Health.PASSING : current.health();
  }

  /**
   * Records a component's health. If the health is the same, the status stays unchanged, except
   * that a result replaces the output of a component that {@linkplain #isUnchecked waits} for one.
   */
  public InstanceStatus withComponentHealth(
      String component, Health health, String output, long nowMillis) {
    if (health(component) == health && (!isUnchecked(component) || output.equals(NOT_CHECKED))) {
      return this;
    }
    SortedMap<String, Component> updated = new TreeMap<>(components);
    String sanitized = storedOutput(output);
    updated.put(component, new Component(health, nowMillis, sanitized));
    return withComponents(updated, component, sanitized, nowMillis);
  }

  /** Replaces a component's output, and keeps its health. */
  public InstanceStatus withComponentOutput(String component, String output, long nowMillis) {
    Component current =
        components.getOrDefault(component, new Component(Health.PASSING, nowMillis, ""));
    if (current.output().equals(storedOutput(output))) {
      return this;
    }
    SortedMap<String, Component> updated = new TreeMap<>(components);
    updated.put(
        component, new Component(current.health(), current.sinceMillis(), storedOutput(output)));
    return new InstanceStatus(updated, history, drainingSinceMillis, maintenance, protectedBy);
  }

  /** Returns an output as it is stored: printable and truncated. */
  public static String storedOutput(String output) {
    return TextRules.sanitize(output, DiscoveryLimits.OUTPUT_BYTES_MAX, ELLIPSIS);
  }

  /** Returns whether the component waits for its first result, or for a node to run it. */
  public boolean isUnchecked(String component) {
    Component current = components.get(component);
    return current != null && (current.output().equals(NOT_CHECKED) || current.cannotBeChecked());
  }

  /**
   * Returns a new instance's status, in which no component that awaits its first result is worse
   * than the given health.
   */
  public InstanceStatus presuming(Health known) {
    SortedMap<String, Component> updated = new TreeMap<>(components);
    updated.replaceAll((name, component) ->
        isUnchecked(name) && component.health().compareTo(known) > 0
            ? new Component(known, component.sinceMillis(), NOT_CHECKED)
            : component);
    return updated.equals(components)
        ? this
        : new InstanceStatus(updated, List.of(), drainingSinceMillis, maintenance, protectedBy);
  }

  /** Removes the components that fail the test, such as those of removed checks. */
  public InstanceStatus retainComponents(Predicate<String> component, long nowMillis) {
    SortedMap<String, Component> updated = new TreeMap<>(components);
    return updated.keySet().removeIf(name -> !component.test(name))
        ? withComponents(updated, "registration", "checks were removed", nowMillis)
        : this;
  }

  private InstanceStatus withComponents(
      SortedMap<String, Component> updated, String component, String reason, long nowMillis) {
    InstanceStatus changed =
        new InstanceStatus(updated, history, drainingSinceMillis, maintenance, protectedBy);
    Health overall = changed.health();
    if (overall == health()) {
      return changed;
    }
    List<HealthChange> extended = new ArrayList<>(history);
    String reasonText = TextRules.sanitize(reason, DiscoveryLimits.REASON_BYTES_MAX, ELLIPSIS);
    extended.add(new HealthChange(nowMillis, overall, component, reasonText));
    int surplus = Math.max(0, extended.size() - DiscoveryLimits.HISTORY_MAX);
    return new InstanceStatus(
        updated,
        extended.subList(surplus, extended.size()),
        drainingSinceMillis,
        maintenance,
        overall == Health.CRITICAL ? protectedBy : null);
  }

  public boolean isLeaseExpired() {
    return health(LEASE) == Health.CRITICAL;
  }

  public InstanceStatus withDraining(@Nullable Long sinceMillis) {
    return new InstanceStatus(components, history, sinceMillis, maintenance, protectedBy);
  }

  public InstanceStatus withMaintenance(@Nullable String reasonText) {
    return new InstanceStatus(components, history, drainingSinceMillis, reasonText, protectedBy);
  }

  public InstanceStatus withProtection(@Nullable ProtectionScope scope) {
    return new InstanceStatus(components, history, drainingSinceMillis, maintenance, scope);
  }

  /** Returns a node's attributes with this status in place of the stored one. */
  public PSortedMap<String, String> writeTo(PSortedMap<String, String> attributes) {
    PSortedMap<String, String> all = attributes;
    Health overall = health();
    all = put(all, HEALTH_ATTRIBUTE, overall == Health.PASSING ? null : overall.text());
    all =
        put(
            all,
            STATUS_ATTRIBUTE,
            components.isEmpty() ? null : StatusJson.COMPONENTS.toText(components));
    all =
        put(all, HISTORY_ATTRIBUTE, history.isEmpty() ? null : StatusJson.HISTORY.toText(history));
    all =
        put(
            all,
            DRAINING_ATTRIBUTE,
            drainingSinceMillis == null ? null : Long.toString(drainingSinceMillis));
    all =
        put(
            all,
            MAINTENANCE_ATTRIBUTE,
            maintenance != null ? maintenance : all.get(STOPPING_ATTRIBUTE));
    return put(all, PROTECTED_ATTRIBUTE, protectedBy == null ? null : protectedBy.text);
  }

  public PSortedMap<String, String> attributes() {
    return writeTo(TreePMap.empty());
  }

  private static PSortedMap<String, String> put(
      PSortedMap<String, String> attributes, String name, @Nullable String value) {
    return value == null ? attributes.minus(name) : attributes.plus(name, value);
  }
}
