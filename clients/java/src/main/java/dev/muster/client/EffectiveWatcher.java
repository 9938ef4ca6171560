package dev.muster.client;

import dev.muster.client.EffectiveConfig.Layer;
import dev.muster.client.EffectivePoll.State;
import dev.muster.client.EffectivePoll.Version;
import dev.muster.client.internal.cache.DiskCache;
import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.concurrent.Mailbox;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Offers each version of an effective configuration to a listener, caches the accepted ones and
 * reports the outcome per layer. The mailbox serializes access to the mutable fields.
 */
final class EffectiveWatcher implements EffectiveWatch {
  private static final Logger LOG = System.getLogger(EffectiveWatcher.class.getName());
  private static final int INVALID_QUERY = 400;
  private static final int FORBIDDEN = 403;
  private static final int UNMERGEABLE = 422;

  /** The suffix of the cache key for the version that the listener rejected last. */
  private static final String REJECTED = "#rejected";

  /** The suffix for an accepted version that the application has not yet started with. */
  private static final String UNTRIED = "#untried";

  private final Muster.ClientContext context;
  private final ConfigReports reports;
  private final String path;
  private final ConfigApplier listener;
  private final Consumer<EffectiveWatch> onClose;
  private final Mailbox<State> mailbox;
  private final EffectivePoll poll;
  private final CompletableFuture<@Nullable Void> ready = new CompletableFuture<>();
  private final PendingRestart pendingRestart = new PendingRestart();
  private final FailureCauses causes = new FailureCauses();
  private @Nullable EffectiveConfig accepted;

  /** The cluster that the revisions of the accepted version belong to. */
  private String acceptedCluster = "";

  private boolean isClosed;

  /** Why the listener is being offered the cache. The poll may recover before it asks. */
  private volatile @Nullable MusterException fallbackCause;

  /** The reports by item, and the cache write by "", that wait for the application's start. */
  private final Map<String, Runnable> deferred = new LinkedHashMap<>();

  /** Guarded by {@link #deferred}. */
  private boolean isStarted;

  EffectiveWatcher(
      Muster.ClientContext context,
      ConfigReports reports,
      EmptyCluster emptyCluster,
      EffectiveQuery query,
      ConfigApplier listener,
      Consumer<EffectiveWatch> onClose) {
    this.context = context;
    this.reports = reports;
    this.path = query.path(context.namespace(), context.labels());
    this.listener = listener;
    this.onClose = onClose;
    this.mailbox = context.mailbox(this::state, this::receive);
    this.poll = new EffectivePoll(context, emptyCluster, query, mailbox::signal);
  }

  void start() {
    var unusedStart = listener.started().thenRun(this::runDeferred);
    ResourceSnapshot cached = readCache();
    if (cached != null) {
      context.calls().cluster().observe(cached.cluster(), cached.asOf());
      var unused = context.timer().after(Limits.FIRST_ANSWER_MILLIS_MAX, poll::markOverdue);
    }
    poll.start(cached);
  }

  private @Nullable State state() {
    return poll.state();
  }

  private void receive(@Nullable State previous, State latest) {
    Version version = latest.version();
    MusterException failure = latest.failure();
    MusterException earlier = previous == null ? null : previous.failure();
    if (version != null && (previous == null || version != previous.version())) {
      deliver(version);
    } else if (earlier != null
        && failure == null
        && version != null
        && version.config().equals(accepted)) {
      report(version, null); // Supersedes a report about a canary that did not load.
    }
    if (failure != null) {
      if (causes.add(failure)) {
        LOG.log(Level.WARNING, "Cannot load " + path + ", retrying: " + failure.getMessage());
      }
      recover(failure);
    } else if (causes.clear()) {
      LOG.log(Level.INFO, "Resumed watching " + path);
    }
  }

