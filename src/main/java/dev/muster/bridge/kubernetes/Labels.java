package dev.muster.bridge.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.discovery.instance.Instance;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The labels of a Kubernetes object. */
record Labels(SortedMap<String, String> entries) {
  static final Labels NONE = new Labels(Collections.emptySortedMap());

  static Labels read(JsonNode object) {
    SortedMap<String, String> entries = new TreeMap<>();
    object.at("/metadata/labels").forEachEntry((name, value) -> entries.put(name, value.asText()));
    return new Labels(entries);
  }

  Labels overriddenBy(Labels other) {
    SortedMap<String, String> merged = new TreeMap<>(entries);
    merged.putAll(other.entries);
    return new Labels(merged);
  }

  /** Returns the version in the label that service meshes use, or else in Kubernetes's own. */
  @Nullable String version() {
    String version =
        entries.getOrDefault("version", entries.getOrDefault("app.kubernetes.io/version", ""));
    return Instance.isVersion(version) ? version : null;
  }

  long heapBytes() {
    return entries.entrySet().stream()
        .mapToLong(label -> 128L + label.getKey().length() + label.getValue().length())
        .sum();
  }
}
