package dev.muster.subscription;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A client, with all that it follows; those without a name that look alike pass for one.
 *
 * @param standing of the request that was heard of last
 * @param connected whether a request of it waits at this moment
 * @param follows how many items, prefixes and services
 * @param behind how many of them it has something older of
 * @param oldest the oldest revision that it has of what it is behind with; {@link #NOTHING} if it
 *     is not
 * @param some of what it follows; what it is behind with comes first
 */
public record Client(
    Latest standing, boolean connected, int follows, int behind, long oldest, List<Piece> some) {
  static final long NOTHING = Long.MAX_VALUE;

  public Client {
    some = List.copyOf(some);
  }

  /** Who it is, and where it was heard of last. */
  public record Latest(ClientIdentity identity, Kind kind, String node, long heardMillisAgo) {}

  /** What is followed. */
  public enum Sort {
    ITEM(1),
    /** All items whose paths begin so. */
    PREFIX(2),
    SERVICE(3);

    private final int number;

    Sort(int number) {
      this.number = number;
    }

    /** On the wire, for ever. */
    int number() {
      return number;
    }

    static Sort of(int number) {
      return number == PREFIX.number ? PREFIX : number == SERVICE.number ? SERVICE : ITEM;
    }
  }

  /**
   * One thing that it follows.
   *
   * @param revision that it has; 0 if it has nothing
   * @param current revision of what is there; 0 if it is gone
   */
  public record Piece(Sort sort, String path, long revision, long current, boolean behind) {}

  /**
   * Which clients.
   *
   * @param search a part of name, address or agent, whatever its case; absent for all
   * @param behind only those who are
   */
  public record Wish(@Nullable String search, boolean behind, int limit) {
    boolean isFor(Client client) {
      return (!behind || client.behind > 0) && (search == null || isFor(client.identity(), search));
    }

    private static boolean isFor(ClientIdentity identity, String search) {
      String part = search.toLowerCase(Locale.ROOT);
      String client = identity.client();
      return (client != null && client.toLowerCase(Locale.ROOT).contains(part))
          || identity.address().toLowerCase(Locale.ROOT).contains(part)
          || identity.agent().toLowerCase(Locale.ROOT).contains(part);
    }
  }

  static final Comparator<Client> FURTHEST_BEHIND =
      Comparator.comparingLong(Client::oldest)
          .thenComparing(each -> String.valueOf(each.identity().client()))
          .thenComparing(each -> each.identity().address())
          .thenComparing(each -> each.identity().agent());

  public ClientIdentity identity() {
    return standing.identity;
  }

  /** What it is told from others by, on all nodes. */
  static ClientIdentity key(ClientIdentity identity) {
    return identity.client() == null ? identity : new ClientIdentity(identity.client(), "", "");
  }
}
