package dev.muster.subscription;

import dev.muster.concurrent.Scheduler;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.subscription.ClientSummary.TargetType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's service subscribers, configuration listeners and recent readers. Thread-safe and
 * non-blocking. Callbacks on the returned futures must not block.
 */
public final class SubscriptionRegistry implements AutoCloseable {
  /** Stands for a service's name in a read of a whole namespace. */
  public static final String ALL_SERVICES = "*";

  /** The timeout of a query that scans all of a node's listeners. */
  static final long SCAN_TIMEOUT_MILLIS = 2_000;

  final ListenerTable listeners;
  final ReaderTable readers;
  volatile Supplier<List<ClientIdentity>> connections = List::of;
  private final ServiceReaders serviceReaders;
  private final ReplicatedStore store;
  private final String node;
  private final ItemRevisions items;
  private final LongSupplier clockMillis;
  private final Map<Path, SubscriberTable> services = new ConcurrentHashMap<>();
  private final AtomicInteger subscriberCount = new AtomicInteger();
  private final UntrackedRequests untracked;
  private final AtomicInteger drainChecks = new AtomicInteger();
  private final AtomicBoolean startRevisionRequested = new AtomicBoolean();
  private final long startedAtMillis;
  private final Scheduler timer = new Scheduler("muster-subscribers");

  /** Separate from the timer, so that a long scan does not delay a drain. */
  private final Scheduler scanner = new Scheduler("muster-listeners");

  /** The cluster's revision at startup. Before the restart, this node sent nothing newer. */
  private volatile long startRevision = Long.MAX_VALUE;

  /** Creates the registry of the named node. The clock must be monotonic. */
  public SubscriptionRegistry(
      ReplicatedStore store, String node, ItemRevisions items, LongSupplier clockMillis) {
    this.store = store;
    this.node = node;
    this.items = items;
    this.clockMillis = clockMillis;
    this.startedAtMillis = clockMillis.getAsLong();
    this.listeners = new ListenerTable(clockMillis);
    this.readers = new ReaderTable(clockMillis, listeners::addArrival);
    this.serviceReaders = new ServiceReaders(clockMillis);
    this.untracked = new UntrackedRequests(clockMillis);
  }

  /** Starts removing expired entries. */
  public void start() {
    readStartRevision();
    everySecond(this::tick);
  }

  void everySecond(Runnable task) {
    timer.repeat(Duration.ofSeconds(1), task);
  }

  void tick() {
    readStartRevision();
    for (Path path : services.keySet()) {
      services.computeIfPresent(path, (same, table) -> table.expire() ? null : table);
    }
    listeners.expire();
    readers.expire();
    serviceReaders.expire();
  }

  private void readStartRevision() {
    if (startRevisionRequested.compareAndSet(false, true)) {
      var _ =
          store
              .linearizable()
              .thenAccept(state -> startRevision = state.revision())
              .whenComplete((done, failure) -> startRevisionRequested.set(failure == null));
    }
  }

  /**
   * Registers a request that watches a service. Call it before reading the state for the response.
   *
   * @param clientRevision the revision that the client already has, or null if it did not send one
   */
  public Subscription watchService(
      Path service,
      ClientIdentity identity,
      WatchKind kind,
      String query,
      @Nullable Long clientRevision) {
    String shortQuery = ClientIdentity.shorten(query);
    long revision = clientRevision == null ? SubscriberStatus.NONE : clientRevision;
    Subscription subscription =
        update(service, table -> table.subscribe(identity, kind, shortQuery, revision));
    if (clientRevision != null) {
      serviceReaders.removeSubscribed(identity, service.toString());
    }
    return subscription;
  }

  /** Registers a request that watches configuration. Call it before responding. */
  public Subscription watchConfig(
      ClientIdentity identity, WatchKind kind, String query, WatchTargets targets) {
    return listeners.subscribe(identity, kind, ClientIdentity.shorten(query), targets);
  }

