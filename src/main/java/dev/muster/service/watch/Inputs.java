package dev.muster.service.watch;

import dev.muster.store.replicated.ReplicatedStore;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a result depends on. Equal inputs watch the same things, so their callers wait together. */
public interface Inputs {
  /** Makes a trigger fire at the first change after a revision. */
  void watch(ReplicatedStore store, Trigger trigger, long afterRevision);

  /**
   * All inputs of a query.
   *
   * @param existingDepth the depth of the nearest ancestor of the point's path that exists, or of
   *     that path itself
   */
  record All(WatchPoint point, int existingDepth, List<WatchPoint> others, @Nullable Inputs further)
      implements Inputs {
    @Override
    public void watch(ReplicatedStore store, Trigger trigger, long afterRevision) {
      if (!point.isNone()) {
        trigger.on(store, point, afterRevision);
      }
      others.forEach(each -> trigger.on(store, each, afterRevision));
      if (further != null) {
        further.watch(store, trigger, afterRevision);
      }
      // An absent node gets no event when its namespace is deleted, so watch its nearest ancestor.
      if (existingDepth < point.path().depth()) {
        trigger.on(store, WatchPoint.node(point.path().ancestor(existingDepth)), afterRevision);
      }
    }
  }
}
