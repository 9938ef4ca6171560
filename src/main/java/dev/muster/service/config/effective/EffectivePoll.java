package dev.muster.service.config.effective;

import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.secret.SecretException;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.config.DeliveryTracker;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.ItemWatches;
import dev.muster.service.config.Renderer;
import dev.muster.service.config.Renderer.CacheKey;
import dev.muster.service.config.SecretAccess;
import dev.muster.service.config.Tracking;
import dev.muster.service.config.effective.EffectiveService.Resolved;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.StateQuery;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.subscription.Subscription;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One read of an effective configuration. Its evaluations run one after another, on the event loop
 * or on a worker.
 */
final class EffectivePoll<R> implements StateQuery<Resolved<R>> {
  private final EffectiveConfigs configs;
  private final SharedSearches searches;
  private final DeliveryTracker tracker;
  private final Call call;
  private final AppQuery query;
  private final List<Long> knownRevisions;
  private final String view;
  private final Renderer<EffectiveConfig, R> renderer;
  private final String namespace;
  private final boolean acceptsCanaries;
  private final boolean tracked;

  /**
   * What the latest evaluation depends on. A waiting poll keeps neither its layers nor its state.
   */
  private ItemWatches.@Nullable Names names;

  /** The fingerprint of the caller's configuration, once an evaluation has found it current. */
  private @Nullable String held;

  private @Nullable Subscription subscription;

  EffectivePoll(
      EffectiveConfigs configs,
      SharedSearches searches,
      DeliveryTracker tracker,
      Call call,
      AppQuery query,
      boolean withCanaries,
      List<Long> knownRevisions,
      Tracking tracking,
      Renderer<EffectiveConfig, R> renderer) {
    this.configs = configs;
    this.searches = searches;
    this.tracker = tracker;
    this.call = call;
    this.query = query;
    this.knownRevisions = knownRevisions;
    this.view = tracking.view();
    this.renderer = renderer;
    this.namespace = query.client().namespace();
    this.acceptsCanaries =
        query.allCanaries() || (withCanaries && call.caller().recipient().isIdentified());
    this.tracked = !query.allCanaries() && tracking.delivers() && call.caller().clientId() != null;
  }

  @Override
  public CompletableFuture<?> watch(long afterRevision) {
    return Objects.requireNonNull(names).watch(afterRevision);
  }

  /** An older ETag is current too, but a node that has started since then cannot know that. */
  @Override
  public boolean mayHaveNewVersion(State state, long afterRevision) {
    return state.tree().subtreeRevision(NamespaceNodes.configs(namespace)) > afterRevision
        || Rollouts.lastChanged(state, namespace) > afterRevision;
  }

  @Override
  public @Nullable Observation<Resolved<R>> observeInline(State state) {
    CallerView caller = view(state);
    SharedSearch shared = searches.find(caller);
    if (shared != null) {
      return reuse(caller, shared);
    }
    try {
      Layers layers = configs.tryLayersInline(state, query.client(), caller);
      return layers == null || !layers.withheld().isEmpty()
          ? null
          : observation(caller, searches.add(caller, layers), layers);
    } catch (MusterException e) {
      return null; // Retries on a worker, which checks whether a canary is the cause.
    }
  }

  @Override
  public Observation<Resolved<R>> observe(State state) {
    CallerView caller = view(state);
    SharedSearch shared = searches.find(caller);
    Observation<Resolved<R>> reused = shared == null ? null : reuse(caller, shared);
    if (reused != null) {
      return reused;
    }
    try {
      Layers layers = query.requireNoWithheldSecrets(configs.layers(state, query.client(), caller));
      if (!layers.withheld().isEmpty()) {
        reportFailingCanaries(caller, caller.items, ErrorCode.NOT_ALLOWED, layers.withheld());
      }
      // The caller may have lost a right since the shared search was found.
      return observation(
          caller,
          shared != null && layers.withheld().isEmpty() ? shared : searches.add(caller, layers),
          layers);
    } catch (SecretException keyFailure) {
      throw keyFailure;
    } catch (MusterException e) {
      throw failure(caller, caller.items, e);
    }
  }

  private CallerView view(State state) {
    NamespaceChecks.requireExists(state, namespace);
    return new CallerView(state, call, query, acceptsCanaries);
  }

  /** Returns null if the caller must be sent a secret that the search no longer has. */
  private @Nullable Observation<Resolved<R>> reuse(CallerView caller, SharedSearch search) {
    if (!search.secrets.isEmpty()) {
      call.markSecretRevealed(); // Even "not modified" tells something about them.
    }
    Layers layers = search.layers();
    if (layers != null) {
      return observation(caller, search, layers);
    }
    long version = search.version(caller);
    return confirm(search, version, search.fingerprint(caller))
        ? Observation.unchanged(version)
        : null;
  }

