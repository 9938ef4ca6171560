package dev.muster.subscription;

import dev.muster.store.core.Path;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.peer.PeerBroadcast;
import dev.muster.store.replicated.peer.Peers;
import dev.muster.store.replicated.peer.Peers.Topic;
import dev.muster.subscription.ClientSummary.ClientFilter;
import dev.muster.subscription.ListenerCounts.PageRequest;
import dev.muster.subscription.SubscriptionCodec.Request;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Queries the registries of all nodes and merges the results. A node that does not respond is
 * reported as silent and does not fail the query. Thread-safe and non-blocking. Callbacks on the
 * returned futures must not block.
 */
public final class ClusterSubscriptions {
  /** The timeout of a request about one service, in addition to any time it is asked to wait. */
  private static final long TIMEOUT_MILLIS = 1_000;

  /** The wait in one round of a drain check, after which clients that moved are looked up. */
  private static final long ROUND_MILLIS = 1_000;

  /** The minimum length of a round, because an unreachable node fails the request at once. */
  private static final long ROUND_MILLIS_MIN = 200;

  private final ReplicatedStore store;
  private final Peers peers;
  private final SubscriptionRegistry registry;
  private final LongSupplier clockMillis;

  /** The result of {@link #confirm}. */
  public enum Confirmation {
    CONFIRMED,
    UNKNOWN_CLIENT,
    /** The client was not found, but some nodes did not respond. */
    INCONCLUSIVE,
    /** The revision does not exist yet. Accepting it would confirm all future changes. */
    FUTURE_REVISION
  }

  /**
   * Asks whether all of a service's subscribers have confirmed the revision of a drain.
   *
   * @param createdRevision the revision that created the instance; no client knew it earlier
   */
  public record DrainCheck(Path service, long createdRevision, long revision) {}

  /**
   * The result of a drain check.
   *
   * @param unconfirmed some of the subscribers that may still hold an older revision
   * @param untracked how many requests exceeded a limit and are not tracked
   * @param silentNodes nodes that did not respond, or started too recently to know their clients
   */
  public record DrainCheckResult(
      List<SubscriberStatus> unconfirmed,
      int unconfirmedTotal,
      int untracked,
      SortedSet<String> silentNodes) {
    /** Checks whether every subscriber on every node is known to have confirmed. */
    public boolean isComplete() {
      return unconfirmedTotal == 0 && untracked == 0 && silentNodes.isEmpty();
    }
  }

  private record Responses<R>(SortedMap<String, R> byNode, SortedSet<String> silent) {}

  /** Starts serving requests for the registry. The clock must be monotonic. */
  public ClusterSubscriptions(
      ReplicatedStore store, Peers peers, SubscriptionRegistry registry, LongSupplier clockMillis) {
    this.store = store;
    this.peers = peers;
    this.registry = registry;
    this.clockMillis = clockMillis;
    peers.onRequest(
        Topic.SUBSCRIBERS, bytes -> SubscriptionCodec.serveSubscribers(bytes, registry));
    peers.onRequest(Topic.LISTENERS, bytes -> SubscriptionCodec.serveListeners(bytes, registry));
  }

  /** Starts announcing newly arrived clients to the other nodes. */
  public void start() {
    registry.everySecond(this::announceArrivals);
  }

  /**
   * Lets the other nodes drop the idle entries of clients that now poll this node. Behind a load
   * balancer, every node would otherwise list the client with an old revision until it expires.
   */
  void announceArrivals() {
    List<String> clients = registry.table.takeArrivals();
    for (int i = 0; i < clients.size(); i += SubscriptionCodec.ARRIVALS_PER_REQUEST) {
      int end = Math.min(clients.size(), i + SubscriptionCodec.ARRIVALS_PER_REQUEST);
      var request = SubscriptionCodec.arrivals(clients.subList(i, end));
      var _ = send(otherNodes(), request, SubscriptionRegistry.SCAN_TIMEOUT_MILLIS);
    }
  }

  /** Lists a service's subscribers, oldest confirmed revision first. */
  public CompletableFuture<SubscriptionListing<SubscriberStatus>> subscribers(
      Path service, int limit) {
    return collect(allNodes(), SubscriptionCodec.subscribers(service, limit), TIMEOUT_MILLIS)
        .thenApply(all -> all.distinct(SubscriberStatus::key, SubscriberStatus::newer))
        .thenApply(distinct -> distinct.first(limit, SubscriberStatus.OLDEST_FIRST));
  }

