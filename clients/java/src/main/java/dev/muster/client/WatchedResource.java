package dev.muster.client;

import dev.muster.client.internal.cache.DiskCache;
import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.concurrent.Mailbox;
import dev.muster.client.internal.concurrent.Timer;
import dev.muster.client.internal.transport.ApiResponse;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Holds the latest version of a watched resource and notifies its listeners. A poll updates it, and
 * it never returns to an older revision of the same cluster. During an outage it keeps the version
 * and marks it stale, or falls back to the disk cache if it has none. Holds no thread; thread-safe.
 */
final class WatchedResource {
  private final Resource resource;
  private final @Nullable DiskCache cache;
  private final Timer timer;
  private final Executor executor;
  private final OutageLog outages;
  private final EmptyCluster emptyCluster;
  private final Set<Mailbox<ResourceView>> mailboxes = new LinkedHashSet<>();
  private final FailureCauses causes = new FailureCauses();
  private @Nullable ResourceView view;

  /** Whether the version came from a poll, so that the next poll can wait for a change to it. */
  private boolean canWait;

  private Timer.@Nullable Task fallbackTask;
  private @Nullable ResourceSnapshot cached;
  private @Nullable MusterException failure;
  private boolean closed;
  private Delivery delivery = new Delivery(CompletableFuture.completedFuture(null), 0);

  /**
   * Creates the state without starting a poll.
   *
   * @param executor signals the mailboxes, because a direct listener executor would otherwise block
   *     the poll
   */
  WatchedResource(
      Resource resource,
      @Nullable DiskCache cache,
      Timer timer,
      Executor executor,
      OutageLog outages,
      EmptyCluster emptyCluster) {
    this.resource = resource;
    this.cache = cache;
    this.timer = timer;
    this.executor = executor;
    this.outages = outages;
    this.emptyCluster = emptyCluster;
  }

  /**
   * The position from which the next poll continues.
   *
   * @param etag the revision that last modified the resource, 0 if it does not exist, or {@link
   *     #UNKNOWN_ETAG} if no poll has returned it. A cached revision is not used, because it may
   *     come from another cluster
   * @param asOf the store revision that it was read at, or -1 if unknown
   * @param isCurrent whether the server may wait for a change; a stale version must be confirmed
   *     immediately
   * @param delivery the delivery of this version to the listeners
   */
  record Cursor(long etag, long asOf, boolean isCurrent, Delivery delivery) {
    static final long UNKNOWN_ETAG = -1;
  }

  /**
   * The delivery of one version to the listeners.
   *
   * @param done completes when all listeners have returned or failed
   * @param sinceMillis when the delivery began, on the client's timer
   */
  record Delivery(CompletableFuture<@Nullable Void> done, long sinceMillis) {}

  /** Returns the position for a poll of a cluster. A version from another one counts as none. */
  synchronized Cursor cursor(String cluster) {
    ResourceView latest = view;
    if (latest == null || !latest.snapshot().cluster().equals(cluster)) {
      return new Cursor(Cursor.UNKNOWN_ETAG, -1, false, delivery);
    }
    ResourceSnapshot snapshot = latest.snapshot();
    return canWait
        ? new Cursor(snapshot.modified(), snapshot.asOf(), !latest.stale(), delivery)
        : new Cursor(Cursor.UNKNOWN_ETAG, snapshot.asOf(), false, delivery);
  }

  Resource resource() {
    return resource;
  }

  /** Returns the latest version, or null until a server or the cache provides one. */
  synchronized @Nullable ResourceView view() {
    return view;
  }

  /** Returns the failure of the last poll, if any. */
  synchronized Optional<MusterException> failure() {
    return Optional.ofNullable(failure);
  }

  /** Subscribes a mailbox to future changes. The caller signals it for the current version. */
  synchronized void add(Mailbox<ResourceView> mailbox) {
    mailboxes.add(mailbox);
  }