  /** Records a read by a client that does not subscribe. The response was current at a revision. */
  public void recordRead(ClientIdentity identity, TargetType type, String path, long revision) {
    ReaderTable.Read read = readers.find(identity, new ReaderTable.Target(type, path));
    if (read != null) {
      read.markSent(revision);
    }
  }

  /**
   * Makes drains wait for a client that gets a service's instances and will not confirm them. Call
   * it before responding.
   *
   * @param service its path, which may end in {@link #ALL_SERVICES}
   * @param revision the response is not older than this
   */
  public void recordInstancesSent(
      ClientIdentity identity, String service, long revision, InstanceCaching caching) {
    serviceReaders.add(identity, service, revision, caching);
  }

  /** Like {@link #recordRead}, for a long poll. The caller must close the subscription. */
  public Subscription beginWait(ClientIdentity identity, TargetType type, String path) {
    ReaderTable.Read read = readers.find(identity, new ReaderTable.Target(type, path));
    return read == null ? Subscription.NONE : read.beginWait();
  }

  /** Sets the source of the clients that are known only by their open connections. */
  public void listConnections(Supplier<List<ClientIdentity>> source) {
    connections = source;
  }

  /** Returns this node's clients, each once. Scans all of them, so call it on a worker. */
  public Collection<ClientIdentity> clients() {
    Map<ClientIdentity, ClientIdentity> all = new HashMap<>();
    Consumer<ClientIdentity> add = identity -> all.putIfAbsent(identity.key(), identity);
    listeners.entries.forEach(entry -> add.accept(entry.identity));
    forEachSubscriber((service, status) -> add.accept(status.identity()));
    readers.clients.keySet().forEach(add);
    connections.get().forEach(add);
    return all.values();
  }

  /** Passes on the namespace and the name of each client that waits for a change on this node. */
  public void forEachWaiting(BiConsumer<String, String> action) {
    for (ListenerEntry entry : listeners.entries) {
      String client = entry.identity.client();
      if (client != null && entry.connected.get()) {
        entry.targets.namespaces().forEach(namespace -> action.accept(namespace, client));
      }
    }
    readers.clients.forEach((identity, reads) ->
        reads.forEach((target, read) -> {
          if (identity.client() != null && read.isWaiting()) {
            action.accept(WatchTargets.namespaceOf(target.path()), identity.client());
          }
        }));
  }

  /** Runs an action on a service's table, which {@link #tick} cannot remove in the meantime. */
  private <T> T update(Path service, Function<SubscriberTable, T> action) {
    List<T> result = new ArrayList<>(1);
    services.compute(
        service,
        (same, existing) -> {
          SubscriberTable table = existing == null ? newTable() : existing;
          result.add(action.apply(table));
          return table;
        });
    return result.get(0);
  }

  /** Returns a service's table, or an empty one that is not registered. */
  private SubscriberTable table(Path service) {
    SubscriberTable table = services.get(service);
    return table == null ? newTable() : table;
  }

  private SubscriberTable newTable() {
    return new SubscriberTable(untracked, subscriberCount, clockMillis);
  }

  int subscriberCount() {
    return subscriberCount.get();
  }

  /** Counts the untracked requests for configuration and for all services. */
  int untracked() {
    int perService = services.values().stream().mapToInt(table -> table.untracked.count()).sum();
    return untracked.count() + perService + listeners.untracked.count();
  }

  /** Like {@link #untracked}, but includes reads. */
  int untrackedClients() {
    return untracked() + readers.untracked.count();
  }

  void forEachSubscriber(BiConsumer<Path, SubscriberStatus> action) {
    services.forEach(
        (path, table) -> listAll(table).entries().forEach(status -> action.accept(path, status)));
  }

  SubscriptionListing<SubscriberStatus> list(Path service, int limit) {
    return listAll(table(service))
        .first(Math.min(limit, SubscriberLimits.LISTED_MAX), SubscriberStatus.OLDEST_FIRST);
  }

