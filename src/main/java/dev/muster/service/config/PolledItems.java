package dev.muster.service.config;

import dev.muster.access.AccessNodes;
import dev.muster.access.permission.TreeAddresses;
import dev.muster.access.permission.Verb;
import dev.muster.config.delivery.Watchlist;
import dev.muster.config.delivery.Watchlist.Difference;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.label.LabelView;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.rollout.Rollouts;
import dev.muster.service.Call;
import dev.muster.service.Caller;
import dev.muster.service.Payload;
import dev.muster.service.RequestLimits;
import dev.muster.service.Workers;
import dev.muster.service.config.BatchPollService.ChangedItem;
import dev.muster.service.config.BatchPollService.Changes;
import dev.muster.service.watch.Inputs;
import dev.muster.service.watch.LateSubscription;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.Trigger;
import dev.muster.service.watch.Views;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.watch.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the items of a batch poll that differ from the caller's copies. The cost of waiting does
 * not grow with the list: a long list watches namespaces instead of items, and looks up each
 * change.
 */
final class PolledItems implements StateQuery<Changes> {
  /** Polls with more items than this are authorized and encoded on a worker thread. */
  private static final int INLINE_ITEMS_MAX = 128;

  private static final int INLINE_COMPARISONS_MAX = 512;

  /** Larger results are not cached: they would evict encodings that other clients share. */
  private static final int CACHED_ITEMS_MAX = 16;

  /** The bytes reserved for the JSON around the items of a response. */
  private static final int ENVELOPE_BYTES = 64;

  /** What the polls on one node share. */
  record Shared(Views views, SecretAccess secrets, DeliveryTracker tracker) {}

  /**
   * What a poll asks for.
   *
   * @param subscribes false for a one-off read, whose caller is not listed as a listener
   */
  record Request(
      Watchlist list,
      boolean withContent,
      boolean subscribes,
      @Nullable Function<ChangedItem, byte[]> encode) {}

  final LateSubscription subscription = new LateSubscription();

  private final Shared node;
  private final Call call;
  private final Request request;
  private final Watchlist list;

  /** The caller and the version of the access data for which all items were last authorized. */
  private @Nullable Caller authorized;

  private long authorizedRevision;
  private List<Path> labels = List.of();

  PolledItems(Shared node, Call call, Request request) {
    this.node = node;
    this.call = call;
    this.request = request;
    this.list = request.list;
  }

  @Override
  public @Nullable Observation<Changes> observeInline(State state) {
    int inlineMax = isAuthorized(state) ? INLINE_COMPARISONS_MAX : INLINE_ITEMS_MAX;
    return list.size() > inlineMax ? null : observe(state);
  }

  @Override
  public Observation<Changes> observe(State state) {
    if (!isAuthorized(state)) {
      list.items().forEach(item -> call.require(Verb.READ, TreeAddresses.of(item.segments())));
      authorized = call.caller();
      authorizedRevision = AccessNodes.revision(state);
    }
    if (request.subscribes) {
      subscription.open(() -> node.tracker.poll(call, "", list));
    }
    labels = labels(state);
    State view = state;
    for (Path label : labels) {
      view = LabelView.of(view, label.name());
    }
    List<Difference> found = list.differences(view, call.caller().recipient());
    if (found.isEmpty()) {
      return Observation.unchanged(state.revision());
    }
    return Observation.of(state.revision(), () -> collect(state, found))
        .slowIf(
            found.size() > INLINE_ITEMS_MAX
                || found.stream().anyMatch(this::needsDecryption)
                || found.stream().mapToLong(this::contentBytes).sum() > Workers.INLINE_BYTES_MAX);
  }

  private boolean isAuthorized(State state) {
    return call.caller().equals(authorized) && AccessNodes.revision(state) == authorizedRevision;
  }

  /** Returns the roots of the watched namespaces that are labels. Their items have no events. */
  private List<Path> labels(State state) {
    return LabelView.isAnyNeeded(state)
        ? list.folders().stream()
            .filter(root -> SharedLabel.find(state, root.name()) != null)
            .toList()
        : List.of();
  }

  @Override
  public List<WatchPoint> dependencies() {
    return labels.stream().map(WatchPoint::node).toList();
  }

  @Override
  public Inputs furtherInputs() {
    return new Items(list);
  }

