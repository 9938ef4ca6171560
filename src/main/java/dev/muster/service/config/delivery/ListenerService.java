package dev.muster.service.config.delivery;

import static dev.muster.concurrent.Blocking.await;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.config.ParseExecutor;
import dev.muster.config.application.process.Processes;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.item.Configs;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.Visibility;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.service.supervision.ProcessLink;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.subscription.ClientSummary;
import dev.muster.subscription.ClientSummary.ClientFilter;
import dev.muster.subscription.ClientSummary.TargetType;
import dev.muster.subscription.ClientSummary.Watch;
import dev.muster.subscription.ClusterSubscriptions;
import dev.muster.subscription.Library;
import dev.muster.subscription.ListenerCounts;
import dev.muster.subscription.ListenerCounts.PageRequest;
import dev.muster.subscription.ListenerCounts.Target;
import dev.muster.subscription.ListenerStatus;
import dev.muster.subscription.SubscriberStatus;
import dev.muster.subscription.SubscriptionListing;
import dev.muster.subscription.WatchScope;
import dev.muster.supervision.run.ProcessStatuses;
import dev.muster.supervision.run.Runs;
import dev.muster.supervision.run.Status;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lists the clients that watch items or services, across all nodes. */
@Singleton
public class ListenerService {
  /** In a cursor, these distinguish a prefix from the item with the same name. */
  private static final String PREFIX_MARK = "*";

  private static final String ITEM_MARK = "=";

  private static final Address CLIENTS = Address.of("clients");

  private final ReplicatedStore store;
  private final ClusterSubscriptions cluster;
  private final EffectiveConfigs configs;

  ListenerService(ReplicatedStore store, ClusterSubscriptions cluster, EffectiveConfigs configs) {
    this.store = store;
    this.cluster = cluster;
    this.configs = configs;
  }

  /** A client that watches an item or a prefix. {@code told} is the last revision sent. */
  public record Listener(
      @Nullable String client,
      @Nullable String application,
      @Nullable String instance,
      String kind,
      String address,
      String userAgent,
      String query,
      String node,
      @Nullable Long confirmed,
      @Nullable Long told,
      boolean connected,
      long heardSecondsAgo,
      boolean behind,
      @Nullable String status,
      @Nullable String prefix) {
    static Listener of(
        ListenerStatus listener,
        ProcessLink link,
        @Nullable Status ofProcess,
        String path,
        String folder) {
      SubscriberStatus status = listener.status();
      String prefix = listener.prefix(path);
      return new Listener(
          status.identity().client(),
          link.application(),
          link.instance(),
          status.kind().text(),
          status.identity().address(),
          status.identity().agent(),
          status.query(),
          status.node(),
          status.confirmed() < 0 ? null : status.confirmed(),
          status.sent() < 0 ? null : status.sent(),
          status.connected(),
          TimeUnit.MILLISECONDS.toSeconds(status.idleMillis()),
          listener.behind(),
          ofProcess == null ? null : ofProcess.text(),
          prefix == null ? null : prefix.substring(folder.length()));
    }
  }

  /**
   * An item's listeners. The revision is 0 if the item does not exist. {@code notKept} counts
   * untracked listeners.
   */
  public record ListenerList(
      String item,
      long revision,
      List<Listener> subscribers,
      int total,
      int behind,
      @Nullable Map<String, Long> statuses,
      int notKept,
      Set<String> silentNodes) {}

  /** A watched item or, if {@code prefix} is true, a watched prefix. */
  public record WatchedItem(
      String name,
      @Nullable Boolean prefix,
      int listeners,
      int behind,
      @Nullable Map<String, Long> statuses) {
    static WatchedItem of(ListenerCounts.Count count, Map<String, Map<String, Status>> statuses) {
      return new WatchedItem(
          count.target().name(),
          count.target().isPrefix() ? true : null,
          count.listeners(),
          count.behind(),
          count.target().isPrefix() ? null : countByStatus(statuses.get(count.target().name())));
    }
  }

  public record WatchedItemPage(
      List<WatchedItem> items,
      @Nullable String next,
      int notKept,
      Set<String> silentNodes,
      @Nullable Boolean filtered) {}

