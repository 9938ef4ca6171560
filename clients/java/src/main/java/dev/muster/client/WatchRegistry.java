package dev.muster.client;

import dev.muster.client.internal.cache.DiskCache;
import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.concurrent.Mailbox;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads and watches resources for a client. Watches of the same resource share its state.
 * Configuration items share batch polls, and every other resource has a {@link SinglePoll}.
 * Thread-safe.
 */
final class WatchRegistry {
  final UsedServices services;
  private final Muster.ClientContext context;
  private final Map<String, WatchedResource> byPath = new HashMap<>();
  private final Map<WatchedResource, SinglePoll> singlePolls = new HashMap<>();
  private final Set<EffectiveWatcher> effective = new HashSet<>();
  private final BatchPollPool batchPolls;
  private final EmptyCluster emptyCluster;
  private final OutageLog outages = new OutageLog();
  private boolean closed;

  WatchRegistry(Muster.ClientContext context) {
    this.context = context;
    this.services = new UsedServices(context);
    this.emptyCluster =
        new EmptyCluster(context.calls(), context.namespace(), context.operationTimeoutMillis());
    this.batchPolls =
        new BatchPollPool(
            new BatchPoll.Options(
                context.namespace(),
                context.calls(),
                context.polls(),
                context.timer(),
                context.random(),
                context.io(),
                context.pollWaitSeconds()));
  }

  /** Reads a resource, and falls back to the last known version if no server responds. */
  ResourceView read(Resource resource) {
    DiskCache cache = context.cache();
    ResourceSnapshot cached = cache == null ? null : cache.readMetadata(resource.path());
    if (cached != null) {
      context.calls().cluster().observe(cached.cluster(), cached.asOf());
    }
    boolean isOneRoundEnough =
        resource.isUsableOffline(cached)
            || resource.isUsableOffline(watchedSnapshot(resource.path()));
    Call call = Call.get(resource.path());
    long timeoutMillis = context.operationTimeoutMillis();
    LongSupplier leftMillis = context.timer().countdown(timeoutMillis);
    try {
      ApiResponse response =
          Futures.join(
              isOneRoundEnough
                  ? context.calls().tryEachServer(call, timeoutMillis)
                  : context.calls().callWithRetries(call, timeoutMillis));
      boolean hasNoNamespace = Resource.isUnknownNamespace(response);
      ResourceSnapshot snapshot =
          hasNoNamespace
              ? ResourceSnapshot.absent(response.cluster(), response.revision())
              : Futures.join(snapshot(resource, response, leftMillis));
      // Reads the cached content only if it is from another cluster.
      ResourceSnapshot known =
          cached == null || cached.cluster().equals(snapshot.cluster())
              ? watchedSnapshot(resource.path())
              : lastKnown(resource);
      if (known != null && Futures.join(emptyCluster.keeps(resource, known, snapshot))) {
        return new ResourceView(known, true);
      }
      if (hasNoNamespace) {
        throw MusterException.from(response, MusterException.Outcome.NOT_DONE);
      }
      if (cache != null) {
        cache.write(resource.path(), snapshot);
      }
      WatchedResource watched = find(resource.path());
      if (watched != null) {
        watched.updateFromRead(snapshot);
      }
      return new ResourceView(snapshot, response.isCutOff());
    } catch (MusterException failure) {
      if (!isOutage(failure)) {
        throw failure;
      }
      ResourceSnapshot known = lastKnown(resource);
      if (known == null || !resource.isUsableOffline(known)) {
        throw failure;
      }
      return new ResourceView(known, true);
    }
  }

  private synchronized @Nullable WatchedResource find(String path) {
    return byPath.get(path);
  }

  private @Nullable ResourceSnapshot watchedSnapshot(String path) {
    WatchedResource watched = find(path);
    ResourceView view = watched == null ? null : watched.view();
    return view == null ? null : view.snapshot();
  }