  /** Unsubscribes a mailbox and returns whether it was the last. */
  synchronized boolean remove(Mailbox<ResourceView> mailbox) {
    mailboxes.remove(mailbox);
    return mailboxes.isEmpty();
  }

  synchronized void close() {
    closed = true;
    setFailure(null);
    mailboxes.clear();
    if (fallbackTask != null) {
      fallbackTask.cancel();
    }
  }

  synchronized boolean isClosed() {
    return closed;
  }

  /**
   * Loads the cached version as a fallback.
   *
   * @return that version, whose revision is the minimum for later reads, or null if there is none
   */
  @Nullable ResourceSnapshot start() {
    ResourceSnapshot found = cache == null ? null : cache.read(resource.path());
    if (found == null) {
      return null;
    }
    synchronized (this) {
      cached = found;
      if (!closed) {
        fallbackTask = timer.after(Limits.FIRST_ANSWER_MILLIS_MAX, this::onFirstResponseTimeout);
      }
    }
    return found;
  }

  /**
   * Applies a poll's result.
   *
   * @param mayWait whether the next poll can wait for a change
   * @param cutOff why the version is stale although a server has sent it, or null if it is not
   * @return whether to poll again immediately, because the version changed or the poll was outdated
   */
  boolean update(ResourceSnapshot snapshot, boolean mayWait, @Nullable MusterException cutOff) {
    if (emptyCluster.keeps(resource, known(), snapshot).getNow(true)) {
      markFailed(EmptyCluster.failure(resource.path()));
      return false;
    }
    return update(snapshot, mayWait, cutOff, snapshot.modified());
  }

  private synchronized @Nullable ResourceSnapshot known() {
    return view == null ? cached : view.snapshot();
  }

  /**
   * Applies a poll's result whose ETag may have advanced without a visible change.
   *
   * @param unchangedEtag listeners are not notified if the current version has this ETag
   */
  private boolean update(
      ResourceSnapshot snapshot,
      boolean mayWait,
      @Nullable MusterException cutOff,
      long unchangedEtag) {
    if (cache != null) {
      cache.writeWatched(resource.path(), snapshot);
    }
    boolean changed;
    boolean startsWaiting;
    @Nullable Delivery started;
    synchronized (this) {
      ResourceView before = view;
      if (closed || (before != null && before.snapshot().isNewerThan(snapshot))) {
        return true; // A concurrent read returned a newer version.
      }
      boolean isStale = cutOff != null;
      changed =
          before == null
              || before.snapshot().modified() != unchangedEtag
              || !before.snapshot().cluster().equals(snapshot.cluster())
              || before.stale() != isStale;
      startsWaiting = mayWait && !canWait;
      canWait = mayWait;
      view = new ResourceView(snapshot, isStale);
      if (cutOff != null && causes.add(cutOff)) {
        outages.warn(resource.path() + " may be outdated: " + cutOff.getMessage(), cutOff);
      }
      setFailure(cutOff);
      discardFallback();
      started = changed ? startDelivery() : null;
    }
    if (started != null) {
      deliver(started);
    }
    return changed || startsWaiting;
  }

  /**
   * Applies a "not modified" result. Returns the same as {@link #update}.
   *
   * @param sentEtag the ETag that the poll sent
   * @param etag the current ETag, which is newer if a change did not affect this view
   * @param response the response, for its store revision and its server
   * @throws MusterException {@link MusterException#INVALID_ANSWER} if the client lacks that version
   */
  boolean confirmUnchanged(long sentEtag, long etag, ApiResponse response) {
    long revision = response.revision();
    ResourceView latest;
    synchronized (this) {
      latest = view;
      if (closed || (latest != null && !latest.snapshot().cluster().equals(response.cluster()))) {
        return true;
      }
    }
    if (latest != null && latest.snapshot().modified() == sentEtag && sentEtag <= etag) {
      return update(
          latest.snapshot().asOf(revision).withModified(etag),
          true,
          MusterException.ifCutOff(response),
          sentEtag);
    }
    if (latest != null && revision < latest.snapshot().asOf()) {
      return true;
    }
    throw new MusterException(
        MusterException.INVALID_ANSWER,
        resource.path() + ": the server returned 304 for a version that this client does not have");
  }

