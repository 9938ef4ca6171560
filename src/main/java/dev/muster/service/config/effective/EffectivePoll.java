package dev.muster.service.config.effective;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.config.NodeCache;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.config.effective.search.Footprint;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.rollout.Withdrawals;
import dev.muster.config.secret.SecretException;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.config.DeliveryTracker;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.Renderer;
import dev.muster.service.config.Renderer.CacheKey;
import dev.muster.service.config.SecretAccess;
import dev.muster.service.config.Tracking;
import dev.muster.service.config.effective.EffectiveService.Resolved;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Event;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.watch.Changes;
import dev.muster.subscription.Subscription;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One read of an effective configuration. Its evaluations run one after another, on the event loop
 * or on a worker.
 */
final class EffectivePoll<R> implements StateQuery<Resolved<R>>, Viewer {
  /** Callers choose the keys, so those are limited by their size in characters. */
  private static final Caffeine<List<?>, SharedSearch> SEARCH_CACHES =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .softValues()
          .maximumWeight(Heap.scaled(1 << 20))
          .weigher((key, search) -> key.toString().length());

  /** The searches in each version of a namespace's items. None has met a secret. */
  private static final NodeCache<Cache<List<?>, SharedSearch>> SEARCHES =
      new NodeCache<>(64, items -> SEARCH_CACHES.build());

  private final EffectiveConfigs configs;
  private final DeliveryTracker tracker;
  private final Call call;
  private final AppQuery query;
  private final List<Long> knownRevisions;
  private final String view;
  private final Renderer<EffectiveConfig, R> renderer;
  private final String namespace;
  private final boolean acceptsCanaries;
  private final boolean tracked;

  /** The rollouts that the latest evaluation used, by item. */
  private final Map<String, Rollout> canaries = new HashMap<>();

  /** The names that the running evaluation has looked for. */
  private Set<String> stems = new HashSet<>();

  private Set<String> items = new LinkedHashSet<>();

  /** What the latest evaluation depends on; null if any write may affect it. */
  private @Nullable Footprint footprint;

  private State evaluated = State.EMPTY;
  private long rolloutRevision;
  private boolean hasRollouts;
  private @Nullable Subscription subscription;

