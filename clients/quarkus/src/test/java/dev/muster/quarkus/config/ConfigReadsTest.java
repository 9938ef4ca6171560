package dev.muster.quarkus.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the lookups of a running application, and the limits on observing them. */
class ConfigReadsTest {
  private final ConfigReads reads = new ConfigReads();
  private final SmallRyeConfig config =
      new SmallRyeConfigBuilder()
          .withInterceptors(reads.interceptor())
          .withDefaultValue("rates.eu", "1")
          .build();

  @BeforeEach
  void enable() {
    reads.enable();
  }

  private Set<String> outdatedAfterAdding(String key) {
    reads.update(new ValueChange(Map.of(), Map.of(key, "1")), any -> false);
    return reads.outdatedKeys();
  }

  @Test
  void twoLookupsAtDifferentPlacesAreNoRepetition() {
    config.getConfigValue("a");
    config.getConfigValue("a");
    assertEquals(Set.of("a"), outdatedAfterAdding("a"));
  }

  @Test
  void aMapThatWasReadOnceMissesANewEntry() {
    config.getValues("rates", String.class, String.class);
    assertEquals(Set.of("rates.us"), outdatedAfterAdding("rates.us"));
  }

  @Test
  void aBusyKeyIsNoLongerInspected() {
    IntStream.range(0, ConfigReads.INSPECTIONS_MAX).forEach(any -> config.getConfigValue("a"));
    config.getConfigValue("a");
    assertEquals(Set.of(), outdatedAfterAdding("a"));
  }

  @Test
  void aKeyBeyondTheLimitCountsAsKeptUntilItIsRead() {
    IntStream.range(0, ConfigReads.KEYS_MAX).forEach(i -> config.getConfigValue("k" + i));
    assertEquals(Set.of("a"), outdatedAfterAdding("a"));
    config.getConfigValue("a");
    assertEquals(Set.of(), reads.outdatedKeys());
  }
}
