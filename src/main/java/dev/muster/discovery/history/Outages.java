package dev.muster.discovery.history;

import dev.muster.discovery.history.ServiceRecord.Condition;
import dev.muster.discovery.instance.DiscoveryErrors;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Attempt;
import dev.muster.store.replicated.write.RetryLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Lets an operator say that a service's crashed instances are gone for good. */
public final class Outages {
  private Outages() {}

  /**
   * Stops expecting the instances that have been removed, and listing the service for their sake.
   * The leader then ends a degradation, unless registered instances still cause it.
   *
   * @return a revision at which nothing is missing. Nothing is written if that was so already.
   */
  public static CompletableFuture<Long> dismiss(ReplicatedStore store, Path service, String actor) {
    return DiscoveryErrors.retryLoop(service.name())
        .runOnLatest(store, state -> attempt(store, state, service, actor));
  }

  private static CompletableFuture<Attempt<Long>> attempt(
      ReplicatedStore store, State state, Path service, String actor) {
    Node node = ServiceRecord.findNode(state, service);
    Condition was = Condition.of(node);
    if (was.lostMillis() == null && !was.hasMissing()) {
      return CompletableFuture.completedFuture(Attempt.done(state.revision()));
    }
    ServiceRecord stored = ServiceRecord.of(state, service);
    var timeline = new Timeline(stored.entries(), stored.samples());
    timeline.add(HistoryEntry.ofService(store.clock().millis(), HistoryEntry.DISMISSED, "", actor));
    var size = new ExpectedSize(List.of(), stored.size().replacementsAfter());
    var record = new ServiceRecord(stored.revision(), size, timeline.entries, timeline.samples);
    return RetryLoop.commit(
        store,
        DiscoveryErrors.CONFLICTS,
        List.of(Guard.asRead(ServiceRecord.pathOf(service), node)),
        record.store(service, new Condition(null, was.degraded(), false), was));
  }
}
