package dev.muster.config.check;

import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.config.history.Filling;
import dev.muster.config.item.Configs;
import dev.muster.config.write.Preconditions;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A process that polls after every transaction, and checks what it gets during one change. */
final class PollingProcess {
  /** A guarantee that a change has violated. */
  enum Fault {
    /** A response was not the whole configuration from before or after the change. */
    PARTIAL,
    /** A file is gone, and a value that came from it has changed or vanished. */
    DROPPED
  }

  private record Value(String text, String item) {}

  final ClientSpec request;
  private final EffectiveConfigs configs;
  private final boolean waitsForFilling;
  private final List<Map<String, String>> responses = new ArrayList<>();
  private Map<String, Value> before = Map.of();
  private Map<String, Value> held = Map.of();
  private long version;
  private boolean isFailing;

  /** Creates a process. Only a control is served regardless of {@link Filling}. */
  PollingProcess(ClientSpec request, EffectiveConfigs configs, boolean waitsForFilling) {
    this.request = request;
    this.configs = configs;
    this.waitsForFilling = waitsForFilling;
  }

  /** Applies the rules of an effective read. Without a namespace, the process keeps its values. */
  void poll(State state) {
    try {
      Preconditions.requireNamespace(state, "n");
      if (waitsForFilling) {
        Filling.requireFinished(state, "n");
      }
      Layers layers = configs.layers(state, request, secret -> true);
      if (waitsForFilling && layers.layers().isEmpty()) {
        Filling.requireNoEarlierVersion(state, "n", List.of(version));
      }
      Map<String, Value> values = new TreeMap<>();
      EffectiveConfig.of(layers, true)
          .properties()
          .forEach(
              (key, at) -> values.put(key, new Value(at.property().value(), at.layer().item())));
      held = values;
      version = state.revision();
      isFailing = false;
      responses.add(texts(held));
    } catch (MusterException error) {
      isFailing = true;
      if (error.code() != ErrorCode.UNKNOWN_NAMESPACE
          && error.code() != ErrorCode.NAMESPACE_NOT_FILLED) {
        responses.add(Map.of("error", error.detail()));
      }
    }
  }

  /** Returns whether the latest poll has left the process with outdated values. */
  boolean isStuck() {
    return isFailing && !held.isEmpty();
  }

  /** Returns the faults of the change that has led to a state, and awaits the next change. */
  List<Fault> endChange(State after) {
    List<Fault> faults = new ArrayList<>();
    Map<String, String> now = texts(held);
    if (!List.of(texts(before), now).containsAll(responses)) {
      faults.add(Fault.PARTIAL);
    }
    if (before.entrySet().stream()
        .filter(entry -> !entry.getValue().text.equals(now.get(entry.getKey())))
        .anyMatch(entry -> Configs.find(after, "n", entry.getValue().item) == null)) {
      faults.add(Fault.DROPPED);
    }
    before = held;
    responses.clear();
    return faults;
  }

  private static Map<String, String> texts(Map<String, Value> values) {
    Map<String, String> texts = new TreeMap<>();
    values.forEach((key, value) -> texts.put(key, value.text));
    return texts;
  }
}
