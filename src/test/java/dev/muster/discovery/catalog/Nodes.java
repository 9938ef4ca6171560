package dev.muster.discovery.catalog;

import dev.muster.store.core.Node;

/** Applies the rule of traffic to an instance's node, in tests without weight rules. */
public final class Nodes {
  private Nodes() {}

  public static boolean getsTraffic(Node instance) {
    return !TrafficStatus.of(ServiceSettings.DEFAULT, "any", instance).isOut();
  }

  public static boolean isDrained(Node instance) {
    return TrafficStatus.of(ServiceSettings.DEFAULT, "any", instance).isDrained();
  }
}
