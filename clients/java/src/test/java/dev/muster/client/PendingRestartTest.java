package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.client.EffectiveConfig.Layer;
import dev.muster.client.EffectiveConfig.Property;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PendingRestartTest {
  private final PendingRestart pending = new PendingRestart();
  private @Nullable EffectiveConfig accepted;

  /** Accepts the items "shared" and, overriding it, "own". Returns those that need a restart. */
  private List<String> accept(Map<String, String> shared, Map<String, String> own, String... keys) {
    Layer low = new Layer("shared", shared.hashCode(), false, false);
    Layer high = new Layer("own", own.hashCode(), false, false);
    Map<String, Property> properties = new HashMap<>();
    shared.forEach((key, value) -> properties.put(key, new Property(value, low)));
    own.forEach((key, value) -> properties.put(key, new Property(value, high)));
    EffectiveConfig config = new EffectiveConfig(List.of(low, high), properties, false);
    pending.update(accepted, config, Set.of(keys));
    accepted = config;
    return config.layers().stream().filter(pending::affects).map(Layer::item).toList();
  }

  @Test
  void onlyTheItemThatChangedTheKeyNeedsARestartUntilTheValueReturns() {
    assertEquals(List.of(), accept(Map.of("pool", "1"), Map.of("text", "a")));
    assertEquals(List.of("shared"), accept(Map.of("pool", "2"), Map.of("text", "b"), "pool"));
    assertEquals(List.of("shared"), accept(Map.of("pool", "2"), Map.of("text", "c"), "pool"));
    assertEquals(List.of(), accept(Map.of("pool", "1"), Map.of("text", "c")));
  }

  @Test
  void removingAnOverrideIsAChangeOfTheItemThatHadIt() {
    accept(Map.of("pool", "1"), Map.of("pool", "2"));
    assertEquals(List.of("own"), accept(Map.of("pool", "1"), Map.of(), "pool"));
  }

  @Test
  void aChangeThroughAReferenceBelongsToTheChangedItem() {
    accept(Map.of("url", "db://${host}"), Map.of("host", "a"));
    assertEquals(List.of("own"), accept(Map.of("url", "db://${host}"), Map.of("host", "b"), "url"));
  }
}
