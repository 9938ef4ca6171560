package dev.muster.discovery.instance;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.muster.discovery.instance.InstanceStatus.Component;
import dev.muster.discovery.instance.InstanceStatus.HealthChange;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;

/** The JSON in the attributes that hold an instance's status. */
final class StatusJson {
  static final StoredJson<SortedMap<String, Component>> COMPONENTS =
      new StoredJson<>(new TypeReference<SortedMap<String, Component>>() {});
  static final StoredJson<List<HealthChange>> HISTORY =
      new StoredJson<>(new TypeReference<List<HealthChange>>() {});

  // These replace entries that are not JSON objects.
  private static final Component UNREADABLE_COMPONENT = new Component(Health.CRITICAL, 0, "");
  private static final HealthChange UNREADABLE_CHANGE =
      new HealthChange(0, Health.CRITICAL, "", "");

  private StatusJson() {}

  static SortedMap<String, Component> readComponents(String json) {
    SortedMap<String, Component> components = COMPONENTS.read(json);
    components.replaceAll((name, each) -> Objects.requireNonNullElse(each, UNREADABLE_COMPONENT));
    return components;
  }

  static List<HealthChange> readHistory(String json) {
    return HISTORY.read(json).stream()
        .map(each -> Objects.requireNonNullElse(each, UNREADABLE_CHANGE))
        .toList();
  }
}
