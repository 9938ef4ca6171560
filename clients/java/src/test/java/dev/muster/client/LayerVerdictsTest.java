package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.client.EffectiveConfig.Layer;
import dev.muster.client.EffectiveConfig.Property;
import dev.muster.client.internal.agent.Verdict;
import dev.muster.client.internal.framework.FrameworkApplier.Unused;
import dev.muster.client.internal.framework.SimilarKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LayerVerdictsTest {
  private final LayerVerdicts verdicts = new LayerVerdicts();
  private boolean isCanary;

  /** Accepts the items "shared" and, overriding it, "own". Returns those that need a restart. */
  private List<String> accept(Map<String, String> shared, Map<String, String> own, String... keys) {
    Layer low = new Layer("shared", shared.hashCode(), false, false);
    Layer high = new Layer("own", own.hashCode(), isCanary, false);
    Map<String, Property> properties = new HashMap<>();
    shared.forEach((key, value) -> properties.put(key, new Property(value, low)));
    own.forEach((key, value) -> properties.put(key, new Property(value, high)));
    EffectiveConfig config = new EffectiveConfig(List.of(low, high), properties, false);
    verdicts.update(config, LayerVerdicts.unresolved(config, Set.of(keys)), false);
    return config.layers().stream()
        .filter(layer -> verdicts.of(layer).needsRestart())
        .map(Layer::item)
        .toList();
  }

  @Test
  void aCanaryIsComparedWithThePublishedContent() {
    accept(Map.of(), Map.of("pool", "1"));
    accept(Map.of(), Map.of("pool", "2"), "pool");
    isCanary = true;
    assertEquals(List.of(), accept(Map.of(), Map.of("pool", "2", "text", "a"), "pool"));
    assertEquals(List.of("own"), accept(Map.of(), Map.of("pool", "3"), "pool"));
    assertEquals(List.of("own"), accept(Map.of(), Map.of("pool", "3", "text", "a"), "pool"));
    isCanary = false;
    assertEquals(List.of("own"), accept(Map.of(), Map.of("pool", "2"), "pool"));
  }

  @Test
  void aDeletedItemIsReportedOnARemainingOne() {
    accept(Map.of(), Map.of("pool", "1"));
    Layer shared = new Layer("shared", 0, false, false);
    EffectiveConfig rest = new EffectiveConfig(List.of(shared), Map.of(), false);
    verdicts.update(rest, LayerVerdicts.unresolved(rest, Set.of("pool")), false);
    assertEquals(List.of("pool"), verdicts.of(shared).restartKeys());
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

  /** Accepts an item of which the application reads nothing, and returns the reported keys. */
  private List<String> unread(Map<String, String> values) {
    Layer layer = new Layer("own", values.hashCode(), isCanary, false);
    Map<String, Property> properties = new HashMap<>();
    values.forEach((key, value) -> properties.put(key, new Property(value, layer)));
    var unused =
        new Unused(Map.of(), Set.of(), Set.of(), SimilarKeys.suggest(values.keySet(), Set.of()));
    verdicts.update(new EffectiveConfig(List.of(layer), properties, false), unused, false);
    return verdicts.of(layer).unreadKeys().stream().map(Verdict.UnreadKey::key).toList();
  }

  @Test
  void anUnreadKeyIsReportedFromItsChangeOnButNotWithAnotherCanary() {
    assertEquals(List.of(), unread(Map.of("a", "1")));
    assertEquals(List.of("b"), unread(Map.of("a", "1", "b", "1")));
    isCanary = true;
    assertEquals(List.of("c"), unread(Map.of("a", "1", "b", "1", "c", "1")));
    isCanary = false;
    assertEquals(List.of("c", "b"), unread(Map.of("a", "1", "b", "1", "c", "1")));
  }
}
