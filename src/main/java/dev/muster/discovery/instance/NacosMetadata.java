package dev.muster.discovery.instance;

import dev.muster.discovery.DiscoveryLimits;
import java.util.Optional;

/**
 * The metadata entries that store what Nacos's instances have and Muster's lack: two flags and a
 * fractional weight. A flag is stored only while it is false, and the instance's weight is then 0.
 */
public final class NacosMetadata {
  /** The start of every key. */
  public static final String PREFIX = "nacos.";

  public static final String ENABLED = PREFIX + "enabled";
  public static final String HEALTHY = PREFIX + "healthy";
  public static final String WEIGHT = PREFIX + "weight";

  private NacosMetadata() {}

  public static boolean isEnabled(Instance instance) {
    return !"false".equals(instance.metadata().get(ENABLED));
  }

  public static boolean isHealthy(Instance instance) {
    return !"false".equals(instance.metadata().get(HEALTHY));
  }

  /**
   * Returns the weight as a Nacos client has set it, whatever the flags say. If another protocol
   * has changed the rounded weight since, that one applies.
   */
  public static double exactWeight(Instance instance) {
    return Optional.ofNullable(instance.metadata().get(WEIGHT))
        .flatMap(NacosMetadata::parseWeight)
        .filter(exact ->
            !isEnabled(instance) || !isHealthy(instance) || roundUp(exact) == instance.weight())
        .orElse((double) instance.weight());
  }

  /** Returns empty unless the text is a number within the range of weights. */
  public static Optional<Double> parseWeight(String text) {
    try {
      return Optional.of(Double.valueOf(text))
          .filter(weight -> weight >= 0 && weight <= DiscoveryLimits.WEIGHT_MAX);
    } catch (NumberFormatException malformed) {
      return Optional.empty();
    }
  }

  /** Keeps a small weight above 0, so that it still gets traffic. */
  public static int roundUp(double weight) {
    return (int) Math.ceil(weight);
  }
}
