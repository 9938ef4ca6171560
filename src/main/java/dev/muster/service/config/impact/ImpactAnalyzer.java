package dev.muster.service.config.impact;

import dev.muster.access.permission.Verb;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.Preview;
import dev.muster.service.Call;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.concurrent.Semaphore;

/** Finds the applications that a plan affects. Only a few analyses run at once, to bound memory. */
@Singleton
public class ImpactAnalyzer {
  private final EffectiveConfigs configs;
  private final Semaphore permits = new Semaphore(Heap.PUBLISH_CHECKS, true);

  ImpactAnalyzer(EffectiveConfigs configs) {
    this.configs = configs;
  }

  /**
   * Returns the impact of edits, as far as the caller may read it. Blocks, so call it on a worker.
   *
   * @param state the state before the edits
   * @param edits valid changes to distinct items, without those that change nothing
   */
  public Impact of(Call call, State state, String namespace, List<Preview.Edit> edits) {
    if (edits.isEmpty()) {
      return Impact.NONE;
    }
    permits.acquireUninterruptibly();
    try {
      return new ImpactSearch(
              state,
              namespace,
              configs.changePreview(state, namespace, edits),
              address -> call.isAllowed(Verb.READ, address))
          .run();
    } finally {
      permits.release();
    }
  }
}