  private @Nullable ResourceSnapshot lastKnown(Resource resource) {
    DiskCache cache = context.cache();
    ResourceSnapshot inMemory = watchedSnapshot(resource.path());
    ResourceSnapshot cached = cache == null ? null : cache.read(resource.path());
    return inMemory == null || (cached != null && cached.isNewerThan(inMemory)) ? cached : inMemory;
  }

  /** Returns whether the servers were unavailable, as opposed to rejecting the request. */
  private static boolean isOutage(MusterException failure) {
    return !failure.code().equals(MusterException.INTERRUPTED)
        && !failure.code().equals(MusterException.CLOSED)
        && !failure.code().equals(MusterException.INVALID_TOKEN)
        && (failure.status() == 0
            || failure.status() >= 500
            || failure.status() == 429
            || failure.code().equals(MusterException.INVALID_ANSWER));
  }

  /** Performs a linearizable read, which never falls back to the cache. */
  ResourceSnapshot readLinearizable(Resource resource, LongSupplier leftMillis) {
    ResourceSnapshot snapshot =
        Futures.join(
            context
                .calls()
                .callWithRetries(Call.linearizableGet(resource.path()), leftMillis.getAsLong())
                .thenCompose(response -> snapshot(resource, response, leftMillis)));
    WatchedResource watched = find(resource.path());
    if (watched != null) {
      watched.updateFromRead(snapshot);
    }
    return snapshot;
  }

  private static CompletableFuture<ResourceSnapshot> snapshot(
      Resource resource, ApiResponse response, LongSupplier leftMillis) {
    if (response.status() == 200) {
      return resource.reader().read(response, leftMillis);
    }
    return resource.isAbsent(response)
        ? CompletableFuture.completedFuture(
            ResourceSnapshot.absent(response.cluster(), response.revision()))
        : CompletableFuture.failedFuture(
            MusterException.from(response, MusterException.Outcome.NOT_DONE));
  }

  /** Watches a resource until the subscription is closed. */
  Subscription subscribe(Resource resource, Mailbox.Receiver<ResourceView> receiver) {
    return subscribeShared(resource, receiver).subscription();
  }

  /** A subscription and the shared state that it watches. */
  record Handle(WatchedResource watched, Subscription subscription) {}

  /** Watches a resource and also returns its shared state, for reads from memory. */
  Handle subscribeShared(Resource resource, Mailbox.Receiver<ResourceView> receiver) {
    WatchedResource watched;
    Mailbox<ResourceView> mailbox;
    boolean isNew;
    synchronized (this) {
      WatchedResource known = byPath.get(resource.path());
      isNew = known == null;
      if (isNew) { // The map is empty after close, so this also rejects a closed client.
        checkCanAdd();
      }
      watched =
          known != null
              ? known
              : new WatchedResource(
                  resource, context.cache(), context.timer(), context.io(), outages, emptyCluster);
      byPath.put(resource.path(), watched);
      mailbox = context.mailbox(watched::view, receiver);
      watched.add(mailbox);
    }
    if (isNew) {
      start(watched);
    } else {
      mailbox.signal();
    }
    return new Handle(
        watched,
        new Subscription() {
          @Override
          public Optional<MusterException> failure() {
            return watched.failure();
          }

          @Override
          public void close() {
            unsubscribe(resource.path(), watched, mailbox);
          }
        });
  }

  private void checkCanAdd() {
    if (closed) {
      throw new IllegalStateException("this client is closed");
    }
    if (byPath.size() + effective.size() >= Limits.FOLLOWED_MAX) {
      throw new MusterException(
          MusterException.LIMIT_EXCEEDED,
          "A client can watch at most " + Limits.FOLLOWED_MAX + " resources");
    }
  }

  EffectiveWatch watchEffective(
      EffectiveQuery query, ConfigApplier listener, ConfigReports reports) {
    EffectiveWatcher watcher =
        new EffectiveWatcher(context, reports, emptyCluster, query, listener, this::remove);
    synchronized (this) {
      checkCanAdd();
      effective.add(watcher);
    }
    watcher.start();
    return watcher;
  }

