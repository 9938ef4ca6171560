package dev.muster.service.config.effective;

import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.config.history.Filling;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.secret.SecretException;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.config.DeliveryTracker;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.ItemWatches;
import dev.muster.service.config.SecretAccess;
import dev.muster.service.config.effective.EffectiveService.Resolved;
import dev.muster.service.watch.Inputs;
import dev.muster.service.watch.LateSubscription;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.View;
import dev.muster.service.watch.Views;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One caller's read of an effective configuration. It looks for a view that holds for the caller,
 * and searches the layers only if there is none.
 */
final class EffectiveQuery<T> implements StateQuery<T> {
  /** What the queries on one node share. */
  record Shared(
      EffectiveConfigs configs,
      Views views,
      ItemWatches watches,
      MergeBudget merges,
      DeliveryTracker tracker) {}

  private record Key(AppQuery query, boolean acceptsCanaries, String format) {}

  /** Lists the caller as a listener, once it has confirmed a configuration. */
  final LateSubscription subscription = new LateSubscription();

  private final Shared node;
  private final Call call;
  private final EffectiveRead read;
  private final List<Long> knownVersions;
  private final Function<Resolved, T> render;
  private final boolean acceptsCanaries;
  private final boolean isTracked;
  private AppQuery query;
  private boolean needsOwnRules;

  /** The view of the caller's configuration, once an observation has found it current. */
  @Nullable EffectiveView held;

  EffectiveQuery(
      Shared node,
      Call call,
      EffectiveRead read,
      List<Long> knownVersions,
      Function<Resolved, T> render) {
    this.render = render;
    this.node = node;
    this.call = call;
    this.read = read;
    this.knownVersions = knownVersions;
    this.query = read.query();
    this.needsOwnRules = read.asApplication();
    this.acceptsCanaries =
        query.allCanaries() || (read.withCanaries() && call.caller().recipient().isIdentified());
    this.isTracked =
        !query.allCanaries() && read.tracking().delivers() && call.caller().clientId() != null;
  }

  @Override
  public Inputs furtherInputs() {
    return Objects.requireNonNull(held).names;
  }

  @Override
  public Object cacheKey() {
    return query;
  }

  @Override
  public @Nullable Observation<T> observeInline(State state) {
    if (needsOwnRules) {
      return null;
    }
    Recipient caller = recipient(state);
    Encoding encoding = read.encoding().get();
    Observation<T> shared = findShared(caller, encoding);
    EffectiveView outdated = held;
    if (shared != null || outdated == null) {
      return shared != null ? shared : searchInline(caller, encoding);
    }
    // The event loops wake a view's watches at the same time. To wait for the first one's search
    // takes no longer than to repeat it.
    synchronized (outdated.successorLock) {
      shared = findShared(caller, encoding);
      return shared != null ? shared : searchInline(caller, encoding);
    }
  }

  /** Returns null if the search or the merge is slow, or fails. */
  private @Nullable Observation<T> searchInline(Recipient caller, Encoding encoding) {
    try {
      var search = new SearchTrace(caller, item -> {});
      Layers layers = node.configs.tryLayersInline(caller.state(), query.client(), search);
      if (layers == null || !layers.withheld().isEmpty()) {
        return null;
      }
      Layers visible = layers.filterIgnored(caller::mayRead);
      EffectiveView view = share(search, layers, visible, encoding);
      Observation<T> current = confirm(view, view.bodyVersion);
      return current != null || layers.size().isLarge()
          ? current
          : send(caller, view, encode(view, visible, encoding));
    } catch (MusterException e) {
      return null; // Retries on a worker, which checks whether a canary is the cause.
    }
  }

  @Override
  public Observation<T> observe(State state) {
    if (needsOwnRules) {
      query = ApplicationRules.apply(call, state, query);
      needsOwnRules = false;
    }
    Recipient caller = recipient(state);
    Encoding encoding = read.encoding().get();
    Observation<T> shared = findShared(caller, encoding);
    return shared != null ? shared : node.merges.run(share -> search(caller, encoding, share));
  }

  private Recipient recipient(State state) {
    String namespace = query.client().namespace();
    if (namespace.equals(NamespaceNodes.DEFAULT) && !NamespaceNodes.exists(state, namespace)) {
      // Clients take a missing default namespace for an empty one.
      Filling.requireNoEarlierVersion(state, namespace, knownVersions);
    }
    NamespaceChecks.requireExists(state, namespace);
    Filling.requireFinished(state, namespace);
    return Recipient.of(state, call, query, acceptsCanaries);
  }

  /** Returns null if no view holds for the caller, or if the caller needs a body that it lacks. */
  private @Nullable Observation<T> findShared(Recipient caller, Encoding encoding) {
    EffectiveView view = held != null && held.holdsFor(caller) ? held : find(caller, encoding);
    if (view == null) {
      return null;
    }
    if (view.isSecret()) {
      call.markSecretRevealed(); // Even "not modified" tells something about them.
    }
    long version = view.version(caller);
    Observation<T> current = confirm(view, version);
    if (current != null || version != view.bodyVersion) {
      return current;
    }
    byte[] body = node.views.body(view);
    return body == null ? null : send(caller, view, body);
  }

