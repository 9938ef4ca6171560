package dev.muster.config.label;

import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ChangeFeed;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.Scope;
import java.util.concurrent.CompletableFuture;

/**
 * The feed of a stream in a namespace that is a {@link SharedLabel}, or becomes one. A label's
 * items have no events of their own, so any change tells the client to read them again.
 */
public final class LabelFeed implements ChangeFeed {
  private final ReplicatedStore store;
  private final ChangeFeed items;
  private final ChangeFeed label;
  private final String namespace;

  private LabelFeed(ReplicatedStore store, ChangeFeed items, String namespace) {
    this.store = store;
    this.items = items;
    this.label = ChangeFeed.of(store, Scope.NODE, NamespaceNodes.configs(namespace));
    this.namespace = namespace;
  }

  /** Returns the feed for any namespace, given that of its own items. */
  public static ChangeFeed of(ReplicatedStore store, ChangeFeed items, String namespace) {
    return SharedLabel.isPossibleNamespace(namespace)
        ? new LabelFeed(store, items, namespace)
        : items;
  }

  @Override
  public CompletableFuture<Changes> changes(long after) {
    CompletableFuture<Changes> next = (isLabel(store.local()) ? label : items).changes(after);
    CompletableFuture<Changes> result =
        next.thenApply(changes -> {
          State state = store.local();
          return isLabel(state) ? new Changes.Compacted(state.revision()) : changes;
        });
    var _ = result.whenComplete((changes, failure) -> next.cancel(false));
    return result;
  }

  @Override
  public boolean isCurrent(State state, long revision) {
    return (isLabel(state) ? label : items).isCurrent(state, revision);
  }

  private boolean isLabel(State state) {
    return SharedLabel.find(state, namespace) != null;
  }
}