  private void deliver(Version version) {
    if (accepted == null
        && !listener.startsOnCanary()
        && version.config().layers().stream().anyMatch(Layer::isCanary)) {
      // Apply the stable version first, so the listener validates the canary as an update.
      fetchStable().ifPresent(this::apply);
    }
    boolean triedCache =
        !ready.isDone() && listener.startsOnCanary() && wasRejected(version) && offerCached();
    String rejection = apply(version);
    // If the cached version failed too, the next start tries the latest one again.
    record(REJECTED, rejection == null || (triedCache && accepted == null) ? null : version);
    if (accepted == null && !ready.isDone() && !triedCache && !offerCached()) {
      // If the application starts although its listener has rejected this version, an offline start
      // needs it too.
      onceStarted("", () -> writeCache(version));
    }
    report(version, rejection);
    if (accepted == null) {
      reports.awaitSent(); // The application may be about to exit.
    }
    ready.complete(null);
  }

  private void recover(MusterException failure) {
    // Either error may come from a canary alone, in which case the stable version still loads.
    if (failure.status() == FORBIDDEN || failure.status() == UNMERGEABLE) {
      Version stable = ready.isDone() ? null : fetchStable().orElse(null);
      if (stable != null) {
        apply(stable);
        ready.complete(null);
      }
      // The server reports that canary as failed for this client, so resend our reports later.
      acceptedLayers().forEach(layer -> reports.invalidate(layer.item()));
    }
    if (failure.status() == UNMERGEABLE) {
      ready.completeExceptionally(failure);
    } else if (!ready.isDone() && fallBackOnCache(failure)) {
      ready.complete(null);
    } else if (failure.status() == INVALID_QUERY) {
      ready.completeExceptionally(failure);
    }
  }

  /** Returns whether the cache had a version to offer in place of the one that failed to load. */
  private boolean fallBackOnCache(MusterException failure) {
    fallbackCause = failure;
    boolean wasOffered = offerUntried() || offerCached();
    fallbackCause = null;
    return wasOffered;
  }

  /**
   * Offers a version and caches it if accepted. Returns the reason for a rejection.
   *
   * <p>If the listener validates a version by starting with it, one that waits for a restart is
   * cached beside the last one that has run.
   */
  private @Nullable String apply(Version version) {
    String rejection = offer(version.config(), version.raw().cluster());
    if (rejection == null && !listener.startsOnCanary()) {
      onceStarted("", () -> writeCache(version));
    } else if (rejection == null) {
      boolean isUntried = pendingRestart.hasUntriedKeys();
      record(isUntried ? UNTRIED : "", version);
      if (!isUntried) {
        record(UNTRIED, null);
      }
    }
    return rejection;
  }

  /**
   * Offers the cached version that waited for a restart, and returns whether it was accepted. It
   * gets only this one attempt.
   */
  private boolean offerUntried() {
    DiskCache cache = context.cache();
    ResourceSnapshot untried = cache == null ? null : cache.read(path + UNTRIED);
    if (cache == null || untried == null) {
      return false;
    }
    cache.delete(path + UNTRIED);
    if (offer(EffectiveConfig.decode(untried.content(), true), untried.cluster()) != null) {
      return false;
    }
    cache.writeWatched(path, untried);
    return true;
  }

  private @Nullable String offer(EffectiveConfig config, String cluster) {
    try {
      pendingRestart.update(accepted, config, listener.apply(config));
      accepted = config;
      acceptedCluster = cluster;
      return null;
    } catch (ConfigRejectedException e) {
      LOG.log(Level.ERROR, "Rejected configuration " + config.layers() + ": " + e.getMessage());
      return String.valueOf(e.getMessage());
    } catch (RuntimeException | Error e) {
      LOG.log(Level.ERROR, "The listener failed on configuration " + config.layers(), e);
      // The message could disclose a secret to the readers of another layer's reports.
      return e.getClass().getName();
    }
  }

  /** Returns whether the cache had a version to offer. */
  private boolean offerCached() {
    ResourceSnapshot cached = readCache();
    if (cached != null) {
      offer(EffectiveConfig.decode(cached.content(), true), cached.cluster());
    }
    return cached != null;
  }

  private List<Layer> acceptedLayers() {
    return accepted == null ? List.of() : accepted.layers();
  }

