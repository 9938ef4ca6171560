package dev.muster.client;

import dev.muster.client.CachedVersions.Slot;
import dev.muster.client.EffectiveConfig.Layer;
import dev.muster.client.EffectivePoll.State;
import dev.muster.client.EffectivePoll.Version;
import dev.muster.client.internal.Log;
import dev.muster.client.internal.agent.Verdict;
import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.concurrent.Mailbox;
import dev.muster.client.internal.framework.FrameworkApplier;
import dev.muster.client.internal.framework.FrameworkApplier.Phase;
import dev.muster.client.internal.framework.FrameworkApplier.Unused;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Offers each version of an effective configuration to a listener, caches the accepted ones and
 * reports the outcome per layer. The mailbox serializes access to the mutable fields.
 */
final class EffectiveWatcher implements EffectiveWatch {
  private static final Logger LOG = new Log(EffectiveWatcher.class);
  private static final int INVALID_QUERY = 400;
  private static final int FORBIDDEN = 403;
  private static final int UNMERGEABLE = 422;

  /** The keys in {@link #deferred} that are not items. No item's name starts with a slash. */
  private static final String CACHE_STEP = "/cache";

  private static final String START_STEP = "/start";
  private static final String SKIP_STEP = "/skip";

  private final Muster.ClientContext context;
  private final ConfigReports reports;
  private final String app;
  private final String path;
  private final ConfigApplier listener;
  private final Consumer<EffectiveWatch> onClose;
  private final Mailbox<State> mailbox;
  private final EffectivePoll poll;
  private final CompletableFuture<@Nullable Void> ready = new CompletableFuture<>();
  private final LayerVerdicts verdicts = new LayerVerdicts();
  private final SecretKeys secretKeys = new SecretKeys();
  private final CachedVersions cache;
  private final Phase phase;
  private final CompletableFuture<?> started;

  /** Whether the application can fail to start with a version that the listener has accepted. */
  private final boolean mayFailToStart;

  private final AtomicBoolean hasReread = new AtomicBoolean();
  private final FailureCauses causes = new FailureCauses();
  private @Nullable EffectiveConfig accepted;

  /** The cluster that the revisions of the accepted version belong to. */
  private String acceptedCluster = "";

  /** The newest cached version, while the application starts with an older one. */
  private volatile @Nullable Version skipped;

  private @Nullable Version startVersion;
  private volatile RestartFacts restartFacts = new RestartFacts(false, false, false);
  private volatile long changedMillis;
  private @Nullable RestartConsent consent;
  private volatile boolean isCacheHeldBack;
  private boolean isClosed;

  /** Why the listener is being offered the cache. The poll may recover before it asks. */
  private volatile @Nullable MusterException fallbackCause;

  /** The reports by item, and the cache writes, that wait for the application's start. */
  private final Map<String, Runnable> deferred = new LinkedHashMap<>();

  /** Guarded by {@link #deferred}. */
  private boolean isStarted;

  private final CompletableFuture<@Nullable Void> deferredRan = new CompletableFuture<>();

  EffectiveWatcher(
      Muster.ClientContext context,
      ConfigReports reports,
      EmptyCluster emptyCluster,
      EffectiveQuery query,
      ConfigApplier listener,
      Consumer<EffectiveWatch> onClose) {
    this.context = context;
    this.reports = reports;
    this.app = query.app();
    this.path = query.path(context.namespace(), context.labels());
    this.listener = listener;
    this.onClose = onClose;
    this.cache = new CachedVersions(context.cache(), path);
    this.phase = listener instanceof FrameworkApplier framework ? framework.phase() : Phase.MAIN;
    this.started = listener.started().toCompletableFuture();
    this.mayFailToStart = listener.startsOnCanary() || !started.isDone();
    this.mailbox = context.mailbox(this::state, this::receive);
    this.poll = new EffectivePoll(context, emptyCluster, query, mailbox::signal);
  }

  void start() {
    var unusedStart = started.thenRun(this::runDeferred);
    if (listener instanceof FrameworkApplier framework) {
      framework.onReread(() -> {
        hasReread.set(true);
        poll.repeat();
      });
    }
    ResourceSnapshot cached =
        cache.newestFirst().stream().findFirst().map(Version::raw).orElse(null);
    if (cached != null) {
      context.calls().cluster().observe(cached.cluster(), cached.asOf());
      long waitMillis = phase == Phase.AFTER_CACHE ? 0 : Limits.FIRST_ANSWER_MILLIS_MAX;
      var unused = context.timer().after(waitMillis, poll::markOverdue);
      holdBackCache(phase == Phase.AFTER_CACHE ? 0 : listener.cacheDelay().toMillis());
    }
    poll.start(cached);
  }

  private void holdBackCache(long millis) {
    if (millis > 0) {
      isCacheHeldBack = true;
      context
          .timer()
          .unlessDone(
              ready,
              millis,
              () -> {
                isCacheHeldBack = false;
                poll.repeat();
              });
    }
  }

