package dev.muster.protocol.nacos;

import dev.muster.compat.nacos.NacosFields;
import dev.muster.config.delivery.Watchlist;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.nacos.NamingOperations.InstanceQuery;
import dev.muster.service.Call;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.Limits;
import dev.muster.store.memory.ClientMemory;
import dev.muster.store.memory.Heap;
import dev.muster.store.memory.MemoryAccount;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Turns long polls into pushes for one connection. A version counts as delivered once the client
 * acknowledges it, so drains wait for the client, and a slow client skips to the latest version.
 */
final class NacosWatches {
  private static final int SUBSCRIPTIONS_MAX = 3_000;
  private static final int PATTERNS_MAX = 100;

  /** Combines a burst of changes into few pushes. */
  private static final long PAUSE_MILLIS = 50;

  /**
   * Delays the first push. If it overtook the subscribe response, the response would overwrite it
   * in the client's cache.
   */
  private static final long FIRST_PUSH_DELAY_MILLIS = 500;

  /** The memory of a subscription and its poll, or of the poll for all configurations. */
  static final long POLL_BYTES = 4 << 10;

  /** The memory overhead of a watched configuration, excluding the copies of its name. */
  private static final long LISTENER_BYTES = 384;

  /** The bytes of the two watches per item, set for up to POLL_PATHS_MAX items. */
  private static final long ITEM_WATCH_BYTES = 1 << 10;

  /**
   * Reserves the memory of polls in advance, because the client would not notice a later rejection.
   */
  private final MemoryAccount memory = Heap.CLIENTS.account(ClientMemory.Use.NACOS_WATCHES);

  private final NacosConnection connection;
  private final Vertx vertx;
  private final ConfigOperations configs;
  private final NamingOperations naming;
  private final Map<InstanceQuery, ServiceWatch> services = new HashMap<>();
  private final Map<ConfigId, Long> revisions = new HashMap<>();
  private final Map<FuzzyPattern, FuzzyWatch> patterns = new HashMap<>();
  private final PushLoop configWatch;

  NacosWatches(
      NacosConnection connection, Vertx vertx, ConfigOperations configs, NamingOperations naming) {
    this.connection = connection;
    this.vertx = vertx;
    this.configs = configs;
    this.naming = naming;
    this.configWatch = new ConfigWatch();
  }

  /** Watches configurations, and returns those that already differ from the client's copy. */
  Uni<List<ConfigId>> listen(Call call, List<NacosFields> entries) {
    return configs
        .compare(call, entries)
        .map(result -> {
          Set<ConfigId> all = new HashSet<>(revisions.keySet());
          all.addAll(result.revisions().keySet());
          Limits.requireAtMost("nacos.listeners", all.size(), Watchlist.ITEMS_MAX, "items");
          reserve(memoryBytes(all) - memoryBytes(revisions.keySet()));
          revisions.putAll(result.revisions());
          configWatch.restart(1);
          return result.changed();
        });
  }

  void unlisten(List<NacosFields> entries) {
    List<ConfigId> ids = entries.stream().map(ConfigId::of).toList();
    long before = memoryBytes(revisions.keySet());
    ids.forEach(revisions::remove);
    memory.release(before - memoryBytes(revisions.keySet()));
    configWatch.restart(1);
  }

  private static long memoryBytes(Set<ConfigId> ids) {
    long poll = POLL_BYTES + Math.min(ids.size(), RequestLimits.POLL_PATHS_MAX) * ITEM_WATCH_BYTES;
    return (ids.isEmpty() ? 0 : poll)
        + ids.stream().mapToLong(id -> LISTENER_BYTES + 3L * id.key().name().length()).sum();
  }

  /** Changes the reserved memory by this amount. Fails if the node cannot spare it. */
  void reserve(long bytes) {
    if (!memory.tryAdd(bytes)) {
      throw new MusterException(
          ErrorCode.TOO_MANY_WATCHERS,
          "This node has no memory for more listeners and subscriptions. Give it more heap.");
    }
  }