  /** Returns whether the caller has this configuration already, and if so, makes it a listener. */
  private boolean confirm(SharedSearch search, long version, String fingerprint) {
    boolean isCurrent =
        fingerprint.equals(held)
            || knownRevisions.stream()
                .anyMatch(known -> search.sinceRevision <= known && known <= version);
    if (isCurrent) {
      held = fingerprint;
      names = search.names;
      subscribe(search);
    }
    return isCurrent;
  }

  private Observation<Resolved<R>> observation(
      CallerView caller, SharedSearch search, Layers layers) {
    // A caller that has searched again for a secret may have seen a newer revision.
    long version = Math.max(search.version(caller), layers.revision());
    String fingerprint = search.fingerprint(caller);
    if (confirm(search, version, fingerprint)) {
      return Observation.unchanged(version);
    }
    Layers own = layers.filterIgnored(caller::mayRead).dependingOn(version);
    search.secrets.forEach(item -> SecretAccess.tryReveal(call, new ItemKey(namespace, item)));
    CacheKey key =
        search.layers() == null || !layers.withheld().isEmpty()
            ? null
            : new CacheKey(search.request + '\n' + version + fingerprint, caller.root());
    return Observation.of(version, () -> deliver(caller, search, own, key))
        .slowIf(
            (own.size().isLarge() || search.hasCanary) && (key == null || !renderer.isCached(key)))
        .cachedAs(key == null ? null : search.request);
  }

  private Resolved<R> deliver(
      CallerView caller, SharedSearch search, Layers layers, @Nullable CacheKey key) {
    try {
      R rendered = renderer.render(key, () -> EffectiveConfig.of(layers, query.resolve()));
      if (tracked) {
        tracker.delivered(call, query.client(), search.reading);
      }
      return new Resolved<>(rendered, search.hasCanary, query.client().warningAbout(layers));
    } catch (EffectiveException e) {
      throw failure(caller, layers.revisions().keySet(), e);
    }
  }

  /** Records an error that the caller gets after some items were read for it. */
  private MusterException failure(CallerView caller, Set<String> read, MusterException problem) {
    if (tracked) {
      tracker.refused(
          call,
          query.client(),
          problem.code() == ErrorCode.NOT_ALLOWED && caller.canaries(read).isEmpty());
    }
    reportFailingCanaries(
        caller,
        read,
        problem.code(),
        problem.member("item") instanceof String item ? List.of(item) : List.of());
    return problem.at(caller.state.revision());
  }

  /**
   * Records a failed delivery for each canary that breaks the configuration, since the client never
   * receives it. If only their combination fails, all of them are recorded.
   *
   * @param named the items that the error names. If one is a canary, the others are not blamed
   */
  private void reportFailingCanaries(
      CallerView caller, Set<String> read, ErrorCode code, Collection<String> named) {
    List<Rollout> canaries = caller.canaries(read);
    if (!tracked || canaries.isEmpty() || failsWith(caller.state, null)) {
      return;
    }
    List<Rollout> blamed = canaries.stream().filter(each -> named.contains(each.item())).toList();
    List<Rollout> used = blamed.isEmpty() ? canaries : blamed;
    List<Rollout> broken = used.stream().filter(canary -> failsWith(caller.state, canary)).toList();
    // The error's detail may quote items that readers of the report have no access to.
    String reason = "The effective configuration fails with " + code.text() + ".";
    for (Rollout canary : broken.isEmpty() ? used : broken) {
      tracker.failed(call, namespace, canary.item(), canary.revision(), reason);
    }
  }

  private boolean failsWith(State state, @Nullable Rollout canary) {
    try {
      Layers layers = configs.layers(state, query.client(), new OneCanary(view(state), canary));
      EffectiveConfig.of(layers, query.resolve());
      return !layers.withheld().isEmpty();
    } catch (SecretException keyFailure) {
      throw keyFailure;
    } catch (MusterException e) {
      return true;
    }
  }

  /** Registers the client as a listener of the layers that it has confirmed. */
  private synchronized void subscribe(SharedSearch search) {
    if (tracked && subscription == null) {
      subscription =
          tracker.poll(call, view, query.client(), search.reading, search.watchlist(tracker));
    }
  }

  synchronized void end(@Nullable Versioned<?> result) {
    if (subscription != null) {
      if (result != null) {
        subscription.markSent(result.revision());
      }
      subscription.close();
    }
    subscription = Subscription.NONE; // An evaluation that is still running must not subscribe.
  }

  /** A viewer that receives at most one rollout. */
  private record OneCanary(Viewer caller, @Nullable Rollout canary) implements Viewer {
    @Override
    public boolean mayReveal(String item) {
      return caller.mayReveal(item);
    }

    @Override
    public void checkRead(String item) {
      caller.checkRead(item);
    }

    @Override
    public boolean receives(Rollout rollout) {
      return canary != null && rollout.sharesPlanWith(canary);
    }
  }
}
