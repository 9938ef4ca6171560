package dev.muster.protocol.nacos;

import dev.muster.discovery.Instance;
import dev.muster.discovery.InstanceOverrides;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An operator's update of an instance. Its weight, {@code enabled} and metadata take precedence
 * over the values that the client registers.
 *
 * @param discards selects the keys to remove from the previous override
 * @param sets the values to add, by metadata key
 * @param healthy the health to set on the instance itself, until it next registers
 */
record OverrideEdit(Predicate<String> discards, Map<String, String> sets, @Nullable Boolean healthy)
    implements InstanceOverrides.Edit {
  private static final Set<String> TRAFFIC = Set.of(NacosInstances.WEIGHT, NacosInstances.ENABLED);

  /** Replaces the whole override. As in Nacos, the defaults are weight 1 and enabled. */
  static OverrideEdit put(Fields request) {
    Map<String, String> sets = NacosInstances.metadata(request);
    sets.put(NacosInstances.WEIGHT, NacosInstances.weight(request));
    sets.put(NacosInstances.ENABLED, NacosInstances.enabled(request));
    return new OverrideEdit(key -> true, sets, healthy(request));
  }

  /** Replaces only the parts of the override that the request has. */
  static OverrideEdit patch(Fields request) {
    Map<String, String> sets = new TreeMap<>(put(request).sets);
    if (request.text("weight").isEmpty()) {
      sets.remove(NacosInstances.WEIGHT);
    }
    if (request.text("enabled", request.text("enable")).isEmpty()) {
      sets.remove(NacosInstances.ENABLED);
    }
    boolean hasMetadata = !request.text("metadata").isEmpty();
    return new OverrideEdit(key -> hasMetadata && !TRAFFIC.contains(key), sets, healthy(request));
  }

  static OverrideEdit addMetadata(Fields request) {
    request.required("metadata");
    return new OverrideEdit(key -> false, NacosInstances.metadata(request), null);
  }

  static OverrideEdit removeMetadata(Fields request) {
    return new OverrideEdit(addMetadata(request).sets::containsKey, Map.of(), null);
  }

  static OverrideEdit health(Fields request) {
    request.required("healthy");
    return new OverrideEdit(key -> false, Map.of(), healthy(request));
  }

  @Override
  public Map<String, String> change(Map<String, String> previous) {
    Map<String, String> override = new TreeMap<>(previous);
    override.keySet().removeIf(discards);
    override.putAll(sets);
    return override;
  }

  @Override
  public Instance apply(
      Instance current, Map<String, String> previous, Map<String, String> override) {
    Instance changed = NacosInstances.replaceOverride(current, previous, override);
    return healthy == null ? changed : NacosInstances.withHealthy(changed, healthy);
  }

  /** Returns the changed fields for the audit log, without metadata values. */
  Map<String, String> auditFacts() {
    Map<String, String> facts = new TreeMap<>();
    sets.forEach(
        (key, value) -> {
          switch (key) {
            case NacosInstances.WEIGHT -> facts.put("weight", value);
            case NacosInstances.ENABLED -> facts.put("enabled", value);
            default -> facts.merge("metadata", key, (keys, next) -> keys + "," + next);
          }
        });
    if (healthy != null) {
      facts.put("healthy", healthy.toString());
    }
    return facts;
  }

  private static @Nullable Boolean healthy(Fields request) {
    return request.text("healthy").isEmpty() ? null : request.flag("healthy", true);
  }
}
