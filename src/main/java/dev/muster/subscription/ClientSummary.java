package dev.muster.subscription;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client and its subscriptions. Anonymous clients with the same address, user agent and protocol
 * count as one.
 *
 * @param watching how many items, prefixes and services the client watches
 * @param behind how many of those are out of date at the client
 * @param oldestRevision the oldest revision among those, or {@link Long#MAX_VALUE} if there is none
 * @param sample some of the watches, those that are out of date first
 */
public record ClientSummary(
    LastSeen lastSeen,
    boolean connected,
    int watching,
    int behind,
    long oldestRevision,
    List<Watch> sample) {
  static final Comparator<ClientSummary> OLDEST_FIRST =
      Comparator.comparingLong(ClientSummary::oldestRevision)
          .thenComparing(client -> String.valueOf(client.identity().client()))
          .thenComparing(client -> client.identity().address())
          .thenComparing(client -> client.identity().agent());

  /** The client's most recent request. */
  public record LastSeen(ClientIdentity identity, WatchKind kind, String node, long idleMillis) {}

  public enum TargetType {
    ITEM,
    PREFIX,
    SERVICE
  }

  /**
   * One watched item, prefix or service.
   *
   * @param revision the client's revision, or 0 if it has none
   * @param current the server's revision, or 0 if the target does not exist
   */
  public record Watch(TargetType type, String path, long revision, long current, boolean behind) {}

  /**
   * Selects clients by a case-insensitive substring of their name, address, user agent or protocol.
   */
  public record ClientFilter(
      @Nullable String search, boolean onlyBehind, int limit, WatchScope scope) {
    public ClientFilter(@Nullable String search, boolean onlyBehind, int limit) {
      this(search, onlyBehind, limit, WatchScope.ALL);
    }

    boolean matches(ClientSummary client) {
      ClientIdentity id = client.identity();
      return (scope.isAll() || client.watching > 0)
          && (!onlyBehind || client.behind > 0)
          && (search == null
              || contains(id.client(), search)
              || contains(id.address(), search)
              || contains(id.agent(), search)
              || contains(id.protocol(), search));
    }

    private static boolean contains(@Nullable String text, String search) {
      return text != null
          && text.toLowerCase(Locale.ROOT).contains(search.toLowerCase(Locale.ROOT));
    }
  }

  public ClientIdentity identity() {
    return lastSeen.identity;
  }

  ClientSummary withProtocol(String protocol) {
    ClientIdentity id = identity();
    var identity = new ClientIdentity(id.client(), id.address(), id.agent(), protocol);
    var seen = new LastSeen(identity, lastSeen.kind, lastSeen.node, lastSeen.idleMillis);
    return new ClientSummary(seen, connected, watching, behind, oldestRevision, sample);
  }

  /** Merges two nodes' summaries of a client. Counts add up only if it is connected to both. */
  ClientSummary merge(ClientSummary other) {
    ClientSummary latest = lastSeen.idleMillis <= other.lastSeen.idleMillis ? this : other;
    if (connected != other.connected) {
      return connected ? this : other;
    }
    if (!connected) {
      return latest;
    }
    return new ClientSummary(
        latest.lastSeen,
        true,
        watching + other.watching,
        behind + other.behind,
        Math.min(oldestRevision, other.oldestRevision),
        sampleOf(Stream.concat(sample.stream(), other.sample.stream())));
  }

  static List<Watch> sampleOf(Stream<Watch> watches) {
    return watches
        .sorted(Comparator.comparing(watch -> !watch.behind))
        .limit(SubscriberLimits.CLIENT_SAMPLE_MAX)
        .toList();
  }
}