  public record ClientSubscription(
      String namespace,
      @Nullable String item,
      @Nullable String prefix,
      @Nullable String service,
      long revision,
      long current,
      boolean behind,
      @Nullable Long sinceMillis) {
    static ClientSubscription of(Watch watch, State state) {
      String[] segments = watch.path().split("/", 4); // /branch/namespace/name
      return new ClientSubscription(
          segments[2],
          watch.type() == TargetType.ITEM ? segments[3] : null,
          watch.type() == TargetType.PREFIX ? segments[3] : null,
          watch.type() == TargetType.SERVICE ? segments[3] : null,
          watch.revision(),
          watch.current(),
          watch.behind(),
          watch.type() == TargetType.ITEM && watch.behind() ? modifiedMillis(watch, state) : null);
    }

    private static @Nullable Long modifiedMillis(Watch watch, State state) {
      Node node = state.tree().find(Path.of(watch.path()));
      return node != null && node.stat().modifiedRevision() == watch.current()
          ? node.stat().modifiedMillis()
          : null;
    }
  }

  /**
   * A client, with the number ({@code follows}) and a sample ({@code some}) of its subscriptions.
   * Unnamed clients are grouped by address, user agent and protocol.
   */
  public record ClientStatus(
      @Nullable String client,
      @Nullable String application,
      @Nullable String instance,
      String address,
      String agent,
      String protocol,
      @Nullable String library,
      String node,
      String kind,
      boolean connected,
      long heardSecondsAgo,
      int follows,
      int behind,
      List<String> rejected,
      List<ClientSubscription> some) {
    static ClientStatus of(
        ClientSummary client, ProcessLink link, List<String> rejected, State state) {
      return new ClientStatus(
          client.identity().client(),
          link.application(),
          link.instance(),
          client.identity().address(),
          client.identity().agent(),
          client.identity().protocol(),
          Library.text(client.identity().agent()),
          client.lastSeen().node(),
          client.lastSeen().kind().text(),
          client.connected(),
          TimeUnit.MILLISECONDS.toSeconds(client.lastSeen().idleMillis()),
          client.watching(),
          client.behind(),
          rejected,
          client.sample().stream().map(watch -> ClientSubscription.of(watch, state)).toList());
    }
  }

  public record ClientList(
      List<ClientStatus> clients,
      int total,
      int notKept,
      Set<String> silentNodes,
      @Nullable Boolean filtered) {}

  /** Lists an item's listeners, most out of date first. */
  public Uni<Versioned<ListenerList>> listeners(Call call, ItemKey key, int limit) {
    Path path = key.path();
    return call.perform(Action.READ, key.address())
        .runBlocking(() -> {
          NamespaceChecks.requireExists(store.local(), key.namespace());
          var found = await(cluster.listeners(path, limit));
          return await(ParseExecutor.run(true, () -> describe(call, key, found)));
        });
  }

  /** Joins processes, so call it on a worker. */
  private Versioned<ListenerList> describe(
      Call call, ItemKey key, SubscriptionListing<ListenerStatus> found) {
    State state = store.local();
    String namespace = key.namespace();
    Processes processes = Processes.of(state, namespace, new RegisteredInstances());
    Map<String, Status> statuses = statuses(state, namespace, Set.of(key.name())).get(key.name());
    List<Listener> listeners = new ArrayList<>();
    for (ListenerStatus listener : found.entries()) {
      String client = listener.status().identity().client();
      ProcessLink link =
          ProcessLink.of(
              client == null ? null : processes.find(client, key.name()),
              address -> call.isAllowed(Verb.READ, address),
              namespace);
      Status status = statuses == null || client == null ? null : statuses.get(client);
      listeners.add(Listener.of(listener, link, status, key.path().toString(), folder(namespace)));
    }
    return Versioned.at(
        state.revision(),
        new ListenerList(
            key.name(),
            Configs.revision(state, key.path()),
            listeners,
            found.total(),
            found.behind(),
            countByStatus(statuses),
            found.untracked(),
            found.silentNodes()));
  }

  public Uni<Versioned<WatchedItemPage>> watchedItems(
      Call call, String namespace, String prefix, Cursor cursor) {
    NamespaceChecks.requireName(namespace);
    Address folder = Addresses.itemPrefix(namespace, prefix);
    Visibility visibility = call.visibility(folder);
    Predicate<Target> visible =
        target ->
            visibility.includes(
                target.isPrefix()
                    ? Addresses.itemPrefix(namespace, target.name())
                    : Addresses.item(namespace, target.name()));
    return call.list(folder)
        .runBlocking(() -> {
          NamespaceChecks.requireExists(store.local(), namespace);
          var request = new PageRequest(folder(namespace), prefix, after(cursor), cursor.limit());
          ListenerCounts page =
              await(
                  visibility.isFiltered()
                      ? cluster.listenerCounts(request, visible)
                      : cluster.listenerCounts(request));
          return await(
              ParseExecutor.run(true, () -> describe(namespace, page, cursor, visibility)));
        });
  }

