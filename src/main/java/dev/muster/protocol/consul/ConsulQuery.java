package dev.muster.protocol.consul;

import dev.muster.compat.consul.GoDuration;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.cluster.ReplicaStatus;
import dev.muster.service.watch.ReadOptions;
import io.netty.util.AsciiString;
import io.smallrye.mutiny.Uni;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/**
 * Runs a read with Consul's consistency modes and blocking.
 *
 * @param staleMax how far behind a node without a leader may be and still respond, or zero for any
 * @param index the {@code X-Consul-Index} that the client has, or 0 to respond at once
 */
public record ConsulQuery(
    ReplicaStatus replica,
    boolean stale,
    Duration staleMax,
    boolean consistent,
    long index,
    Duration timeout) {
  /**
   * Longer waits end early, before the 60 seconds after which proxies such as nginx give up by
   * default. Clients then repeat the query.
   */
  private static final Duration WAIT_MAX = Duration.ofSeconds(55);

  private static final AsciiString INDEX = AsciiString.cached("X-Consul-Index");
  private static final AsciiString KNOWN_LEADER = AsciiString.cached("X-Consul-KnownLeader");
  private static final AsciiString LAST_CONTACT = AsciiString.cached("X-Consul-LastContact");

  public static ConsulQuery of(Exchange exchange, ReplicaStatus replica) {
    boolean stale = exchange.has("stale") || exchange.has("max_stale") || exchange.has("cached");
    if (stale && exchange.has("consistent")) {
      throw MusterException.invalidParameter("consistent", "conflicts with 'stale' and 'cached'");
    }
    long index = parseUnsigned(exchange, "index");
    Duration wait = GoDuration.parse("wait time", exchange.parameter("wait", "0"));
    Duration staleMax = GoDuration.parse("max_stale", exchange.parameter("max_stale", "0"));
    return new ConsulQuery(
        replica,
        stale && isWithin(staleMax, replica.staleness(replica.leaderContact())),
        staleMax,
        exchange.has("consistent"),
        index < 0 ? Long.MAX_VALUE : index,
        timeout(wait));
  }

  /** Returns how long a query waits, given its {@code wait}, which is zero if it has none. */
  static Duration timeout(Duration wait) {
    return wait.isZero() || wait.compareTo(WAIT_MAX) > 0 ? WAIT_MAX : wait;
  }

  private static boolean isWithin(Duration staleMax, Duration staleness) {
    return staleMax.isZero() || staleness.compareTo(staleMax) <= 0;
  }

  /** Parses an unsigned 64-bit parameter, which is 0 if absent. */
  public static long parseUnsigned(Exchange exchange, String name) {
    try {
      return Long.parseUnsignedLong(exchange.parameter(name, "0"));
    } catch (NumberFormatException malformed) {
      throw MusterException.invalidParameter(name, "must be an unsigned 64-bit integer");
    }
  }

  /** Adds the headers that clients require on every query response, including a 404. */
  public static HttpResult withIndex(HttpResult result, long version) {
    return withIndex(result, version, new ReplicaStatus.LeaderContact(true, Duration.ZERO));
  }

  private static HttpResult withIndex(
      HttpResult result, long version, ReplicaStatus.LeaderContact leader) {
    return result.withHeaders(
        List.of(
            INDEX, Long.toString(Math.max(1, version)),
            KNOWN_LEADER, Boolean.toString(leader.hasLeader()),
            LAST_CONTACT, Long.toString(leader.timeWithoutLeader().toMillis())));
  }

  /**
   * Runs a blocking query. A timeout responds with the current value.
   *
   * @param read calls a service, perhaps several times. Its version becomes the index, so it must
   *     never decrease, and a missing resource must be a value with a version, not an error.
   * @param encode runs on a worker if the result is large
   */
  public <T> Uni<HttpResult> run(
      Function<ReadOptions, Uni<Versioned<T>>> read, Function<T, HttpResult> encode) {
    // Consul's default mode reads from the leader, so clients expect to see every completed write.
    Uni<Versioned<T>> result = index == 0 ? read.apply(immediate(!stale)) : block(read);
    return result.flatMap(found ->
        Workers.run(
            found.large(),
            () -> withIndex(encode.apply(found.get()), found.version(), leaderContact())));
  }

  /**
   * Returns the leader contact. Without a leader, fails a query that is not stale or has become too
   * stale. This also applies to a query that has only waited on local data.
   */
  private ReplicaStatus.LeaderContact leaderContact() {
    ReplicaStatus.LeaderContact leader = replica.leaderContact();
    Duration staleness = replica.staleness(leader);
    if (!leader.hasLeader() && !(stale && isWithin(staleMax, staleness))) {
      throw new MusterException(ErrorCode.UNAVAILABLE, "No cluster leader");
    }
    return new ReplicaStatus.LeaderContact(leader.hasLeader(), staleness);
  }

  private <T> Uni<Versioned<T>> block(Function<ReadOptions, Uni<Versioned<T>>> read) {
    return await(read, index == 1 ? List.of(Versioned.ABSENT, index) : List.of(index))
        .flatMap(found ->
            Math.max(1, found.version()) < index ? catchUp(read) : Uni.createFrom().item(found));
  }

  /**
   * Handles a client index above the resource's index with a linearizable read. If this node
   * lagged, or the index belongs to another resource, the query keeps blocking. An index from
   * another cluster or from before a restore gets an immediate response, so that the client resets
   * it.
   */
  private <T> Uni<Versioned<T>> catchUp(Function<ReadOptions, Uni<Versioned<T>>> read) {
    return (stale ? replica.readLatest(read) : read.apply(immediate(true)))
        .flatMap(found ->
            found.version() > index || found.revision() < index || replica.wasRestoredAfter(index)
                ? Uni.createFrom().item(found)
                : await(read, List.of(found.version())));
  }

  private <T> Uni<Versioned<T>> await(
      Function<ReadOptions, Uni<Versioned<T>>> read, List<Long> knownVersions) {
    return read.apply(new ReadOptions(consistent, 0, knownVersions, timeout))
        .flatMap(found ->
            found.isUnchanged() ? read.apply(immediate(consistent)) : Uni.createFrom().item(found));
  }

  private static ReadOptions immediate(boolean linearizable) {
    return new ReadOptions(linearizable, 0, List.of(), Duration.ZERO);
  }
}
