package dev.muster.service.config;

import dev.muster.access.permission.Address;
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
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Payload;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.config.Renderer.CacheKey;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.ReleasingFlatten;
import dev.muster.service.watch.Wait;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.Scope;
import dev.muster.subscription.Subscription;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a change to any of many items. The cost of waiting does not grow with the list: a long
 * list watches namespaces instead of items, and looks up each change.
 */
@Singleton
public class BatchPollService {
  /** Polls with more items than this are authorized and encoded on a worker thread. */
  private static final int INLINE_ITEMS_MAX = 128;

  private static final int INLINE_COMPARISONS_MAX = 512;

  /** Larger results are not cached: they would evict encodings that other clients share. */
  private static final int CACHED_ITEMS_MAX = 16;

  /** The bytes reserved for the JSON around the items of a response. */
  private static final int ENVELOPE_BYTES = 64;

  private final BlockingQueries queries;
  private final SecretAccess secrets;
  private final DeliveryTracker tracker;

  BatchPollService(BlockingQueries queries, SecretAccess secrets, DeliveryTracker tracker) {
    this.queries = queries;
    this.secrets = secrets;
    this.tracker = tracker;
  }

  /** An item that differs from the caller's copy. */
  public record ChangedItem(
      String namespace,
      String name,
      long revision,
      @Nullable Boolean deleted,
      @Nullable Boolean rollout,
      @Nullable String contentType,
      @Nullable Integer size,
      @Nullable String content,
      @Nullable String contentBase64) {}

  /** The changed items, oldest change first, and whether the size limit left any out. */
  public record Batch<R>(List<R> changed, boolean more) {}

  /**
   * Returns the items that differ from the known revisions, or none at the timeout. Applies
   * canaries and, with content, decrypts secrets and records deliveries.
   */
  public <R> Uni<Versioned<Batch<R>>> await(
      Call call,
      SortedMap<Path, Long> known,
      boolean withContent,
      ReadOptions options,
      Renderer<ChangedItem, R> renderer) {
    if (known.isEmpty()) {
      return call.perform(Action.BROWSE, Address.ALL)
          .run(() -> queries.awaitEnd(call, options, new Batch<R>(List.of(), false)));
    }
    Poll<R> poll = new Poll<>(call, tracker.share(Watchlist.of(known)), withContent, renderer);
    return call.perform(Action.BROWSE, Address.ALL).run(() -> poll.run(options));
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
    List<Path> namespaces = list.namespaces();
    Stream<Path> roots =
        namespaces.size() <= RequestLimits.POLL_PATHS_MAX
            ? namespaces.stream().flatMap(path -> Stream.of(path, Rollouts.path(path.segment(1))))
            : Stream.of(NamespaceNodes.CONFIG, Rollouts.ALL);
    return roots.map(WatchPoint::subtree).toList();
  }

  private final class Poll<R> extends Wait<Versioned<Batch<R>>> {
    private final Call call;
    private final Watchlist list;
    private final boolean withContent;
    private final Renderer<ChangedItem, R> renderer;

    /** The latest revision at which all items matched the caller's copies. */
    private long checkedRevision;

    Poll(Call call, Watchlist list, boolean withContent, Renderer<ChangedItem, R> renderer) {
      super(queries, call);
      this.call = call;
      this.list = list;
      this.withContent = withContent;
      this.renderer = renderer;
    }

    Uni<Versioned<Batch<R>>> run(ReadOptions options) {
      return ReleasingFlatten.flatten(
          Workers.run(
                  list.size() > INLINE_ITEMS_MAX,
                  () -> {
                    list.items().forEach(this::requireRead);
                    return options.atLeast(list.newestRevision());
                  })
              .flatMap(readOptions -> queries.state(call, readOptions))
              .flatMap(state ->
                  compare(state).map(found -> respondOrWait(state, found, options.timeout()))));
    }

    private void requireRead(Path item) {
      call.require(Verb.READ, TreeAddresses.of(item.segments()));
    }

    private Uni<List<Difference>> compare(State state) {
      return Workers.run(
          list.size() > INLINE_COMPARISONS_MAX,
          () -> {
            State view = state;
            for (Path label : labels(state)) {
              view = LabelView.of(view, label.name());
            }
            return list.differences(view, call.caller().recipient());
          });
    }

    /** Returns the roots of the watched namespaces that are labels. Their items have no events. */
    private List<Path> labels(State state) {
      return LabelView.isAnyNeeded(state)
          ? list.namespaces().stream()
              .filter(root -> SharedLabel.find(state, root.name()) != null)
              .toList()
          : List.of();
    }

