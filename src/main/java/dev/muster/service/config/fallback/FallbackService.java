package dev.muster.service.config.fallback;

import dev.muster.access.permission.Verb;
import dev.muster.config.delivery.Watchlist;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.config.rollout.CanaryView;
import dev.muster.config.rollout.Rollouts;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.config.DeliveryTracker;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.ItemWatches;
import dev.muster.service.config.SecretAccess;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.Inputs;
import dev.muster.service.watch.LateSubscription;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.ReleasingFlatten;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.subscription.Subscription;
import dev.muster.subscription.WatchTargets;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Serves the first existing item among several candidates, for protocols such as Apollo. */
@Singleton
public class FallbackService {
  private static final int INLINE_WATCHES_MAX = 16;

  /** The version of a poll that has nothing to report. */
  private static final long UNCHANGED = 0;

  private final BlockingQueries queries;
  private final SecretAccess secrets;
  private final DeliveryTracker tracker;
  private final ItemWatches itemWatches;

  FallbackService(
      BlockingQueries queries,
      SecretAccess secrets,
      DeliveryTracker tracker,
      ItemWatches itemWatches) {
    this.itemWatches = itemWatches;
    this.queries = queries;
    this.secrets = secrets;
    this.tracker = tracker;
  }

  /** The decrypted content to serve to the caller, which may be a canary. */
  public record SelectedItem(String name, long revision, Content content) {}

  /** The fallbacks that a caller watches, and the version that it already has. */
  public record Watch(List<Fallback> fallbacks, long version) {}

  /**
   * Returns the item of each fallback that has one, all from the same state. An item that the
   * caller may not read is an error, never a reason to fall back.
   *
   * @param options the minimum revision may come from another server, and is then ignored
   * @param delivers whether to record the deliveries
   */
  public Uni<Versioned<List<SelectedItem>>> read(
      Call call,
      String namespace,
      List<Fallback> fallbacks,
      ReadOptions options,
      boolean delivers) {
    return call.perform(Action.BROWSE, Addresses.configs(namespace))
        .run(() ->
            state(call, options)
                .flatMap(state -> Workers.offload(() -> select(call, state, namespace, fallbacks)))
                .invoke(result -> {
                  if (delivers) {
                    result
                        .get()
                        .forEach(item ->
                            tracker.delivered(call, namespace, item.name(), 0, item.revision()));
                  }
                }));
  }

  /**
   * Returns the new versions of the watches that are out of date, or "unchanged" at the timeout.
   * Watches without readable items are not reported.
   *
   * <p>A rollout wakes all watchers of its item, because a poll may lack the client labels that
   * select a canary.
   */
  public Uni<Versioned<Map<String, Long>>> await(
      Call call, String namespace, Map<String, Watch> watches, Duration timeout) {
    long latestSeen = watches.values().stream().mapToLong(Watch::version).max().orElse(0);
    Poll poll = new Poll(call, namespace, watches);
    return call.perform(Action.BROWSE, Addresses.configs(namespace))
        .run(() ->
            ReleasingFlatten.flatten(
                    state(call, ReadOptions.LOCAL.atLeast(latestSeen))
                        .map(caughtUp ->
                            queries.poll(
                                call,
                                ReadOptions.LOCAL.waitingFor(List.of(UNCHANGED), timeout),
                                WatchPoint.node(NamespaceNodes.path(namespace)),
                                poll)))
                .eventually(poll.subscription::close));
  }

  /** Reads linearizably if this node lacks the minimum revision, which may never arrive. */
  private Uni<State> state(Call call, ReadOptions options) {
    return queries
        .state(call, ReadOptions.LOCAL)
        .flatMap(local ->
            options.linearizable() || local.revision() < options.minRevision()
                ? queries.state(call, ReadOptions.LINEARIZABLE)
                : Uni.createFrom().item(local));
  }

  private Versioned<List<SelectedItem>> select(
      Call call, State state, String namespace, List<Fallback> fallbacks) {
    Recipient recipient = call.caller().recipient();
    FallbackSelection selection =
        new FallbackSelection(CanaryView.of(state, namespace, recipient), namespace, fallbacks);
    String denied = selection.findDenied(call);
    if (denied != null) {
      call.require(Verb.READ, Addresses.item(namespace, denied));
    }
    List<SelectedItem> items = new ArrayList<>();
    selection
        .items()
        .forEach((name, published) -> {
          Node node =
              Objects.requireNonNull(Rollouts.select(state, namespace, name, published, recipient));
          Content content =
              secrets.decryptIfSecret(call, state, new ItemKey(namespace, name), Content.of(node));
          items.add(new SelectedItem(name, node.stat().modifiedRevision(), content));
        });
    return Versioned.at(state.revision(), items)
        .withVersion(selection.version())
        .largeIf(
            items.stream().mapToLong(item -> item.content().data().length()).sum()
                > EffectiveLimits.INLINE_BYTES_MAX);
  }

  private final class Poll implements StateQuery<Map<String, Long>> {
    private final Call call;
    private final String namespace;
    private final Map<String, Watch> watches;
    private final LateSubscription subscription = new LateSubscription();

    /** The names of the latest observation. Other applications' items do not wake the poll. */
    private volatile ItemWatches.@Nullable Names names;

    Poll(Call call, String namespace, Map<String, Watch> watches) {
      this.call = call;
      this.namespace = namespace;
      this.watches = watches;
    }

    @Override
    public Inputs furtherInputs() {
      return Objects.requireNonNull(names);
    }

    @Override
    public @Nullable Observation<Map<String, Long>> observeInline(State state) {
      return watches.size() > INLINE_WATCHES_MAX ? null : observe(state);
    }

    @Override
    public Observation<Map<String, Long>> observe(State state) {
      Map<String, Long> changed = new LinkedHashMap<>();
      Map<String, Node> items = new HashMap<>();
      StringBuilder fingerprint = new StringBuilder();
      Set<String> searched = new HashSet<>();
      State view = CanaryView.of(state, namespace, call.caller().recipient());
      watches.forEach((name, watch) -> {
        FallbackSelection selection = new FallbackSelection(view, namespace, watch.fallbacks());
        searched.addAll(selection.names());
        if (!selection.items().isEmpty() && selection.findDenied(call) == null) {
          items.putAll(selection.items());
          fingerprint.append(selection.fingerprint());
          if (selection.version() != watch.version()) {
            changed.put(name, selection.version());
          }
        }
      });
      names = itemWatches.items(namespace, searched.stream());
      if (changed.isEmpty() && !items.isEmpty()) {
        subscription.open(() -> subscribe(state, items));
      }
      return Observation.of(changed.isEmpty() ? UNCHANGED : state.revision(), () -> changed)
          .withFingerprint(() -> fingerprint.toString().getBytes(StandardCharsets.UTF_8));
    }

    private Subscription subscribe(State state, Map<String, Node> items) {
      SortedMap<Path, Long> revisions = new TreeMap<>();
      // During a rollout, only the client's reads show which content it has.
      items.forEach((name, item) ->
          revisions.put(
              Configs.path(namespace, name),
              state.tree().find(Rollouts.path(namespace, name)) == null
                  ? item.stat().modifiedRevision()
                  : WatchTargets.UNKNOWN_REVISION));
      return tracker.poll(call, "", tracker.share(Watchlist.of(revisions)));
    }
  }
}
