package dev.muster.service.discovery;

import dev.muster.discovery.history.ServiceRecord;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.subscription.ClientIdentity;
import dev.muster.subscription.InstanceCaching;
import dev.muster.subscription.SubscriptionRegistry;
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
  /** Resolvers hide the clients, and a datagram's source proves nothing, so all count as one. */
  private static final ClientIdentity DNS_CLIENTS =
      new ClientIdentity("dns-clients", "", "", "dns");

  private final ReplicatedStore store;
  private final SubscriptionRegistry readers;
  private final BlockingQueries queries;

  public PublicCatalog(
      ReplicatedStore store, BlockingQueries queries, SubscriptionRegistry readers) {
    this.readers = readers;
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
        .exceptionallyCompose(failure ->
            store.hasState() && store.status().leader() == null
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(failure));
  }

  public Snapshot snapshot() {
    return new Snapshot(store.local(), readers);
  }

  /** Reads the newest catalog on a worker. See {@link BlockingQueries#buildShared}. */
  public <T> Uni<T> buildShared(Object key, Function<Snapshot, T> build) {
    return queries.buildShared(key, state -> build.apply(new Snapshot(state, readers)));
  }

  /** The catalog at one revision. Names are sorted. */
  public static final class Snapshot {
    private final State state;
    private final SubscriptionRegistry readers;

    private Snapshot(State state, SubscriptionRegistry readers) {
      this.state = state;
      this.readers = readers;
    }

    /** Makes drains wait until an answer with a service's instances has left the caches. */
    public void markAnswered(ServiceView service, int ttlSeconds) {
      readers.recordInstancesSent(
          DNS_CLIENTS,
          InstanceKey.SERVICES + "/" + service.namespace() + "/" + service.name(),
          revision(),
          InstanceCaching.afterTtl(ttlSeconds));
    }

    /**
     * Notes a question for a service that does not exist. If the service has crashed, the question
     * shows that its outage has callers. Other names are not recorded, because anyone can send
     * them.
     */
    public void markMissed(String namespace, String text) {
      for (String name : CaseInsensitiveNames.find(ServiceRecord.folder(state, namespace), text)) {
        Path service = NamespaceNodes.services(namespace).child(name);
        if (ServiceRecord.conditionOf(state, service).lostMillis() != null) {
          readers.recordLookup(DNS_CLIENTS, service.toString());
        }
      }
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
      return state.tree().children(path).keySet();
    }
  }
}