    private Uni<Versioned<Batch<R>>> respondOrWait(
        State state, List<Difference> found, Duration timeout) {
      checkedRevision = state.revision();
      Uni<Versioned<Batch<R>>> result =
          found.isEmpty() && !timeout.isZero() ? start(timeout) : respond(state, found);
      if (timeout.isZero() && list.newestRevision() == Watchlist.ABSENT) {
        return result; // A one-off read is not a subscription.
      }
      return Uni.createFrom()
          .deferred(() -> {
            Subscription subscription = tracker.poll(call, "", list);
            return result
                .invoke(sent -> subscription.markSent(sent.revision()))
                .eventually(subscription::close);
          });
    }

    @Override
    protected int weight() {
      return Math.max(1, watchPoints(list).size() / 4);
    }

    @Override
    protected void retain(WaitingCalls.Ticket ticket) {
      ticket.retain(list.pathsIdentity(), list.bytes());
    }

    @Override
    protected void await() {
      watchPoints(list).forEach(point -> watch(point, checkedRevision));
      labels(latest()).forEach(root -> watch(WatchPoint.node(root), checkedRevision));
    }

    @Override
    protected void changed(WatchPoint point, Changes changes) {
      if (point.scope() == Scope.SUBTREE
          && !Rollouts.isRolloutPath(point.path())
          && changes instanceof Changes.Batch batch
          && !list.isAffectedBy(batch)) {
        watch(point, batch.upTo());
        return;
      }
      unwatchAll();
      State state = latest();
      then(
          compare(state),
          found -> {
            if (found.isEmpty()) {
              checkedRevision = state.revision();
              await();
            } else {
              call.reauthorize();
              found.forEach(item -> requireRead(Configs.path(item.namespace(), item.name())));
              then(respond(state, found), this::finish);
            }
          });
    }

    @Override
    protected void accessChanged() {
      then(
          Workers.run(
              list.size() > INLINE_ITEMS_MAX,
              () -> {
                call.reauthorize();
                list.items().forEach(this::requireRead);
                return list;
              }),
          stillAllowed -> {});
    }

    @Override
    protected Versioned<Batch<R>> timedOut() {
      return Versioned.at(checkedRevision, new Batch<>(List.of(), false));
    }

    private Uni<Versioned<Batch<R>>> respond(State state, List<Difference> found) {
      boolean slow =
          found.size() > INLINE_ITEMS_MAX
              || found.stream().anyMatch(this::needsDecryption)
              || found.stream().mapToLong(this::contentBytes).sum() > Workers.INLINE_BYTES_MAX;
      return Workers.run(
          slow, () -> Versioned.at(state.revision(), collect(state, found)).largeIf(slow));
    }

    private boolean needsDecryption(Difference change) {
      Node item = change.item();
      return withContent && item != null && ItemMetadata.isSecret(item.attributes());
    }

    private int contentBytes(Difference change) {
      Node item = change.item();
      return withContent && item != null ? item.data().length() : 0;
    }

    /** Collects as many items as fit, and at least one. */
    private Batch<R> collect(State state, List<Difference> found) {
      List<R> changed = new ArrayList<>();
      long bytes = ENVELOPE_BYTES;
      for (Difference change : found) {
        R rendered =
            renderer.render(
                found.size() > CACHED_ITEMS_MAX ? null : cacheKey(change),
                () -> describe(state, change));
        bytes += Math.max(renderer.size(rendered), contentBytes(change)) + 1;
        if (bytes > RequestLimits.CONTENTS_BYTES_MAX && !changed.isEmpty()) {
          break;
        }
        changed.add(rendered);
      }
      // Record deliveries last, because a denied secret fails the whole batch.
      found.subList(0, changed.size()).forEach(this::recordDelivery);
      return new Batch<>(changed, changed.size() < found.size());
    }

    private void recordDelivery(Difference change) {
      if (withContent && change.item() != null) {
        int index = list.indexOf(Configs.path(change.namespace(), change.name()).toString());
        tracker.delivered(
            call, change.namespace(), change.name(), list.revision(index), change.revision());
      }
    }

    private @Nullable CacheKey cacheKey(Difference change) {
      Node item = change.item();
      return item == null || needsDecryption(change)
          ? null
          : new CacheKey(
              "poll\n"
                  + change.namespace()
                  + '\n'
                  + change.name()
                  + '\n'
                  + change.revision()
                  + withContent,
              item);
    }

    private ChangedItem describe(State state, Difference change) {
      Node item = change.item();
      if (item == null) {
        return new ChangedItem(
            change.namespace(),
            change.name(),
            change.revision(),
            true,
            null,
            null,
            null,
            null,
            null);
      }
      Content content = Content.of(item);
      Payload payload = Payload.NONE;
      if (withContent) {
        content =
            secrets.decryptIfSecret(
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
}