  /** Joins processes, so call it on a worker. */
  private Versioned<WatchedItemPage> describe(
      String namespace, ListenerCounts page, Cursor cursor, Visibility visibility) {
    State state = store.local();
    Set<String> items =
        page.counts().stream()
            .map(ListenerCounts.Count::target)
            .filter(target -> !target.isPrefix())
            .map(Target::name)
            .collect(Collectors.toSet());
    Map<String, Map<String, Status>> statuses = statuses(state, namespace, items);
    return Versioned.at(
        state.revision(),
        new WatchedItemPage(
            page.counts().stream().map(count -> WatchedItem.of(count, statuses)).toList(),
            next(cursor, page),
            page.untracked(),
            page.silentNodes(),
            visibility.flag()));
  }

  /** A listener shows only what a client has received. Its process's status shows what it uses. */
  private Map<String, Map<String, Status>> statuses(
      State state, String namespace, Set<String> items) {
    var runs = new Runs(state, namespace, new RegisteredInstances());
    return new ProcessStatuses(state, namespace, runs, configs).ofItems(items);
  }

  private static @Nullable Map<String, Long> countByStatus(@Nullable Map<String, Status> byClient) {
    return byClient == null
        ? null
        : byClient.values().stream()
            .collect(Collectors.groupingBy(Status::text, Collectors.counting()));
  }

  /**
   * Lists the clients of configuration and discovery, most out of date first. Without permission on
   * the whole list, the caller sees only the use of the items and services that it may read.
   */
  public Uni<Versioned<ClientList>> clients(
      Call call, @Nullable String search, boolean behind, int limit) {
    boolean isScoped =
        !call.isAllowed(Verb.READ, CLIENTS)
            && call.isAllowedWithin(Verb.READ, Addresses.NAMESPACES);
    Visibility visibility = isScoped ? call.visibility(Address.ALL) : Visibility.ALL;
    var filter = new ClientFilter(search, behind, limit, new WatchScope(visibility.granted()));
    return (isScoped ? call.list(Addresses.NAMESPACES) : call.perform(Action.READ, CLIENTS))
        .runBlocking(() -> {
          var found = await(cluster.clients(filter));
          return await(ParseExecutor.run(true, () -> describe(found, visibility)));
        });
  }

  /** Joins processes, so call it on a worker. */
  private Versioned<ClientList> describe(
      SubscriptionListing<ClientSummary> found, Visibility visibility) {
    State state = store.local();
    Map<String, Processes> byNamespace = new HashMap<>();
    Function<String, Processes> join = name -> Processes.of(state, name, new RegisteredInstances());
    Map<String, Map<String, SortedSet<String>>> rejections = new HashMap<>();
    List<ClientStatus> clients = new ArrayList<>();
    for (ClientSummary client : found.entries()) {
      String name = client.identity().client();
      ProcessLink link = ProcessLink.NONE;
      for (Watch watch : client.sample()) {
        String[] segments = watch.path().split("/", 4); // /branch/namespace/name
        if (name != null && link.equals(ProcessLink.NONE)) {
          link =
              ProcessLink.of(
                  byNamespace.computeIfAbsent(segments[2], join).find(name, segments[3]),
                  visibility::includes,
                  segments[2]);
        }
      }
      List<String> rejected =
          client.sample().stream()
              .map(watch -> watch.path().split("/", 4)[2])
              .distinct()
              .flatMap(namespace ->
                  rejections
                      .computeIfAbsent(namespace, first -> Runs.rejectedItems(state, first))
                      .getOrDefault(name, Collections.emptySortedSet())
                      .stream()
                      .filter(item -> visibility.includesItem(namespace, item))
                      .map(item -> namespace + "/" + item))
              .toList();
      clients.add(ClientStatus.of(client, link, rejected, state));
    }
    return Versioned.at(
        state.revision(),
        new ClientList(
            clients, found.total(), found.untracked(), found.silentNodes(), visibility.flag()));
  }

  private static String folder(String namespace) {
    return NamespaceNodes.configs(namespace) + "/";
  }

  private static @Nullable Target after(Cursor cursor) {
    String after = cursor.after();
    return after.isEmpty() ? null : new Target(after.substring(1), after.startsWith(PREFIX_MARK));
  }

  private static @Nullable String next(Cursor cursor, ListenerCounts page) {
    if (!page.hasMore()) {
      return null;
    }
    Target last = page.counts().get(page.counts().size() - 1).target();
    return cursor.next((last.isPrefix() ? PREFIX_MARK : ITEM_MARK) + last.name());
  }
}