  private void report(Version version, @Nullable String rejection) {
    EffectiveConfig config = version.config();
    String cluster = version.raw().cluster();
    // In another cluster, a layer with the same name and revision may have other content.
    List<Layer> running = version.raw().isForeignTo(acceptedCluster) ? List.of() : acceptedLayers();
    // If only a deletion was rejected, no layer is new. The strongest stable one carries the
    // report.
    Layer carrier =
        running.size() > config.layers().size() && running.containsAll(config.layers())
            ? config.layers().stream()
                .filter(layer -> !layer.isCanary())
                .reduce((weaker, stronger) -> stronger)
                .orElse(null)
            : null;
    for (Layer layer : config.layers()) {
      boolean isBlamed =
          !running.contains(layer) || (carrier != null && carrier.item().equals(layer.item()));
      String failure = isBlamed ? rejection : null;
      boolean needsRestart = failure == null && pendingRestart.affects(layer);
      Runnable report =
          () ->
              reports.report(this, cluster, layer.item(), layer.revision(), failure, needsRestart);
      if (failure == null) {
        onceStarted(layer.item(), report);
      } else {
        onceStarted(layer.item(), () -> {}); // Drops the report on an earlier revision.
        report.run(); // The application may never start.
      }
    }
  }

  /** Runs a step now or, unless one with the same key replaces it, when the application starts. */
  private void onceStarted(String key, Runnable step) {
    synchronized (deferred) {
      if (isStarted) {
        step.run();
      } else {
        deferred.put(key, step);
      }
    }
  }

  private void runDeferred() {
    synchronized (deferred) {
      isStarted = true;
      deferred.values().forEach(Runnable::run);
      deferred.clear();
    }
  }

  private Optional<Version> fetchStable() {
    return fetch(path + "&rollouts=false").flatMap(EffectiveWatcher::decode);
  }

  private static Optional<Version> decode(ApiResponse response) {
    try {
      return response.status() == 200
          ? Optional.of(Version.of(response, response.body()))
          : Optional.empty();
    } catch (MusterException e) {
      return Optional.empty();
    }
  }

  /** Returns empty if no server responds. */
  private Optional<ApiResponse> fetch(String resource) {
    return context
        .calls()
        .tryEachServer(Call.get(resource), context.operationTimeoutMillis())
        .handle((response, failure) -> Optional.ofNullable(response))
        .join();
  }

  private @Nullable ResourceSnapshot readCache() {
    DiskCache cache = context.cache();
    return cache == null ? null : cache.read(path);
  }

  /** Returns whether an earlier process that shares the cache rejected this version last. */
  private boolean wasRejected(Version version) {
    DiskCache cache = context.cache();
    ResourceSnapshot rejected = cache == null ? null : cache.read(path + REJECTED);
    return rejected != null
        && EffectiveConfig.decode(rejected.content(), false).equals(version.config());
  }

  /**
   * Caches a version under a suffix, or removes that entry. Only a listener that starts on whatever
   * it is offered first needs these entries. Once the watch is closed nothing is recorded, because
   * the listener of a stopping application may fail on any version.
   */
  private synchronized void record(String suffix, @Nullable Version version) {
    DiskCache cache = context.cache();
    if (cache == null || isClosed || !listener.startsOnCanary()) {
      return;
    }
    if (version == null) {
      cache.delete(path + suffix);
    } else {
      cache.writeWatched(path + suffix, version.raw());
    }
  }

  private void writeCache(Version version) {
    DiskCache cache = context.cache();
    if (cache != null) {
      cache.writeWatched(path, version.raw());
    }
  }

  @Override
  public CompletableFuture<@Nullable Void> ready() {
    return ready.copy();
  }

  @Override
  public Optional<MusterException> failure() {
    return Optional.ofNullable(state())
        .map(State::failure)
        .or(() -> Optional.ofNullable(fallbackCause));
  }

  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
    }
    mailbox.close();
    poll.close();
    reports.forgetRestarts(this);
    onClose.accept(this);
    ready.completeExceptionally(new MusterException(MusterException.CLOSED, "The watch is closed"));
  }
}