  private @Nullable EffectiveView find(Recipient caller, Encoding encoding) {
    for (View each : node.views.of(key(encoding))) {
      if (each instanceof EffectiveView view && view.holdsFor(caller)) {
        return view;
      }
    }
    return null;
  }

  private Key key(Encoding encoding) {
    return new Key(query, acceptsCanaries, encoding.format());
  }

  private Observation<T> search(Recipient caller, Encoding encoding, MergeBudget.Share memory) {
    State state = caller.state();
    var search = new SearchTrace(caller, item -> memory.addItem(state, caller.namespace(), item));
    Layers layers;
    try {
      layers = query.requireNoWithheldSecrets(node.configs.layers(state, query.client(), search));
    } catch (SecretException keyFailure) {
      throw keyFailure;
    } catch (MusterException problem) {
      throw failure(caller, search.items, problem);
    }
    if (!layers.withheld().isEmpty()) {
      reportFailingCanaries(caller, search.items, ErrorCode.NOT_ALLOWED, layers.withheld());
    }
    Layers visible = layers.filterIgnored(caller::mayRead);
    EffectiveView view = share(search, layers, visible, encoding);
    Observation<T> current = confirm(view, view.bodyVersion);
    if (current != null) {
      return current;
    }
    memory.addMerge(layers.size());
    try {
      return send(caller, view, encode(view, visible, encoding));
    } catch (EffectiveException problem) {
      throw failure(caller, layers.revisions().keySet(), problem);
    }
  }

  /** Returns the view of a finished search, and shares it unless it lacks a secret. */
  private EffectiveView share(SearchTrace search, Layers found, Layers visible, Encoding encoding) {
    var view = new EffectiveView(search, found, visible, node.watches);
    if (found.withheld().isEmpty()) {
      node.views.add(
          key(encoding),
          view,
          other ->
              other instanceof EffectiveView older
                  && (older.isOutdated() || older.holdsFor(search.recipient)));
    }
    return view;
  }

  private byte[] encode(EffectiveView view, Layers layers, Encoding encoding) {
    var merged = EffectiveConfig.of(layers.dependingOn(view.bodyVersion), query.resolve());
    return node.views.keep(view, encoding.encode().apply(merged));
  }

  /** Returns "unchanged" if the caller has this configuration, and makes it a listener. */
  private @Nullable Observation<T> confirm(EffectiveView view, long version) {
    boolean isCurrent = held != null && held.fingerprint.equals(view.fingerprint);
    for (long known : knownVersions) {
      isCurrent |= view.sinceRevision <= known && known <= version;
    }
    if (!isCurrent) {
      return null;
    }
    if (held == null && isTracked) {
      DeliveryTracker tracker = node.tracker;
      subscription.open(() ->
          tracker.poll(
              call,
              read.tracking().view(),
              query.client(),
              view.reading,
              view.watchlist(query.client().namespace(), tracker)));
    }
    held = view;
    return Observation.unchanged(version);
  }

  /** The delivery is recorded and audited only if the body becomes part of a response. */
  private Observation<T> send(Recipient caller, EffectiveView view, byte[] body) {
    if (view.reading.revisions().isEmpty()) {
      Filling.requireNoEarlierVersion(caller.state(), caller.namespace(), knownVersions);
    }
    return Observation.of(
        view.bodyVersion,
        () -> {
          for (String item : view.secrets) {
            SecretAccess.tryReveal(call, new ItemKey(query.client().namespace(), item));
          }
          if (read.isMasked()) {
            call.markSecretsMasked();
          }
          if (isTracked) {
            node.tracker.delivered(call, query.client(), view.reading);
          }
          return render.apply(new Resolved(body, view.hasCanary, view.warning));
        });
  }

  /** Records an error that the caller gets after some items were read for it. */
  private MusterException failure(Recipient caller, Set<String> items, MusterException problem) {
    if (isTracked) {
      boolean isDenied =
          problem.code() == ErrorCode.NOT_ALLOWED && caller.canaries(items).isEmpty();
      node.tracker.refused(call, query.client(), isDenied);
    }
    reportFailingCanaries(
        caller,
        items,
        problem.code(),
        problem.member("item") instanceof String item ? List.of(item) : List.of());
    return problem;
  }

  /** Records a failed delivery of each canary to blame, since the client never receives it. */
  private void reportFailingCanaries(
      Recipient caller, Set<String> items, ErrorCode code, Collection<String> named) {
    if (isTracked) {
      // The error's detail may quote items that readers of the report have no access to.
      String reason = "The effective configuration fails with " + code.text() + ".";
      for (Rollout canary : new CanaryBlame(node.configs, caller).find(items, named)) {
        node.tracker.failed(
            call, query.client().namespace(), canary.item(), canary.revision(), reason);
      }
    }
  }
}
