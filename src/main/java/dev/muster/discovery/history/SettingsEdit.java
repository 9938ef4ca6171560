package dev.muster.discovery.history;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.instance.StoredJson;
import dev.muster.store.core.Bytes;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A change of a service's settings. Both components are JSON objects with only those of the stored
 * fields that have changed. A field that one of them lacks has its default there.
 */
public record SettingsEdit(String before, String after) {
  private static final String WEIGHTS = "weights";
  private static final StoredJson<ObjectNode> JSON = new StoredJson<>(ObjectNode.class);

  /** Returns the difference of two settings, or null if it is too large to keep. */
  static @Nullable SettingsEdit between(ServiceSettings old, ServiceSettings current) {
    ObjectNode from = JSON.read(old.encode());
    ObjectNode to = JSON.read(current.encode());
    List<String> same = names(from).filter(name -> from.path(name).equals(to.path(name))).toList();
    var edit = new SettingsEdit(from.remove(same).toString(), to.remove(same).toString());
    return edit.before.length() + edit.after.length() > HistoryLimits.EDIT_CHARS_MAX ? null : edit;
  }

  /** Returns the names of the changed fields, in their stored order. */
  public List<String> fields() {
    return Stream.concat(names(JSON.read(before)), names(JSON.read(after))).distinct().toList();
  }

  public boolean changesWeights() {
    return fields().contains(WEIGHTS);
  }

  /** Returns whether the changed fields of these settings are as this edit has left them. */
  public boolean isResultIn(ServiceSettings current) {
    return JSON.read(current.encode()).retain(fields()).equals(JSON.read(after));
  }

  /** Returns the settings with the changed fields as they were before. */
  public ServiceSettings revert(ServiceSettings current) {
    ObjectNode stored = JSON.read(current.encode()).remove(fields());
    return ServiceSettings.decode(JSON.toBytes(stored.setAll(JSON.read(before))));
  }

  public String describeBefore() {
    return describe(before);
  }

  public String describeAfter() {
    return describe(after);
  }

  /** Returns roughly the size of the stored JSON, in which each quote is escaped. */
  int estimateBytes() {
    return 32 + (before.length() + after.length()) * 5 / 4;
  }

  private String describe(String json) {
    ObjectNode values = JSON.read(json);
    return fields().stream()
        .map(name -> {
          String value =
              name.equals(WEIGHTS)
                  ? ServiceSettings.decode(Bytes.utf8(json)).describeWeights()
                  : values.path(name).toString();
          return name + ": " + (value.isEmpty() ? "default" : value);
        })
        .collect(Collectors.joining(", "));
  }

  private static Stream<String> names(ObjectNode object) {
    return object.propertyStream().map(Map.Entry::getKey);
  }
}