  private synchronized void remove(EffectiveWatch watch) {
    effective.remove(watch);
  }

  private void start(WatchedResource watched) {
    ResourceSnapshot cached = watched.start();
    if (cached != null) {
      context.calls().cluster().observe(cached.cluster(), cached.asOf());
    }
    if (watched.resource().isItem()) {
      batchPolls.add(watched);
      return;
    }
    SinglePoll poll = new SinglePoll(watched, context);
    synchronized (this) {
      if (watched.isClosed()) { // It was closed concurrently.
        return;
      }
      singlePolls.put(watched, poll);
    }
    poll.poll();
  }

  /** Stops polling a resource that has been removed from the registry. */
  private void stop(WatchedResource watched) {
    watched.close();
    SinglePoll poll;
    synchronized (this) {
      poll = singlePolls.remove(watched);
    }
    if (poll != null) {
      poll.close();
    }
    batchPolls.remove(watched);
  }

  private void unsubscribe(String path, WatchedResource watched, Mailbox<ResourceView> mailbox) {
    mailbox.close();
    synchronized (this) {
      if (!watched.remove(mailbox) || !byPath.remove(path, watched)) {
        return;
      }
    }
    stop(watched);
  }

  ServiceWatch watch(String service, Selection selection, ServiceListener listener) {
    Resource resource = services.instances(service, selection);
    Handle handle =
        subscribeShared(
            resource,
            (before, latest) -> {
              ServiceInstances instances = ServiceInstances.of(service, latest);
              if (before == null || !before.snapshot().isSameVersion(latest.snapshot())) {
                listener.changed(instances);
              } else if (before.stale() != latest.stale()) {
                listener.staleness(instances);
              }
            });
    return new ServiceWatch() {
      private @Nullable ResourceView decodedView;
      private ServiceInstances instances = new ServiceInstances(service, List.of(), 0, true);

      @Override
      public synchronized ServiceInstances instances() {
        ResourceView view = handle.watched().view();
        if (view != null && view != decodedView) {
          instances = ServiceInstances.of(service, view);
          decodedView = view;
        }
        return instances;
      }

      @Override
      public Optional<MusterException> failure() {
        return handle.subscription().failure();
      }

      @Override
      public void close() {
        handle.subscription().close();
      }
    };
  }

  LeaderWatch leaderOf(String election, LeaderListener listener) {
    Handle handle =
        subscribeShared(
            Resource.election(context.namespace(), election),
            (before, latest) -> {
              Optional<Leader> leader = Leader.of(latest.snapshot());
              if (before == null || !leader.equals(Leader.of(before.snapshot()))) {
                listener.changed(leader);
              }
              if (before == null ? latest.stale() : before.stale() != latest.stale()) {
                listener.staleness(latest.stale());
              }
            });
    return new LeaderWatch() {
      @Override
      public Optional<Leader> leader() {
        ResourceView view = handle.watched().view();
        return view == null ? Optional.empty() : Leader.of(view.snapshot());
      }

      @Override
      public boolean isStale() {
        ResourceView view = handle.watched().view();
        return view == null || view.stale();
      }

      @Override
      public Optional<MusterException> failure() {
        return handle.subscription().failure();
      }

      @Override
      public void close() {
        handle.subscription().close();
      }
    };
  }

  void close() {
    List<WatchedResource> all;
    List<EffectiveWatcher> watches;
    synchronized (this) {
      closed = true;
      all = List.copyOf(byPath.values());
      watches = List.copyOf(effective);
      byPath.clear();
    }
    watches.forEach(EffectiveWatch::close);
    batchPolls.close();
    all.forEach(this::stop);
    if (context.cache() != null) {
      // A version is cached after its listener returns. The listener may be the caller, so wait
      // briefly.
      CompletableFuture.allOf(
              watches.stream().map(EffectiveWatcher::whenIdle).toArray(CompletableFuture<?>[]::new))
          .completeOnTimeout(null, 1, TimeUnit.SECONDS)
          .join();
    }
  }
}
