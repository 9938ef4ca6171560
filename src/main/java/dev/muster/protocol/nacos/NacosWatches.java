package dev.muster.protocol.nacos;

import com.fasterxml.jackson.databind.util.RawValue;
import dev.muster.compat.nacos.NacosFields;
import dev.muster.config.delivery.Watchlist;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.nacos.NamingOperations.InstanceQuery;
import dev.muster.service.Call;
import dev.muster.service.Errors;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.Limits;
import dev.muster.store.memory.ClientMemory;
import dev.muster.store.memory.Heap;
import dev.muster.store.memory.MemoryAccount;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.Cancellable;
import io.vertx.core.Vertx;
import java.time.Duration;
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
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(RequestLimits.WAIT_SECONDS_MAX);

  /** Combines a burst of changes into few pushes. */
  private static final long PAUSE_MILLIS = 50;

  /**
   * Delays the first push. If it overtook the subscribe response, the response would overwrite it
   * in the client's cache.
   */
  private static final long FIRST_PUSH_DELAY_MILLIS = 500;

  private static final long RETRY_MILLIS = 1_000;

  /** The memory of a subscription and its poll, or of the poll for all configurations. */
  private static final long POLL_BYTES = 4 << 10;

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
  private final Watch configWatch = new ConfigWatch();

  NacosWatches(
      NacosConnection connection, Vertx vertx, ConfigOperations configs, NamingOperations naming) {
    this.connection = connection;
    this.vertx = vertx;
    this.configs = configs;
    this.naming = naming;
  }

  /** Watches configurations, and returns those that already differ from the client's copy. */
  Uni<List<ConfigId>> listen(Call call, List<NacosFields> entries) {
    return configs
        .compare(call, entries)
        .map(
            result -> {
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

  private void reserve(long bytes) {
    if (!memory.tryAdd(bytes)) {
      throw new MusterException(
          ErrorCode.TOO_MANY_WATCHERS,
          "This node has no memory for more listeners and subscriptions. Give it more heap.");
    }
  }

  /** Watches a service, and returns its current instances. */
  Uni<Versioned<RawValue>> subscribe(Call call, InstanceQuery query) {
    var watch = new ServiceWatch(query);
    return naming
        .hosts(call, query, ReadOptions.LOCAL, watch.name())
        .invoke(
            hosts -> {
              Watch previous = services.get(query);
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
    Watch watch = services.remove(query);
    if (watch != null) {
      watch.stop();
      memory.release(POLL_BYTES);
    }
  }

  void close() {
    configWatch.stop();
    services.values().forEach(Watch::stop);
    memory.close();
  }

  private abstract class Watch {
    private long timer = -1;
    private Cancellable running = () -> {};

    /** Waits for a change and pushes it. Returns false if the client did not accept the push. */
    abstract Uni<Boolean> deliverNext();

    final void restart(long delayMillis) {
      stop();
      if (connection.isEstablished()) {
        timer = vertx.setTimer(delayMillis, fired -> run());
      }
    }

    final void stop() {
      vertx.cancelTimer(timer);
      running.cancel();
    }

    private void run() {
      if (connection.isCongested()) {
        restart(RETRY_MILLIS);
        return;
      }
      running =
          Workers.resumeOnEventLoop(Uni.createFrom().<Boolean>deferred(this::deliverNext))
              .subscribe()
              .with(accepted -> restart(accepted ? PAUSE_MILLIS : RETRY_MILLIS), this::onFailure);
    }

    private void onFailure(Throwable failure) {
      if (NacosErrors.status(Errors.of(failure)) == NacosErrors.FORBIDDEN) {
        connection.reset();
      } else {
        restart(RETRY_MILLIS);
      }
    }
  }

  private final class ConfigWatch extends Watch {
    @Override
    Uni<Boolean> deliverNext() {
      if (revisions.isEmpty()) {
        return Uni.createFrom().nothing();
      }
      return configs
          .awaitChange(connection.authenticatedCall(), revisions, POLL_TIMEOUT)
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
          .invoke(
              accepted -> {
                if (accepted) {
                  revisions.replace(id, revision);
                }
              });
    }
  }

  private final class ServiceWatch extends Watch {
    private final InstanceQuery query;
    private long version;

    ServiceWatch(InstanceQuery query) {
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
              ReadOptions.LOCAL.waitingFor(List.of(version), POLL_TIMEOUT),
              name())
          .flatMap(hosts -> hosts.isUnchanged() ? Uni.createFrom().item(true) : push(hosts));
    }

    private Uni<Boolean> push(Versioned<RawValue> hosts) {
      return connection
          .push(
              "NotifySubscriberRequest",
              Map.of("serviceInfo", query.serviceInfo(query.service().name(), hosts.get())),
              hosts.large())
          .invoke(
              accepted -> {
                if (accepted) {
                  version = hosts.version();
                }
              });
    }
  }
}
