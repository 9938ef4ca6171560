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
}
