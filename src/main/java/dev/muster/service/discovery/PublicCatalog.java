package dev.muster.service.discovery;

import dev.muster.service.watch.BlockingQueries;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Reads this node's catalog without authorization, rate limits or audit. It is only for DNS, which
 * has no credentials. Other adapters use {@link CatalogService}.
 */
public final class PublicCatalog {
  private final ReplicatedStore store;
  private final BlockingQueries queries;

  public PublicCatalog(ReplicatedStore store, BlockingQueries queries) {
    this.queries = queries;
    this.store = store;
  }

  /**
   * Completes when this node has applied every acknowledged write, or has an earlier state and no
   * leader to catch up with. Otherwise it fails.
   */
  public CompletableFuture<Void> catchUp() {
    if (store.hasState() && store.status().lacksQuorum()) {
      return CompletableFuture.completedFuture(null);
    }
    return store
        .linearizable()
        .thenAccept(state -> {})
        .exceptionallyCompose(
            failure ->
                store.hasState() && store.status().leader() == null
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(failure));
  }

  public Snapshot snapshot() {
    return new Snapshot(store.local());
  }

  /** Reads the newest catalog on a worker. See {@link BlockingQueries#buildShared}. */
  public <T> Uni<T> buildShared(Object key, Function<Snapshot, T> build) {
    return queries.buildShared(key, state -> build.apply(new Snapshot(state)));
  }

  /** The catalog at one revision. Names are sorted. */
  public static final class Snapshot {
    private final State state;

    private Snapshot(State state) {
      this.state = state;
    }

    public long revision() {
      return state.revision();
    }

    public Set<String> namespaces() {
      return children(NamespaceNodes.ALL);
    }

    public Set<String> services(String namespace) {
      return children(NamespaceNodes.services(namespace));
    }

    public ServiceView service(String namespace, String name) {
      return new ServiceView(
          state,
          namespace,
          name,
          state.tree().find(NamespaceNodes.services(namespace).child(name)));
    }

    public List<ServiceView> servicesIgnoringCase(String namespace, String text) {
      return ServiceView.ignoringCase(state, namespace, text);
    }

    private Set<String> children(Path path) {
      Node node = state.tree().find(path);
      return node == null ? Set.of() : node.children().keySet();
    }
  }
}