  EffectivePoll(
      EffectiveConfigs configs,
      DeliveryTracker tracker,
      Call call,
      AppQuery query,
      boolean withCanaries,
      List<Long> knownRevisions,
      Tracking tracking,
      Renderer<EffectiveConfig, R> renderer) {
    this.configs = configs;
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
  public boolean mayReveal(String item) {
    return SecretAccess.tryReveal(call, new ItemKey(namespace, item));
  }

  @Override
  public void checkRead(String item) {
    stems.add(item);
    items.add(item);
    use(item, Addresses.item(namespace, item));
  }

  private void use(String item, Address address) {
    call.require(Verb.READ, address);
    Rollout rollout = hasRollouts ? Rollouts.find(evaluated, namespace, item) : null;
    if (rollout != null && receives(rollout)) {
      canaries.put(item, rollout);
    }
  }

  @Override
  public void lookedFor(String stem) {
    stems.add(stem);
  }

  @Override
  public boolean mayBeAffectedBy(Changes.Batch changes) {
    if (footprint == null) {
      return true;
    }
    int rootDepth = NamespaceNodes.configs(namespace).depth();
    List<String> names = new ArrayList<>();
    for (Event event : changes.events()) {
      if (event.path().depth() <= rootDepth) {
        return true;
      }
      names.add(Configs.name(event.path()));
    }
    return footprint.overlaps(Footprint.ofItems(names));
  }

  @Override
  public boolean receives(Rollout rollout) {
    return query.allCanaries()
        || (acceptsCanaries && rollout.evaluate(call.caller().recipient()).isTargeted());
  }

  @Override
  public @Nullable String client() {
    return acceptsCanaries ? call.caller().clientId() : null;
  }

  @Override
  public List<WatchPoint> dependencies() {
    WatchPoint settings = WatchPoint.node(NamespaceNodes.path(namespace));
    return acceptsCanaries
        ? List.of(settings, WatchPoint.subtree(Rollouts.path(namespace)))
        : List.of(settings);
  }

  @Override
  public @Nullable Observation<Resolved<R>> observeInline(State state) {
    begin(state);
    try {
      Node root = root(state);
      var searches = SEARCHES.get(root);
      List<?> key = searchKey(state);
      SharedSearch search = searches.getIfPresent(key);
      if (search == null) {
        Layers layers = configs.tryLayersInline(state, query.client(), this);
        if (layers == null || !layers.withheld().isEmpty()) {
          return null;
        }
        search = endSearch(layers);
        searches.put(key, search);
      }
      search.items.forEach(this::use);
      return observation(state, root, search);
    } catch (MusterException e) {
      return null; // Retries on a worker, which checks whether a canary is the cause.
    }
  }

  @Override
  public Observation<Resolved<R>> observe(State state) {
    begin(state);
    try {
      Layers layers = query.requireNoWithheldSecrets(configs.layers(state, query.client(), this));
      if (!layers.withheld().isEmpty()) {
        reportFailingCanaries(state, ErrorCode.NOT_ALLOWED, layers.withheld());
      }
      return observation(state, root(state), endSearch(layers));
    } catch (SecretException keyFailure) {
      throw keyFailure;
    } catch (MusterException e) {
      throw failure(state, e.at(state.revision()));
    }
  }

  private void begin(State state) {
    NamespaceChecks.requireExists(state, namespace);
    evaluated = state;
    // The version must also change when a canary is withdrawn, which changes no item.
    rolloutRevision = acceptsCanaries ? Rollouts.lastChanged(state, namespace) : 0;
    hasRollouts = acceptsCanaries && !state.tree().children(Rollouts.path(namespace)).isEmpty();
    canaries.clear();
    items.clear();
  }

  private Node root(State state) {
    return Objects.requireNonNull(state.tree().find(NamespaceNodes.configs(namespace)));
  }

  /** Returns what a search depends on besides the items, including the caller's canaries. */
  private List<?> searchKey(State state) {
    Node settings = Objects.requireNonNull(NamespaceNodes.find(state, namespace));
    if (!hasRollouts) {
      return List.of(query, settings.stat().modifiedRevision(), rolloutRevision);
    }
    return Arrays.asList(
        query,
        settings.stat().modifiedRevision(),
        rolloutRevision,
        ChangeRollout.list(state, namespace).stream().map(each -> receives(each.first())).toList(),
        Withdrawals.items(state, namespace).isEmpty() ? null : client());
  }

  private SharedSearch endSearch(Layers layers) {
    var search =
        new SharedSearch(
            query, layers.dependingOn(rolloutRevision), items, Footprint.ofSearch(stems));
    stems = new HashSet<>(0); // A waiting poll keeps only the footprint.
    items = new LinkedHashSet<>(0);
    return search;
  }

  private Observation<Resolved<R>> observation(State state, Node root, SharedSearch found) {
    footprint = canaries.isEmpty() ? found.footprint : null;
    SharedSearch search =
        found.visibleTo(query, item -> call.isAllowed(Verb.READ, Addresses.item(namespace, item)));
    Layers layers = search.layers;
    if (tracked && knownRevisions.contains(layers.revision())) {
      subscribe(search);
    }
    CacheKey key = new CacheKey(search.responseKey, root);
    return Observation.of(layers.revision(), () -> deliver(state, search, key))
        .slowIf((layers.size().isLarge() || !canaries.isEmpty()) && !renderer.isCached(key))
        .cachedAs(search.hasSecret ? null : search.request)
        .withFingerprint(() -> search.fingerprint);
  }

  private Resolved<R> deliver(State state, SharedSearch search, CacheKey key) {
    try {
      R rendered =
          renderer.render(
              search.hasSecret ? null : key,
              () -> EffectiveConfig.of(search.layers, query.resolve()));
      if (tracked) {
        tracker.delivered(call, query.client(), search.reading);
      }
      return new Resolved<>(rendered, !canaries.isEmpty());
    } catch (EffectiveException e) {
      throw failure(state, e.at(state.revision()));
    }
  }

  private MusterException failure(State state, MusterException problem) {
    if (tracked) {
      tracker.refused(
          call, query.client(), problem.code() == ErrorCode.NOT_ALLOWED && canaries.isEmpty());
    }
    reportFailingCanaries(
        state,
        problem.code(),
        problem.member("item") instanceof String item ? List.of(item) : List.of());
    return problem;
  }

  /**
   * Records a failed delivery for each canary that breaks the configuration, since the client never
   * receives it. If only their combination fails, all of them are recorded.
   *
   * @param named the items that the error names. If one is a canary, the others are not blamed
   */
  private void reportFailingCanaries(State state, ErrorCode code, Collection<String> named) {
    if (!tracked || canaries.isEmpty() || failsWith(state, null)) {
      return;
    }
    List<Rollout> blamed = named.stream().map(canaries::get).filter(Objects::nonNull).toList();
    List<Rollout> used = blamed.isEmpty() ? List.copyOf(canaries.values()) : blamed;
    List<Rollout> broken = used.stream().filter(canary -> failsWith(state, canary)).toList();
    // The error's detail may quote items that readers of the report have no access to.
    String reason = "The effective configuration fails with " + code.text() + ".";
    for (Rollout canary : broken.isEmpty() ? used : broken) {
      tracker.failed(call, namespace, canary.item(), canary.revision(), reason);
    }
  }

  private boolean failsWith(State state, @Nullable Rollout canary) {
    try {
      Layers layers = configs.layers(state, query.client(), new OneCanary(this, canary));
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
    if (subscription == null) {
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
