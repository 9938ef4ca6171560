package dev.muster.service.config.delivery;

import dev.muster.access.Address;
import dev.muster.config.item.Configs;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.config.ItemKey;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.subscription.Client;
import dev.muster.subscription.Client.Piece;
import dev.muster.subscription.Client.Sort;
import dev.muster.subscription.ClusterListeners;
import dev.muster.subscription.ItemListeners;
import dev.muster.subscription.ListenedPage;
import dev.muster.subscription.ListenedPage.Spot;
import dev.muster.subscription.Standing;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Lists the clients that are watching, across all nodes. */
@Singleton
public class ListenerService {
  /** In a cursor, these distinguish a prefix from the item with the same name. */
  private static final String PREFIX_MARK = "*";

  private static final String ITEM_MARK = "=";

  private final ReplicatedStore store;
  private final ClusterListeners listeners;

  ListenerService(ReplicatedStore store, ClusterListeners listeners) {
    this.store = store;
    this.listeners = listeners;
  }

  /** A client that watches an item, by name or through a {@code prefix}. */
  public record Listener(
      @Nullable String client,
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
      @Nullable String prefix) {
    static Listener of(ItemListeners.One one, String path, String folder) {
      Standing standing = one.standing();
      String prefix = one.prefix(path);
      return new Listener(
          standing.identity().client(),
          standing.kind().text(),
          standing.identity().address(),
          standing.identity().agent(),
          standing.query(),
          standing.node(),
          standing.confirmed() < 0 ? null : standing.confirmed(),
          standing.told() < 0 ? null : standing.told(),
          standing.connected(),
          TimeUnit.MILLISECONDS.toSeconds(standing.heardMillisAgo()),
          one.behind(),
          prefix == null ? null : prefix.substring(folder.length()));
    }
  }

  /** An item's listeners. The revision is 0 if the item does not exist. */
  public record ListenerList(
      String item,
      long revision,
      List<Listener> subscribers,
      int total,
      int behind,
      int notKept,
      Set<String> silentNodes) {}

  /** A watched item or, if {@code prefix} is true, a watched prefix. */
  public record WatchedItem(String name, @Nullable Boolean prefix, int listeners, int behind) {
    static WatchedItem of(ListenedPage.Line line) {
      return new WatchedItem(
          line.spot().name(),
          line.spot().isPrefix() ? true : null,
          line.listeners(),
          line.behind());
    }
  }

  public record WatchedItemPage(
      List<WatchedItem> items, @Nullable String next, int notKept, Set<String> silentNodes) {}

  /**
   * A subscription to an item, a prefix or a service.
   *
   * @param sinceMillis when the revision that the client lacks was written, if known
   */
  public record ClientSubscription(
      String namespace,
      @Nullable String item,
      @Nullable String prefix,
      @Nullable String service,
      long revision,
      long current,
      boolean behind,
      @Nullable Long sinceMillis) {
    static ClientSubscription of(Piece piece, State state) {
      String[] place = piece.path().split("/", 4); // /branch/namespace/name
      return new ClientSubscription(
          place[2],
          piece.sort() == Sort.ITEM ? place[3] : null,
          piece.sort() == Sort.PREFIX ? place[3] : null,
          piece.sort() == Sort.SERVICE ? place[3] : null,
          piece.revision(),
          piece.current(),
          piece.behind(),
          piece.sort() == Sort.ITEM && piece.behind() ? since(piece, state) : null);
    }

    private static @Nullable Long since(Piece piece, State state) {
      Node node = state.tree().find(Path.of(piece.path()));
      return node != null && node.stat().modifiedRevision() == piece.current()
          ? node.stat().modifiedMillis()
          : null;
    }
  }

  /** A client. Unnamed clients are grouped by address and user agent. */
  public record ClientStatus(
      @Nullable String client,
      String address,
      String agent,
      String node,
      String kind,
      boolean connected,
      long heardSecondsAgo,
      int follows,
      int behind,
      List<ClientSubscription> some) {
    static ClientStatus of(Client client, State state) {
      return new ClientStatus(
          client.identity().client(),
          client.identity().address(),
          client.identity().agent(),
          client.standing().node(),
          client.standing().kind().text(),
          client.connected(),
          TimeUnit.MILLISECONDS.toSeconds(client.standing().heardMillisAgo()),
          client.follows(),
          client.behind(),
          client.some().stream().map(piece -> ClientSubscription.of(piece, state)).toList());
    }
  }

  public record ClientList(
      List<ClientStatus> clients, int total, int notKept, Set<String> silentNodes) {}

  /** Lists an item's listeners, most out of date first. */
  public Uni<Versioned<ListenerList>> listeners(Call call, ItemKey key, int limit) {
    Path path = key.path();
    return call.perform(Action.READ, key.address())
        .submit(
            () -> {
              NamespaceChecks.requireExists(store.local(), key.namespace());
              return listeners.ofItem(path, limit);
            },
            found -> {
              State state = store.local();
              return Versioned.at(
                  state.revision(),
                  new ListenerList(
                      key.name(),
                      Configs.revision(state, path),
                      found.some().stream()
                          .map(one -> Listener.of(one, path.toString(), folder(key.namespace())))
                          .toList(),
                      found.total(),
                      found.behind(),
                      found.notKept(),
                      found.silentNodes()));
            });
  }

  public Uni<Versioned<WatchedItemPage>> watchedItems(
      Call call, String namespace, String prefix, Cursor cursor) {
    NamespaceChecks.requireName(namespace);
    return call.perform(Action.READ, Addresses.itemPrefix(namespace, prefix))
        .submit(
            () -> {
              NamespaceChecks.requireExists(store.local(), namespace);
              return listeners.listened(
                  new ListenedPage.Wish(folder(namespace), prefix, after(cursor), cursor.limit()));
            },
            page ->
                Versioned.at(
                    store.local().revision(),
                    new WatchedItemPage(
                        page.lines().stream().map(WatchedItem::of).toList(),
                        next(cursor, page),
                        page.notKept(),
                        page.silentNodes())));
  }

  /** Lists the clients of configuration and discovery, most out of date first. */
  public Uni<Versioned<ClientList>> clients(
      Call call, @Nullable String search, boolean behind, int limit) {
    return call.perform(Action.READ, Address.of("clients"))
        .submit(
            () -> listeners.clients(new Client.Wish(search, behind, limit)),
            found -> {
              State state = store.local();
              return Versioned.at(
                  state.revision(),
                  new ClientList(
                      found.some().stream().map(client -> ClientStatus.of(client, state)).toList(),
                      found.total(),
                      found.notKept(),
                      found.silentNodes()));
            });
  }

  private static String folder(String namespace) {
    return NamespaceNodes.configs(namespace) + "/";
  }

  private static @Nullable Spot after(Cursor cursor) {
    String after = cursor.after();
    return after.isEmpty() ? null : new Spot(after.substring(1), after.startsWith(PREFIX_MARK));
  }

  private static @Nullable String next(Cursor cursor, ListenedPage page) {
    if (!page.more()) {
      return null;
    }
    Spot last = page.lines().get(page.lines().size() - 1).spot();
    return cursor.next((last.isPrefix() ? PREFIX_MARK : ITEM_MARK) + last.name());
  }
}