  private @Nullable State state() {
    return poll.state();
  }

  private void receive(@Nullable State previous, State latest) {
    changedMillis = context.timer().nowMillis();
    if (ready.isDone() && started.isCompletedExceptionally()) {
      // A failed application would reject a good version too, and the next start would avoid it.
      return;
    }

    Version version = latest.version();
    MusterException failure = latest.failure();
    MusterException earlier = previous == null ? null : previous.failure();
    boolean isReread = hasReread.getAndSet(false);
    if (phase == Phase.EARLY) {
      offerEarly(version, failure);
      return;
    }
    if (version == null) {
      catchUpWithCache();
    } else if (previous == null
        || version != previous.version()
        || (isReread && version.config().equals(accepted))) {
      deliver(version);
    } else if (earlier != null && failure == null && version.config().equals(accepted)) {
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

  /** Offers the version that the rest of the start is most likely to accept. */
  private void offerEarly(@Nullable Version version, @Nullable MusterException failure) {
    if (ready.isDone()) {
      return;
    }
    if (version != null) {
      boolean wasRejected = wasRejected(version);
      // The main watch records it again. If the start fails first, the next one tries the version.
      record(Slot.REJECTED, null);
      if (!wasRejected || !offerCachedInsteadOf(version)) {
        offer(version);
        reportIfStartFails(version);
      }
      ready.complete(null);
    } else if (failure != null) {
      recover(failure);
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
        !ready.isDone()
            && listener.startsOnCanary()
            && wasRejected(version)
            && offerCachedInsteadOf(version);
    String rejection = apply(version);
    if (rejection == null && !ready.isDone()) {
      reportIfStartFails(version);
    }
    // If the cached version failed too, the next start tries the latest one again.
    record(Slot.REJECTED, rejection == null || (triedCache && accepted == null) ? null : version);
    if (accepted == null && !ready.isDone() && !triedCache && !offerCachedInsteadOf(version)) {
      // If the application starts although its listener has rejected this version, an offline start
      // needs it too.
      onceStarted(CACHE_STEP, () -> cache.write(Slot.IN_USE, version));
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
    if (isCacheHeldBack && failure.status() != INVALID_QUERY) {
      return false;
    }
    fallbackCause = failure;
    boolean isAttemptRunning = phase == Phase.AFTER_CACHE || isAnotherProcessStarting();
    List<Version> versions = cache.inStartOrder(isAttemptRunning);
    Version newest = cache.newestFirst().stream().findFirst().orElse(null);
    if (!versions.isEmpty() && !versions.get(0).hasValuesOf(newest)) {
      skipped = newest;
      // If this start succeeds, later ones skip the same versions.
      onceStarted(SKIP_STEP, () -> record(Slot.ATTEMPTED, versions.get(versions.size() - 1)));
      if (phase != Phase.EARLY) {
        LOG.log(
            Level.WARNING,
            "The last start from the cache did not finish. Starting with the older "
                + versions.get(0).config().layers());
      }
    }
    offerCached(versions);
    fallbackCause = null;
    return !versions.isEmpty();
  }

  /**
   * Offers the versions that have run, in place of a rejected one. Returns whether there are any.
   */
  private boolean offerCachedInsteadOf(Version rejected) {
    List<Version> versions =
        Stream.of(Slot.IN_USE, Slot.STARTED)
            .map(cache::read)
            .filter(Objects::nonNull)
            .sorted(Comparator.comparing(rejected::hasValuesOf))
            .toList();
    offerCached(versions);
    return !versions.isEmpty();
  }

  /** Offers cached versions until one is accepted, or the listener has used up its one start. */
  private void offerCached(List<Version> versions) {
    for (Version version : versions) {
      if (!started.isDone() && !isAnotherProcessStarting()) {
        record(Slot.ATTEMPTED, null); // A write alone would keep a newer version.
        record(Slot.ATTEMPTED, version);
      }
      if (offer(version) == null) {
        onceStarted(CACHE_STEP, () -> record(Slot.IN_USE, version));
        return;
      } else if (listener.startsOnCanary()) {
        return;
      }
    }
  }

  /**
   * Returns whether another process is in the middle of a start from the cache. If not, this one
   * holds the lock until its own start ends.
   */
  private boolean isAnotherProcessStarting() {
    boolean isLocked = cache.tryLockAttempt();
    if (started.isDone()) {
      cache.unlockAttempt();
    }
    return !isLocked;
  }

  /** Gives an application that has started with older values the newest cached ones as a change. */
  private void catchUpWithCache() {
    Version newest = skipped;
    if (newest != null && started.isDone()) {
      skipped = null;
      offer(newest);
    }
  }

  /** Offers a version and caches it if accepted. Returns the reason for a rejection. */
  private @Nullable String apply(Version version) {
    String rejection = offer(version);
    if (rejection == null && mayFailToStart && verdicts.hasUntriedKeys()) {
      onceStarted(CACHE_STEP, () -> record(Slot.UNTRIED, version));
    } else if (rejection == null) {
      onceStarted(
          CACHE_STEP,
          () -> {
            cache.write(Slot.IN_USE, version);
            cache.write(Slot.UNTRIED, null);
          });
    }
    return rejection;
  }

  private @Nullable String offer(Version version) {
    EffectiveConfig config = version.config();
    secretKeys.addFrom(config);
    cache.encryptIfSecret(config); // Even if the listener rejects it.
    boolean isStart = !ready.isDone() && !started.isDone();
    if (startVersion == null && listener.startsOnCanary()) {
      // Such an application runs on its first version before the listener returns.
      startVersion = version;
      restartFacts = RestartFacts.of(version, config, Unused.NONE);
    }
    try {
      Unused unused =
          config.hasValuesOf(accepted)
              ? use(config)
              : context.requests().splitAt(() -> use(config));
      verdicts.update(config, unused, isStart);
      accepted = config;
      acceptedCluster = version.raw().cluster();
      if (isStart) {
        startVersion = version;
        onceStarted(START_STEP, () -> record(Slot.STARTED, version));
      }
      restartFacts = RestartFacts.of(startVersion, config, unused);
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

  private Unused use(EffectiveConfig config) {
    return listener instanceof FrameworkApplier framework
        ? framework.use(config)
        : LayerVerdicts.unresolved(config, listener.apply(config));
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
      Verdict verdict =
          failure == null
              ? secretKeys.removeFrom(verdicts.of(layer))
              : Verdict.failed(secretKeys.redact(failure));
      Runnable report =
          () -> reports.report(this, cluster, layer.item(), layer.revision(), verdict);
      if (failure == null) {
        onceStarted(layer.item(), report);
      } else {
        onceStarted(layer.item(), () -> {}); // Drops the report on an earlier revision.
        report.run(); // The application may never start.
      }
    }
  }

  /**
   * Reports every layer of a version as failed if the application fails to start with it. The watch
   * may be closed by then, and the process is about to exit.
   */
  private void reportIfStartFails(Version version) {
    var unused =
        started.whenComplete((done, failure) -> {
          if (failure instanceof ConfigRejectedException) {
            Verdict verdict = Verdict.failedStart(String.valueOf(failure.getMessage()));
            for (Layer layer : version.config().layers()) {
              reports.report(
                  this, version.raw().cluster(), layer.item(), layer.revision(), verdict);
            }
            reports.awaitSent();
          }
        });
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
      record(Slot.ATTEMPTED, null);
      deferred.values().forEach(Runnable::run);
      deferred.clear();
      cache.unlockAttempt();
    }
    deferredRan.complete(null);
    if (skipped != null) {
      poll.repeat();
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

  /** Returns whether an earlier process that shares the cache rejected this version last. */
  private boolean wasRejected(Version version) {
    return version.hasValuesOf(cache.read(Slot.REJECTED));
  }

  /**
   * Fills or empties a slot, if the application's start can fail. Once the watch is closed nothing
   * is recorded, because the listener of a stopping application may fail on any version.
   */
  private synchronized void record(Slot slot, @Nullable Version version) {
    if (mayFailToStart && !isClosed) {
      cache.write(slot, version);
    }
  }

  @Override
  public CompletableFuture<@Nullable Void> ready() {
    return ready.copy();
  }

  String app() {
    return app;
  }

  RestartFacts restartFacts() {
    return restartFacts;
  }

  /** Returns the time since the poll last brought a version, failed or recovered. */
  long unchangedMillis() {
    return context.timer().nowMillis() - changedMillis;
  }

  /**
   * Starts a consent that ends with this watch. It waits until the servers have the reports of this
   * start: they would otherwise take those of an earlier process with the same name for its own,
   * and ask it for the restart that has just happened.
   */
  synchronized void allowRestarts(RestartConsent newConsent) {
    if (!mayFailToStart) {
      throw new IllegalArgumentException(
          "Restarts need an applier whose startsOnCanary() is true, or no restart would put a canary to use");
    }
    if (consent != null) {
      throw new IllegalStateException("This watch already allows restarts");
    }
    consent = newConsent;
    if (!isClosed) {
      var unused =
          ready
              .exceptionally(failure -> null)
              .thenCompose(loaded -> deferredRan)
              .thenCompose(queued -> reports.whenSent())
              .thenRun(newConsent::start);
    }
  }

  /** Returns a future that completes once no version is being delivered. */
  CompletableFuture<@Nullable Void> whenIdle() {
    return mailbox.whenIdle();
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
      if (consent != null) {
        consent.close();
      }
    }
    mailbox.close();
    poll.close();
    if (phase != Phase.EARLY) {
      cache.unlockAttempt(); // After the early phase, the same start goes on with another watch.
    }
    reports.forgetRestarts(this);
    onClose.accept(this);
    ready.completeExceptionally(new MusterException(MusterException.CLOSED, "The watch is closed"));
  }
}