  /**
   * Applies the result of a direct read, so that listeners never get an older version later. Only a
   * poll moves the listeners to another cluster.
   */
  void updateFromRead(ResourceSnapshot snapshot) {
    Delivery started;
    synchronized (this) {
      ResourceView before = view;
      ResourceSnapshot known = known();
      if (closed
          || (known != null && known.isForeignTo(snapshot.cluster()))
          || (before != null && !snapshot.isNewerThan(before.snapshot()))) {
        return;
      }
      discardFallback();
      // Only polls change staleness. Otherwise it would flap while reads succeed and polls fail.
      view = new ResourceView(snapshot, before != null && before.stale());
      started = startDelivery();
    }
    deliver(started);
  }

  private void discardFallback() {
    cached = null;
    if (fallbackTask != null) {
      fallbackTask.cancel();
      fallbackTask = null;
    }
  }

  private void onFirstResponseTimeout() {
    synchronized (this) {
      if (!closed && view == null) {
        serveCached("no server responded within " + Limits.FIRST_ANSWER_MILLIS_MAX + " ms");
      }
    }
    var unused = signal();
  }

  private void serveCached(String reason) {
    ResourceSnapshot found = cached;
    if (found != null) {
      outages.warn(
          resource.path()
              + " is served from the cache, as of revision "
              + found.asOf()
              + ": "
              + reason);
      discardFallback();
      view = new ResourceView(found, true);
    }
  }

  /** Records that no server responded or the poll was rejected, and marks the version stale. */
  void markFailed(MusterException latest) {
    synchronized (this) {
      if (closed) {
        return;
      }
      ResourceView before = view;
      boolean isNewCause = causes.add(latest);
      if (before != null && !before.stale()) {
        outages.warn(
            resource.path()
                + " cannot be watched; keeping revision "
                + before.snapshot().asOf()
                + ": "
                + latest.getMessage(),
            latest);
        view = new ResourceView(before.snapshot(), true);
      } else if (before == null && cached != null) {
        serveCached(String.valueOf(latest.getMessage()));
      } else if (isNewCause) {
        outages.warn(
            resource.path() + " cannot be watched, retrying: " + latest.getMessage(), latest);
      }
      setFailure(latest);
    }
    var unused = signal();
  }

  private void setFailure(@Nullable MusterException latest) {
    if (failure == null && latest != null) {
      outages.onFailure();
    } else if (failure != null && latest == null) {
      outages.onRecovery(resource.path());
      causes.clear();
    }
    failure = latest;
  }

  /** Records an unusable response without marking the version stale. Warns if it is a repeat. */
  synchronized void recordUnusableResponse(MusterException latest) {
    if (!closed) {
      if (failure != null && causes.add(latest)) {
        outages.warn(
            resource.path() + " cannot be watched, retrying: " + latest.getMessage(), latest);
      }
      setFailure(latest);
    }
  }

  /**
   * Starts a delivery. Call it under the lock that sets the view, so that no poll confirms a
   * version before the listeners have received it.
   */
  private Delivery startDelivery() {
    delivery = new Delivery(new CompletableFuture<>(), timer.nowMillis());
    return delivery;
  }

  private void deliver(Delivery started) {
    var unused = signal().whenComplete((ignored, error) -> started.done.complete(null));
  }

  /** Signals the current listeners. The result completes when all have returned or failed. */
  private CompletableFuture<@Nullable Void> signal() {
    List<Mailbox<ResourceView>> current;
    synchronized (this) {
      current = List.copyOf(mailboxes);
    }
    CompletableFuture<?>[] all =
        current.stream()
            .map(mailbox ->
                CompletableFuture.runAsync(mailbox::signal, executor)
                    .thenCompose(signalled -> mailbox.whenIdle()))
            .toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(all);
  }
}