  private SubscriptionListing<SubscriberStatus> listAll(SubscriberTable table) {
    return table.list(entry -> true, Integer.MAX_VALUE, node);
  }

  SubscriptionListing<SubscriberStatus> lookUp(Path service, List<SubscriberStatus.Key> keys) {
    return table(service).lookUp(keys, node);
  }

  /** Confirms a revision for a client. Returns false if this node does not know the client. */
  boolean confirm(Path service, String client, long revision) {
    return table(service).confirm(client, revision);
  }

  boolean unsubscribe(Path service, String client) {
    return table(service).unsubscribe(client);
  }

  /** Checks whether a revision is committed, even if this node has not applied it yet. */
  CompletableFuture<Boolean> isCommitted(long revision) {
    return revision <= store.local().revision()
        ? CompletableFuture.completedFuture(true)
        : store.linearizable().thenApply(state -> revision <= state.revision());
  }

  /**
   * Lists the subscribers and readers that may hold data older than the check's revision, as soon
   * as all subscribers have confirmed or at the timeout. Applies that revision first, so that new
   * subscribers get nothing older.
   */
  CompletableFuture<SubscriptionListing<SubscriberStatus>> unconfirmed(
      ClusterSubscriptions.DrainCheck check, long waitMillis) {
    long now = clockMillis.getAsLong();
    // Before a restart, this node may have sent the instance to clients that it no longer knows.
    if (startRevision >= check.createdRevision()
        && now - startedAtMillis < SubscriberLimits.RETENTION_MILLIS) {
      return CompletableFuture.completedFuture(
          SubscriptionListing.ofNode(List.of(), SubscriptionListing.UNKNOWN_TOTAL, 0, 0));
    }
    if (drainChecks.incrementAndGet() > SubscriberLimits.DRAIN_CHECKS_MAX) {
      drainChecks.decrementAndGet();
      return CompletableFuture.failedFuture(
          new IllegalStateException("Too many propagation checks are in progress."));
    }
    Predicate<SubscriberEntry> isUnconfirmed = entry -> entry.mayHoldOlderThan(check.revision());
    return store
        .at(check.revision())
        .thenCompose(state -> await(check, now + waitMillis - clockMillis.getAsLong()))
        .thenApply(done ->
            table(check.service())
                .list(isUnconfirmed, SubscriberLimits.UNCONFIRMED_LISTED_MAX, node))
        .thenApply(subscribers -> serviceReaders.addUnconfirmed(subscribers, check, node))
        .whenComplete((listing, failure) -> drainChecks.decrementAndGet());
  }

  private CompletableFuture<?> await(ClusterSubscriptions.DrainCheck check, long waitMillis) {
    return waitMillis <= 0
        ? CompletableFuture.completedFuture(null)
        : update(check.service(), table -> table.await(check.revision(), waitMillis, timer));
  }

  /**
   * Runs a scan on the scanner thread once this node has reached the requesting node's revision. A
   * lagging node would otherwise report outdated clients as current.
   */
  <T> CompletableFuture<T> scan(long minRevision, Function<RevisionView, T> scan) {
    long receivedAtMillis = clockMillis.getAsLong();
    return store
        .at(minRevision)
        .thenApplyAsync(
            state -> {
              long now = clockMillis.getAsLong();
              if (now - receivedAtMillis >= SCAN_TIMEOUT_MILLIS) {
                throw new IllegalStateException("The request timed out before it was processed.");
              }
              return scan.apply(new RevisionView(state, items, now, node));
            },
            scanner);
  }

  CompletableFuture<Void> removeMoved(List<String> clients) {
    return CompletableFuture.runAsync(
        () -> {
          Set<String> names = new HashSet<>(clients);
          listeners.removeMoved(names);
          readers.markMoved(names);
        },
        scanner);
  }

  @Override
  public void close() {
    timer.shutdownNow();
    scanner.shutdownNow();
  }
}