  /** Lists an item's listeners, most out of date first. */
  public CompletableFuture<SubscriptionListing<ListenerStatus>> listeners(Path item, int limit) {
    var request = SubscriptionCodec.listeners(store.local().revision(), item, limit);
    return collect(allNodes(), request, SubscriptionRegistry.SCAN_TIMEOUT_MILLIS)
        .thenApply(all -> all.distinct(listener -> listener.status().key(), ListenerStatus::newer))
        .thenApply(distinct -> distinct.first(limit, ListenerStatus.OLDEST_FIRST));
  }

  /** Lists the clients of configuration and services, most out of date first. */
  public CompletableFuture<SubscriptionListing<ClientSummary>> clients(ClientFilter filter) {
    var request = SubscriptionCodec.clients(store.local().revision(), filter);
    return collect(allNodes(), request, SubscriptionRegistry.SCAN_TIMEOUT_MILLIS)
        .thenApply(all -> all.distinct(client -> client.identity().key(), ClientSummary::merge))
        .thenApply(distinct -> distinct.first(filter.limit(), ClientSummary.OLDEST_FIRST));
  }

  /** Lists the clients that subscribe to or have recently read the services below a path. */
  public CompletableFuture<SubscriptionListing<ServiceConsumer>> consumers(Path services) {
    var request = SubscriptionCodec.consumers(services);
    return collect(allNodes(), request, SubscriptionRegistry.SCAN_TIMEOUT_MILLIS)
        .thenApply(all -> all.distinct(each -> each.identity().key(), ServiceConsumer::merge));
  }

  /**
   * Returns the names of the services below a path that a client watches or has recently looked up.
   * The set ignores case, as Eureka's and Consul's clients do. It has {@link
   * SubscriptionRegistry#ALL_SERVICES} if a client reads all services, or some clients are unknown.
   */
  public CompletableFuture<Set<String>> calledServices(Path services) {
    return send(allNodes(), SubscriptionCodec.calledServices(services), TIMEOUT_MILLIS)
        .thenApply(responses -> {
          Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
          responses.byNode.values().forEach(names::addAll);
          if (!responses.silent.isEmpty()) {
            names.add(SubscriptionRegistry.ALL_SERVICES);
          }
          return names;
        });
  }

  /** Lists watched items and prefixes with their listener counts. */
  public CompletableFuture<ListenerCounts> listenerCounts(PageRequest page) {
    var request = SubscriptionCodec.counts(store.local().revision(), page);
    return send(allNodes(), request, SubscriptionRegistry.SCAN_TIMEOUT_MILLIS)
        .thenApply(
            pages -> ListenerCounts.merge(pages.byNode.values(), page.limit(), pages.silent));
  }

  /**
   * Like {@link #listenerCounts(PageRequest)}, for some targets only. Reads on until the page is
   * full, so that it never ends with another target.
   */
  public CompletableFuture<ListenerCounts> listenerCounts(
      PageRequest page, Predicate<ListenerCounts.Target> visible) {
    return appendVisible(new ListenerCounts(List.of(), true, 0, new TreeSet<>()), page, visible);
  }

  private CompletableFuture<ListenerCounts> appendVisible(
      ListenerCounts found, PageRequest page, Predicate<ListenerCounts.Target> visible) {
    return listenerCounts(
            new PageRequest(
                page.folder(), page.prefix(), page.after(), SubscriberLimits.LISTED_MAX))
        .thenCompose(next -> {
          ListenerCounts all = found.append(next, visible, page.limit());
          if (all.hasMore() || !next.hasMore()) {
            return CompletableFuture.completedFuture(all);
          }
          ListenerCounts.Target last = next.counts().get(next.counts().size() - 1).target();
          return appendVisible(
              all, new PageRequest(page.folder(), page.prefix(), last, page.limit()), visible);
        });
  }

  /**
   * Confirms a revision for all of a client's subscriptions to a service, on every node. Fails if
   * this node has not applied the revision and cannot reach a quorum to check that it exists.
   */
  public CompletableFuture<Confirmation> confirm(Path service, String client, long revision) {
    return registry
        .isCommitted(revision)
        .thenCompose(committed ->
            committed
                ? confirmCommitted(service, client, revision)
                : CompletableFuture.completedFuture(Confirmation.FUTURE_REVISION));
  }

  private CompletableFuture<Confirmation> confirmCommitted(
      Path service, String client, long revision) {
    boolean foundLocally = registry.confirm(service, client, revision);
    return send(otherNodes(), SubscriptionCodec.confirm(service, client, revision), TIMEOUT_MILLIS)
        .thenApply(found -> {
          if (foundLocally || found.byNode.containsValue(true)) {
            return Confirmation.CONFIRMED;
          }
          return found.silent.isEmpty() ? Confirmation.UNKNOWN_CLIENT : Confirmation.INCONCLUSIVE;
        });
  }