  /** Watches a service, and returns its current instances. */
  Uni<Versioned<byte[]>> subscribe(Call call, InstanceQuery query) {
    var watch = new ServiceWatch(query);
    return naming
        .hosts(call, query, ReadOptions.LOCAL, watch.name())
        .invoke(hosts -> {
          PushLoop previous = services.get(query);
          if (previous == null) {
            Limits.requireAtMost(
                "nacos.subscriptions", services.size() + 1L, SUBSCRIPTIONS_MAX, "services");
            reserve(POLL_BYTES);
          } else {
            previous.stop();
          }
          services.put(query, watch);
          watch.version = hosts.version();
          watch.restart(FIRST_PUSH_DELAY_MILLIS);
        });
  }

  void unsubscribe(InstanceQuery query) {
    PushLoop watch = services.remove(query);
    if (watch != null) {
      watch.stop();
      memory.release(POLL_BYTES);
    }
  }

  /**
   * Watches a pattern, and brings the client's keys up to date. Fails if the caller may not list
   * them, or there are too many.
   */
  Uni<?> watch(Call call, FuzzyPattern pattern, Set<String> clientKeys, boolean initializing) {
    FuzzyWatch.KeyReader reader =
        switch (pattern.kind()) {
          case CONFIG -> configs::keys;
          case SERVICE -> naming::keys;
        };
    return reader
        .read(call, pattern, ReadOptions.LOCAL)
        .invoke(() -> {
          unwatch(pattern);
          Limits.requireAtMost(
              FuzzyPattern.PATTERNS_LIMIT, patterns.size() + 1L, PATTERNS_MAX, "patterns");
          var watch = new FuzzyWatch(connection, vertx, pattern, reader, clientKeys, initializing);
          watch.start();
          patterns.put(pattern, watch);
        });
  }

  void unwatch(FuzzyPattern pattern) {
    FuzzyWatch watch = patterns.remove(pattern);
    if (watch != null) {
      watch.close();
    }
  }

  void close() {
    patterns.values().forEach(PushLoop::stop);
    configWatch.stop();
    services.values().forEach(PushLoop::stop);
    memory.close();
  }

  private final class ConfigWatch extends PushLoop {
    ConfigWatch() {
      super(connection, vertx, PAUSE_MILLIS);
    }

    @Override
    Uni<Boolean> deliverNext() {
      if (revisions.isEmpty()) {
        return Uni.createFrom().nothing();
      }
      return configs
          .awaitChange(connection.authenticatedCall(), revisions, PushLoop.POLL_TIMEOUT)
          .onItem()
          .transformToMulti(changed -> Multi.createFrom().iterable(changed.entrySet()))
          .onItem()
          .transformToUniAndMerge(change -> push(change.getKey(), change.getValue()))
          .collect()
          .with(Collectors.reducing(true, Boolean::logicalAnd));
    }

    private Uni<Boolean> push(ConfigId id, long revision) {
      return connection
          .push("ConfigChangeNotifyRequest", id.toJson(), false)
          .invoke(accepted -> {
            if (accepted) {
              revisions.replace(id, revision);
            }
          });
    }
  }

  private final class ServiceWatch extends PushLoop {
    private final InstanceQuery query;
    private long version;

    ServiceWatch(InstanceQuery query) {
      super(connection, vertx, PAUSE_MILLIS);
      this.query = query;
    }

    /**
     * Returns the subscription name. It includes the connection ID, because processes on one host
     * can share a client ID.
     */
    String name() {
      return "nacos:" + connection.id() + ":" + query.clusters();
    }

    @Override
    Uni<Boolean> deliverNext() {
      return naming
          .hosts(
              connection.authenticatedCall(),
              query,
              ReadOptions.LOCAL.waitingFor(List.of(version), PushLoop.POLL_TIMEOUT),
              name())
          .flatMap(hosts -> hosts.isUnchanged() ? Uni.createFrom().item(true) : push(hosts));
    }

    private Uni<Boolean> push(Versioned<byte[]> hosts) {
      return connection
          .push("NotifySubscriberRequest", query.grpcFields(hosts.get()), false)
          .invoke(accepted -> {
            if (accepted) {
              version = hosts.version();
            }
          });
    }
  }
}