  /** The items of a list. Lists that share their paths are equal, whatever their revisions are. */
  private record Items(Watchlist list) implements Inputs {
    @Override
    public void watch(ReplicatedStore store, Trigger trigger, long afterRevision) {
      for (WatchPoint point : watchPoints(list)) {
        if (point.scope() == Scope.SUBTREE && !Rollouts.isRolloutPath(point.path())) {
          trigger.on(store, point, afterRevision, list::isAffectedBy);
        } else {
          trigger.on(store, point, afterRevision);
        }
      }
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Items items && list.sharedPaths() == items.list.sharedPaths();
    }

    @Override
    public int hashCode() {
      return System.identityHashCode(list.sharedPaths());
    }
  }

  private static List<WatchPoint> watchPoints(Watchlist list) {
    if (list.size() <= RequestLimits.POLL_PATHS_MAX) {
      return list.items().stream()
          .flatMap(path ->
              Stream.of(
                  WatchPoint.node(path),
                  WatchPoint.subtree(Rollouts.path(path.segment(1), Configs.name(path)))))
          .toList();
    }
    List<Path> namespaces = list.folders();
    Stream<Path> roots =
        namespaces.size() <= RequestLimits.POLL_PATHS_MAX
            ? namespaces.stream().flatMap(path -> Stream.of(path, Rollouts.path(path.segment(1))))
            : Stream.of(NamespaceNodes.CONFIG, Rollouts.ALL);
    return roots.map(WatchPoint::subtree).toList();
  }

  @Override
  public int weight() {
    return Math.max(1, watchPoints(list).size() / 4);
  }

  @Override
  public void retain(WaitingCalls.Ticket ticket) {
    ticket.retain(list.sharedPaths(), list.bytes());
  }

  private boolean needsDecryption(Difference change) {
    Node item = change.item();
    return request.withContent && item != null && ItemMetadata.isSecret(item.attributes());
  }

  private int contentBytes(Difference change) {
    Node item = change.item();
    return request.withContent && item != null ? item.data().length() : 0;
  }

  /** Collects as many items as fit, and at least one. */
  private Changes collect(State state, List<Difference> found) {
    Function<ChangedItem, byte[]> encoder = request.encode;
    if (encoder == null) {
      return new Changes(found, List.of(), false);
    }
    List<byte[]> changed = new ArrayList<>();
    long bytes = ENVELOPE_BYTES;
    for (Difference change : found) {
      byte[] encoded =
          encode(
              change,
              found.size() <= CACHED_ITEMS_MAX,
              () -> encoder.apply(describe(state, change)));
      bytes += Math.max(encoded.length, contentBytes(change)) + 1;
      if (bytes > RequestLimits.CONTENTS_BYTES_MAX && !changed.isEmpty()) {
        break;
      }
      changed.add(encoded);
    }
    // Record deliveries last, because a denied secret fails the whole batch.
    List<Difference> sent = found.subList(0, changed.size());
    sent.forEach(this::recordDelivery);
    return new Changes(sent, changed, changed.size() < found.size());
  }

  private byte[] encode(Difference change, boolean mayShare, Supplier<byte[]> encode) {
    Node item = change.item();
    if (!mayShare || item == null || needsDecryption(change)) {
      return encode.get();
    }
    String key =
        "poll\n"
            + change.namespace()
            + '\n'
            + change.name()
            + '\n'
            + change.revision()
            + request.withContent;
    return node.views.encoded(key, item, encode);
  }

  private void recordDelivery(Difference change) {
    if (request.withContent && change.item() != null) {
      int index = list.indexOf(Configs.path(change.namespace(), change.name()).toString());
      node.tracker.delivered(
          call, change.namespace(), change.name(), list.revision(index), change.revision());
    }
  }

  private ChangedItem describe(State state, Difference change) {
    Node item = change.item();
    if (item == null) {
      return new ChangedItem(
          change.namespace(), change.name(), change.revision(), true, null, null, null, null, null);
    }
    Content content = Content.of(item);
    Payload payload = Payload.NONE;
    if (request.withContent) {
      content =
          node.secrets.decryptIfSecret(
              call, state, new ItemKey(change.namespace(), change.name()), content);
      payload = Payload.of(content.data());
    }
    return new ChangedItem(
        change.namespace(),
        change.name(),
        change.revision(),
        null,
        change.isCanary() ? true : null,
        content.type(),
        content.data().length(),
        payload.content(),
        payload.contentBase64());
  }
}
