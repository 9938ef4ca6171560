package dev.muster.protocol.nacos;

import dev.muster.compat.nacos.NacosFields;
import dev.muster.compat.nacos.NacosInstances;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.registration.InstanceOverrides;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An operator's update of an instance. Its weight, {@code enabled} and metadata take precedence
 * over the values that the client registers.
 *
 * @param removedKeys selects the keys to remove from the previous override
 * @param addedValues the values to add, by metadata key
 * @param healthy the health to set on the instance itself, until it next registers
 */
record OverrideEdit(
    Predicate<String> removedKeys, Map<String, String> addedValues, @Nullable Boolean healthy)
    implements InstanceOverrides.Edit {
  private static final Set<String> TRAFFIC_KEYS =
      Set.of(NacosInstances.WEIGHT, NacosInstances.ENABLED);

  /** Replaces the whole override. As in Nacos, the defaults are weight 1 and enabled. */
  static OverrideEdit put(NacosFields request) {
    Map<String, String> addedValues = NacosInstances.metadata(request);
    addedValues.put(NacosInstances.WEIGHT, NacosInstances.weight(request));
    addedValues.put(NacosInstances.ENABLED, NacosInstances.enabled(request));
    return new OverrideEdit(key -> true, addedValues, healthy(request));
  }

  /** Replaces only the parts of the override that the request has. */
  static OverrideEdit patch(NacosFields request) {
    Map<String, String> addedValues = new TreeMap<>(put(request).addedValues);
    if (request.text("weight").isEmpty()) {
      addedValues.remove(NacosInstances.WEIGHT);
    }
    if (request.text("enabled", request.text("enable")).isEmpty()) {
      addedValues.remove(NacosInstances.ENABLED);
    }
    boolean hasMetadata = !request.text("metadata").isEmpty();
    return new OverrideEdit(
        key -> hasMetadata && !TRAFFIC_KEYS.contains(key), addedValues, healthy(request));
  }

  static OverrideEdit addMetadata(NacosFields request) {
    request.required("metadata");
    return new OverrideEdit(key -> false, NacosInstances.metadata(request), null);
  }

  static OverrideEdit removeMetadata(NacosFields request) {
    return new OverrideEdit(addMetadata(request).addedValues::containsKey, Map.of(), null);
  }

  static OverrideEdit health(NacosFields request) {
    request.required("healthy");
    return new OverrideEdit(key -> false, Map.of(), healthy(request));
  }

  @Override
  public Map<String, String> change(Map<String, String> previous) {
    Map<String, String> override = new TreeMap<>(previous);
    override.keySet().removeIf(removedKeys);
    override.putAll(addedValues);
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
    addedValues.forEach((key, value) -> {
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

  private static @Nullable Boolean healthy(NacosFields request) {
    return request.text("healthy").isEmpty() ? null : request.flag("healthy", true);
  }
}
