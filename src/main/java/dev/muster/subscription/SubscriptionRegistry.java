package dev.muster.subscription;

import dev.muster.concurrent.Scheduler;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.subscription.ClientSummary.TargetType;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records the requests of this node's clients in its table, and answers the queries about them.
 * Thread-safe and non-blocking. Callbacks on the returned futures must not block.
 */
public final class SubscriptionRegistry implements AutoCloseable {
  /** Stands for a service's name in a read of a whole namespace. */
  public static final String ALL_SERVICES = "*";

  /** The timeout of a query that scans all of a node's listeners. */
  static final long SCAN_TIMEOUT_MILLIS = 2_000;

  /** How often a waiting drain looks at the one subscriber that holds it up. */
  private static final long DRAIN_POLL_MILLIS = 10;

  final ClientTable table;
  volatile Supplier<List<ClientIdentity>> connections = List::of;
  private final ReplicatedStore store;
  private final String node;
  private final ItemRevisions items;
  private final LongSupplier clockMillis;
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
    this.table = new ClientTable(clockMillis);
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
    table.sweep();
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
    var key =
        new ClientWatch.Key(
            Role.SUBSCRIBER, TargetType.SERVICE, service.toString(), kind, shortQuery, null);
    long revision = clientRevision == null ? SubscriberStatus.NONE : clientRevision;
    return table.open(identity, client -> Subscriber.subscribe(client, identity, key, revision));
  }

  /**
   * Registers a request that watches configuration. Call it before responding. A repeated poll is
   * cheapest if it has the same {@link WatchTargets#sharedPaths} as the previous one.
   */
  public Subscription watchConfig(
      ClientIdentity identity, WatchKind kind, String query, WatchTargets targets) {
    String shortQuery = ClientIdentity.shorten(query);
    return table.open(
        identity, client -> Listener.listen(client, identity, kind, shortQuery, targets));
  }

  /** Records a read by a client that does not subscribe. The response was current at a revision. */
  public void recordRead(ClientIdentity identity, TargetType type, String path, long revision) {
    Subscription read = read(identity, Role.READER, type, path, WatchKind.READ);
    read.markSent(revision);
    read.close();
  }

  /** Makes a client a consumer of a service. It is not listed, and no drain waits for it. */
  public void recordLookup(ClientIdentity identity, String service) {
    read(identity, Role.LOOKUP, TargetType.SERVICE, service, WatchKind.READ).close();
  }

  private Subscription read(
      ClientIdentity identity, Role role, TargetType type, String path, WatchKind kind) {
    var key = new ClientWatch.Key(role, type, path, WatchKind.READ, "", identity);
    return table.open(identity, client -> Reader.read(client, identity, key, kind));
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
    table
        .open(identity, client -> InstanceCache.add(client, identity, service, revision, caching))
        .close();
  }

  /** Like {@link #recordRead}, for a long poll. The caller must close the subscription. */
  public Subscription beginWait(ClientIdentity identity, TargetType type, String path) {
    return read(identity, Role.READER, type, path, WatchKind.POLL);
  }

  /** Returns a named client's object, or null if it is anonymous or has no watch on this node. */
  public @Nullable Client client(ClientIdentity identity) {
    String name = identity.client();
    return name == null ? null : table.named(name);
  }

  /** Sets the source of the clients that are known only by their open connections. */
  public void listConnections(Supplier<List<ClientIdentity>> source) {
    connections = source;
  }

  /** Returns this node's clients, each once. Scans all of them, so call it on a worker. */
  public Collection<ClientIdentity> clients() {
    Map<ClientIdentity, ClientIdentity> all = new HashMap<>();
    Consumer<ClientIdentity> add = identity -> all.putIfAbsent(identity.key(), identity);
    table.states(Role.LISTED, any -> true).forEach(watch -> add.accept(watch.identity()));
    connections.get().forEach(add);
    return all.values();
  }

  /** Passes on the namespace and the name of each client that waits for a change on this node. */
  public void forEachWaiting(BiConsumer<String, String> action) {
    for (WatchState watch :
        table.states(List.of(Role.LISTENER, Role.READER), ClientWatch::isOpen)) {
      String client = watch.identity().client();
      if (client != null) {
        watch.targets().namespaces().forEach(namespace -> action.accept(namespace, client));
      }
    }
  }

  SubscriptionListing<SubscriberStatus> list(Path service, int limit) {
    List<SubscriberStatus> all =
        statuses(Role.SUBSCRIBER, service.toString(), any -> true).toList();
    return SubscriptionListing.ofNode(all, all.size(), 0, untrackedSubscribers(service))
        .first(Math.min(limit, SubscriberLimits.LISTED_MAX), SubscriberStatus.OLDEST_FIRST);
  }

  /** Returns the status of each of these subscriptions that exists on this node. */
  SubscriptionListing<SubscriberStatus> lookUp(Path service, List<SubscriberStatus.Key> keys) {
    Set<SubscriberStatus.Key> wanted = new HashSet<>(keys);
    List<SubscriberStatus> found =
        statuses(Role.SUBSCRIBER, service.toString(), any -> true)
            .filter(status -> wanted.contains(status.key()))
            .toList();
    return SubscriptionListing.ofNode(found, found.size(), 0, 0);
  }

  /** Confirms a revision for all of a client's queries. Returns false if the client is unknown. */
  boolean confirm(Path service, String client, long revision) {
    return forEachSubscriber(
        service,
        client,
        subscriber -> {
          subscriber.confirmed = Math.max(subscriber.confirmed, revision);
          subscriber.touch();
        });
  }

  /** Stops waiting for a client until its next request. Returns false if it is unknown. */
  boolean unsubscribe(Path service, String client) {
    return forEachSubscriber(service, client, Subscriber::leave);
  }

  /** Acts on a client's subscriptions to a service, and returns false if it has none. */
  private boolean forEachSubscriber(Path service, String name, Consumer<Subscriber> action) {
    Client client = table.named(name);
    if (client == null) {
      return false;
    }
    synchronized (client) {
      List<ClientWatch> found =
          client.watches(
              watch -> watch instanceof Subscriber && watch.key.path().equals(service.toString()));
      found.forEach(watch -> action.accept((Subscriber) watch));
      return !found.isEmpty();
    }
  }

  private Stream<SubscriberStatus> statuses(
      Role role, String service, Predicate<ClientWatch> filter) {
    return table.of(role, service).states(filter).stream().map(watch -> watch.status(0, node));
  }

  private int untrackedSubscribers(Path service) {
    return table.of(Role.SUBSCRIBER, service.toString()).untracked()
        + table.all(Role.SUBSCRIBER).untracked();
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
    return store
        .at(check.revision())
        .thenCompose(state -> await(check, now + waitMillis - clockMillis.getAsLong()))
        .thenApply(done -> listUnconfirmed(check.service(), check.revision()))
        .whenComplete((listing, failure) -> drainChecks.decrementAndGet());
  }

  /** Waits for the present subscribers. That only tells when to list them, and the list decides. */
  private CompletableFuture<?> await(ClusterSubscriptions.DrainCheck check, long waitMillis) {
    if (waitMillis <= 0) {
      return CompletableFuture.completedFuture(null);
    }
    var done = new CompletableFuture<Boolean>();
    Set<ClientWatch> subscribers = table.of(Role.SUBSCRIBER, check.service().toString()).watches;
    awaitEach(new ArrayDeque<>(subscribers), check.revision(), done);
    return done.completeOnTimeout(false, waitMillis, TimeUnit.MILLISECONDS)
        .thenRunAsync(() -> {}, timer);
  }

  /** Passes each confirmed subscriber once, so that a client's request never works for a drain. */
  private void awaitEach(
      Queue<ClientWatch> waiting, long revision, CompletableFuture<Boolean> done) {
    for (; !waiting.isEmpty() && !done.isDone(); waiting.remove()) {
      synchronized (waiting.element().client) {
        if (waiting.element().mayHoldOlderThan(revision)) {
          Runnable again = () -> awaitEach(waiting, revision, done);
          var _ = timer.schedule(again, DRAIN_POLL_MILLIS, TimeUnit.MILLISECONDS);
          return;
        }
      }
    }
    done.complete(true);
  }

  private SubscriptionListing<SubscriberStatus> listUnconfirmed(Path service, long revision) {
    Predicate<ClientWatch> isUnconfirmed = watch -> watch.mayHoldOlderThan(revision);
    // Caches are read first, so that a client is not missed while a subscription replaces its
    // cache.
    List<SubscriberStatus> caches =
        Stream.of(service.toString(), service.parent() + "/" + ALL_SERVICES)
            .flatMap(path -> statuses(Role.CACHE, path, isUnconfirmed))
            .toList();
    List<SubscriberStatus> all =
        Stream.concat(statuses(Role.SUBSCRIBER, service.toString(), isUnconfirmed), caches.stream())
            .toList();
    int untracked = untrackedSubscribers(service) + table.all(Role.CACHE).untracked();
    List<SubscriberStatus> listed =
        all.stream()
            .limit(SubscriberLimits.UNCONFIRMED_LISTED_MAX)
            .sorted(SubscriberStatus.BY_CLIENT)
            .toList();
    return SubscriptionListing.ofNode(listed, all.size(), 0, untracked);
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
              if (clockMillis.getAsLong() - receivedAtMillis >= SCAN_TIMEOUT_MILLIS) {
                throw new IllegalStateException("The request timed out before it was processed.");
              }
              return scan.apply(new RevisionView(state, items, node));
            },
            scanner);
  }

  CompletableFuture<Void> markMoved(List<String> clients) {
    return CompletableFuture.runAsync(() -> table.markMoved(new HashSet<>(clients)), scanner);
  }

  @Override
  public void close() {
    timer.shutdownNow();
    scanner.shutdownNow();
  }
}