  /** Ends a client's subscriptions to a service, and returns the nodes that did not respond. */
  public CompletableFuture<SortedSet<String>> unsubscribe(Path service, String client) {
    return send(allNodes(), SubscriptionCodec.unsubscribe(service, client), TIMEOUT_MILLIS)
        .thenApply(Responses::silent);
  }

  /**
   * Waits until every subscriber has confirmed the check's revision, or until the timeout.
   *
   * @param cancelled ends the wait after the current round
   */
  public CompletableFuture<DrainCheckResult> awaitConfirmations(
      DrainCheck check, long timeoutMillis, BooleanSupplier cancelled) {
    return runRound(check, clockMillis.getAsLong() + timeoutMillis, cancelled);
  }

  private CompletableFuture<DrainCheckResult> runRound(
      DrainCheck check, long deadlineMillis, BooleanSupplier cancelled) {
    long startMillis = clockMillis.getAsLong();
    long waitMillis = Math.max(0, Math.min(ROUND_MILLIS, deadlineMillis - startMillis));
    return send(
            allNodes(),
            SubscriptionCodec.unconfirmed(check, waitMillis),
            waitMillis + TIMEOUT_MILLIS)
        .thenCompose(responses -> excludeMoved(check, responses))
        .thenCompose(left -> {
          var result =
              new DrainCheckResult(
                  left.entries(), left.total(), left.untracked(), left.silentNodes());
          long now = clockMillis.getAsLong();
          if (result.isComplete() || now >= deadlineMillis || cancelled.getAsBoolean()) {
            return CompletableFuture.completedFuture(result);
          }
          long pauseMillis = Math.min(deadlineMillis, startMillis + ROUND_MILLIS_MIN) - now;
          Executor delayed =
              pauseMillis <= 0
                  ? Runnable::run
                  : CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS);
          return CompletableFuture.runAsync(() -> {}, delayed)
              .thenCompose(paused -> runRound(check, deadlineMillis, cancelled));
        });
  }

  /** Excludes clients that are unconfirmed on one node but have since confirmed on another. */
  private CompletableFuture<SubscriptionListing<SubscriberStatus>> excludeMoved(
      DrainCheck check, Responses<SubscriptionListing<SubscriberStatus>> responses) {
    var unconfirmed = SubscriptionListing.concat(responses.byNode, responses.silent);
    List<SubscriberStatus.Key> keys =
        unconfirmed.entries().stream()
            .map(SubscriberStatus::key)
            .filter(Objects::nonNull)
            .limit(SubscriberLimits.UNCONFIRMED_LISTED_MAX / 2)
            .toList();
    if (keys.isEmpty() || responses.byNode.size() == 1) {
      return CompletableFuture.completedFuture(unconfirmed);
    }
    SortedSet<String> nodes = new TreeSet<>(responses.byNode.keySet());
    return collect(nodes, SubscriptionCodec.lookUp(check.service(), keys), TIMEOUT_MILLIS)
        .thenApply(found -> {
          Set<SubscriberStatus.@Nullable Key> moved = new HashSet<>();
          found.distinct(SubscriberStatus::key, SubscriberStatus::newer).entries().stream()
              .filter(status -> status.confirmed() >= check.revision())
              .forEach(status -> moved.add(status.key()));
          return unconfirmed.retain(
              unconfirmed.entries().stream()
                  .filter(status -> !moved.contains(status.key()))
                  .toList());
        });
  }

  private <T> CompletableFuture<SubscriptionListing<T>> collect(
      SortedSet<String> nodes, Request<SubscriptionListing<T>> request, long timeoutMillis) {
    return send(nodes, request, timeoutMillis)
        .thenApply(responses -> SubscriptionListing.concat(responses.byNode, responses.silent));
  }

  private <R> CompletableFuture<Responses<R>> send(
      SortedSet<String> nodes, Request<R> request, long timeoutMillis) {
    return new PeerBroadcast(store, peers, request.topic())
        .send(nodes, request.bytes().get(), timeoutMillis)
        .thenApply(responses -> {
          SortedMap<String, R> byNode = new TreeMap<>();
          responses
              .byNode()
              .forEach((node, bytes) -> byNode.put(node, request.decoder().apply(bytes, node)));
          return new Responses<>(byNode, responses.unresponsive());
        });
  }

  private SortedSet<String> allNodes() {
    return new PeerBroadcast(store, peers, Topic.SUBSCRIBERS).allNodes();
  }

  private SortedSet<String> otherNodes() {
    SortedSet<String> nodes = allNodes();
    nodes.remove(peers.self());
    return nodes;
  }
}
