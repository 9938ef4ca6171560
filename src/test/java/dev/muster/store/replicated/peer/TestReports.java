package dev.muster.store.replicated.peer;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Node reports for tests. */
public final class TestReports {
  private TestReports() {}

  /** Returns the report of a healthy node. Its keys are null if it runs the last release. */
  public static NodeReport withKeys(@Nullable List<MasterKeyUse> keys, String... unusable) {
    return new NodeReport(
        "1", 0, true, 0, 0, 0, 0, null, null, List.of(unusable), List.of(), Map.of(), keys);
  }
}
