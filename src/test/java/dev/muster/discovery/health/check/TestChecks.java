package dev.muster.discovery.health.check;

import java.util.Collections;

/** Check definitions for tests. */
public final class TestChecks {
  private TestChecks() {}

  /** Returns a GET check that accepts any 2xx status. */
  public static CheckSpec.Http httpGet(CheckSettings settings, String path) {
    return new CheckSpec.Http(
        settings, path, "GET", Collections.emptySortedMap(), StatusRanges.SUCCESS, null, null);
  }

  public static CheckSettings withTiming(
      CheckSettings base, long intervalMillis, long timeoutMillis) {
    return new CheckSettings(
        base.id(),
        base.port(),
        intervalMillis,
        timeoutMillis,
        base.healthyThreshold(),
        base.unhealthyThreshold(),
        base.initial(),
        base.secondOpinion());
  }

  public static CheckSettings withThresholds(CheckSettings base, int healthy, int unhealthy) {
    return new CheckSettings(
        base.id(),
        base.port(),
        base.intervalMillis(),
        base.timeoutMillis(),
        healthy,
        unhealthy,
        base.initial(),
        base.secondOpinion());
  }
}
