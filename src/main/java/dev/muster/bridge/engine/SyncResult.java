package dev.muster.bridge.engine;

import dev.muster.bridge.engine.RemoteRegistry.Problem;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the result of one pass in one direction. */
final class SyncResult {
  final List<Problem> problems = new ArrayList<>();

  /** The number of copies that are up to date or have been written. */
  int copies;

  /** Whether the pass has left work, so that the next one should start at once. */
  boolean hasBacklog;

  /** Why a request to the other registry failed, or null if none did. */
  @Nullable String error;

  static SyncResult of(RemotePlatform.Reconciled reconciled) {
    var result = new SyncResult();
    result.problems.addAll(reconciled.problems());
    result.copies = reconciled.exported();
    result.hasBacklog = reconciled.hasBacklog();
    result.error = reconciled.error();
    return result;
  }

  /** Reports each original for which the plan found no free id. */
  void addUnplaced(String service, CopyPlan plan) {
    for (Entry original : plan.unplaced()) {
      problems.add(new Problem(service, original.id(), "Other instances have its id."));
    }
  }
}
