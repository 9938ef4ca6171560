package dev.muster.subscription;

import dev.muster.store.core.Path;
import dev.muster.subscription.Client.Latest;
import dev.muster.subscription.Client.Piece;
import dev.muster.subscription.Client.Sort;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;

/**
 * Clients that follow something.
 *
 * @param some those who are furthest behind
 * @param total how many there are
 * @param notKept how many requests there was no room for
 * @param silentNodes those that did not answer
 */
public record Clients(List<Client> some, int total, int notKept, SortedSet<String> silentNodes) {
  /** One that follows a service only, and does not come back, is gone for this list. */
  private static final long GONE_MILLIS = 5_000;

  public Clients {
    some = List.copyOf(some);
  }

  /** Those of one node. */
  static Clients of(
      Listeners listeners,
      Subscribers subscribers,
      Present present,
      Client.Wish wish,
      SortedSet<String> nobody) {
    Revisions revisions = new Revisions(present);
    Map<ClientIdentity, Group> groups = new HashMap<>();
    for (Listener each : listeners.all()) {
      groups.computeIfAbsent(Client.key(each.identity), key -> new Group()).add(each, revisions);
    }
    subscribers.each(
        (path, standing) -> {
          if (standing.connected() || standing.heardMillisAgo() < GONE_MILLIS) {
            groups
                .computeIfAbsent(Client.key(standing.identity()), key -> new Group())
                .add(path, standing, present);
          }
        });
    List<Found> found = new ArrayList<>();
    groups
        .values()
        .forEach(
            group -> {
              Client client = group.client(List.of());
              if (wish.isFor(client)) {
                found.add(new Found(client, group));
              }
            });
    List<Client> some =
        found.stream()
            .sorted(Comparator.comparing(Found::client, Client.FURTHEST_BEHIND))
            .limit(wish.limit())
            .map(each -> each.group.client(each.group.pieces(revisions)))
            .toList();
    return new Clients(some, found.size(), listeners.notKept() + subscribers.notKept(), nobody);
  }

  private record Found(Client client, Group group) {}

  /** Those of all nodes. */
  static Clients merged(Collection<Clients> parts, int limit, SortedSet<String> silent) {
    Map<ClientIdentity, Client> byKey = new HashMap<>();
    int total = 0;
    int notKept = 0;
    int seen = 0;
    for (Clients each : parts) {
      total += each.total;
      notKept += each.notKept;
      seen += each.some.size();
      each.some.forEach(
          client -> byKey.merge(Client.key(client.identity()), client, Clients::together));
    }
    List<Client> some =
        byKey.values().stream().sorted(Client.FURTHEST_BEHIND).limit(limit).toList();
    return new Clients(some, total - (seen - byKey.size()), notKept, silent);
  }

  /** What it follows on two nodes; if it has left one of them, what it does on the other. */
  private static Client together(Client one, Client other) {
    boolean isOneLatest = one.standing().heardMillisAgo() <= other.standing().heardMillisAgo();
    if (one.connected() != other.connected()) {
      return one.connected() ? one : other;
    }
    if (!one.connected()) {
      return isOneLatest ? one : other;
    }
    List<Piece> pieces = new ArrayList<>(one.some());
    pieces.addAll(other.some());
    return new Client(
        isOneLatest ? one.standing() : other.standing(),
        true,
        one.follows() + other.follows(),
        one.behind() + other.behind(),
        Math.min(one.oldest(), other.oldest()),
        behindFirst(pieces));
  }

  private static List<Piece> behindFirst(List<Piece> pieces) {
    List<Piece> first = new ArrayList<>();
    pieces.stream().filter(Piece::behind).forEach(first::add);
    pieces.stream().filter(piece -> !piece.behind()).forEach(first::add);
    return first.subList(0, Math.min(first.size(), SubscriberLimits.OF_CLIENT_TOLD_MAX));
  }

  /** What there is of what many follow, looked up once. */
  private static final class Revisions {
    private final Present present;
    private final IdentityHashMap<Object, long[]> byItems = new IdentityHashMap<>();

    Revisions(Present present) {
      this.present = present;
    }

    long[] of(Listener listener) {
      return listener.isMany()
          ? byItems.computeIfAbsent(listener.followed.sameItems(), items -> look(listener))
          : look(listener);
    }

    private long[] look(Listener listener) {
      long[] revisions = new long[listener.followed.size()];
      for (int i = 0; i < revisions.length; i++) {
        revisions[i] = present.of(listener, i);
      }
      return revisions;
    }
  }

  /** The requests of one client on this node. */
  private static final class Group {
    private final List<Listener> listeners = new ArrayList<>(1);
    private final List<Piece> services = new ArrayList<>(0);
    private Latest latest =
        new Latest(new ClientIdentity(null, "", ""), Kind.POLL, "", Long.MAX_VALUE);
    private boolean connected;
    private int follows;
    private int behind;
    private long oldest = Client.NOTHING;

    void add(Listener listener, Revisions revisions) {
      listeners.add(listener);
      follows += listener.followed.size();
      heard(listener.standing(0, revisions.present.now(), revisions.present.node()));
      if (listener.hasAll()) {
        return;
      }
      long[] current = revisions.of(listener);
      for (int i = 0; i < current.length; i++) {
        if (listener.isBehind(i, current[i], revisions.present)) {
          misses(listener.has(i));
        }
      }
    }

    void add(Path path, Standing standing, Present present) {
      follows++;
      heard(standing);
      long current = present.service(path);
      long has = Math.max(0, standing.has());
      boolean isBehind = has < current;
      if (isBehind) {
        misses(has);
      }
      services.add(new Piece(Sort.SERVICE, path.toString(), has, current, isBehind));
    }

    private void heard(Standing standing) {
      connected |= standing.connected();
      if (standing.heardMillisAgo() < latest.heardMillisAgo()) {
        latest =
            new Latest(
                standing.identity(), standing.kind(), standing.node(), standing.heardMillisAgo());
      }
    }

    private void misses(long has) {
      behind++;
      oldest = Math.min(oldest, has);
    }

    Client client(List<Piece> some) {
      return new Client(latest, connected, follows, behind, oldest, some);
    }

    List<Piece> pieces(Revisions revisions) {
      List<Piece> pieces = new ArrayList<>(services);
      for (Listener each : listeners) {
        add(pieces, each, revisions);
      }
      return behindFirst(pieces);
    }

    /** The first of it, and the first that it is behind with. */
    private static void add(List<Piece> pieces, Listener listener, Revisions revisions) {
      Present present = revisions.present;
      int behind = 0;
      int size = listener.followed.size();
      for (int i = 0; i < size && behind < SubscriberLimits.OF_CLIENT_TOLD_MAX; i++) {
        if (i >= SubscriberLimits.OF_CLIENT_TOLD_MAX && listener.hasAll()) {
          return;
        }
        long current = listener.hasAll() ? present.of(listener, i) : revisions.of(listener)[i];
        boolean isBehind = listener.isBehind(i, current, present);
        if (isBehind || i < SubscriberLimits.OF_CLIENT_TOLD_MAX) {
          behind += isBehind ? 1 : 0;
          pieces.add(
              new Piece(
                  listener.isPrefix() ? Sort.PREFIX : Sort.ITEM,
                  listener.followed.path(i),
                  Math.max(0, listener.has(i)),
                  current,
                  isBehind));
        }
      }
    }
  }
}
