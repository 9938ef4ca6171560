package dev.muster.bridge.engine;

import dev.muster.bridge.engine.RemoteRegistry.Problem;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What one pass has achieved in one direction. */
final class SyncResult {
  final List<Problem> problems = new ArrayList<>();
  int copies;

  /** Whether the pass has left work for the next one, which then starts at once. */
  boolean hasBacklog;

  /** Why the other registry does not accept writes, if so. */
  @Nullable String error;

  void addUnplaced(String service, CopyPlan plan) {
    for (Entry original : plan.unplaced()) {
      problems.add(new Problem(service, original.id(), "Other instances have its id."));
    }
  }
}
